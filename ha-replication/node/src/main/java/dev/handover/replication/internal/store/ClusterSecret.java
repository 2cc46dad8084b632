package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RecordRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.register.internal.RegisterRecords;
import dev.handover.replication.transport.Transport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The secret with which the nodes of a cluster recognise each other, if their store is a database or they are
 * disposable. The first node stores a random one. A node that finds none later stores its own again. A node that finds
 * another one uses it, and keeps the earlier ones for peers that have not read it yet. Any thread.
 */
public final class ClusterSecret {
    /** Name of the register. It is outside the names of groups and records, so no tool lists or copies it. */
    static final String REGISTER = "secret";

    /** Name of the record that has the secret in other stores. */
    public static final String RECORD = "secret";

    private static final Logger LOG = Loggers.of(ClusterSecret.class);
    private static final int BYTES = 32;
    private static final int KEPT = 4;

    private final Environment environment;
    private final NodeId self;
    private final CompletableFuture<Void> known = new CompletableFuture<>();
    private final AtomicBoolean storing = new AtomicBoolean();
    private final AtomicBoolean warned = new AtomicBoolean();
    /** The secret that was read last is the first. */
    private volatile List<byte[]> secrets = List.of();

    private volatile @Nullable Registration observation;
    private volatile String name = REGISTER;
    private volatile String storeName = "the database";
    private volatile boolean closed;

    public ClusterSecret(Environment environment, NodeId self) {
        this.environment = environment;
        this.self = self;
    }

    /**
     * Closes the transport to strangers if the cluster has a secret, and begins to read the secret. Call it before the
     * transport starts.
     *
     * @throws IllegalArgumentException if the transport cannot check a secret
     */
    public void guard(ConfigurationStore store, boolean isDisposable, Transport transport) {
        if (store instanceof PolledRegisters.Holder || isDisposable) {
            name = nameIn(store);
            storeName = store.description().name();
            guard(RecordRegisters.of(environment, store), transport);
        } else {
            known.complete(null);
        }
    }

    void guard(PolledRegisters registers, Transport transport) {
        boolean needed;
        try {
            needed = transport.requireSecret(() -> secrets);
        } catch (UnsupportedOperationException e) {
            throw new IllegalArgumentException(
                    "with a database as the store or disposable nodes, peers must prove a secret, and the transport "
                            + transport.getClass().getName() + " cannot check it. Use NettyTransport, or implement"
                            + " Transport.requireSecret; a transport that wraps another one passes the call on",
                    e);
        }
        if (!needed) {
            known.complete(null);
            return;
        }
        observation = registers.observe(name, (register, begunNanos) -> {
            byte[] stored = secretIn(register);
            if (stored == null) {
                store(registers);
            } else {
                use(stored);
            }
        });
        store(registers);
    }

    /** Reads the secret for a tool, which never stores one. The list is empty if no node has stored one. */
    public static CompletableFuture<List<byte[]>> read(Environment environment, ConfigurationStore store) {
        return read(RecordRegisters.of(environment, store), nameIn(store));
    }

    private static String nameIn(ConfigurationStore store) {
        return store instanceof PolledRegisters.Holder ? REGISTER : RegisterRecords.PREFIX + RECORD;
    }

    static CompletableFuture<List<byte[]>> read(PolledRegisters registers, String name) {
        return registers.read(name).thenApply(register -> {
            byte[] stored = secretIn(register);
            return stored == null ? List.of() : List.of(stored);
        });
    }

    /** Returns a future that completes when the transport can connect to peers. */
    public CompletableFuture<Void> known() {
        return known;
    }

    private static byte @Nullable [] secretIn(Register register) {
        byte[] content = register.content();
        return content == null || content.length < BYTES ? null : content;
    }

    /** Stores a secret unless there is one. After a failure, the next poll leads here again. */
    private void store(PolledRegisters registers) {
        if (closed || !storing.compareAndSet(false, true)) {
            return;
        }
        byte[] proposal = ownOrNew();
        registers
                .<byte[]>change(name, present -> {
                    byte[] stored = secretIn(present);
                    return stored == null ? Decision.store(proposal, proposal) : Decision.keep(stored);
                })
                .whenComplete((stored, failure) -> {
                    storing.set(false);
                    if (failure == null) {
                        use(stored);
                    } else if (!closed && secrets.isEmpty() && warned.compareAndSet(false, true)) {
                        LOG.warn(
                                "[{}] connects to no other node until it has the cluster's secret from {}: {}",
                                self,
                                storeName,
                                IoErrors.reason(failure));
                    } else {
                        LOG.debug("[{}] could not store the cluster's secret", self, failure);
                    }
                });
    }

    private byte[] ownOrNew() {
        List<byte[]> own = secrets;
        if (!own.isEmpty()) {
            return own.get(0);
        }
        byte[] random = new byte[BYTES];
        environment.secretBytes(random);
        return random;
    }

    private void use(byte[] stored) {
        synchronized (this) {
            List<byte[]> before = secrets;
            if (!before.isEmpty() && Arrays.equals(before.get(0), stored)) {
                return;
            }
            List<byte[]> next = new ArrayList<>(List.of(stored));
            before.stream()
                    .filter(earlier -> !Arrays.equals(earlier, stored))
                    .limit(KEPT - 1)
                    .forEach(next::add);
            secrets = List.copyOf(next);
            if (!before.isEmpty()) {
                LOG.warn(
                        "[{}] {} has another secret for this cluster, so it was emptied or replaced. This"
                                + " node accepts the new one, too",
                        self,
                        storeName);
            } else if (warned.get()) {
                LOG.info("[{}] has the cluster's secret now, and connects to the other nodes", self);
            }
        }
        known.complete(null);
    }

    /** Stops reading. The transport keeps the secrets until it is closed. */
    public void close() {
        closed = true;
        Registration active = observation;
        if (active != null) {
            active.close();
        }
        known.complete(null);
    }
}

package dev.handover.replication.internal.replica;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.internal.RefusedEpoch;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.PayloadHolds;
import dev.handover.replication.internal.requests.PendingAnswers;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.state.NoStateMachine;
import dev.handover.replication.internal.transfer.SnapshotExchange;
import dev.handover.replication.protocol.FollowerStatus;
import dev.handover.replication.protocol.internal.Beats;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.Rehearsal;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * The thread that warms up the code of a failover after the first node of a process has started. It pauses between
 * rounds, because nothing waits for it. Later nodes of the process find the code compiled.
 */
public final class FailoverWarmUp {
    private static final Logger LOG = Loggers.of(FailoverWarmUp.class);
    /**
     * After these rounds, all classes are linked and the methods that each step calls are compiled. More rounds would
     * compile the methods that a failover calls once, which saves it a tenth of a millisecond and costs a second.
     */
    private static final int ROUNDS = 30;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Returns the classes outside the protocol core that are first used in a failover. Lambdas have no names by which
     * they could be loaded, so the code of a failover contains none.
     */
    private static List<Class<?>> classesOfTheShell() {
        return List.of(
                SnapshotExchange.Disconnected.class,
                PendingAnswers.Run.class,
                PayloadHolds.Run.class,
                PayloadHolds.Copied.class,
                Origin.Forwarded.class,
                ApplierFeedback.Applied.class,
                GroupApplier.Ended.class,
                NoStateMachine.class,
                RefusedEpoch.class,
                FollowerStatus.class,
                CasOutcome.Conflict.class,
                Beats.Wake.class,
                SSLException.class);
    }

    /** Whether a node of the process has started the thread. */
    private static final class Started {
        final AtomicBoolean value = new AtomicBoolean();
    }

    private final Environment environment;
    private final ManagedThread thread;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile int rounds;

    public FailoverWarmUp(Environment environment, String name, ProtocolOptions options) {
        this.environment = environment;
        thread = environment.newThread(name, () -> play(options));
    }

    /** Starts the thread, if this is the first call in this process. A simulation has nothing to gain from it. */
    public void startOnce() {
        if (environment == Environment.SYSTEM
                && !ended.get()
                && !environment
                        .shared(Started.class, any -> new Started())
                        .value
                        .getAndSet(true)) {
            start();
        }
    }

    void start() {
        thread.start();
    }

    /** Returns how many rounds of the warm-up have run. */
    int rounds() {
        return rounds;
    }

    private void play(ProtocolOptions options) {
        try {
            load();
            IoErrors.reason(new IOException("rehearsal")); // as for a connection that was reset
            changeRegister();
            for (int round = 1; round <= ROUNDS && !ended.get(); round++) {
                Rehearsal.takeOver(options, round % 2); // without and with a spare replica
                rounds = round;
                environment.park(PAUSE_NANOS);
            }
        } catch (RuntimeException e) {
            LOG.error("{}: the warm-up for failovers failed; the first real one will be slower", thread.name(), e);
        }
    }

    /** Computes what a candidate stores in the voters or the database. A follower may never have done so. */
    private static void changeRegister() {
        UUID any = new UUID(1, 1);
        ReplicaId only = new ReplicaId(NodeId.of("rehearsal"), any);
        Configuration first = new Configuration(any, 1, only, List.of(only), 1, 1, any, "rehearsal", 0, List.of(), 0);
        GroupRecord.compareAndSet(ConfigurationStore.NOT_EXISTING, first).apply(Register.NONE);
    }

    private static void load() {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            for (Class<?> type : classesOfTheShell()) {
                lookup.ensureInitialized(type);
            }
            for (Class<?> event : HaEvent.class.getPermittedSubclasses()) {
                lookup.ensureInitialized(event);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ends the thread, and waits for its end. May be called several times, and before the start. */
    public void end(long millis) {
        ended.set(true);
        if (!thread.isAlive()) {
            return;
        }
        thread.wake();
        try {
            thread.join(TimeUnit.MILLISECONDS.toNanos(millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

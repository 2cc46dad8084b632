package dev.handover.replication.internal.disposable;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RegisterChange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads and changes the register of one group: the value in the store that has its configuration, and any notice that
 * its members are to be replaced. The results arrive through the register's observer. Requests that fail are made again
 * if a later read still calls for them; {@code StoreMonitor} reports an outage. Any thread.
 */
final class GroupRegister {
    private static final Logger LOG = Loggers.of(GroupRegister.class);

    private final ReplicaContext replica;
    private final PolledRegisters registers;
    private final String name;
    private final AtomicBoolean reading = new AtomicBoolean();
    private final AtomicBoolean changing = new AtomicBoolean();

    GroupRegister(ReplicaContext replica, PolledRegisters registers) {
        this.replica = replica;
        this.registers = registers;
        name = GroupRecord.name(replica.group());
    }

    /** Reads the register, unless this method is doing so already. */
    void read() {
        if (reading.compareAndSet(false, true)) {
            readNow().whenComplete((done, failure) -> reading.set(false));
        }
    }

    private CompletableFuture<Boolean> readNow() {
        return registers.read(name).handle((register, failure) -> answered(failure));
    }

    /** Makes the change, unless an earlier one of this method is in progress. */
    void offer(RegisterChange<Boolean> change) {
        if (changing.compareAndSet(false, true)) {
            registers.change(name, change).whenComplete((stored, failure) -> {
                changing.set(false);
                if (answered(failure) && stored) {
                    readNow();
                }
            });
        }
    }

    /** Makes the change, and reads the register afterwards. Fails if the outcome is unknown. */
    CompletableFuture<Boolean> change(RegisterChange<Boolean> change) {
        return registers.change(name, change).thenCompose(stored -> readNow().thenApply(read -> stored));
    }

    /** Makes the change without a read afterwards. Fails if the outcome is unknown. */
    CompletableFuture<Boolean> store(RegisterChange<Boolean> change) {
        return registers.change(name, change);
    }

    private boolean answered(@Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("{} the store has not answered a request about the group's register", replica.label(), failure);
        }
        return failure == null;
    }
}

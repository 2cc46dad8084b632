package dev.handover.replication.register.internal;

import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.coordination.internal.LeaseStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Presents records as polled registers, for stores that have none of their own. A register has the name of its record
 * after {@link RegisterRecords#PREFIX}, as in a database. Any thread.
 */
public final class RecordRegisters implements PolledRegisters {

    private static final Logger LOG = Loggers.of(RecordRegisters.class);

    private static final long POLL_MILLIS = 2000;

    /** Each conflict is the success of another process, and there are a few dozen at most. */
    private static final int MAX_CONFLICTS = 100;

    private record Watch(String name, LeaseObserver observer, boolean isForLease) {}

    private final Environment environment;
    private final ConfigurationStore store;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    /** When the newest read of each register began that was reported. Guarded by this. */
    private final Map<String, Long> reportedNanos = new HashMap<>();

    private RecordRegisters(Environment environment, ConfigurationStore store) {
        this.environment = environment;
        this.store = store;
    }

    /** Returns registers in which the records of this store can be polled. */
    public static PolledRegisters of(Environment environment, ConfigurationStore store) {
        return store instanceof Holder holder ? holder.registers() : new RecordRegisters(environment, store);
    }

    private static String recordName(String name) {
        return name.substring(RegisterRecords.PREFIX.length());
    }

    private static Register registerOf(@Nullable VersionedRecord found) {
        return found == null ? Register.NONE : Register.of(found.version(), found.content());
    }

    @Override
    public CompletableFuture<Register> read(String name) {
        long begunNanos = environment.nanoTime();
        boolean givesLease = watches.stream().anyMatch(watch -> watch.isForLease && watch.name.equals(name));
        // D1: a server that is cut off can answer a read, but cannot commit
        CompletableFuture<?> committed = givesLease && store instanceof LeaseStore servers
                ? servers.commit()
                : CompletableFuture.completedFuture(true);
        return committed
                .thenCompose(done -> store.records().read(recordName(name)))
                .thenApply(found -> {
                    Register register = registerOf(found.orElse(null));
                    report(name, register, begunNanos, givesLease);
                    return register;
                });
    }

    private synchronized void report(String name, Register register, long begunNanos, boolean givesLease) {
        Long newest = reportedNanos.get(name);
        if (newest != null && begunNanos - newest < 0) {
            return;
        }
        reportedNanos.put(name, begunNanos);
        for (Watch watch : watches) {
            if (watch.name.equals(name) && (givesLease || !watch.isForLease)) {
                watch.observer.read(register, begunNanos, begunNanos);
            }
        }
    }

    @Override
    public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
        return store.records()
                .read(recordName(name))
                .thenCompose(found -> change(recordName(name), change, found.orElse(null), MAX_CONFLICTS));
    }

    private <T> CompletableFuture<T> change(
            String name, RegisterChange<T> change, @Nullable VersionedRecord present, int attempts) {
        RegisterChange.Decision<T> decision = change.apply(registerOf(present));
        if (!decision.store()) {
            return CompletableFuture.completedFuture(decision.result());
        }
        int version = present == null ? RecordStore.NOT_EXISTING : present.version();
        return store.records()
                .compareAndSet(name, version, Objects.requireNonNull(decision.content(), "content"))
                .thenCompose(outcome -> {
                    if (outcome instanceof RecordOutcome.Applied) {
                        return CompletableFuture.completedFuture(decision.result());
                    } else if (outcome instanceof RecordOutcome.Conflict conflict && attempts > 1) {
                        return change(name, change, conflict.current(), attempts - 1);
                    }
                    String cause = outcome instanceof RecordOutcome.InDoubt doubt
                            ? doubt.cause()
                            : "other nodes keep changing it";
                    return CompletableFuture.failedFuture(new InDoubtException("record " + name + ": " + cause));
                });
    }

    @Override
    public Registration observe(String name, Observer observer) {
        return poll(
                new Watch(name, (register, begunNanos, committedNanos) -> observer.read(register, begunNanos), false));
    }

    @Override
    public Registration observeForLease(String name, LeaseObserver observer) {
        return poll(new Watch(name, observer, true));
    }

    private Registration poll(Watch watch) {
        watches.add(watch);
        AtomicBoolean polling = new AtomicBoolean();
        Registration timer = environment.timers().every(POLL_MILLIS, TimeUnit.MILLISECONDS, () -> {
            if (polling.compareAndSet(false, true)) {
                read(watch.name).whenComplete((register, failure) -> {
                    polling.set(false);
                    if (failure != null) { // the node reports an outage of its store
                        LOG.debug("the poll of {} has failed", watch.name, failure);
                    }
                });
            }
        });
        return () -> {
            timer.close();
            watches.remove(watch);
        };
    }

    /** Never calls the listener, because versions of records do not show a rollback. */
    @Override
    public Registration watchRollbacks(Consumer<String> listener) {
        return () -> {};
    }
}

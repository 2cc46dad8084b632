package dev.handover.testkit.internal.memory;

import dev.handover.Registration;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records for tests in one JVM. Everything runs on the single thread of the given executor. */
public final class InMemoryRecords {
    private final Environment environment;
    private final Executor executor;
    private final Map<String, VersionedRecord> records = new TreeMap<>();
    private final List<Watch> watches = new ArrayList<>();

    private record Watch(BooleanSupplier reachable, String name, Consumer<Optional<VersionedRecord>> listener) {}

    /** Creates an empty store. The executor must have one thread. */
    public InMemoryRecords(Executor executor, Environment environment) {
        this.environment = environment;
        this.executor = executor;
    }

    /**
     * Returns a connection. While it is not reachable, reads fail, writes have no effect and an unknown outcome, and
     * watches are not notified.
     */
    public RecordStore connect(BooleanSupplier reachable) {
        return new Connection(reachable);
    }

    /** Notifies all watches of the stored records. Call it when a connection is reachable again. */
    public void refresh() {
        run(() -> List.copyOf(watches).forEach(this::notifyWatch));
    }

    /** Removes the watches of a connection. Call it when the connection with this supplier is closed. */
    public void forget(BooleanSupplier reachable) {
        run(() -> watches.removeIf(watch -> watch.reachable == reachable));
    }

    /** Runs the task; returns false if the executor is closed. */
    private boolean run(Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void notifyWatch(Watch watch) {
        if (watch.reachable.getAsBoolean()) {
            watch.listener.accept(Optional.ofNullable(records.get(watch.name)));
        }
    }

    private RecordOutcome swap(String name, int expectedVersion, byte @Nullable [] content) {
        VersionedRecord now = records.get(name);
        int version = now == null ? RecordStore.NOT_EXISTING : now.version();
        if (content == null && now == null) {
            return new RecordOutcome.Applied(RecordStore.NOT_EXISTING);
        }
        if (now != null && version != expectedVersion && Arrays.equals(now.content(), content)) {
            return new RecordOutcome.Applied(version); // the same result as after a lost answer
        }
        if (version != expectedVersion) {
            return new RecordOutcome.Conflict(now);
        }
        int next = content == null ? RecordStore.NOT_EXISTING : version + 1;
        if (content == null) {
            records.remove(name);
        } else {
            records.put(name, new VersionedRecord(content.clone(), next, environment.currentTimeMillis()));
        }
        for (Watch watch : List.copyOf(watches)) {
            if (watch.name.equals(name)) {
                run(() -> {
                    if (watches.contains(watch)) {
                        notifyWatch(watch);
                    }
                });
            }
        }
        return new RecordOutcome.Applied(next);
    }

    private final class Connection implements RecordStore, Environment.Holder {
        private final BooleanSupplier reachable;

        Connection(BooleanSupplier reachable) {
            this.reachable = reachable;
        }

        @Override
        public Environment environment() {
            return environment;
        }

        @Override
        public CompletableFuture<Optional<VersionedRecord>> read(String name) {
            RecordStore.checkName(name);
            return ifReachable(() -> Optional.ofNullable(records.get(name)));
        }

        @Override
        public CompletableFuture<RecordOutcome> compareAndSet(String name, int expectedVersion, byte[] content) {
            RecordStore.checkProposal(name, expectedVersion, content);
            return inDoubtIfNot(ifReachable(() -> swap(name, expectedVersion, content)));
        }

        @Override
        public CompletableFuture<RecordOutcome> delete(String name, int expectedVersion) {
            RecordStore.checkDeletion(name, expectedVersion);
            return inDoubtIfNot(ifReachable(() -> swap(name, expectedVersion, null)));
        }

        @Override
        public Registration watch(String name, Consumer<Optional<VersionedRecord>> listener) {
            Watch watch = new Watch(reachable, RecordStore.checkName(name), listener);
            run(() -> {
                watches.add(watch);
                notifyWatch(watch);
            });
            return () -> run(() -> watches.remove(watch));
        }

        @Override
        public CompletableFuture<SortedSet<String>> names() {
            return ifReachable(() -> new TreeSet<>(records.keySet()));
        }

        private CompletableFuture<RecordOutcome> inDoubtIfNot(CompletableFuture<RecordOutcome> answer) {
            return answer.exceptionally(failure -> new RecordOutcome.InDoubt(String.valueOf(failure.getMessage())));
        }

        private <T> CompletableFuture<T> ifReachable(Supplier<T> task) {
            CompletableFuture<T> future = environment.newFuture();
            if (!run(() -> {
                if (reachable.getAsBoolean()) {
                    future.complete(task.get());
                } else {
                    future.completeExceptionally(new IOException("the store cannot be reached"));
                }
            })) {
                future.completeExceptionally(new IOException("the store is closed"));
            }
            return future;
        }
    }
}

package dev.handover.jmh.state;

import dev.handover.jmh.turns.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The request threads of an instance. They live as long as the process, because they may own connections. */
final class Callers {
    /** A call with a key. */
    interface KeyUse {
        void accept(String key) throws InterruptedException;
    }

    private final Store store;
    private final int self;
    private final ExecutorService threads;

    Callers(Store store, int self, int count) {
        this.store = store;
        this.self = self;
        threads = Executors.newFixedThreadPool(count);
    }

    /** Uses each key once, on all threads. */
    void forEachKey(KeyUse use) throws InterruptedException, ExecutionException {
        all(Workload.VALUES.keys().stream()
                .<Callable<String>>map(key -> () -> {
                    use.accept(key);
                    return key;
                })
                .toList());
    }

    /** Begins to call at once, and measures from a time of the wall clock, which all instances share. */
    Tally run(Work work, long fromEpochMillis, int millis) throws InterruptedException, ExecutionException {
        long from = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(fromEpochMillis - System.currentTimeMillis());
        long until = from + TimeUnit.MILLISECONDS.toNanos(millis);
        List<Callable<Tally>> loops = new ArrayList<>();
        for (int thread = 0; thread < work.threads(); thread++) {
            Tally.Call call = work.workload().call(store, self + "-" + thread);
            loops.add(() -> Tally.loop(call, System::nanoTime, from, until));
        }
        return Tally.sum(all(loops));
    }

    private <T> List<T> all(List<Callable<T>> tasks) throws InterruptedException, ExecutionException {
        List<T> results = new ArrayList<>();
        for (Future<T> task : threads.invokeAll(tasks)) {
            results.add(task.get());
        }
        return results;
    }
}

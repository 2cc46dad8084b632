package dev.handover.election;

import dev.handover.io.internal.SystemExit;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.internal.LeaderTaskRunner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** The tasks that run only while this candidate leads. */
final class Tasks {
    private final List<LeaderTaskRunner> runners = new CopyOnWriteArrayList<>();
    /** Each future completes when the task on that thread returns. */
    private final Map<Thread, CompletableFuture<Void>> working = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** Starts a runner. A release of the leadership at the same time also waits for this task. */
    synchronized LeaderTaskRunner start(LeaderTask task, Function<LeaderTask, LeaderTaskRunner> start) {
        LeaderTaskRunner runner = start.apply(leading -> {
            CompletableFuture<Void> returned = new CompletableFuture<>();
            working.put(Thread.currentThread(), returned);
            try {
                task.run(leading);
            } finally {
                working.remove(Thread.currentThread());
                returned.complete(null);
            }
        });
        runners.add(runner);
        if (closed) {
            runner.close(); // does not wait: a closed election never leads
        }
        return runner;
    }

    void remove(LeaderTaskRunner runner) {
        runners.remove(runner);
    }

    /** Returns whether one of the tasks is calling, because a task cannot wait for its own end. */
    boolean isCaller() {
        return working.containsKey(Thread.currentThread());
    }

    /** Completes when the running tasks have returned. One that has called {@link System#exit} counts as returned. */
    CompletableFuture<Void> whenReturned() {
        return CompletableFuture.allOf(working.entrySet().stream()
                .filter(task -> !SystemExit.isCalledBy(task.getKey()))
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture[]::new));
    }

    /** Interrupts all tasks, and completes with whether all have returned in time. Does not block. */
    synchronized CompletableFuture<Boolean> stop(Duration timeout) {
        CompletableFuture<Boolean> stopped = CompletableFuture.completedFuture(true);
        for (LeaderTaskRunner runner : runners) {
            CompletableFuture<Boolean> one = new CompletableFuture<>();
            Thread thread = new Thread(() -> one.complete(runner.stopAndAwait(timeout)), "handover-election-stop");
            thread.setDaemon(true);
            thread.start();
            stopped = stopped.thenCombine(one, Boolean::logicalAnd);
        }
        return stopped;
    }

    /** Closes all runners, also those that are started later. */
    void close() {
        closed = true;
        runners.forEach(LeaderTaskRunner::close);
    }
}

package dev.handover.testkit.internal;

import dev.handover.internal.ManagedThread;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A pool of a simulated process. A thread runs one task in each turn, and ends when none is left. */
final class SimulatedPool extends AbstractExecutorService {

    private final SimulatedProcess process;
    private final String name;
    private final int maxThreads;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<SimulatedThread> threads = new ArrayList<>();
    private final CompletableFuture<Boolean> terminated = new CompletableFuture<>();
    private boolean shutDown;

    SimulatedPool(SimulatedProcess process, String name, int maxThreads) {
        this.process = process;
        this.name = name;
        this.maxThreads = maxThreads;
    }

    @Override
    public void execute(Runnable task) {
        if (shutDown) {
            throw new RejectedExecutionException("pool " + name + " was shut down");
        }
        tasks.add(task);
        if (threads.size() < maxThreads) {
            SimulatedThread thread = process.newLoop(name, this::turn);
            threads.add(thread);
            thread.start();
        }
    }

    private long turn() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        if (!tasks.isEmpty()) {
            return 0;
        }
        threads.removeIf(SimulatedThread::isCurrent);
        checkTerminated();
        return ManagedThread.END;
    }

    private void checkTerminated() {
        if (shutDown && threads.isEmpty()) {
            terminated.complete(true);
        }
    }

    @Override
    public void shutdown() {
        shutDown = true;
        checkTerminated();
    }

    @Override
    public List<Runnable> shutdownNow() {
        List<Runnable> left = List.copyOf(tasks);
        tasks.clear();
        shutdown();
        threads.forEach(SimulatedThread::interrupt);
        return left;
    }

    @Override
    public boolean isShutdown() {
        return shutDown;
    }

    @Override
    public boolean isTerminated() {
        return terminated.isDone();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        process.beforeGet(terminated, unit.toNanos(timeout));
        return isTerminated();
    }
}

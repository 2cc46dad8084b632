package dev.handover.compatibility;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.handover.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Submits 0, 1, 2, … through all instances in turn, several at a time, and expects an answer to each. */
final class CountingClient implements AutoCloseable {
    private static final int AT_ONCE = 9;
    private static final int LIMIT = 60;

    private final List<Instance> instances = new ArrayList<>();
    private final int limit;
    private final Thread thread = new Thread(this::run, "counting-client");
    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean closed;
    private volatile Throwable failure;

    CountingClient(List<Instance> instances) {
        this(instances, LIMIT);
    }

    /** @param limit for one answer, in seconds */
    CountingClient(List<Instance> instances, int limit) {
        this.instances.addAll(instances);
        this.limit = limit;
        thread.setDaemon(true);
        thread.start();
    }

    /** From now on it uses this one, too. */
    synchronized void add(Instance instance) {
        instances.add(instance);
    }

    /** Submits nothing more through this one. It may still have to answer. */
    synchronized void remove(Instance instance) {
        instances.remove(instance);
    }

    /** Waits until as many further commands are acknowledged. */
    void await(int more) {
        int enough = acknowledged.get() + more;
        Await.until(() -> enough + " commands are acknowledged, not only " + acknowledged, () -> {
            check();
            return acknowledged.get() >= enough;
        });
    }

    /** Ends when everything is answered, and returns how many commands there were. */
    int finish() throws InterruptedException {
        close();
        thread.join();
        check();
        return acknowledged.get();
    }

    @Override
    public void close() {
        closed = true;
    }

    private void check() {
        if (failure != null) {
            throw new AssertionError("after " + acknowledged + " commands", failure);
        }
    }

    private void run() {
        try {
            while (!closed) {
                List<CompletableFuture<byte[]>> answers = new ArrayList<>();
                for (int i = 0; i < AT_ONCE; i++) {
                    answers.add(submit(acknowledged.get() + i));
                }
                for (CompletableFuture<byte[]> answer : answers) {
                    answer.get(limit, SECONDS);
                }
                acknowledged.addAndGet(AT_ONCE);
                Thread.sleep(1); // leaves the processors to the nodes that start
            }
        } catch (Exception e) {
            failure = e;
        }
    }

    private synchronized CompletableFuture<byte[]> submit(int number) {
        return instances.get(number % instances.size()).submit(Numbers.command(number));
    }
}

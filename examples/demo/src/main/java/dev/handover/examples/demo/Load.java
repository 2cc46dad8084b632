package dev.handover.examples.demo;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs one sequential client, whose gaps are measured, and many others that write at the same time. */
final class Load implements AutoCloseable {
    /** Longest wait for an answer. It is longer than the servers' own timeout of five seconds. */
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(7);

    /** Only ends a demo that is stuck. A busy machine stays far below it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final long WARM_UP_MILLIS = 500;

    private final List<InetSocketAddress> nodes;
    private final Acknowledgements all = new Acknowledgements();
    private final List<Acknowledgements.Times> times = new ArrayList<>();
    private final List<Writer> writers = new ArrayList<>();
    private final List<FailoverClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final ScheduledExecutorService keeper = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "keeps-connections-warm");
        thread.setDaemon(true);
        return thread;
    });
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean closed;

    /**
     * Creates the clients without connecting yet.
     *
     * @param concurrent number of writers in addition to the sequential one
     * @param first index of the node that the sequential client uses first; the other clients are distributed over
     *     the nodes
     */
    Load(List<InetSocketAddress> nodes, int concurrent, int first) {
        this.nodes = List.copyOf(nodes);
        add("sequential", first);
        for (int i = 0; i < concurrent; i++) {
            add("concurrent-" + i, i % nodes.size());
        }
    }

    private void add(String name, int first) {
        Acknowledgements.Times acknowledgements = all.withTimes();
        times.add(acknowledgements);
        FailoverClient client = new FailoverClient(name, nodes, first, ANSWER_TIMEOUT);
        Writer writer = new Writer(name, new Ledger(name), client, acknowledgements, TIMEOUT);
        Thread thread = new Thread(writer, "writer-" + name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((t, thrown) -> {
            if (!closed) {
                failure.compareAndSet(null, thrown);
            }
        });
        clients.add(client);
        writers.add(writer);
        threads.add(thread);
    }

    void start() {
        keeper.scheduleWithFixedDelay(this::warmUp, 0, WARM_UP_MILLIS, TimeUnit.MILLISECONDS);
        threads.forEach(Thread::start);
    }

    private void warmUp() {
        try {
            clients.forEach(FailoverClient::warmUp);
        } catch (RuntimeException e) {
            if (!closed) {
                failure.compareAndSet(null, e);
            }
        }
    }

    Acknowledgements acknowledged() {
        return all;
    }

    /** Returns the times of the sequential client. */
    Acknowledgements.Times sequential() {
        return times.get(0);
    }

    /** Returns the longest time between two acknowledged writes in that period, for each client. */
    List<Long> longestGaps(long from, long to) {
        return times.stream().map(one -> one.longestGap(from, to)).toList();
    }

    /** Returns whether every client has had a write acknowledged after that time. */
    boolean allGoOn(long moment) {
        return times.stream().allMatch(one -> one.anyAfter(moment));
    }

    /** Returns the index of the node that the sequential client uses now. */
    int sequentialNode() {
        return clients.get(0).current();
    }

    /** Throws an exception if a writer has failed. */
    void check() {
        Throwable thrown = failure.get();
        if (thrown != null) {
            throw new DemoFailure("a writer could not go on: " + thrown.getMessage(), thrown);
        }
    }

    /** Stops the writers after their current writes. */
    void stop() throws InterruptedException {
        writers.forEach(Writer::stop);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (Thread thread : threads) {
            thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
            if (thread.isAlive()) {
                throw new DemoFailure(
                        thread.getName() + " did not end its last write within " + TIMEOUT.toSeconds() + " s");
            }
        }
        check();
    }

    /** Returns the number of writes with an unknown outcome. To be called after {@link #stop()}. */
    int unknown() {
        return writers.stream()
                .mapToInt(writer -> writer.ledger().unknownCount())
                .sum();
    }

    /**
     * Reads everything back from every node with linearizable reads, and compares it. To be called after
     * {@link #stop()}.
     */
    Audit audit() throws InterruptedException {
        List<Audit> audits = new ArrayList<>();
        for (InetSocketAddress node : nodes) {
            Audit audit = new Audit();
            List<List<String>> values = readAll(node, false);
            for (int i = 0; i < writers.size(); i++) {
                audit.compare(writers.get(i).ledger(), values.get(i));
            }
            audits.add(audit);
        }
        return Audit.worst(audits);
    }

    /** Waits until local reads return the same data on all nodes. To be called after {@link #stop()}. */
    void awaitConvergence() throws InterruptedException {
        List<List<String>> expected = readAll(nodes.get(0), false);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (InetSocketAddress node : nodes) {
            while (!readAll(node, true).equals(expected)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new DemoFailure("the node at " + node + " still does not hold what the others hold, "
                            + TIMEOUT.toSeconds() + " s after the last write");
                }
                TimeUnit.MILLISECONDS.sleep(50);
            }
        }
    }

    private List<List<String>> readAll(InetSocketAddress node, boolean local) throws InterruptedException {
        try (RespConnection connection = RespConnection.dial(node, TIMEOUT)) {
            if (local && !(connection.call("READONLY") instanceof Reply.Status)) {
                throw new DemoFailure("the node at " + node + " refuses READONLY");
            }
            List<List<String>> all = new ArrayList<>();
            for (Writer writer : writers) {
                List<String> values = new ArrayList<>();
                for (String key : writer.ledger().keys()) {
                    values.add(read(connection, key));
                }
                all.add(values);
            }
            return all;
        } catch (IOException e) {
            throw new DemoFailure("cannot read everything back from " + node + ": " + e.getMessage(), e);
        }
    }

    private static String read(RespConnection connection, String key) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Reply reply = connection.call("GET", key);
            if (reply instanceof Reply.Bulk bulk) {
                return bulk.text();
            }
            if (!(reply instanceof Reply.Failure failure) || System.nanoTime() - deadline > 0) {
                throw new IOException("GET " + key + " was answered by " + reply);
            }
            TimeUnit.MILLISECONDS.sleep(failure.notExecuted() ? 1 : 50);
        }
    }

    /** Stops everything immediately, even during a write. Closing twice has no effect. */
    @Override
    public void close() {
        closed = true;
        keeper.shutdownNow();
        writers.forEach(Writer::stop);
        threads.forEach(Thread::interrupt);
        clients.forEach(FailoverClient::close);
    }
}

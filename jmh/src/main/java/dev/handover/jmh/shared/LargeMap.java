package dev.handover.jmh.shared;

import dev.handover.jmh.process.LiveHeap;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures writes to a large shared map: alone, while their node takes one snapshot after the other, and while a thread
 * iterates over all entries again and again. The three kinds of periods take turns. Writes are due at a fixed rate, and
 * their latency counts from that time, so that a pause counts for every write that was due in it.
 */
public final class LargeMap {
    private static final String USAGE =
            """
            shared [entries] [writes/s] [milliseconds of a period] [rounds]
              defaults: 1000000 1000 3000 4
            """;
    private static final int LOADERS = 512;
    private static final int WRITERS = 16;
    private static final String VALUE = "0123456789abcdef";
    private static final long FIRST_KEY = 1_000_000_000_000_000L; // 16 digits

    private final int entries;
    private final int perSecond;
    private final long periodNanos;
    private final int rounds;
    private final PrintStream out;

    /** What happens beside the writes in one kind of period. */
    private static final class Period {
        final String name;
        final Callable<?> work;
        final Histogram micros = new ConcurrentHistogram(3);
        int times;

        Period(String name, Callable<?> work) {
            this.name = name;
            this.work = work;
        }
    }

    LargeMap(String[] arguments, PrintStream out) {
        entries = number("entries", arguments, 0, 1_000_000);
        perSecond = number("writes/s", arguments, 1, 1000);
        periodNanos = TimeUnit.MILLISECONDS.toNanos(number("milliseconds", arguments, 2, 3000));
        rounds = number("rounds", arguments, 3, 4);
        this.out = out;
    }

    /** Runs the measurement and prints the result. */
    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        System.setProperty("handover.bench.log", "ERROR"); // logback.xml reads this
        new LargeMap(arguments, System.out).run(Path.of(""));
    }

    private static int number(String what, String[] arguments, int at, int otherwise) {
        if (arguments.length <= at) {
            return otherwise;
        }
        if (!arguments[at].matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(
                    what + " '" + arguments[at] + "' is not a number from 1 to 999999999\n" + USAGE);
        }
        return Integer.parseInt(arguments[at]);
    }

    /** @param parent gets a directory for the data, which is deleted afterwards */
    void run(Path parent) throws Exception {
        Path directory = Files.createTempDirectory(parent, "shared");
        try {
            Path snapshot = directory.resolve("snapshot");
            measureWrites(directory, snapshot);
            measureMemory(snapshot);
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private void measureWrites(Path directory, Path snapshot) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (SharedNodes nodes = new SharedNodes()) {
            SharedNodes.Replica leader = nodes.start(directory);
            SharedMap<String, String> map = leader.state().map("large");
            load(map, threads);
            List<Period> periods = List.of(
                    new Period("alone", () -> {
                        TimeUnit.NANOSECONDS.sleep(periodNanos);
                        return true;
                    }),
                    new Period("snapshots", () -> leader.log().snapshot().get()),
                    new Period("iteration", () -> iterate(map)));
            for (Period period : periods) { // warms up
                measure(new Period(period.name, period.work), map, threads);
            }
            for (int round = 0; round < rounds; round++) {
                for (Period period : periods) {
                    measure(period, map, threads);
                }
            }
            print(periods);
            try (OutputStream file = Files.newOutputStream(snapshot)) {
                ((StateSnapshot.Handle) Objects.requireNonNull(leader.machine().snapshot())).write(file);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static String key(int number) {
        return String.valueOf(FIRST_KEY + number);
    }

    private void load(SharedMap<String, String> map, ExecutorService threads) throws Exception {
        long start = System.nanoTime();
        await(start(threads, LOADERS, first -> {
            for (int i = first; i < entries; i += LOADERS) {
                map.put(key(i), VALUE);
            }
        }));
        out.printf(Locale.ROOT, "%d entries written in %.1f s%n", entries, (System.nanoTime() - start) / 1e9);
    }

    private long iterate(SharedMap<String, String> map) {
        long characters = 0;
        for (Map.Entry<String, String> entry : map.view().entrySet()) {
            characters += entry.getValue().length();
        }
        if (characters != (long) entries * VALUE.length()) {
            throw new IllegalStateException(entries + " values have " + characters + " characters");
        }
        return characters;
    }

    private void measure(Period period, SharedMap<String, String> map, ExecutorService threads) throws Exception {
        long start = System.nanoTime();
        long end = start + periodNanos;
        long intervalNanos = Math.max(1, TimeUnit.SECONDS.toNanos(1) / perSecond);
        List<Future<?>> writers = start(threads, WRITERS, writer -> {
            for (long due = start + writer * intervalNanos; due - end < 0; due += WRITERS * intervalNanos) {
                while (System.nanoTime() - due < 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                map.put(key(ThreadLocalRandom.current().nextInt(entries)), VALUE);
                period.micros.recordValue((System.nanoTime() - due) / 1000);
            }
        });
        do {
            period.work.call();
            period.times++;
        } while (System.nanoTime() - end < 0);
        await(writers);
    }

    private static List<Future<?>> start(ExecutorService threads, int count, IntConsumer task) {
        List<Future<?>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            all.add(threads.submit(() -> task.accept(number)));
        }
        return all;
    }

    private static void await(List<Future<?>> tasks) throws Exception {
        for (Future<?> task : tasks) {
            task.get();
        }
    }

    private void print(List<Period> periods) {
        out.println("writes     times    count   p50 us   p99 us   max us  p99 / alone");
        double alone = (double) periods.get(0).micros.getValueAtPercentile(99);
        for (Period period : periods) {
            Histogram micros = period.micros;
            out.printf(
                    Locale.ROOT,
                    "%-10s %5d %8d %8d %8d %8d %12.2f%n",
                    period.name,
                    period.times,
                    micros.getTotalCount(),
                    micros.getValueAtPercentile(50),
                    micros.getValueAtPercentile(99),
                    micros.getMaxValue(),
                    micros.getValueAtPercentile(99) / alone);
        }
    }

    /** Restores one copy without a node, so that buffers of logs and connections do not count. */
    private void measureMemory(Path snapshot) throws IOException {
        List<StateMachine> copies = new ArrayList<>();
        copies.add(restored(snapshot));
        long with = LiveHeap.bytes();
        Reference.reachabilityFence(copies);
        copies.add(restored(snapshot)); // the first copy gave the closed nodes time to become garbage
        double each = (double) (LiveHeap.bytes() - with) / entries;
        Reference.reachabilityFence(copies);
        int payload = key(0).length() + VALUE.length();
        out.printf(
                Locale.ROOT,
                "memory: %.0f bytes for each entry, %.0f besides its %d of key and value; snapshot: %d bytes for each%n",
                each,
                each - payload,
                payload,
                Files.size(snapshot) / entries);
    }

    private static StateMachine restored(Path snapshot) throws IOException {
        StateMachine machine = SharedState.stateMachine();
        try (InputStream in = Files.newInputStream(snapshot)) {
            machine.restore(in);
        }
        return machine;
    }
}

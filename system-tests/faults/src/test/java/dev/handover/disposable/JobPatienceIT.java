package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Child;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A job on disposable instances with PostgreSQL and default settings, each a process on a host of its own.
 * {@code JobPatienceTest} checks the exact times.
 * Figures are printed in lines that begin with {@code FIGURE}. The logs are in {@code target/disposable}.
 */
@Tag(Repetitions.TAG)
@Timeout(1800)
@Tag(Tier.EXTENDED)
class JobPatienceIT extends Testbed {
    private static final List<String> HOSTS =
            IntStream.range(0, 10).mapToObj(i -> "j" + i).toList();
    private static final int ENDLESS_SECONDS = 86_400;
    private static final double PATIENCE_SECONDS = 10;

    /** A line of a {@link JobInstance}. */
    private record Mark(Child instance, boolean begins, long nanos) {}

    private final Deque<String> freeHosts = new ArrayDeque<>(HOSTS);
    private final List<Child> all = new ArrayList<>();
    private final Map<Child, String> hosts = new HashMap<>();
    private int runSeconds = ENDLESS_SECONDS;

    @BeforeAll
    static void startServer() throws IOException {
        startWithHosts(HOSTS);
        try (Child first = image.of(JobInstance.class)
                .with(postgres.url("postgres"), serverDirectory.toString(), "1")
                .under(network.on(HOSTS.get(0)))
                .start()) {
            first.awaitLine("its readiness", "ready"::equals);
            first.terminate();
            first.awaitExit(); // leaves the archive of classes
        }
    }

    @AfterEach
    void killInstances() {
        all.forEach(Child::close);
        network.heal();
    }

    @Test
    void shouldRunUndisturbedWhileInstancesPauseAndStart() {
        List<Child> three = new ArrayList<>(add(1));
        long begun = awaitStartAfter(Long.MIN_VALUE).nanos();
        three.addAll(add(2));
        for (Child slow : three.subList(0, Repetitions.of(2, 3))) {
            for (int i = 0; i < Repetitions.of(6, 380); i++) {
                pause(slow, 300);
                pass(200);
            }
            pause(slow, 5000);
            pass(2500); // the holder reads the database again
        }
        add(7);
        pass(Repetitions.of(1000, 10_000));

        List<Mark> marks = marks();
        long starts = marks.stream().filter(Mark::begins).count();
        figure(
                "%d starts and %d interruptions in %.0f s",
                starts, marks.size() - starts, seconds(begun, System.nanoTime()));
        assertThat(marks).hasSize(1);
    }

    @Test
    void shouldNeverRunTwiceInRollingReplacements() {
        runSeconds = 20;
        add(1);
        awaitStartAfter(Long.MIN_VALUE);
        add(1);
        int replacements = Repetitions.of(3, 50);
        for (int i = 0; i < replacements; i++) {
            add(1);
            Child holder = holder();
            holder.terminate();
            long stopped = System.nanoTime();
            remove(holder);
            awaitStartAfter(stopped);
        }

        List<Mark> marks = marks();
        List<Double> gaps = new ArrayList<>();
        for (int i = 1; i < marks.size(); i++) {
            Mark before = marks.get(i - 1);
            Mark mark = marks.get(i);
            assertThat(mark.begins()).as("%s after %s", mark, before).isNotEqualTo(before.begins());
            if (mark.instance() != before.instance()) {
                gaps.add(seconds(before.nanos(), mark.nanos()));
            }
        }
        figure("%d replacements of the holder without an overlap; gaps: %s", replacements, describe(gaps));
        assertThat(gaps).hasSize(replacements);
    }

    @Test
    void shouldContinueAtOnceWhenTheHolderIsKilled() {
        add(2);
        List<Double> gaps = new ArrayList<>();
        for (int i = 0; i < Repetitions.of(1, 20); i++) {
            add(1);
            Child holder = holder();
            long killed = System.nanoTime();
            holder.kill();
            gaps.add(seconds(killed, awaitStartAfter(killed).nanos()));
            remove(holder);
        }

        figure("holder killed: %s", describe(gaps));
        assertThat(gaps).allMatch(gap -> gap < PATIENCE_SECONDS / 2);
    }

    @Test
    void shouldEndOnASilentHostAndContinueAfterThePatience() {
        add(2);
        List<Double> ends = new ArrayList<>();
        List<Double> gaps = new ArrayList<>();
        for (int i = 0; i < Repetitions.of(1, 5); i++) {
            add(1);
            Child holder = holder();
            long cut = System.nanoTime();
            network.cut(hosts.get(holder));
            long next = awaitStartAfter(cut).nanos();
            List<Mark> before = marks().stream()
                    .filter(mark -> mark.nanos() > cut && mark.nanos() < next)
                    .toList();
            assertThat(before).as("the end of the job").hasSize(1).allMatch(mark -> mark.instance() == holder);
            ends.add(seconds(cut, before.get(0).nanos()));
            gaps.add(seconds(cut, next));
            holder.kill();
            remove(holder);
            network.heal();
        }

        figure(
                "holder's host silent: the job has ended after %s, and continues after %s",
                describe(ends), describe(gaps));
        assertThat(gaps).allMatch(gap -> gap < 3 * PATIENCE_SECONDS);
    }

    /** Starts instances at the same time, and returns when all could take over the job. */
    private List<Child> add(int count) {
        List<Child> added = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String host = freeHosts.removeFirst();
            Child instance = image.of(JobInstance.class)
                    .with(postgres.url(database), directory.toString(), String.valueOf(runSeconds))
                    .under(network.on(host))
                    .errorsTo(logs.resolve("instance-" + all.size() + ".log"))
                    .limit(Pod.TIMEOUT)
                    .start();
            hosts.put(instance, host);
            all.add(instance);
            added.add(instance);
        }
        added.forEach(instance -> instance.awaitLine("its readiness", "ready"::equals));
        return added;
    }

    private void remove(Child instance) {
        instance.awaitExit();
        freeHosts.addLast(hosts.remove(instance));
    }

    private List<Mark> marks() {
        return all.stream()
                .flatMap(instance -> instance.lines().stream()
                        .filter(line -> line.startsWith("begin ") || line.startsWith("end "))
                        .map(line ->
                                new Mark(instance, line.startsWith("begin "), Long.parseLong(line.split(" ", -1)[1]))))
                .sorted(Comparator.comparingLong(Mark::nanos))
                .toList();
    }

    private Mark awaitStartAfter(long nanos) {
        return Await.value(
                        "a start of the job",
                        () -> marks().stream()
                                .filter(mark -> mark.begins() && mark.nanos() > nanos)
                                .toList(),
                        starts -> !starts.isEmpty())
                .get(0);
    }

    private Child holder() {
        awaitStartAfter(Long.MIN_VALUE);
        return marks().stream()
                .filter(Mark::begins)
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .instance();
    }

    private static void pause(Child instance, long millis) {
        instance.pause();
        pass(millis);
        instance.resume();
    }

    /** The time is the length of a fault, and no wait for a result. */
    private static void pass(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private static double seconds(long fromNanos, long toNanos) {
        return (toNanos - fromNanos) / 1e9;
    }

    private static String describe(List<Double> seconds) {
        List<Double> sorted = seconds.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "median %.3f s, at most %.3f s of %d",
                sorted.get(sorted.size() / 2),
                sorted.get(sorted.size() - 1),
                sorted.size());
    }
}

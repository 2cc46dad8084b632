package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.HandoverException;
import dev.handover.Repetitions;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import dev.handover.event.HaEvent;
import dev.handover.jobs.Jobs;
import dev.handover.leadership.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances get SIGTERM while they write, and SIGKILL at any later moment (L6). */
@Tag(Tier.SLOW)
class StopsTest {
    /** The time in which the instances learn of a stop, and the database gets what was acknowledged before. */
    private static final long LEARNING_MILLIS = 300;

    private static final long WRITE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The scheduled run that a stop finds. */
    private enum Run {
        NONE,
        SHORT,
        LONG,
        IGNORES_INTERRUPT
    }

    /** The times count from the first SIGTERM. */
    private record Stop(Pod pod, Run run, long termMillis, long killMillis) {
        @Override
        public String toString() {
            return pod.host + " with run " + run + ", SIGTERM at " + termMillis + ", SIGKILL at " + killMillis;
        }
    }

    private Pods pods = new Pods();
    private final List<Long> acknowledged = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<Pod> terminated = new ArrayList<>();
    private long longestWriteNanos;
    private boolean hasKilled;

    @AfterEach
    void end() {
        pods.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("stops.first", Repetitions.firstSeed());
        return LongStream.range(first, first + Integer.getInteger("stops.seeds", Repetitions.of(10, 500)));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag(Repetitions.TAG)
    void shouldLoseNoWriteOnceTheStopsAreKnown(long seed) {
        pods.close();
        pods = new Pods(seed);
        pods.writesThrough = seed % 4 != 0;
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<Pod> all = new ArrayList<>(pods.start(1 + random.nextInt(4)));
        Collections.shuffle(all, random);
        List<Pod> stopping = random.nextInt(4) == 0 ? all.subList(0, 1) : all;
        int spreadMillis = List.of(1, 50, 3000).get(random.nextInt(3));
        long commonKillMillis = random.nextBoolean() ? spreadMillis + anyMoment(random) : -1;
        List<Stop> stops = new ArrayList<>();
        for (Pod pod : stopping) {
            long term = random.nextInt(spreadMillis);
            Run run = Run.values()[random.nextInt(Run.values().length)];
            stops.add(new Stop(pod, run, term, commonKillMillis >= 0 ? commonKillMillis : term + anyMoment(random)));
        }
        all.forEach(this::serveRequests);

        carryOut(stops);

        boolean stays = stopping.size() < all.size();
        long lastTerm = stops.stream().mapToLong(Stop::termMillis).max().orElseThrow();
        boolean areKnown = stays || stops.stream().anyMatch(stop -> stop.killMillis >= lastTerm + LEARNING_MILLIS);
        Pod next = stays ? all.get(all.size() - 1) : pods.begin();
        pods.await(ofSeconds(areKnown ? 8 : 60), "the state returns after " + stops, () -> next.serves(STATE));
        assertThat(failures).as("before a kill, in %s", stops).isEmpty();
        assertThat(acknowledged).as(stops.toString()).doesNotHaveDuplicates();
        if (areKnown || pods.writesThrough) {
            assertNothingIsLost(next, stops.toString());
        }
    }

    /** Returns up to 35 s, and often only milliseconds. */
    private static long anyMoment(Random random) {
        return random.nextBoolean() ? (long) Math.pow(35_000, random.nextDouble()) : random.nextInt(35_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {LEARNING_MILLIS, 10_000, 25_000})
    void shouldLoseNothingIfBothInstancesAreKilledDuringTheirRuns(long killMillis) {
        carryOut(pods.start(2).stream()
                .map(pod -> new Stop(pod, Run.IGNORES_INTERRUPT, 0, killMillis))
                .toList());

        assertNothingIsLost(successor(), "both were killed");
    }

    @Test
    void shouldKeepTheStateForARunAfterTheLeaderHasEnded() {
        List<Pod> two = pods.start(2);

        carryOut(List.of(new Stop(two.get(0), Run.SHORT, 0, 30_000), new Stop(two.get(1), Run.LONG, 0, 30_000)));

        assertThat(failures).isEmpty();
        assertThat(Duration.ofNanos(longestWriteNanos)).isLessThan(ofSeconds(1));
        assertNothingIsLost(pods.start(1).get(0), "both have ended in order");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldNotWriteThroughWhileTwoMembersStay(int stopping) {
        pods.writesThrough = false;
        List<Pod> three = pods.start(3);
        pods.database.latency(Duration.ofMillis(50), Duration.ofMillis(50));
        begin(three.get(stopping), Run.LONG);
        terminate(three.get(stopping));
        pods.pass(3);
        longestWriteNanos = 0;
        pods.pass(10);

        assertThat(Duration.ofNanos(longestWriteNanos)).isPositive().isLessThan(Duration.ofMillis(20));
        assertThat(three.get(2).status(STATE).leader())
                .isNotEqualTo(three.get(stopping).node.id());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldWriteThroughOnTheOnlyMemberThatStays(int stopping) {
        List<Pod> two = pods.start(2);
        Pod staying = two.get(1 - stopping);
        begin(two.get(stopping), Run.LONG);
        terminate(two.get(stopping));
        pods.pass(1);

        assertThat(staying.status(STATE).configuration().inSync())
                .containsExactly(staying.status(STATE).self());
        two.forEach(pod -> pod.process.kill());
        assertNothingIsLost(successor(), "their host has failed");
    }

    /** The follower must still be able to take over, because it has the only copy when the database returns. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAStoppingMemberWhileTheDatabaseIsAway(boolean isOnlyTheTable) {
        pods.writesThrough = false;
        List<Pod> two = pods.start(2);
        two.forEach(pod -> begin(pod, Run.LONG));
        if (isOnlyTheTable) {
            pods.database.lock(ArchiveTable.NAME, process -> true);
            pods.pass(8);
        } else {
            pods.database.freeze();
        }
        two.forEach(this::terminate);
        pods.pass(2);
        int before = acknowledged.size();
        pods.pass(2);
        assertThat(acknowledged).as("writes continue").hasSizeGreaterThan(before);

        two.get(0).process.kill();
        pods.database.heal();
        pods.pass(5);
        two.get(1).process.kill();

        assertNothingIsLost(successor(), "the database was away");
    }

    @Test
    void shouldAdmitNoStoppingInstanceAfterTheLeaderHasEnded() {
        List<Pod> three = pods.start(3);
        pods.database.latency(Duration.ofMillis(20), Duration.ofMillis(20));
        List<String> admissions = new ArrayList<>();
        three.forEach(pod -> pod.node.events().subscribe(event -> {
            if (event instanceof HaEvent.ConfigurationChanged changed
                    && changed.group().equals(STATE)
                    && changed.configuration().reason().startsWith("added")) {
                admissions.add(changed.configuration().reason());
            }
        }));

        carryOut(List.of(
                new Stop(three.get(0), Run.SHORT, 0, 15_000),
                new Stop(three.get(1), Run.LONG, 0, 15_000),
                new Stop(three.get(2), Run.LONG, 0, 15_000)));

        assertThat(admissions).isEmpty();
        assertNothingIsLost(successor(), "the last two were killed");
    }

    @Test
    void shouldHandOverToAnInstanceThatStartsDuringTheRun() {
        Pod only = pods.start(1).get(0);
        begin(only, Run.LONG);
        terminate(only);
        pods.pass(1);
        Pod next = pods.start(1).get(0);
        pods.pass(3);

        assertThat(next.status(STATE).configuration().inSync())
                .containsExactly(next.status(STATE).self());
    }

    /** The stopping instance is still a member of the election, and would object for ever. */
    @Test
    void shouldLetANewInstanceInAfterTheLeaderOfAStoppingMemberWasKilled() {
        List<Pod> two = pods.start(2);
        Pod stopping = two.get(1);
        List<Leadership> seen = new ArrayList<>();
        stopping.call(() -> stopping.node.leadership(JOB.value()).listen(seen::add));
        write(stopping.call(() -> stopping.node.prepareClose(ofSeconds(5))), two.get(0));
        two.get(0).process.kill();
        pods.await(ofSeconds(12), "the stopping instance takes over", () -> Stream.of(STATE, JOB)
                .allMatch(group -> stopping.status(group).role() == Role.LEADER));
        assertThat(stopping.node.leadership(JOB.value()).current()).isInstanceOf(Leadership.Unsure.class);

        Pod next = pods.begin();
        pods.await(ofSeconds(3), "the new instance leads", () -> Stream.of(STATE, JOB)
                .allMatch(group -> next.status(group).role() == Role.LEADER));

        assertThat(seen).isNotEmpty().noneMatch(Leadership.Leading.class::isInstance);
        assertNothingIsLost(next, "the leader was killed");
    }

    @Test
    void shouldLetAMemberThatStaysTakeOverBeforeOneThatStops() {
        List<Pod> three = pods.start(3);
        Pod stopping = three.get(1);
        List<HaEvent> proposals = new ArrayList<>();
        stopping.node.events().subscribe(event -> {
            if (event instanceof HaEvent.TakeOver step && step.step() == HaEvent.TakeOverStep.PROPOSED) {
                proposals.add(step);
            }
        });
        write(stopping.call(() -> stopping.node.prepareClose(ofSeconds(5))), three.get(0));

        three.get(0).process.kill();
        pods.pass(12);

        assertThat(proposals).isEmpty();
        assertThat(three.get(2).status(STATE).role()).isEqualTo(Role.LEADER);
    }

    @Test
    void shouldKeepTheStateForAStoppingInstanceAndNotReopenTheElection() {
        List<Pod> two = pods.start(2);
        Pod stopping = two.get(1);
        write(stopping.call(() -> stopping.node.prepareClose(ofSeconds(5))), two.get(0));

        two.get(0).stop();
        write(CompletableFuture.completedFuture(true), stopping);
        pods.pass(12);
        stopping.process.kill();

        Pod next = pods.begin();
        pods.await(ofSeconds(1), "the closed election continues", () -> next.serves(JOB));
        assertNothingIsLost(pods.awaitServing(next, ofSeconds(5)), "the leader has closed the groups");
    }

    @Test
    void shouldNotReopenAClosedGroupForAStandbyThatStops() {
        pods.settings = builder -> builder.minInSync(2).replicas(2);
        List<Pod> pair = List.of(pods.begin(), pods.begin());
        pair.forEach(pod -> pods.awaitServing(pod, ofSeconds(3)));
        Pod leader = pair.get(pair.get(0).status(STATE).role() == Role.LEADER ? 0 : 1);
        pods.start(1);
        for (Pod stopping : pods.all) {
            if (stopping != leader) {
                write(stopping.call(() -> stopping.node.prepareClose(ofSeconds(5))), leader);
            }
        }

        leader.stop();
        pods.pass(5);

        Pod member = pair.get(1 - pair.indexOf(leader));
        assertThat(member.status(STATE).configuration().reason()).doesNotStartWith("take-over");
    }

    private void write(CompletableFuture<?> after, Pod pod) {
        pods.simulator.world().join(after);
        acknowledged.add(pod.call(() -> pod.shared.counter("documents").add(1)));
        pods.pass(1);
    }

    @Test
    void shouldLoseNothingOfAGroupThatPrepareCloseLeavesOut() {
        List<Pod> two = pods.start(2);
        two.forEach(this::serveRequests);
        two.forEach(pod -> pod.call(() -> pod.node.prepareClose(ofSeconds(5), group -> !group.equals(STATE))));
        pods.pass(3);
        hasKilled = true;
        two.forEach(pod -> pod.process.kill());

        assertThat(failures).isEmpty();
        assertNothingIsLost(successor(), "both were killed before they closed");
    }

    @Test
    void shouldKeepTheMembersThatMinInSyncDemands() {
        pods.settings = builder -> builder.minInSync(2);
        List<Pod> two = List.of(pods.begin(), pods.begin());
        two.forEach(pod -> pods.awaitServing(pod, ofSeconds(3)));

        carryOut(two.stream().map(pod -> new Stop(pod, Run.LONG, 0, 10_000)).toList());

        assertThat(failures).isEmpty();
        assertThat(Duration.ofNanos(longestWriteNanos)).isLessThan(ofSeconds(1));
    }

    /** Returns when all these processes have ended. */
    private void carryOut(List<Stop> stops) {
        stops.forEach(stop -> begin(stop.pod, stop.run));
        pods.pass(2);
        var timers = pods.simulator.world().timers();
        for (Stop stop : stops) {
            timers.after(stop.termMillis, TimeUnit.MILLISECONDS, () -> terminate(stop.pod));
            timers.after(stop.killMillis + 1, TimeUnit.MILLISECONDS, () -> {
                hasKilled |= stop.pod.process.isAlive();
                stop.pod.process.kill();
            });
        }
        pods.await(ofSeconds(60), "the end of " + stops, () -> stops.stream()
                .noneMatch(stop -> stop.pod.process.isAlive()));
    }

    private void terminate(Pod pod) {
        terminated.add(pod);
        pod.beginStop().thenRun(() -> pods.simulator.world().timers().execute(pod.process::kill));
    }

    /** Begins a run of a job that only this instance has. */
    private void begin(Pod pod, Run run) {
        if (run == Run.NONE) {
            return;
        }
        List<Pod> begun = new ArrayList<>();
        pod.call(() -> Jobs.recurring(pod.node, "job-of-" + pod.host)
                .fixedDelay(Duration.ofHours(1))
                .execute(any -> {
                    begun.add(pod);
                    work(pod, run);
                }));
        pods.simulator.sleep(Duration.ofMillis(300)); // so that this instance leads
        pods.all.forEach(other -> other.call(() -> other.node.leadership("job-of-" + pod.host)));
        pods.await(ofSeconds(10), "the run on " + pod.host, () -> !begun.isEmpty());
    }

    private void work(Pod pod, Run run) throws InterruptedException {
        int writesAfterStop = 0;
        while (run != Run.SHORT || writesAfterStop < 20) {
            writesAfterStop += terminated.contains(pod) ? 1 : 0;
            try {
                write(pod);
            } catch (HandoverException e) {
                if (!hasKilled
                        && !Thread.currentThread().isInterrupted()
                        && !pod.node.groups().isEmpty()) {
                    failures.add(pod.host + ": " + e);
                }
            }
            if (run == Run.IGNORES_INTERRUPT) {
                Thread.interrupted();
                pod.process.park(WRITE_PAUSE_NANOS);
                Thread.interrupted();
            } else {
                pod.process.sleep(WRITE_PAUSE_NANOS);
            }
        }
    }

    /** Writes until the process ends. A request may fail after a kill, or while its node closes. */
    private void serveRequests(Pod pod) {
        pod.begin(() -> {
            while (pod.process.isAlive()) {
                try {
                    write(pod);
                } catch (HandoverException e) {
                    if (!hasKilled && !terminated.contains(pod)) {
                        failures.add("a request on " + pod.host + ": " + e);
                    }
                }
                pod.process.sleep(2 * WRITE_PAUSE_NANOS);
            }
            return true;
        });
    }

    private void write(Pod pod) {
        long begunNanos = pods.simulator.nowNanos();
        acknowledged.add(pod.shared.counter("documents").add(1));
        longestWriteNanos = Math.max(longestWriteNanos, pods.simulator.nowNanos() - begunNanos);
    }

    /** Starts an instance that need not wait for the long store lease. */
    private Pod successor() {
        Pod next = pods.begin();
        pods.await(ofSeconds(8), "the state returns", () -> next.serves(STATE));
        return next;
    }

    private void assertNothingIsLost(Pod next, String story) {
        long last = Collections.max(acknowledged);
        assertThat(next.call(() -> next.shared.counter("documents").add(1)))
                .as(story)
                .isGreaterThan(last);
    }
}

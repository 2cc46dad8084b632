package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.simulation.WorkingFleet.Pod;
import dev.handover.simulation.WorkingFleet.Run;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchResult;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Whatever happens beside a healthy instance, its work is left alone. The events come one at a time: releases of equal
 * versions and their roll-backs, other instances that join, stop or die, the stop of a job's own instance, and pauses
 * and outages that the manual promises to outlast.
 */
final class HarmlessEvents {
    private static final Duration LONGEST_RUN = Duration.ofMinutes(3);

    private enum Event {
        RELEASE,
        ROLL_BACK,
        JOIN,
        STOP,
        OWN_STOP,
        STALLS,
        KILL,
        PAUSE,
        OUTAGE
    }

    private final WorkingFleet fleet;
    private String live = "blue";

    private HarmlessEvents(WorkingFleet fleet) {
        this.fleet = fleet;
    }

    static Runs.Result run(long seed) {
        WorkingFleet fleet = new WorkingFleet(seed);
        Throwable failure = null;
        try (fleet) {
            new HarmlessEvents(fleet).run();
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
        Simulator simulator = fleet.simulator;
        return new Runs.Result(
                seed,
                failure,
                simulator.digest(),
                simulator.steps(),
                simulator.nowNanos(),
                new Counts(),
                fleet.transcript::lines);
    }

    private void run() {
        fleet.start(live);
        fleet.start(live);
        fleet.start(idle());
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        while (!events.isEmpty()) {
            Event event = events.remove(fleet.random.nextInt(events.size()));
            pass(15_000, 30_000);
            fleet.transcript.note("---- " + event);
            happen(event);
        }
        awaitWorkOfLiveColour();
    }

    private String idle() {
        return live.equals("blue") ? "green" : "blue";
    }

    private void pass(int leastMillis, int maxMillis) {
        fleet.simulator.sleep(Duration.ofMillis(fleet.random.nextInt(leastMillis, maxMillis)));
    }

    private void happen(Event event) {
        switch (event) {
            case RELEASE -> release();
            case ROLL_BACK -> rollBack();
            case OWN_STOP -> stopWorker();
            case STALLS -> stall();
            case JOIN -> fleet.start(live);
            case STOP -> fleet.stop(bystander());
            case KILL -> fleet.kill(bystander());
            case PAUSE -> {
                SimulatedProcess paused = Plan.pick(fleet.random, fleet.pods).process;
                paused.pause();
                pass(200, 4500);
                paused.resume();
            }
            case OUTAGE -> {
                boolean freezes = fleet.random.nextBoolean();
                (freezes ? (Runnable) fleet.database::freeze : (Runnable) fleet.database::stop).run();
                pass(1000, 23_000);
                (freezes ? (Runnable) fleet.database::thaw : (Runnable) fleet.database::start).run();
            }
        }
    }

    /** A lone instance has a shorter lease, so two others remain. */
    private Pod bystander() {
        while (fleet.pods.size() < 3 || fleet.of(idle()).stream().noneMatch(Pod::isBystander)) {
            fleet.start(idle());
            pass(5000, 10_000);
        }
        return fleet.of(idle()).stream().filter(Pod::isBystander).findFirst().orElseThrow();
    }

    private Run awaitRun(String job) {
        fleet.await(LONGEST_RUN, job + " runs", () -> fleet.running.stream()
                .anyMatch(run -> run.job().equals(job)));
        return fleet.running.stream()
                .filter(run -> run.job().equals(job))
                .findFirst()
                .orElseThrow();
    }

    private void stopWorker() {
        fleet.start(live);
        fleet.stop(awaitRun("batch").pod());
    }

    private void stall() {
        for (int round = 0; round < 3; round++) {
            long since = fleet.simulator.nowNanos();
            fleet.database.freeze();
            pass(4100, 5000);
            fleet.database.thaw();
            pass(5000, 6000);
            assertThat(fleet.begun).anyMatch(run -> run.job().equals("poll") && run.begunNanos() > since);
        }
    }

    /** A new version is deployed first, because a switch to the previous one would be going back. */
    private void rollBack() {
        List<Pod> replaced = fleet.of(idle());
        fleet.deployed = idle();
        fleet.start(idle());
        replaced.forEach(fleet::stop);
        List<Pod> tried = fleet.of(idle());
        BlueGreen service = awaitRun("batch").pod().service;
        CompletableFuture<SwitchResult> switched = service.switchTo(service.plan(idle()));
        fleet.await(
                Duration.ofSeconds(20), "the bake time", () -> service.status().step() == SwitchStep.BAKE);
        pass(6000, 9000); // the move to the favoured colour is due
        tried.forEach(pod -> pod.isRejected = true);
        service.abort("it fails");
        fleet.await(Duration.ofSeconds(45), "the roll-back", switched::isDone);
        assertThat(service.status().step()).isEqualTo(SwitchStep.ROLLED_BACK);
        fleet.await(LONGEST_RUN, "the rejected runs end", () -> fleet.running.stream()
                .noneMatch(run -> run.pod().isRejected));
        tried.forEach(pod -> pod.isRejected = false);
    }

    private void release() {
        while (fleet.of(idle()).size() < 2) {
            fleet.start(idle());
        }
        fleet.await(LONGEST_RUN, "a long run has begun", () -> fleet.running.stream()
                .anyMatch(run -> List.of("letters", "billing").contains(run.job())
                        && fleet.simulator.nowNanos() - run.begunNanos()
                                < Duration.ofSeconds(20).toNanos()));
        String old = live;
        live = idle();
        BlueGreen service = fleet.of(old).get(0).service;
        CompletableFuture<SwitchResult> switched = service.switchTo(service.plan(live));
        fleet.await(Duration.ofSeconds(20), live + " is live", () -> fleet.pods.stream()
                .allMatch(pod -> live.equals(pod.service.status().live())));
        long liveNanos = fleet.simulator.nowNanos() + Duration.ofMillis(100).toNanos();
        fleet.await(Duration.ofSeconds(45), "the commit, which waits for no run", switched::isDone);

        assertThat(service.status().step()).as("%s", switched.join()).isEqualTo(SwitchStep.COMMITTED);
        for (Run run : fleet.running) {
            if (run.pod().colour.equals(old)) {
                assertThat(switched.join().reason()).doesNotContain("drained").contains("a run of ");
            }
        }
        awaitOldColour(old, liveNanos);
    }

    /** The receipts go on beside the letters, whose election they share. No other run begins. */
    private void awaitOldColour(String old, long liveNanos) {
        while (fleet.running.stream()
                .anyMatch(run -> run.job().equals("letters") && run.pod().colour.equals(old))) {
            long since = fleet.simulator.nowNanos();
            fleet.await(Duration.ofSeconds(10), "the next receipts", () -> fleet.running.stream()
                    .anyMatch(run -> run.job().equals("receipts") && run.begunNanos() > since));
        }
        fleet.await(LONGEST_RUN, old + " has finished", () -> fleet.running.stream()
                .noneMatch(run -> run.pod().colour.equals(old)));
        long idleNanos = fleet.simulator.nowNanos();
        pass(2000, 3000);
        assertThat(fleet.begun)
                .as("runs that %s has begun after the switch", old)
                .noneMatch(run -> run.pod().colour.equals(old)
                        && run.begunNanos()
                                > (List.of("letters", "receipts").contains(run.job()) ? idleNanos : liveNanos));
    }

    private void awaitWorkOfLiveColour() {
        long since = fleet.simulator.nowNanos();
        for (String job : WorkingFleet.JOBS) {
            fleet.await(LONGEST_RUN.plusSeconds(10), job + " runs on " + live, () -> fleet.begun.stream()
                    .anyMatch(run -> run.job().equals(job)
                            && run.pod().colour.equals(live)
                            && (run.begunNanos() > since || fleet.running.contains(run))));
        }
        fleet.await(
                Duration.ofSeconds(5),
                "the task works",
                () -> fleet.lastStep.begunNanos() > since
                        && fleet.lastStep.pod().colour.equals(live));
        assertEachTick("letters", Duration.ofMinutes(3));
        assertEachTick("billing", Duration.ofMinutes(2));
    }

    private void assertEachTick(String job, Duration period) {
        List<Instant> ticks = fleet.begun.stream()
                .filter(run -> run.job().equals(job))
                .map(Run::due)
                .toList();
        for (int i = 1; i < ticks.size(); i++) {
            assertThat(Duration.between(ticks.get(i - 1), ticks.get(i)))
                    .as("the runs of %s: %s", job, ticks)
                    .isEqualTo(period);
        }
    }
}

package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.simulation.ColouredFleet.Build;
import dev.handover.simulation.ColouredFleet.Defect;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A team's year on each store: one event for each week, without the quiet time in between. After each, the wanted
 * version must serve. {@code -Dyear.weeks=N} and {@code -Dyear.seeds=N} set the size.
 */
@Tag(Tier.SYSTEM)
@Tag(Repetitions.TAG)
@Tag(Tier.LONG)
class ReleaseYearTest {
    private ColouredFleet fleet;
    private RandomGenerator random;
    private int size;
    private int builds = 1;
    private Build wanted = new Build("blue", 1, Defect.NONE);
    private Build idle;
    private Past idleIs;

    private enum Past {
        UNTRIED,
        PREVIOUS,
        REJECTED
    }

    static Stream<Arguments> years() {
        return IntStream.range(0, 3 * Integer.getInteger("year.seeds", Repetitions.of(1, 4)))
                .mapToObj(seed -> Arguments.of(Store.values()[seed % 3], seed));
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("years")
    void shouldServeTheWantedVersionWheneverThingsHaveSettled(Store store, long seed) {
        try (ColouredFleet started = new ColouredFleet(store, seed)) {
            fleet = started;
            random = fleet.simulator.newRandom();
            size = 1 + (int) (seed / 3 % 2);
            fleet.start(wanted, size);
            settle();
            deploy(Defect.NONE);
            fleet.simulator.world().timers().every(250, TimeUnit.MILLISECONDS, this::checkRejectedIsNotLive);
            List<Runnable> events = new ArrayList<>(List.of(
                    () -> release(Defect.NONE),
                    () -> release(Defect.values()[random.nextInt(1, Defect.values().length)]),
                    this::releaseAtNight,
                    this::goBack,
                    this::restart,
                    this::restart,
                    this::scaleToZero,
                    () -> deploy(Defect.NONE)));
            for (int week = 0; week < Integer.getInteger("year.weeks", Repetitions.of(16, 52)); week++) {
                if (week % events.size() == 0) {
                    Collections.shuffle(events, new Random(random.nextLong()));
                }
                events.get(week % events.size()).run();
                settle();
            }
        }
    }

    @Test
    void shouldNotLetAKilledInstanceCloseTheWayBack() {
        try (ColouredFleet started = new ColouredFleet(Store.DISPOSABLE, 1)) {
            fleet = started;
            random = fleet.simulator.newRandom();
            size = 1;
            fleet.start(wanted, size);
            settle();
            release(Defect.NONE);
            Build previous = idle;
            deploy(Defect.NONE);
            fleet.stop(idle.colour(), true);
            fleet.start(previous, size);
            pass(3);

            assertThat(at(previous).status().wayBack().obstacle()).isEmpty();
        }
    }

    private void checkRejectedIsNotLive() {
        if (idleIs == Past.REJECTED && fleet.of(idle.colour()).stream().anyMatch(pod -> pod.service.isLive())) {
            fleet.simulator.fail("the rejected " + idle + " is live", new AssertionError(at(idle).status()));
        }
    }

    private BlueGreen at(Build build) {
        return Plan.pick(random, fleet.of(build.colour())).service;
    }

    private void pass(int seconds) {
        fleet.simulator.sleep(Duration.ofSeconds(seconds));
    }

    private void settle() {
        fleet.await(wanted + " to serve", () -> fleet.pods.stream()
                .map(pod -> pod.service.status())
                .allMatch(status -> wanted.colour().equals(status.live()) && !status.isSwitching()));
        fleet.await("all to be in sync", () -> fleet.pods.stream()
                .allMatch(pod -> pod.service.check(pod.build.colour()).join().isEmpty()));
        pass(6);
        fleet.pods.stream().map(pod -> pod.service.status()).forEach(status -> {
            assertThat(status.live() + status.wantedVersion() + status.standIn())
                    .as("%s", status)
                    .isEqualTo(wanted.colour() + wanted.version());
            assertThat(status.wayBack().isOpen()).as("%s", status).isEqualTo(idleIs == Past.PREVIOUS);
        });
    }

    private void deploy(Defect defect) {
        idleIs = Past.UNTRIED;
        idle = new Build(wanted.colour().equals("blue") ? "green" : "blue", ++builds, defect);
        fleet.stop(idle.colour(), random.nextBoolean());
        fleet.start(idle, size);
        settle();
    }

    private void release(Defect defect) {
        deploy(defect);
        BlueGreen asked = at(random.nextBoolean() ? wanted : idle);
        SwitchResult result = asked.switchTo(asked.plan(idle.colour())).join();
        boolean passes = defect == Defect.NONE; // also at night, when the old version is just as quiet
        assertThat(result.outcome())
                .as("%s: %s", idle, result)
                .isEqualTo(passes ? SwitchStep.COMMITTED : SwitchStep.ROLLED_BACK);
        if (passes) {
            swap(Past.PREVIOUS);
        } else {
            pass(1);
            idleIs = Past.REJECTED;
        }
    }

    private void swap(Past left) {
        Build next = idle;
        idle = wanted;
        wanted = next;
        idleIs = left;
    }

    private void releaseAtNight() {
        fleet.hasTraffic = false;
        release(Defect.NONE);
        fleet.hasTraffic = true;
    }

    private void goBack() {
        if (idleIs != Past.PREVIOUS) {
            assertThatThrownBy(at(wanted).rollBack()::join).hasMessageContaining("the way back is closed");
            release(Defect.NONE);
            settle();
        }
        fleet.hasTraffic = random.nextBoolean();
        if (random.nextBoolean()) {
            fleet.stop(idle.colour(), false);
            fleet.start(idle, size);
            settle();
        }
        boolean crashed = random.nextBoolean();
        if (crashed) {
            fleet.stop(wanted.colour(), true);
            pass(random.nextInt(10));
        }
        BlueGreen asked = at(crashed || random.nextBoolean() ? idle : wanted);
        CompletableFuture<SwitchResult> result =
                crashed || random.nextBoolean() ? asked.rollBack() : asked.switchTo(asked.plan(idle.colour()));
        pass(1);
        assertThat(at(idle).isLive()).as("%s: %s", result, asked.status()).isTrue();
        swap(Past.REJECTED);
        assertThat(result.join().outcome()).isEqualTo(SwitchStep.COMMITTED);
        if (crashed) {
            fleet.start(idle, size);
        }
        fleet.hasTraffic = true;
    }

    private void restart() {
        Build stopped = wanted;
        fleet.stop(stopped.colour(), random.nextBoolean());
        pass(20);
        if (idleIs != Past.REJECTED) {
            assertThat(at(idle).status().standIn()).contains(idle.version() + " stands in");
            if (random.nextInt(3) == 0) {
                at(idle).keepStandIn().join();
                swap(Past.PREVIOUS);
            }
        }
        fleet.start(stopped, size);
    }

    private void scaleToZero() {
        List<Build> order = random.nextBoolean() ? List.of(wanted, idle) : List.of(idle, wanted);
        order.forEach(build -> fleet.stop(build.colour(), false));
        pass(60);
        fleet.start(idle, size);
        pass(random.nextInt(60));
        fleet.start(wanted, size);
    }
}

package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What calls cost instances in different zones, and what idle instances do. */
@Tag(Tier.SLOW)
class RoundTripsTest {

    private static final Duration ROUND_TRIP = Duration.ofMillis(2);
    private static final int CALLS = 200;

    private final Pods pods = new Pods();

    @AfterEach
    void close() {
        pods.close();
    }

    /** The first instance leads. */
    private List<Pod> startApart(int count) {
        List<Pod> started = pods.start(count);
        for (Pod one : started) {
            started.forEach(other -> pods.network.delay(one.host, other.host, ROUND_TRIP.dividedBy(2)));
        }
        for (int i = 0; i < 2; i++) { // until the quick commits of the start are forgotten
            pods.pass(31);
            started.forEach(pod -> pod.put("quiet", "x"));
        }
        pods.simulator.sleep(Duration.ofMillis(200));
        assertThat(started.get(0).status(Pods.STATE).role()).isEqualTo(Role.LEADER);
        return started;
    }

    private double roundTrips(Runnable call) {
        Duration all = pods.timeOf(() -> {
            for (int i = 0; i < CALLS; i++) {
                call.run();
            }
        });
        return all.toNanos() / (double) ROUND_TRIP.toNanos() / CALLS;
    }

    /** The simulated delays vary, so the means are 1.24 and 1.71. Waiting for the leader takes two round trips. */
    @ParameterizedTest
    @CsvSource({"2, 1.35", "3, 1.75"})
    void shouldAnswerAFollowersWriteBeforeTheLeaderDoes(int instances, double most) {
        pods.writesThrough = false;
        Pod follower = startApart(instances).get(1);

        assertThat(roundTrips(() -> follower.put("k", "v"))).isBetween(0.9, most);
    }

    @Test
    void shouldShowSuchAWriteToEveryInstanceAtOnce() {
        List<Pod> four = startApart(4);

        for (int i = 0; i < CALLS; i++) {
            four.get(1).put("k", "v" + i);
            assertThat(four.get(i % 4).get("k")).isEqualTo("v" + i);
        }
    }

    @Test
    void shouldWaitForTheDatabaseWithWriteThrough() {
        pods.settings = builder -> builder.writeThrough(true);
        Pod follower = startApart(2).get(1);

        assertThat(roundTrips(() -> follower.put("k", "v"))).isGreaterThan(1.9);
    }

    @Test
    void shouldNotDelayReadsOfOtherKeysForTransactions() {
        List<Pod> three = startApart(3);
        Pod writer = three.get(2);
        writer.call(() ->
                writer.shared.transaction().remove(writer.shared.map("m"), "k").commit()); // raises the level
        pods.simulator.sleep(Duration.ofMillis(200));
        CompletableFuture<?> writes = writer.begin(() -> roundTrips(() -> writer.shared
                .transaction()
                .put(writer.shared.map("m"), "k", "v", Duration.ofMillis(3))
                .commit()));

        while (!writes.isDone()) {
            pods.simulator.sleep(Duration.ofMillis(1));
            assertThat(pods.timeOf(() -> three.get(1).get("quiet"))).isLessThan(ROUND_TRIP.dividedBy(4));
        }
        assertThat(writes).isCompleted();
    }

    @Test
    void shouldKeepLeasesOnlyWhileAnInstanceReads() {
        Pod reader = startApart(3).get(1);
        pods.pass(10);
        long idle = stepsInASecond();
        assertThat(pods.timeOf(() -> reader.get("quiet"))).isBetween(ROUND_TRIP, ROUND_TRIP.multipliedBy(3));

        for (int i = 0; i < 10; i++) {
            pods.pass(3);
            assertThat(pods.timeOf(() -> reader.get("quiet"))).isLessThan(ROUND_TRIP.dividedBy(4));
        }
        assertThat(idle).isLessThan(stepsInASecond() / 2);
    }

    @Test
    void shouldRemoveARestingFollowerThatIsCutOffInsteadOfLettingItLead() {
        List<Pod> three = pods.start(3);
        for (int round = 0; round < 6; round++) {
            pods.simulator.sleep(Duration.ofMillis(20_011));
            Pod lost = three.get(1 + round % 2);
            List<Runnable> repairs = new ArrayList<>();
            for (Pod other : three) {
                repairs.add(pods.network.cutOneWay(lost.host, other.host));
                repairs.add(pods.network.cutOneWay(other.host, lost.host));
            }

            pods.pass(2);

            assertThat(three.get(0).status(Pods.STATE).role()).isEqualTo(Role.LEADER);
            assertThat(three.get(0).status(Pods.STATE).configuration().inSync()).hasSize(2);
            repairs.forEach(Runnable::run);
        }
    }

    @Test
    void shouldReportTheEndOfTheStoreLeaseWhileItRests() {
        List<Pod> three = pods.start(3);
        pods.pass(10);

        three.forEach(pod -> pods.database.cut(pod.process));
        pods.pass(36);

        assertThat(three.get(0).status(Pods.STATE).stalled()).contains("database");
    }

    private long stepsInASecond() {
        long before = pods.simulator.steps();
        pods.pass(1);
        return pods.simulator.steps() - before;
    }
}

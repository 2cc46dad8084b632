package dev.handover.disposable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.disposable.Pods.Pod;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job runs on while instances are slow, and ends before another instance begins it (R32). */
@Tag(Tier.SLOW)
class JobPatienceTest {
    private static final List<String> MOVED = List.of("begins", "is told", "ends", "begins");

    private final Pods pods = new Pods();
    private final List<String> course = new ArrayList<>();
    /** How long the job runs on after it was told to end. */
    private Duration lastStep = Duration.ofMillis(100);

    @AfterEach
    void close() {
        pods.close();
    }

    /** Starts instances, of which the first of all holds the job. */
    private List<Pod> start(int count) {
        List<Pod> started = pods.start(count);
        started.forEach(this::work);
        pods.pass(1);
        assertEquals(List.of("begins"), course);
        return started;
    }

    private void work(Pod pod) {
        pod.call(() -> pod.node.leadership(Pods.JOB.value()).runWhileLeading(leading -> {
            course.add("begins");
            try {
                while (leading.isValid()) {
                    pod.process.sleep(Duration.ofMillis(50).toNanos());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            course.add("is told");
            long end = pods.simulator.nowNanos() + lastStep.toNanos();
            while (pods.simulator.nowNanos() < end) {
                Thread.interrupted();
                pod.process.park(end - pods.simulator.nowNanos());
            }
            course.add("ends");
        }));
    }

    private void pause(Pod pod, long millis) {
        pod.process.pause();
        pods.simulator.sleep(Duration.ofMillis(millis));
        pod.process.resume();
    }

    private void awaitSecondStart(Duration limit) {
        pods.await(limit, "a second start", () -> course.lastIndexOf("begins") > 0);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "2, 1", "3, 0", "3, 2"})
    void shouldRunOnWhileAnyInstancePauses(int instances, int victim) {
        Pod slow = start(instances).get(victim);
        for (int i = 0; i < 40; i++) {
            pause(slow, 300);
            pods.simulator.sleep(Duration.ofMillis(200));
        }
        pause(slow, 5000);
        pods.pass(12);
        pause(slow, 6500); // the others close their connections
        pods.pass(12);

        assertEquals(List.of("begins"), course);
    }

    @Test
    void shouldRunOnAloneWheneverAPauseBegins() {
        Pod only = start(1).get(0);
        for (int i = 0; i < 40; i++) {
            pause(only, 6500);
            pods.simulator.sleep(Duration.ofMillis(6000 + 53 * i));
        }

        assertEquals(List.of("begins"), course);
    }

    @Test
    void shouldOutlastABystanderThatIsSilentForLongAndMoveToItSoonAfterItsReturn() {
        List<Pod> two = start(2);
        for (long millis : List.of(1000, 1000, 1000, 30_000, 1000)) {
            pause(two.get(1), millis);
            pods.pass(2);
        }
        assertEquals(List.of("begins"), course);

        two.get(0).process.kill();

        awaitSecondStart(Duration.ofSeconds(1));
    }

    @Test
    void shouldMoveAtOnceWhenTheHoldersProcessEnds() {
        start(3).get(0).process.kill();

        awaitSecondStart(Duration.ofMillis(200));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldEndOnASilentHostBeforeItBeginsElsewhere(int instances) {
        List<Pod> all = start(instances);
        all.get(0).cutOff(all.subList(1, instances));
        pods.pass(5); // then the connections end, and the pledges with them
        assertEquals(List.of("begins"), course);

        awaitSecondStart(Duration.ofSeconds(7));

        assertEquals(MOVED, course);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldNotBeValidBesideASuccessorWhoseDialWasRefused(int instances) {
        Pod holder = start(instances).get(0);
        var leading =
                (Leadership.Leading) holder.node.leadership(Pods.JOB.value()).current();
        pods.database.cut(holder.process);
        pods.network.endProxy(holder.host);

        awaitSecondStart(Duration.ofMillis(200));

        assertFalse(holder.call(leading::isValid));
        pods.await(Duration.ofMillis(200), "the job is interrupted", () -> course.contains("is told"));
    }

    @Test
    void shouldRunOnWhenAConnectionIsResetOrABystanderIsKilled() {
        List<Pod> three = start(3);
        pods.database.latency(Duration.ofMillis(150), Duration.ofMillis(250));
        pods.network.resetConnections(three.get(0).host, three.get(1).host);
        for (Pod bystander : three.subList(1, 3)) {
            pods.pass(3);
            bystander.process.kill();
        }
        pods.pass(12);

        assertEquals(List.of("begins"), course);
    }

    /** Without a patience, a node gives no pledge, like one of an earlier release. */
    @ParameterizedTest
    @CsvSource({"10, 0", "10, 2", "2, 10"})
    void shouldUseTheLowerOfTwoSettings(int ofHolder, int ofOther) {
        pods.settings = builder -> builder.jobPatience(Duration.ofSeconds(ofHolder));
        Pod holder = start(1).get(0);
        pods.settings = builder -> builder.jobPatience(Duration.ofSeconds(ofOther));
        holder.cutOff(start(1));

        awaitSecondStart(Duration.ofSeconds(Math.min(ofHolder, ofOther) + 2));

        assertEquals(MOVED, course);
    }

    @Test
    void shouldNotWaitForAHolderWithoutAPatienceWhichEndsWithinTwoSeconds() {
        pods.settings = builder -> builder.jobPatience(Duration.ZERO);
        Pod holder = start(1).get(0);
        pods.settings = builder -> {};
        holder.cutOff(start(1));

        pods.await(Duration.ofSeconds(2), "all four steps", () -> course.size() == 4);

        assertEquals(List.of("begins", "begins", "is told", "ends"), course);
    }

    @Test
    void shouldEndOnALoneInstanceBeforeANewcomerBeginsANewHistory() {
        Pod lone = start(1).get(0);
        pods.settings = builder -> builder.jobPatience(Duration.ZERO);
        pods.database.cut(lone.process);
        pods.network.cutOneWay(lone.host, "pod-1");
        pods.network.cutOneWay("pod-1", lone.host);
        work(pods.begin());

        awaitSecondStart(Duration.ofMinutes(1));

        assertEquals(MOVED, course);
    }

    @Test
    void shouldWaitForASlowJobInAnOrderlyStop() {
        lastStep = Duration.ofSeconds(6);
        start(2).get(0).beginStop();

        awaitSecondStart(Duration.ofMillis(6500));

        assertEquals(MOVED, course);
    }

    @Test
    void shouldWaitForASlowJobAfterATransfer() {
        lastStep = Duration.ofSeconds(6);
        Pod holder = start(2).get(0);
        holder.call(() -> holder.node.log(Pods.JOB).orElseThrow().handOver());

        awaitSecondStart(Duration.ofMillis(6500));

        assertEquals(MOVED, course);
    }

    @Test
    void shouldWaitNoLongerThanThePatienceForAJobThatDoesNotEnd() {
        lastStep = Duration.ofHours(1);
        Pod holder = start(2).get(0);
        holder.call(() -> holder.node.log(Pods.JOB).orElseThrow().handOver());

        awaitSecondStart(Duration.ofSeconds(11));
    }

    @Test
    void shouldEndOnAHolderWithoutTheDatabaseBeforeItBeginsElsewhere() {
        lastStep = Duration.ofSeconds(3);
        pods.database.cut(start(3).get(0).process);

        awaitSecondStart(Duration.ofSeconds(28));

        assertEquals(MOVED, course);
    }

    @Test
    void shouldGiveNoPatienceToAGroupWithAStateMachine() {
        HaNode node = start(1).get(0).node;

        assertEquals(Duration.ofSeconds(10), node.leadership(Pods.JOB.value()).patience());
        assertTrue(node.leadership(Pods.STATE.value()).patience().isZero());
    }

    @Test
    void shouldRefuseAPatienceThatCannotBeKept() {
        assertThrows(
                IllegalArgumentException.class,
                () -> HaNode.builder().jobPatience(Duration.ofMillis(10)).validate());
        HaNode.Builder twoSites = HaNode.builder(NodeId.of("a")).otherSite("b=127.0.0.1:7101");
        twoSites.validate().jobPatience(Duration.ofSeconds(10));
        assertTrue(assertThrows(IllegalArgumentException.class, twoSites::validate)
                .getMessage()
                .startsWith("jobPatience is set with otherSite"));
    }
}

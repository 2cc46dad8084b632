package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.jobs.Jobs;
import dev.handover.replication.Simulated;
import dev.handover.replication.internal.colours.ColourClaims;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A release lets the old colour's run finish. Going back interrupts the run of the version that is left. */
@Timeout(120)
@Simulated
class FinishingRunsTest {
    private final TestService service = new TestService();
    private final List<String> course = new CopyOnWriteArrayList<>();
    private volatile boolean blueMayEnd;

    @AfterEach
    void end() {
        service.close();
    }

    /** Gives both colours a frequent job, and returns when blue has begun a run. Green's runs never end. */
    private void start(int patience) throws Exception {
        service.settings = node -> node.jobPatience(Duration.ofSeconds(patience));
        service.startAll("b1", "g1");
        for (String name : List.of("b1", "g1")) {
            Jobs.recurring(service.instances.get(name).node, "billing")
                    .fixedDelay(Duration.ofMillis(10))
                    .execute(run -> work(name));
        }
        awaitCourse("b1 begins");
        pass(2); // green is in sync in the election
    }

    private void work(String name) {
        course.add(name + " begins");
        try {
            while (!(blueMayEnd && name.equals("b1"))) {
                pass(1);
            }
            course.add(name + " ends");
        } catch (InterruptedException e) {
            course.add(name + " is interrupted");
        }
    }

    private static void pass(int seconds) throws InterruptedException {
        TestEnvironment.current().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    private void awaitCourse(String... expected) {
        Await.until(List.of(expected) + " has happened", () -> course.size() >= expected.length);
        assertThat(course).startsWith(expected);
    }

    private SwitchResult switchToGreen() throws Exception {
        return TestService.result(service.switchTo("b1", TestService.plan("green")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void shouldCommitAtOnceAndMoveTheJobAfterItsRun(int patience) throws Exception {
        start(patience);

        SwitchResult result = switchToGreen();
        pass(40); // longer than a preferred node waits

        assertThat(result.reason()).isEqualTo("the new version serves, but blue still has a run of billing on b1");
        assertThat(service.instances.get("b1").drains).hasValue(0);
        service.awaitLedBy("green");
        assertThat(course).containsExactly("b1 begins");
        blueMayEnd = true;
        awaitCourse("b1 begins", "b1 ends", "g1 begins");
    }

    @Test
    void shouldLeaveTheRunAloneIfTheReleaseIsTakenBack() throws Exception {
        start(10);
        switchToGreen();
        pass(40); // the move to the favoured colour is due
        Await.get(service.instances.get("b1").blueGreen.rollBack());
        pass(15);
        blueMayEnd = true;

        awaitCourse("b1 begins", "b1 ends", "b1 begins");
    }

    @Test
    void shouldInterruptTheRunOfTheVersionThatIsLeft() throws Exception {
        start(10);
        switchToGreen();
        blueMayEnd = true;
        awaitCourse("b1 begins", "b1 ends", "g1 begins");

        Await.get(service.instances.get("b1").blueGreen.rollBack());

        awaitCourse("b1 begins", "b1 ends", "g1 begins", "g1 is interrupted", "b1 begins");
    }

    @Test
    void shouldExcuseADelayedJobForAsLongAgainAsItHasWaited() {
        FinishingRuns.Tracker tracker = new FinishingRuns.Tracker();
        var run = new ColourClaims.Finishing(GroupId.of("mail"), "mail/Mail.send", List.of("Mail.send", "in,box"));
        tracker.update(List.of(), any -> true, 100);

        FinishingRuns waiting = tracker.update(List.of(run), any -> true, 150);

        assertThat(waiting.keeps(GroupId.of("mail"))).isTrue();
        assertThat(List.of("job Mail.send", "listener in,box")).allMatch(waiting::delays);
        assertThat(List.of("job Mail.fetch", "GET Mail.send")).noneMatch(waiting::delays);
        assertThat(tracker.update(List.of(), any -> true, 199))
                .isEqualTo(new FinishingRuns(List.of(), List.of(), waiting.delayed()));
        assertThat(tracker.update(List.of(), any -> true, 201)).isEqualTo(FinishingRuns.NONE);
    }
}

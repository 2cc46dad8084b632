package dev.handover.spring.internal.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.spring.internal.consumers.Acknowledgement.Answer;
import dev.handover.spring.internal.consumers.Deliveries.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeliveriesTest {
    private static final Id A = new Id("a");
    private static final Id B = new Id("b");

    private final List<String> counted = new ArrayList<>();
    private long now;
    private final Deliveries deliveries = new Deliveries(
            (nanos, failed) -> counted.add(failed ? "failed" : "took " + nanos),
            () -> counted.add("not judged"),
            () -> now);

    private void pass(Duration time) {
        now += time.toNanos();
        deliveries.settle();
    }

    @Test
    void shouldCountAMessageThatSucceedsInARetryAsASuccess() {
        deliveries.failed(A);
        pass(Duration.ofSeconds(1));
        deliveries.succeeded(A, 7);
        pass(Duration.ofMinutes(1));

        assertThat(counted).containsExactly("took 7");
    }

    @Test
    void shouldCountAMessageOnceHoweverLongItIsRetried() {
        for (int attempt = 0; attempt < 1000; attempt++) {
            deliveries.failed(A);
            pass(Duration.ofSeconds(1));
        }
        deliveries.succeeded(A, 7);

        assertThat(counted).containsExactly("failed");
    }

    @Test
    void shouldCountASkippedMessageAtOnce() {
        deliveries.failed(A);
        deliveries.failed(A);
        deliveries.givenUp(A);

        assertThat(counted).containsExactly("failed");
        assertThat(deliveries.isBlocked()).isFalse();
        pass(Duration.ofHours(1));
        assertThat(counted).hasSize(1);
    }

    @Test
    void shouldLeaveNoFailureForTheNextSwitchWhenTheListenerIsHeld() {
        deliveries.failed(A);
        deliveries.failed(A);
        deliveries.accepted(B, 2);
        deliveries.held();

        assertThat(counted).containsExactly("failed");
        assertThat(deliveries.isBlocked()).isTrue();
        pass(Deliveries.SETTLING);
        assertThat(counted).containsExactly("failed", "took 2");
    }

    @Test
    void shouldTellMessagesWithTheSameContentApart() {
        deliveries.failed(new Id("tick", 1));
        deliveries.failed(new Id("tick", 1));
        deliveries.failed(new Id("tick"));
        deliveries.failed(new Id("tick", 2));
        deliveries.succeeded(new Id("tick", 3), 7);
        pass(Deliveries.SETTLING);

        assertThat(counted).containsExactly("failed", "took 7", "failed");
    }

    @Test
    void shouldWaitForAFailureThatCanFollowACall() {
        deliveries.accepted(A, 1);
        deliveries.accepted(B, 2);
        deliveries.failedLater(A);
        deliveries.failedLater(new Id("never delivered"));
        assertThat(counted).isEmpty();

        pass(Deliveries.SETTLING);
        assertThat(counted).containsExactly("failed", "took 2");
    }

    @Test
    void shouldBeBlockedOnlyWhileARetryKeepsAllOthersWaiting() {
        deliveries.failed(A);
        assertThat(deliveries.isBlocked()).isFalse();
        deliveries.failed(A);
        assertThat(deliveries.isBlocked()).isTrue();
        pass(Deliveries.BLOCKING);
        assertThat(deliveries.isBlocked()).isFalse();

        deliveries.succeeded(B, 1);
        deliveries.failed(A);
        assertThat(deliveries.isBlocked()).isFalse();
    }

    @Test
    void shouldCountTheOldestMessageWhenTooManyAreOpen() {
        for (int number = 0; number <= Deliveries.MAX_OPEN; number++) {
            deliveries.failed(new Id(number));
        }

        assertThat(counted).containsExactly("failed");
    }

    @Test
    void shouldCountARejectionOnceBeforeOrAfterTheReturn() {
        Acknowledgement early = new Acknowledgement(deliveries, A);
        Acknowledgement late = new Acknowledgement(deliveries, B);
        early.answer(Answer.REJECTED);
        assertThat(early.returned(1)).isFalse();
        assertThat(late.returned(2)).isFalse();
        late.answer(Answer.REJECTED);
        pass(Deliveries.SETTLING);

        assertThat(counted).containsExactly("failed", "failed");
    }

    @Test
    void shouldNotJudgeAListenerWhoseAcknowledgementStaysAway() {
        Acknowledgement late = new Acknowledgement(deliveries, A);
        late.returned(1);
        late.answer(Answer.ACCEPTED);
        new Acknowledgement(deliveries, B).returned(2);
        pass(Deliveries.SETTLING);

        assertThat(counted).containsExactly("took 1", "not judged", "took 2");
    }
}

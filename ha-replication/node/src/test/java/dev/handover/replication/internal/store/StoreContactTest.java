package dev.handover.replication.internal.store;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreContactTest {
    private final StoreContact contact = new StoreContact();
    private boolean isDue;

    private boolean isSteadyAfterAnswersAt(int... seconds) {
        for (int second : seconds) {
            contact.answered(SECONDS.toNanos(second), isDue);
        }
        return contact.isSteady(SECONDS.toNanos(seconds[seconds.length - 1]));
    }

    @Test
    void shouldBeSteadyFromTheFirstAnswerUntilAnswersEnd() {
        assertThat(contact.isSteady(0)).isFalse();
        assertThat(isSteadyAfterAnswersAt(-100)).isTrue();
        assertThat(contact.isSteady(SECONDS.toNanos(-95))).isFalse();
    }

    @Test
    void shouldGiveOthersTenSecondsAfterEachGap() {
        assertThat(isSteadyAfterAnswersAt(0, 2, 22, 24, 26, 28, 30)).isFalse();
        assertThat(isSteadyAfterAnswersAt(32)).isTrue();
        assertThat(isSteadyAfterAnswersAt(40)).isFalse();
    }

    @Test
    void shouldBecomeSteadyWithAStoreThatIsAlwaysSlow() {
        isDue = true;
        assertThat(isSteadyAfterAnswersAt(0, 5, 10, 15)).isTrue();
    }

    @Test
    void shouldPostponeEachDecisionOnce() {
        isDue = true;
        assertThat(isSteadyAfterAnswersAt(0, 5, 7, 9, 14)).isFalse();
        assertThat(isSteadyAfterAnswersAt(16)).isTrue();
        isDue = false;
        assertThat(isSteadyAfterAnswersAt(18)).isTrue();
        isDue = true;
        assertThat(isSteadyAfterAnswersAt(40)).isFalse();
    }
}

package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailingListenerTest {
    private final PlayedSwitch played = new PlayedSwitch();

    /** Plays a listener's numbers of messages in each second, beside a route and a listener that are well. */
    private Finding play(IntUnaryOperator good, IntUnaryOperator bad) {
        return played.play(300, monitor -> {
            for (int i = 0; i < 20; i++) {
                monitor.recordResponse("GET /orders", 1_000_000, 200);
                monitor.record("listener mail", 1_000_000, false);
            }
            for (int i = good.applyAsInt(played.second); i > 0; i--) {
                monitor.record("listener orders", 1_000_000, false);
            }
            for (int i = bad.applyAsInt(played.second); i > 0; i--) {
                monitor.record("listener orders", 0, true);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"1,1", "5,5", "0,1"})
    void shouldRejectAListenerThatSkipsAllMessagesWithinSeconds(int before, int since) {
        Finding finding = play(second -> second > 0 ? 0 : before, second -> second > 0 ? since : 0);

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(finding.reason()).contains("listener orders");
        assertThat(played.second).isLessThanOrEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {-300, -100})
    void shouldRejectABusyListenerThatStaysAtItsFirstMessage(int busyFrom) {
        Finding finding = play(second -> second > 0 || second < busyFrom ? 0 : 5, second -> second == 3 ? 1 : 0);

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(played.second).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"1,1", "1,50", "20,1"})
    void shouldCommitAfterOneBadMessageOrBatch(int when, int size) {
        Finding finding =
                play(second -> second >= when && second < when + 5 ? 0 : 5, second -> second == when ? size : 0);

        assertThat(finding.verdict()).as(finding.reason()).isEqualTo(Verdict.PASS);
    }

    @Test
    void shouldNotClaimToHaveComparedAListenerWhoseRejectionsAreNotVisible() {
        played.fresh.declareUnjudgedListener("orders");

        assertThat(play(second -> 5, second -> 0).reason())
                .endsWith("; compared: GET /orders, listener mail;"
                        + " not judged, because rejected messages are not visible: listener orders");

        Fields report = Fields.ofFormat(1);
        played.fresh.signalsSinceMark(Signals.NONE, List.of()).encode(report);
        assertThat(Signals.NONE.plus(Signals.decode(report)).unobserved()).containsExactly("listener orders");
    }

    @Test
    void shouldStillCountTheVisibleFailuresOfAnUnjudgedListener() {
        played.fresh.declareUnjudgedListener("orders");

        Finding finding = play(second -> second > 0 ? 0 : 5, second -> second > 0 ? 5 : 0);

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
    }

    @Test
    void shouldCommitAVersionThatFailsLikeTheOldOne() {
        assertThat(play(second -> 0, second -> 5).verdict()).isEqualTo(Verdict.PASS);
    }
}

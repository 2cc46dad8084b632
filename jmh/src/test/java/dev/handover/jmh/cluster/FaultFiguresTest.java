package dev.handover.jmh.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.jmh.cluster.FaultRound.Case;
import dev.handover.jmh.cluster.Writes.Window;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The options and the arithmetic of the command {@code faults}. */
class FaultFiguresTest {
    private static final Window BEFORE = window(0, 1000);
    private static final Window FAULT = window(1000, 5000);

    private static Window window(long fromMillis, long toMillis) {
        return new Window(fromMillis * 1_000_000, toMillis * 1_000_000);
    }

    /** Returns six seconds of one writer, given the duration of the write that begins at each millisecond. */
    private static Writes writes(LongUnaryOperator duration) {
        long[] times = LongStream.iterate(0, at -> at < 6000, at -> at + duration.applyAsLong(at))
                .map(millis -> millis * 1_000_000)
                .toArray();
        return new Writes(Arrays.copyOf(times, times.length - 1), Arrays.copyOfRange(times, 1, times.length));
    }

    private static FaultOptions options(String line) {
        return FaultOptions.parse(List.of(line.split(" ")));
    }

    @Test
    void shouldCountAGapInFullThatReachesIntoTheWindow() {
        Writes writes = writes(at -> at == 1900 ? 400 : 1);
        assertThat(writes.longestGapMillis(window(1000, 2000))).isEqualTo(400);
        assertThat(writes.longestGapMillis(window(2200, 3000))).isEqualTo(400);
        assertThat(writes.longestGapMillis(window(1000, 1900))).isEqualTo(1);
        assertThat(writes.perSecond(window(1000, 2000))).isEqualTo(900);
    }

    @Test
    void shouldFindWhenWritesAreNormalAgain() {
        assertThat(writes(at -> 1).millisUntilNormal(BEFORE, FAULT)).isZero();
        assertThat(writes(at -> at >= 1000 && at < 2500 ? 5 : 1).millisUntilNormal(BEFORE, FAULT))
                .isEqualTo(1500);
        assertThat(writes(at -> at >= 1000 ? 5 : 1).millisUntilNormal(BEFORE, FAULT))
                .isInfinite();
    }

    @Test
    void shouldNotTakeAStallOrARespiteForNormal() {
        assertThat(writes(at -> at == 1000 ? 2000 : 1).millisUntilNormal(BEFORE, FAULT))
                .isBetween(1750.0, 2000.0);
        assertThat(writes(at -> at >= 2000 ? 5 : 1).millisUntilNormal(BEFORE, FAULT))
                .isInfinite();
    }

    @Test
    void shouldCompareEachFaultWithAWindowOfItsLength() {
        assertThat(FaultRound.cases(options("--faults cut-off,paused-5s,killed,slow-leader")))
                .containsExactly(
                        new Case(null, 1200),
                        new Case(Fault.KILLED, 1200),
                        new Case(Fault.CUT_OFF, 1200),
                        new Case(null, 5400),
                        new Case(Fault.LONG_PAUSE, 5400));
    }

    @Test
    void shouldReportMedianAndMaximum() {
        FaultReport report = new FaultReport(options("--faults killed"));
        for (long gap : new long[] {10, 90, 20}) {
            report.add(new FaultRound.Result(
                    writes(at -> at == 100 ? 4 : at == 2500 ? gap : 1),
                    Map.of(new Case(null, 1200), window(0, 1200), new Case(Fault.KILLED, 1200), window(2000, 3200)),
                    null,
                    100,
                    new FaultCluster.Audit(1, 2)));
        }
        assertThat(report.toString())
                .contains(
                        "| no fault | 1200 | 4.0 | 4.0 |  |",
                        "| follower killed | 1200 | 20.0 | 90.0 | +16.0 |",
                        "300 writes acknowledged, lost 3, doubled 6");
    }

    @Test
    void shouldPassPropertiesAndRefuseWhatIsMisspelt() {
        assertThat(options("--property a=1 --property b=2").jvmOptions()).endsWith("-Da=1", "-Db=2");
        assertThat(options("--setting minInSync=2").settings()).containsExactly("minInSync=2");
        Map.of(
                        "--property a", "--property 'a' is not valid; write name=value",
                        "--setting minInSink=2", "--setting minInSink is unknown",
                        "--setting minInSync=two", "minInSync=two is not valid: write a value of type int",
                        "--setting learner=yes", "learner=yes is not valid",
                        "--faults kiled", "fault 'kiled' is unknown; take one of [killed,",
                        "--rounds 0", "--rounds '0' is no number in 1..1000")
                .forEach((line, message) ->
                        assertThatThrownBy(() -> options(line)).hasMessageContaining(message));
    }
}

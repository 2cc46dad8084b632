package dev.handover.continuity.internal.clock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.internal.clock.ClockComparison.Offset;
import dev.handover.coordination.VersionedRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Offsets are those against the clock of the configuration store. */
class ClockCheckTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");

    private static ClockCheck check(long... aheadMillis) {
        Map<NodeId, Offset> offsets = new TreeMap<>();
        for (int i = 0; i < aheadMillis.length; i++) {
            offsets.put(NodeId.of(String.valueOf((char) ('a' + i))), new Offset(aheadMillis[i], 10));
        }
        return ClockComparison.of(offsets);
    }

    @Test
    void shouldNameTheNodeThatDiffersFromMostOthers() {
        ClockCheck ahead = check(20, 3 * HOUR, -400);
        assertThat(ahead.wrong()).containsExactly(Map.entry(B, Duration.ofMillis(3 * HOUR - 20)));
        assertThat(ahead.problem()).startsWith("the clock of node b is 3 h ahead of those of a and c: check its time");
        assertThat(check(0, 0, -5000).wrong()).containsOnlyKeys(C);
        assertThat(check(0, 0, -5000).problem()).contains("node c is 5 s behind those of a and b");
    }

    @Test
    void shouldNotTrustTheStoreMoreThanMostNodes() {
        assertThat(check(HOUR, HOUR + 100, 0).wrong()).containsOnlyKeys(C);
        assertThat(check(HOUR, HOUR + 100, HOUR)).isEqualTo(ClockComparison.GOOD);
        assertThat(check(HOUR)).isEqualTo(ClockComparison.GOOD);
        assertThat(check()).isEqualTo(ClockComparison.GOOD);
    }

    @Test
    void shouldLetTheStoreDecideBetweenTwoNodesOrSayThatTheyDiffer() {
        assertThat(check(0, 3 * HOUR).wrong()).containsOnlyKeys(B);
        assertThat(check(-HOUR, 30).problem())
                .contains("node a is 60 min behind those of b and the configuration store");

        ClockCheck unknown = check(HOUR, -HOUR);
        assertThat(unknown.wrong()).isEmpty();
        assertThat(unknown.spread()).isEqualTo(Duration.ofHours(2));
        assertThat(unknown.problem())
                .startsWith("the clocks of the nodes a, b differ by 2 h, and it is not known which");
        assertThat(check(0, HOUR, 5 * HOUR).wrong()).isEmpty();
    }

    @Test
    void shouldAllowForSlowAnswersOfTheStore() {
        assertThat(ClockComparison.of(Map.of(A, new Offset(0, 900), B, new Offset(2000, 200))))
                .isEqualTo(ClockComparison.GOOD);
    }

    @Test
    void shouldReadWhatANodeStores() {
        assertThat(read(new Offset(-5, 3).stored())).isEqualTo(new Offset(-5, 3));
        assertThat(read("at=1766385710123")).isNull();
        assertThat(read("ahead=7 within=2 more=1")).isEqualTo(new Offset(7, 2));
    }

    private static Offset read(String content) {
        return Offset.read(new VersionedRecord(content.getBytes(StandardCharsets.US_ASCII), 0));
    }
}

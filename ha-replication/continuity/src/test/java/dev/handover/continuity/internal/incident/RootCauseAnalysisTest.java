package dev.handover.continuity.internal.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.Trouble.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leader a fails at second 0, and b takes over. The store is a second cause unless a lost it by that failure. */
class RootCauseAnalysisTest {
    private static final Instant AT = Instant.parse("2031-05-04T10:00:00Z");
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");

    private final List<Trouble> troubles = new ArrayList<>();
    private final List<Clue> clues = new ArrayList<>();

    private void trouble(Kind kind, NodeId node, int from, int to, @Nullable NodeId about) {
        troubles.add(new Trouble(kind, node, "g", 1, AT.plusSeconds(from), AT.plusSeconds(to), about, "as seen"));
    }

    private void lostConnection(NodeId node, NodeId peer, int second) {
        clues.add(new Clue(Cause.CONNECTION, node, AT.plusSeconds(second), peer, "the connection was lost"));
    }

    /** The leader and its peers lose their connections, and it is back in sync a second after its silence. */
    private void silent(int seconds) {
        trouble(Kind.LEADER_LOST, B, 1, 1, A);
        trouble(Kind.REDUNDANCY, B, 1, seconds + 1, A);
        lostConnection(B, A, 1);
        lostConnection(A, B, seconds);
        lostConnection(A, C, seconds);
    }

    private void paused(int seconds) {
        ClueCollector own = new ClueCollector(A);
        own.paused(Duration.ofSeconds(seconds), AT.plusSeconds(seconds));
        clues.addAll(own.between(AT, AT));
    }

    private void storeLost(int second, NodeId... nodes) {
        for (NodeId node : nodes) {
            trouble(Kind.STORE, node, second, second + 10, null);
        }
    }

    private List<Cause> causes() {
        return IncidentMerge.incident("id", troubles, clues).causes().stream()
                .map(Clue::cause)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 8, 12})
    void shouldNameAPauseAndAStoreThatIsAwayLater(int seconds) {
        silent(seconds);
        paused(seconds);
        storeLost(8, A, B, C);

        assertThat(causes()).containsExactly(Cause.PAUSE, Cause.STORE);
    }

    @Test
    void shouldNameBothIfOnlyOneNodeHasReportedTheStore() {
        silent(3);
        paused(3);
        storeLost(8, B);
        assertThat(causes()).containsExactly(Cause.PAUSE, Cause.STORE);

        troubles.removeIf(trouble -> trouble.kind() == Kind.STORE);
        storeLost(8, A);
        assertThat(causes()).containsExactly(Cause.PAUSE, Cause.STORE);
    }

    @Test
    void shouldNameACutAndAStoreThatIsAwayLater() {
        silent(3);
        storeLost(8, A, B, C);

        assertThat(causes()).containsExactly(Cause.CONNECTION, Cause.STORE);
    }

    @Test
    void shouldNotBlameTheStoreForWhatANodeSeesWhileItIsCutOff() {
        silent(20);
        storeLost(8, A);

        assertThat(causes()).containsExactly(Cause.CONNECTION);
    }

    @Test
    void shouldBlameAPauseOfTheOnlyNodeOnlyUntilItsEnd() {
        paused(20);
        storeLost(20, A);
        assertThat(causes()).containsExactly(Cause.PAUSE);

        troubles.clear();
        storeLost(28, A);
        assertThat(causes()).containsExactly(Cause.STORE);
    }
}

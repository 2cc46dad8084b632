package dev.handover.continuity.internal.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.handover.NodeId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.Trouble.Kind;
import dev.handover.continuity.internal.incident.Troubles.Told;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What has one cause becomes one incident, whichever node tells of it first. */
class IncidentMergeTest {
    private static final Instant AT = Instant.parse("2031-05-04T10:00:00.123Z");
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");

    private static Told told(Kind kind, NodeId node, int fromSecond, @Nullable Integer toSecond) {
        Instant to = toSecond == null ? null : AT.plusSeconds(toSecond);
        return new Told(new Trouble(kind, node, "orders", 1, AT.plusSeconds(fromSecond), to, A, "as seen"), false);
    }

    private static List<Incident> merge(List<Incident> known, Clues clues, Told... told) {
        return IncidentMerge.merge(known, List.of(told), clues, Map.of(), AT.plusSeconds(90));
    }

    private static List<Incident> merge(List<Incident> known, Told... told) {
        return merge(known, new Clues(B), told);
    }

    @Test
    void shouldPutConsequencesIntoOneIncidentThatEndsWithTheLast() {
        List<Incident> lost = merge(List.of(), told(Kind.LEADER_LOST, B, 0, 1));
        assertThat(lost).singleElement().satisfies(incident -> {
            assertThat(incident.isOpen()).isFalse();
            assertThat(incident.duration(AT)).isEqualTo(Duration.ofSeconds(1));
        });

        List<Incident> both = merge(lost, told(Kind.REDUNDANCY, B, 1, null), told(Kind.BREAKER, C, 2, 3));
        assertThat(both).singleElement().satisfies(incident -> {
            assertThat(incident.id()).isEqualTo(lost.get(0).id());
            assertThat(incident.isOpen()).isTrue();
            assertThat(incident.troubles())
                    .extracting(Trouble::kind)
                    .containsExactly(Kind.LEADER_LOST, Kind.REDUNDANCY, Kind.BREAKER);
        });

        List<Incident> over = merge(both, told(Kind.REDUNDANCY, B, 1, 50));
        assertThat(over).singleElement().satisfies(incident -> assertThat(incident.closed())
                .isEqualTo(AT.plusSeconds(50)));
        assertThat(merge(over, told(Kind.REDUNDANCY, B, 1, 50)))
                .as("told twice")
                .isEqualTo(over);
    }

    @Test
    void shouldBeginAnotherIncidentForWhatHappensAgainOrLater() {
        List<Incident> first = merge(List.of(), told(Kind.LEADER_LOST, B, 0, 1));

        assertThat(merge(first, told(Kind.LEADER_LOST, C, 20, 21)))
                .as("the same again")
                .hasSize(2);
        assertThat(merge(first, told(Kind.DISK_FULL, C, 62, null)))
                .as("much later")
                .hasSize(2);
    }

    @Test
    void shouldTakeAFailoverThatWaitsForTheStoreAsItsConsequence() {
        List<Incident> away = merge(List.of(), told(Kind.STORE, B, 0, null));

        assertThat(merge(away, told(Kind.LEADER_LOST, C, 3000, null))).hasSize(1);
        assertThat(merge(merge(away, told(Kind.STORE, B, 0, 10)), told(Kind.LEADER_LOST, C, 3000, null)))
                .hasSize(2);
    }

    @Test
    void shouldNotTakeARestartForAnIncidentUnlessSomethingElseIsWrong() {
        Told brief = new Told(told(Kind.REDUNDANCY, B, 2, null).trouble(), true);

        assertThat(merge(List.of(), brief)).isEmpty();
        assertThat(merge(merge(List.of(), told(Kind.LEADER_LOST, B, 0, 1)), brief))
                .singleElement()
                .matches(Incident::isOpen);
    }

    @Test
    void shouldNotTakeWhatCameLaterForTheCause() {
        Clues clues = new Clues(B);
        clues.add(Cause.PAUSE, AT.plusSeconds(3), A, "the new process stood still");
        clues.add(Cause.PROCESS_ENDED, AT, A, "it refused connections");
        assertThat(merge(List.of(), clues, told(Kind.LEADER_LOST, B, 0, 1))
                        .get(0)
                        .clues())
                .extracting(Clue::cause)
                .containsExactly(Cause.PROCESS_ENDED, Cause.PAUSE);
    }

    @Test
    void shouldEndOnlyWhatAnotherNodeKnowsToBeOver() {
        List<Incident> open = merge(List.of(), told(Kind.LEADER_LOST, A, 0, null), told(Kind.STORE, A, 0, null));
        assertThat(IncidentMerge.without(trouble -> trouble.kind() == Kind.LEADER_LOST, open, AT.plusSeconds(7)))
                .singleElement()
                .satisfies(incident -> assertThat(incident.troubles())
                        .extracting(Trouble::kind, Trouble::to)
                        .containsExactlyInAnyOrder(
                                tuple(Kind.LEADER_LOST, AT.plusSeconds(7)), tuple(Kind.STORE, null)));
    }

    @Test
    void shouldEndWhatADeadNodeCannotEnd() {
        List<Incident> open = merge(List.of(), told(Kind.STORE, A, 0, null), told(Kind.STORE, B, 0, null));

        List<Incident> without =
                IncidentMerge.merge(open, List.of(), new Clues(C), Map.of(A, AT.plusSeconds(5)), AT.plusSeconds(6));

        assertThat(without.get(0).troubles())
                .extracting(Trouble::node, trouble -> trouble.to() == null)
                .containsExactlyInAnyOrder(tuple(A, false), tuple(B, true));
    }

    @Test
    void shouldNameTheLikeliestCauseFirstAndAddWhatOthersHaveSeen() {
        Clues b = new Clues(B);
        b.add(Cause.DISK, AT.minusSeconds(40), A, "too early to matter");
        b.add(Cause.DISK, AT.minusSeconds(9), C, "the disk of another node");
        b.add(Cause.CONNECTION, AT.minusSeconds(1), A, "the connection with a was lost");
        Clues a = new Clues(A);
        a.add(Cause.PAUSE, AT.minusSeconds(2), A, "the process of a stood still for 2000 ms");

        List<Incident> seenByB = merge(List.of(), b, told(Kind.LEADER_LOST, B, 0, 1));
        List<Incident> seenByBoth = merge(seenByB, a);

        assertThat(seenByBoth.get(0).clues())
                .extracting(Clue::cause)
                .as("what happened to the lost leader itself, then the rest")
                .containsExactly(Cause.PAUSE, Cause.CONNECTION, Cause.DISK);
        assertThat(seenByBoth.get(0).likeliestCause())
                .hasValueSatisfying(clue -> assertThat(clue.node()).isEqualTo(A));
        assertThat(merge(seenByBoth, a)).as("nothing new").isEqualTo(seenByBoth);
    }

    private static Told told(Kind kind, NodeId node, int fromSecond, @Nullable NodeId about, String detail) {
        Instant from = AT.plusSeconds(fromSecond);
        return new Told(new Trouble(kind, node, "orders", 1, from, null, about, detail), false);
    }

    @Test
    void shouldNameBothCausesOfTwoTroublesThatHaveNothingToDoWithEachOther() {
        Clues b = new Clues(B);
        b.add(Cause.PROCESS_ENDED, AT.plusSeconds(4), A, "a refused connections");
        Told store = told(Kind.STORE, B, 0, null, "ZooKeeper does not answer");
        Told killed = told(Kind.LEADER_LOST, B, 4, A, "a refused connections");
        Told missing = told(Kind.REDUNDANCY, B, 4, A, "in sync [b], missing [a]");

        assertThat(merge(List.of(), b, store, killed, missing)).singleElement().satisfies(incident -> {
            assertThat(incident.causes())
                    .extracting(Clue::cause, Clue::about)
                    .containsExactly(tuple(Cause.STORE, B), tuple(Cause.PROCESS_ENDED, A));
            assertThat(incident.likeliestCause().map(Clue::evidence)).hasValue("ZooKeeper does not answer");
        });

        Clues full = new Clues(B);
        full.add(Cause.DISK, AT, A, "the disk is nearly full");
        full.add(Cause.PROCESS_ENDED, AT.plusSeconds(4), A, "a refused connections");
        assertThat(merge(List.of(), full, told(Kind.DISK_FULL, A, 0, A, "the disk is nearly full"), killed)
                        .get(0)
                        .causes())
                .extracting(Clue::cause)
                .containsExactly(Cause.DISK, Cause.PROCESS_ENDED);

        b.add(Cause.PROCESS_ENDED, AT.plusSeconds(6), C, "c refused connections");
        assertThat(merge(List.of(), b, killed, missing, told(Kind.REDUNDANCY, B, 6, C, "in sync [b], missing [a, c]"))
                        .get(0)
                        .causes())
                .extracting(Clue::about)
                .containsExactly(A, C);
    }

    @Test
    void shouldNameOneCauseOfWhatFollowsFromIt() {
        Clues b = new Clues(B);
        b.add(Cause.CONNECTION, AT, A, "nothing was heard from a");
        Told cutOff = told(Kind.STORE, A, 1, null, "ZooKeeper does not answer");

        assertThat(merge(List.of(), b, told(Kind.LEADER_LOST, B, 0, A, "silent"), cutOff)
                        .get(0)
                        .causes())
                .extracting(Clue::cause)
                .containsExactly(Cause.CONNECTION);

        Clues paused = new Clues(B);
        paused.add(Cause.CONNECTION, AT, A, "nothing was heard from a");
        paused.add(Cause.PAUSE, AT.minusSeconds(1), A, "the process of a stood still");
        assertThat(merge(List.of(), paused, told(Kind.LEADER_LOST, B, 0, A, "silent"), cutOff)
                        .get(0)
                        .causes())
                .extracting(Clue::cause)
                .containsExactly(Cause.PAUSE);
    }
}

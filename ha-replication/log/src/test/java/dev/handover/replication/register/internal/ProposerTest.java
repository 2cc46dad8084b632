package dev.handover.replication.register.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.Proposer.Stored;
import dev.handover.replication.register.internal.Proposer.Turn;
import dev.handover.replication.register.internal.Proposer.Unknown;
import dev.handover.replication.register.internal.RegisterMessage.Ask;
import dev.handover.replication.register.internal.RegisterMessage.Done;
import dev.handover.replication.register.internal.RegisterMessage.Has;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.No;
import dev.handover.replication.register.internal.RegisterMessage.Write;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Cases that simulations have found, or reach too rarely, event by event. */
class ProposerTest {
    private static final long MILLI = 1_000_000;
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final UUID OTHER = new UUID(7, 7);
    private static final VoterList LIST =
            new VoterList(new UUID(5, 5), 2, List.of(seat(A), seat(B), seat(C)), List.of());

    private static VoterList.Seat seat(NodeId node) {
        return new VoterList.Seat(node, new UUID(1, node.value().charAt(0)));
    }

    private static Proposer proposer(long process) {
        Proposer proposer = new Proposer(new UUID(process << 40, 1), 2000 * MILLI, bound -> 0);
        List.of(A, B, C).forEach(proposer::connected);
        proposer.received(A, new Here(OTHER, 1, OTHER, "a,b,c", false, LIST, true, 0, 0), 0);
        return proposer;
    }

    private static Register value(long list, long counter) {
        return new Register(new Ballot(list, counter, OTHER), OTHER, 1, 3, new byte[1]);
    }

    private static Ask question(Turn turn) {
        return (Ask) turn.sends().get(0).message();
    }

    @Test
    void shouldNotTakeAnAnswerToAnEarlierProcessForItsOwn() { // V1
        Proposer earlier = proposer(1);
        Proposer now = proposer(2);
        earlier.change("r/one", RegisterChange.confirm(), 0);
        now.change("r/one", RegisterChange.confirm(), 0);
        long id = question(earlier.turn()).id();
        now.turn();
        now.received(A, new Has(id, Register.NONE), 0);
        now.received(B, new Has(id, Register.NONE), 0);
        assertThat(now.turn().sends()).extracting(VotingNode.Send::message).noneMatch(Write.class::isInstance);
    }

    @Test
    void shouldReadInOneRoundOnlyWhatMostVotersHaveAcceptedInTheSameBallotOfThisList() { // V7
        assertThat(readsAtOnce(value(2, 5), value(2, 5))).isTrue();
        assertThat(readsAtOnce(Register.NONE, Register.NONE)).isTrue();
        assertThat(readsAtOnce(value(2, 5), value(2, 6))).as("another ballot").isFalse();
        assertThat(readsAtOnce(value(1, 5), value(1, 5)))
                .as("copied from the list before")
                .isFalse();
    }

    @Test
    void shouldAskForATickExactlyWhenThereIsSomethingToDo() {
        Proposer proposer = proposer(1);
        proposer.change("r/one", RegisterChange.confirm(), 0);
        proposer.change("r/one", RegisterChange.confirm(), 3 * MILLI);
        proposer.names("r/", 7 * MILLI);
        proposer.turn();
        long now = 7 * MILLI;
        while (!proposer.isIdle()) {
            now += proposer.nanosUntilDue(now);
            proposer.tick(now - 1);
            assertThat(proposer.turn()).as("before %d", now).isEqualTo(new Turn(List.of(), List.of()));
            proposer.tick(now);
            assertThat(proposer.turn()).as("at %d", now).isNotEqualTo(new Turn(List.of(), List.of()));
        }
        assertThat(now).isEqualTo(2007 * MILLI);
        assertThat(proposer.nanosUntilDue(now)).isEqualTo(Long.MAX_VALUE);
    }

    private static boolean readsAtOnce(Register ofA, Register ofB) {
        Proposer proposer = proposer(1);
        proposer.read("r/one", 0);
        long id = question(proposer.turn()).id();
        proposer.received(A, new Has(id, ofA), 0);
        proposer.received(B, new Has(id, ofB), 0);
        Turn turn = proposer.turn();
        assertThat(turn.ended()).allMatch(Stored.class::isInstance);
        return !turn.ended().isEmpty();
    }

    /** Lets time pass, and returns what is sent meanwhile. */
    private static List<VotingNode.Send> tick(Proposer proposer, long fromMillis, long toMillis) {
        for (long millis = fromMillis; millis <= toMillis; millis++) {
            proposer.tick(millis * MILLI);
        }
        return proposer.turn().sends();
    }

    @Test
    void shouldCountAnswersThatHaveWaitedForSlowSyncs() { // V1
        Proposer proposer = proposer(1);
        proposer.change("r/one", RegisterChange.confirm(), 0);
        Ask ask = question(proposer.turn());
        assertThat(tick(proposer, 0, 900)).extracting(VotingNode.Send::message).containsOnly(ask);
        for (NodeId voter : List.of(A, B)) {
            proposer.received(voter, new Has(ask.id(), value(2, 0)), 900 * MILLI);
            proposer.received(voter, new No(ask.id(), ask.ballot().counter()), 900 * MILLI); // it was asked again
        }
        Write write = (Write) proposer.turn().sends().get(0).message();
        proposer.received(A, new Done(write.id()), 900 * MILLI);
        assertThat(tick(proposer, 900, 1800)).extracting(VotingNode.Send::to).containsOnly(B, C);
        proposer.received(B, new Done(write.id()), 1800 * MILLI);
        assertThat(proposer.turn().ended()).singleElement().isInstanceOf(Stored.class);
    }

    @Test
    void shouldTakeAHigherBallotIfOneVoterRefusesAndAnotherIsSilent() { // V1
        Proposer proposer = proposer(1);
        proposer.change("r/one", RegisterChange.confirm(), 0);
        long id = question(proposer.turn()).id();
        proposer.received(A, new Has(id, Register.NONE), 0);
        proposer.received(B, new No(id, 70), 0);
        assertThat(tick(proposer, 0, 50))
                .extracting(send -> ((Ask) send.message()).ballot().counter())
                .containsExactly(71L, 71L, 71L);
    }

    @Test
    void shouldConfirmAReadIfTwoVotersDifferAndTheThirdIsSilent() { // V7
        Proposer proposer = proposer(1);
        proposer.read("r/one", 0);
        long id = question(proposer.turn()).id();
        proposer.received(A, new Has(id, value(2, 5)), 0);
        proposer.received(B, new Has(id, value(2, 6)), 0);
        assertThat(tick(proposer, 0, 50))
                .extracting(send -> ((Ask) send.message()).ballot())
                .hasSize(3)
                .doesNotContain(Ballot.NONE);
    }

    @Test
    void shouldNotCallVotersSilentThatHaveAnsweredWithAHigherBallot() {
        Proposer proposer = proposer(1);
        proposer.change("r/one", RegisterChange.confirm(), 0);
        proposer.received(A, new No(question(proposer.turn()).id(), 70), 0);
        proposer.tick(2000 * MILLI);
        assertThat(((Unknown<?>) proposer.turn().ended().get(0)).cause())
                .contains("other nodes have used r/one at the same time")
                .doesNotContain("fewer than");
    }

    @Test
    void shouldSayWhyAValueCannotBeChanged() {
        Proposer proposer = proposer(1);
        proposer.change(
                "r/one",
                present -> {
                    throw new IllegalArgumentException("format 9; start a later release");
                },
                0);
        long id = question(proposer.turn()).id();
        proposer.received(A, new Has(id, value(2, 5)), 0);
        proposer.received(B, new Has(id, value(2, 5)), 0);
        assertThat(proposer.turn().ended()).singleElement().satisfies(end -> {
            assertThat(((Unknown<?>) end).cause()).contains("format 9");
            assertThat(((Unknown<?>) end).mayBeStored()).isFalse();
        });
        assertThat(proposer.isIdle()).isTrue();
    }
}

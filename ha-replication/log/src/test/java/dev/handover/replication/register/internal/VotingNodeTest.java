package dev.handover.replication.register.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage.Fetch;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.Late;
import dev.handover.replication.register.internal.RegisterMessage.Named;
import dev.handover.replication.register.internal.RegisterMessage.Part;
import dev.handover.replication.register.internal.RegisterMessage.Seen;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Cases that simulations have found, or reach too rarely, event by event. */
class VotingNodeTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final UUID STORE = new UUID(5, 5);
    private static final VoterList LIST = new VoterList(STORE, 1, List.of(seat(A), seat(B), seat(C)), List.of());

    private long ids;

    private static VoterList.Seat seat(NodeId node) {
        return new VoterList.Seat(node, id(node));
    }

    private static UUID id(NodeId node) {
        return new UUID(1, node.value().charAt(0));
    }

    /** Voter a, which has been stopped and starts again with this setting. */
    private VotingNode restarted(List<NodeId> setting) {
        VoterState state = new VoterState(id(A));
        state.apply(new VoterRecord.Joined(LIST));
        state.apply(new VoterRecord.Started(1));
        state.apply(new VoterRecord.Limit(PromisedBallots.STEP));
        VotingNode voter = new VotingNode(A, state, setting, false, () -> new UUID(2, ++ids));
        voter.connected(A);
        return voter;
    }

    private static Here here(UUID voter, VoterList list, String setting) {
        return new Here(voter, 1, new UUID(3, voter.getLeastSignificantBits()), setting, false, list, true, 0, 0);
    }

    private static void confirm(VotingNode voter, NodeId from, UUID id) {
        voter.connected(from);
        voter.received(from, here(id, LIST, "a,b,c"));
        voter.received(from, new Seen(id(A), 2, false));
        voter.turn();
    }

    @Test
    void shouldNotWaitForANodeThatRunsNoVoter() { // V13
        VotingNode voter = restarted(List.of(A, B, C));
        voter.connected(C); // its file was lost, and its setting names others
        confirm(voter, B, id(B));
        assertThat(voter.votes()).as("c may still say something").isFalse();
        voter.tick();
        voter.tick();
        assertThat(voter.votes()).isTrue();
    }

    @Test
    void shouldNotBeConfirmedByAVoterThatHasLostItsFile() { // V13
        VotingNode voter = restarted(List.of(A, B, C));
        confirm(voter, B, new UUID(9, 9));
        assertThat(voter.votes()).isFalse();
        confirm(voter, C, id(C));
        assertThat(voter.votes()).isTrue();
    }

    @Test
    void shouldNotHideAnOldCopyByAStartThatNobodyHasSeen() { // V13
        for (int i = 0; i < 3; i++) {
            VotingNode voter = restarted(List.of(A, B, C)); // and is killed before it is connected
            assertThat(voter.turn().records()).noneMatch(VoterRecord.Started.class::isInstance);
        }
        VotingNode voter = restarted(List.of(A, B, C));
        confirm(voter, B, id(B));
        assertThat(voter.votes()).isTrue();
        assertThat(voter.state().boot()).isEqualTo(2);
    }

    @Test
    void shouldHaveConfirmedWhatItMustNotAcceptLate() { // V12
        VotingNode voter = restarted(List.of(A, B, C));
        confirm(voter, B, id(B));
        Register before = new Register(new Ballot(1, 7, id(B)), id(B), 1, 0, new byte[1]); // may be below a promise
        Register after = new Register(new Ballot(1, PromisedBallots.STEP + 1, id(B)), id(B), 2, 0, new byte[1]);
        voter.received(B, new Late(STORE, 1, List.of(new Named("r/one", before), new Named("r/two", after))));
        assertThat(voter.turn().behind()).containsExactly("r/one");
        assertThat(voter.state().register("r/one")).isEqualTo(Register.NONE);
        assertThat(voter.state().register("r/two")).isEqualTo(after);
    }

    @Test
    void shouldNotTakeThePlaceOfItsLostFile() { // V11
        VotingNode voter =
                new VotingNode(A, new VoterState(new UUID(9, 9)), List.of(A, B, C), true, () -> new UUID(2, ++ids));
        for (NodeId other : List.of(B, C)) {
            voter.connected(other);
            voter.received(other, here(id(other), LIST, "a,b,c"));
            voter.received(other, new Seen(new UUID(9, 9), 1, false));
        }
        VotingNode.Turn turn = voter.turn();
        assertThat(turn.records()).noneMatch(VoterRecord.Joined.class::isInstance);
        assertThat(turn.sends()).extracting(VotingNode.Send::message).noneMatch(Fetch.class::isInstance);
        assertThat(turn.proposal().has(new UUID(9, 9)))
                .as("it becomes another voter")
                .isTrue();
    }

    @Test
    void shouldNotProposeAVoterOfRegistersThatWereFoundedElsewhere() { // V10
        NodeId d = NodeId.of("d");
        VotingNode voter = restarted(List.of(A, B, d));
        voter.connected(B);
        voter.received(B, here(id(B), LIST, "a,b,d"));
        voter.received(B, new Seen(id(A), 2, false));
        voter.connected(d);
        voter.received(d, new Seen(id(A), 2, false));
        VoterList elsewhere = new VoterList(new UUID(6, 6), 1, List.of(seat(d)), List.of());
        voter.received(d, here(id(d), elsewhere, "a,b,d"));
        voter.received(d, new Seen(id(A), 2, false));
        assertThat(voter.turn().proposal()).isNull();
        assertThat(voter.votes()).isTrue();

        UUID fresh = new UUID(9, 9); // an operator has removed its file
        voter.received(d, here(fresh, null, "a,b,d"));
        voter.received(d, new Seen(id(A), 2, false));
        assertThat(voter.turn().proposal())
                .isEqualTo(LIST.next(List.of(seat(A), seat(B), new VoterList.Seat(d, fresh))));
    }

    @Test
    void shouldCopyAgainFromAVoterThatHasBegunMeanwhile() { // V10
        VoterState state = new VoterState(id(A));
        VotingNode voter = new VotingNode(A, state, List.of(A, B, C), false, () -> new UUID(2, ++ids));
        VoterList next = new VoterList(STORE, 2, List.of(seat(A), seat(B), seat(C)), List.of(seat(B), seat(C)));
        voter.connected(B);
        voter.received(B, here(id(B), next, "a,b,c"));
        assertThat(fetched(voter)).containsExactly("");
        Register old = new Register(new Ballot(1, 7, id(B)), id(B), 1, 0, new byte[1]);
        List<Named> first = List.of(new Named("r/1", old));
        voter.received(B, new Part(STORE, 2, false, "", first, false)); // b has ended list 1
        assertThat(fetched(voter)).containsExactly("r/1");
        voter.received(B, new Part(STORE, 2, true, "r/1", List.of(), true)); // and has copied more of r/1 since
        assertThat(voter.state().votes()).isFalse();
        assertThat(fetched(voter)).containsExactly("");
        voter.received(B, new Part(STORE, 2, true, "", first, true));
        assertThat(voter.state().votes()).isTrue();
    }

    private static List<String> fetched(VotingNode voter) {
        return voter.turn().sends().stream()
                .map(VotingNode.Send::message)
                .filter(Fetch.class::isInstance)
                .map(message -> ((Fetch) message).after())
                .toList();
    }
}

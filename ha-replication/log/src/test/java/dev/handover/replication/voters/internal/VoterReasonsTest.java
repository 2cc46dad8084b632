package dev.handover.replication.voters.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.VoterList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The status names the cause for which a voter is missing. */
class VoterReasonsTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final List<NodeId> ALL = List.of(A, B, C);
    private static final VoterList LIST = new VoterList(
            new UUID(5, 5),
            1,
            ALL.stream().map(node -> new VoterList.Seat(node, file(node))).toList(),
            List.of());

    private VoterMonitor watch = new VoterMonitor(Environment.SYSTEM, A, ALL, Runnable::run, UnaryOperator.identity());

    private static UUID file(NodeId node) {
        return new UUID(1, node.value().charAt(0));
    }

    private void hear(NodeId node, UUID file, VoterList list, boolean votes) {
        watch.onPresence(node, new Here(file, 1, file, "a,b,c", true, list, votes, 0, 0));
    }

    private VoterStatus status(VoterList list) {
        watch.checkVoters(list, System.nanoTime());
        return watch.status();
    }

    @Test
    void shouldNameLostFilesAndWhetherTheOthersCanReplaceThem() {
        hear(A, file(A), LIST, false);
        hear(B, new UUID(9, 1), LIST, false);
        assertThat(status(LIST).missing().get(B)).contains("has lost its voter's file. It gets a vote again");

        hear(C, new UUID(9, 2), null, false);
        VoterStatus status = status(LIST);
        assertThat(status.missing().get(A)).contains("[b, c] have lost their files");
        assertThat(List.of(B, C))
                .allSatisfy(voter -> assertThat(status.missing().get(voter))
                        .contains("has lost its voter's file", "run 'ha-admin recover'"));
    }

    @Test
    void shouldBlameAnInterruptedRecoveryOnlyIfItHasLeftThisVoterWithoutASeat() {
        watch.foundTracesOfRecovery();
        hear(A, file(A), LIST, false);
        hear(B, new UUID(9, 1), null, false);
        hear(C, new UUID(9, 2), null, false);
        assertThat(status(LIST).problem()).contains("has lost its voter's file").doesNotContain("was interrupted");
        assertThat(status(LIST).recoveryInterrupted()).isFalse();

        hear(A, new UUID(9, 3), null, false);
        assertThat(status(LIST).recoveryInterrupted()).isTrue();
        assertThat(status(LIST).problem())
                .contains("a recovery was interrupted; run it again")
                .doesNotContain("_voter back", "Start the missing");
    }

    @Test
    void shouldNameTheNodeThatPreventsAFounding() {
        hear(A, file(A), null, false);
        watch.found(new ClusterGate.Findings(new TreeMap<>(), List.of(NodeId.of("d"))));
        assertThat(status(null).missing().get(A)).contains("the nodes [d] have the history of earlier ones");
    }

    @Test
    void shouldNotBlameVotersForTheOutdatedListOfATool() {
        watch = new VoterMonitor(
                Environment.SYSTEM,
                NodeId.of(NodeId.TOOL + ".1"),
                List.of(A, B, NodeId.of("x")),
                Runnable::run,
                UnaryOperator.identity());
        hear(A, file(A), LIST, true);
        hear(B, file(B), LIST, false);
        assertThat(status(LIST).missing().get(C)).contains("is not in the list that was given (--voters)");
        assertThat(status(LIST).missing().get(B)).contains("has just started");
    }
}

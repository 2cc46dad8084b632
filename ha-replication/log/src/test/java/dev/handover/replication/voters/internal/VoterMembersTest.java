package dev.handover.replication.voters.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.MemberCodec;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import dev.handover.replication.register.internal.RegisterMessage.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VoterMembersTest {
    private static final NodeId A = NodeId.of("a");

    /** A tool that got an empty list too early would restore a group although its nodes run. */
    @Test
    void shouldTellNothingBeforeAVoterHasSaidWhoIsThere() {
        VoterMembers members =
                new VoterMembers(Environment.SYSTEM, NodeId.of("tool"), List.of(A), (to, message) -> {}, Runnable::run);
        List<List<Member>> seen = new ArrayList<>();
        members.watch(seen::add);
        assertThat(seen).isEmpty();

        members.received(A, new Members(List.of()));
        assertThat(seen).containsExactly(List.of());

        Member node = new Member(A, "host", 7101, 1, 1, Map.of(GroupId.of("orders"), new UUID(1, 1)), Map.of());
        members.received(A, new Members(List.of(new Announced(A, 1, MemberCodec.encode(node)))));
        assertThat(seen).containsExactly(List.of(), List.of(node));
        members.watch(seen::add);
        assertThat(seen).hasSize(3).last().isEqualTo(List.of(node));
    }

    @Test
    void shouldReplaceTheAnnouncementOfAnEarlierProcessWhoseClockWasAhead() {
        NodeId d = NodeId.of("d");
        MemberBoard board = new MemberBoard();
        long tomorrow = (System.currentTimeMillis() + 86_400_000) << 16;
        board.announced(
                new Announced(d, tomorrow, MemberCodec.encode(new Member(d, "old", 1, 1, 1, Map.of(), Map.of()))));
        VoterMembers members = new VoterMembers(
                Environment.SYSTEM,
                d,
                List.of(A),
                (to, message) -> board.announced((Announced) message),
                Runnable::run);
        List<List<Member>> seen = new ArrayList<>();
        members.watch(seen::add);
        members.connected(A);
        Member present = new Member(d, "new", 2, 1, 1, Map.of(), Map.of());
        CompletableFuture<Void> visible = members.announce(present);

        members.received(A, board.members());
        assertThat(visible).as("the voter has only the earlier announcement").isNotDone();
        members.received(A, board.members());
        assertThat(visible).isDone();
        assertThat(seen).last().isEqualTo(List.of(present));

        members.leave();
        assertThat(board.members().members()).isEmpty();
    }

    @Test
    void shouldForgetTheListOfTheLastVoterWhenAnotherOneAnswers() {
        NodeId b = NodeId.of("b");
        VoterMembers members =
                new VoterMembers(Environment.SYSTEM, NodeId.of("d"), List.of(A, b), (to, message) -> {}, Runnable::run);
        List<List<Member>> seen = new ArrayList<>();
        members.watch(seen::add);
        members.connected(A);
        byte[] gone = MemberCodec.encode(new Member(A, "host", 1, 1, 1, Map.of(), Map.of()));
        members.received(A, new Members(List.of(new Announced(A, 1, gone))));
        members.disconnected(A);

        members.connected(b);
        members.received(b, new Members(List.of()));
        assertThat(seen).last().isEqualTo(List.of());
    }
}

package dev.handover.replication.register.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import dev.handover.replication.register.internal.RegisterMessage.Named;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RegisterCodecTest {
    private static final UUID STORE = new UUID(1, 2);
    private static final UUID OTHER = new UUID(-3, 4);
    private static final Ballot BALLOT = new Ballot(3, 1L << 40, OTHER);
    private static final VoterList LIST = new VoterList(
            STORE,
            2,
            List.of(new VoterList.Seat(NodeId.of("b"), OTHER), new VoterList.Seat(NodeId.of("a.1"), STORE)),
            List.of(new VoterList.Seat(NodeId.of("a.1"), STORE)));
    private static final Register FULL = new Register(BALLOT, STORE, 7, 8, "content".getBytes(US_ASCII));
    private static final Register DELETED = new Register(BALLOT, STORE, 7, 9, null);
    private static final List<Named> NAMED = List.of(new Named("g/orders", FULL), new Named("r/x", DELETED));
    private static final Member MEMBER = new Member(
            NodeId.of("a"), "host", 7101, 1, 2, Map.of(GroupId.of("orders"), STORE), Map.of("zone", "z\u00fcrich"));

    private static final List<RegisterMessage> MESSAGES = List.of(
            new RegisterMessage.Ask(1, STORE, 2, "r/x", BALLOT),
            new RegisterMessage.Write(-1, STORE, 2, "r/x", FULL),
            new RegisterMessage.Has(1, DELETED),
            new RegisterMessage.Has(1, Register.NONE),
            new RegisterMessage.Done(Long.MAX_VALUE),
            new RegisterMessage.No(1, 99),
            new RegisterMessage.Here(STORE, 5, OTHER, "a,b,c", true, LIST, false, 6, -7),
            new RegisterMessage.Here(STORE, 5, OTHER, "", false, null, true, 6, -7),
            new RegisterMessage.Seen(STORE, 5, true),
            new RegisterMessage.Fetch(STORE, 2, "r/x"),
            new RegisterMessage.Part(STORE, 2, true, "", NAMED, false),
            new RegisterMessage.Late(STORE, 2, List.of()),
            new RegisterMessage.Names(1, STORE, 2, "g/"),
            new RegisterMessage.NamesAre(1, List.of("g/a", "g/b")),
            new RegisterMessage.Changed(List.of("g/a")),
            new RegisterMessage.AskTime(3),
            new RegisterMessage.TimeIs(3, 1L << 40),
            new Announced(NodeId.of("a"), 4, MemberCodec.encode(MEMBER)),
            new RegisterMessage.Members(List.of(new Announced(NodeId.of("a"), 4, new byte[0]))));

    private static final List<VoterRecord> RECORDS = List.of(
            new VoterRecord.Saved("r/x", FULL),
            new VoterRecord.Joined(LIST),
            new VoterRecord.Closed(LIST),
            new VoterRecord.Started(3),
            new VoterRecord.Seen(STORE, 4, OTHER),
            new VoterRecord.Limit(1_000_000));

    @Test
    void shouldReadWhatItHasWritten() {
        for (RegisterMessage message : MESSAGES) {
            byte[] bytes = RegisterCodec.encode(message);
            RegisterMessage read = RegisterCodec.decode(bytes);
            assertThat(read).hasSameClassAs(message);
            assertThat(RegisterCodec.encode(read)).as(message.toString()).isEqualTo(bytes);
        }
        for (VoterRecord one : RECORDS) {
            byte[] bytes = RegisterCodec.encode(one);
            assertThat(RegisterCodec.encode(RegisterCodec.decodeRecord(bytes)))
                    .as(one.toString())
                    .isEqualTo(bytes);
        }
        assertThat(RegisterCodec.decode(RegisterCodec.encode(MESSAGES.get(6)))).isEqualTo(MESSAGES.get(6));
        assertThat(MemberCodec.decode(MemberCodec.encode(MEMBER))).isEqualTo(MEMBER);
    }

    @Test
    void shouldRefuseEverythingElseWithAReason() {
        SplittableRandom random = new SplittableRandom(7);
        List<byte[]> all = new ArrayList<>();
        MESSAGES.forEach(message -> all.add(RegisterCodec.encode(message)));
        int refused = 0;
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = all.get(random.nextInt(all.size())).clone();
            for (int changes = random.nextInt(3); changes >= 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            byte[] cut = random.nextBoolean() ? bytes : java.util.Arrays.copyOf(bytes, random.nextInt(bytes.length));
            try {
                RegisterCodec.decode(cut);
            } catch (IllegalArgumentException e) { // anything else, such as no memory, fails this test
                assertThat(e.getMessage()).isNotBlank();
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(10_000);
    }

    @Test
    void shouldKeepTheRecordOfAGroup() {
        ReplicaId replica = new ReplicaId(NodeId.of("a"), STORE);
        Configuration configuration = new Configuration(
                STORE, 4, replica, List.of(replica), 1, 2, OTHER, "Z\u00fcrich is away", 5, List.of(NodeId.of("c")), 0);
        GroupRecord group = new GroupRecord(
                new VersionedConfiguration(configuration, 3), Map.of(replica, new GroupRecord.Boot(5, 4, OTHER)));
        assertThat(GroupRecord.of(group.toBytes())).isEqualTo(group);
        assertThatThrownBy(() -> GroupRecord.of(new byte[] {9})).hasMessageContaining("format 9");
    }
}

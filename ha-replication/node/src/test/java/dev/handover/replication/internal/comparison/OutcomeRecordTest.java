package dev.handover.replication.internal.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.Sessions;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OutcomeRecordTest {
    private static final OutcomeRecord RECORD = new OutcomeRecord(
            5,
            9,
            7,
            NodeId.of("n"),
            new MachineRelease("a", "b", "c"),
            BitSet.valueOf(new byte[] {8}),
            new TreeMap<>(Map.of(8L, "r")));

    private static LogEntry entry(Proposal proposal, byte[] payload) {
        return new LogEntry(10, 1, 0, proposal.kind(), proposal.sessionId(), proposal.sequence(), 0, payload);
    }

    @Test
    void shouldKeepItsFormat() {
        Proposal proposal = RECORD.propose(3);
        assertThat(proposal.sessionId()).isEqualTo(0x7fff_ffff_ffff_fffeL);
        assertThat(proposal.sequence()).isEqualTo(9);
        assertThat(HexFormat.of().formatHex(proposal.payload()))
                .isEqualTo("01%016x%08x00016e0001610001620001630001080001000172".formatted(5, 7));
        assertThat(RECORD.rejects(8)).isTrue();
        assertThat(RECORD.rejects(9)).isFalse();
    }

    @Test
    void shouldReadARecordOfPreview12() {
        byte[] payload = HexFormat.of().parseHex("01%016x%08x00016e000161000162000163000108".formatted(5, 7));
        OutcomeRecord read = OutcomeRecord.of(entry(RECORD.propose(3), payload));
        assertThat(read.rejects(8)).isTrue();
        assertThat(read.reasons()).isEmpty();
    }

    @Test
    void shouldNotReachAStateMachine() {
        Proposal proposal = RECORD.propose(3);
        LogEntry entry = entry(proposal, proposal.payload());
        assertThat(entry.isCommand()).isFalse();
        assertThat(new Sessions().apply(entry, command -> new byte[1])).isNull();
    }

    @Test
    void shouldNameTheRemedyForAnUnknownFormat() {
        Proposal proposal = RECORD.propose(3);
        byte[] payload = proposal.payload().clone();
        payload[0] = 2;
        assertThatIllegalStateException()
                .isThrownBy(() -> OutcomeRecord.of(entry(proposal, payload)))
                .withMessageContainingAll("index 10", "a later release wrote it; start that one");
    }

    @Test
    void shouldReadWhatItWritesAndRefuseOrSurviveAnyDamage() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            byte[] bits = new byte[random.nextInt(ComparisonMessage.MAX_ENTRIES / Byte.SIZE + 1)];
            random.nextBytes(bits);
            long first = random.nextLong(1, Long.MAX_VALUE / 2);
            SortedMap<Long, String> reasons = new TreeMap<>();
            BitSet.valueOf(bits).stream().limit(random.nextInt(20)).forEach(at -> reasons.put(first + at, "é" + at));
            int reasonBytes = Short.BYTES
                    + reasons.values().stream()
                            .mapToInt(reason -> reason.length() + 3)
                            .sum();
            OutcomeRecord record = new OutcomeRecord(
                    first,
                    first + bits.length * Byte.SIZE,
                    random.nextInt(),
                    NodeId.of("node-" + i),
                    new MachineRelease("é\0" + i, "d".repeat(random.nextInt(100)), ""),
                    BitSet.valueOf(bits),
                    reasons);
            Proposal proposal = record.propose(1);
            byte[] bytes = proposal.payload();
            assertThat(OutcomeRecord.of(entry(proposal, Arrays.copyOf(bytes, bytes.length + random.nextInt(3)))))
                    .isEqualTo(record);
            int cut = random.nextInt(bytes.length);
            if (cut != bytes.length - reasonBytes) { // that is the record of preview 12
                assertThatIllegalStateException()
                        .isThrownBy(() -> OutcomeRecord.of(entry(proposal, Arrays.copyOf(bytes, cut))));
            }
            bytes[random.nextInt(Math.min(bytes.length, 60))] = (byte) random.nextInt();
            Throwable refusal = catchThrowable(() -> OutcomeRecord.of(entry(proposal, bytes)));
            if (refusal != null) {
                assertThat(refusal).isInstanceOf(IllegalStateException.class);
            }
        }
    }
}

package dev.handover.replication;

import static dev.handover.replication.MailMachine.bytes;
import static dev.handover.replication.MailMachine.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.replication.Outbox.Message;
import dev.handover.replication.internal.calls.OutboxAcknowledgement;
import dev.handover.replication.internal.outbox.OutboxCodec;
import dev.handover.replication.internal.outbox.OutboxState.Content;
import dev.handover.replication.internal.state.GroupOutbox;
import dev.handover.replication.internal.state.SnapshotContent;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What outboxes write into logs and snapshots must always be read, and nothing else may change because of them. */
class OutboxFormatsTest {
    private static final HexFormat HEX = HexFormat.of();
    /** Format, sessions (none), and the state machine's bytes, "7". */
    private static final String WITHOUT_OUTBOX =
            "01" + "00000005" + "0100000000" + "00000000" + "00000001" + "37" + "00000000";

    private static final String OUTBOX =
            "01" + "0000000200000003" + "00000001" + "0000000200000002" + "000000000000002a" + "00000002" + "6869";
    private static final String WITH_OUTBOX = "02" + "00000005" + "0100000000" + "00000000" + "00000023" + OUTBOX
            + "00000000" + "00000001" + "37" + "00000000";
    private static final Content CONTENT =
            new Content(0x200000003L, List.of(new Message(0x200000002L, 42, bytes("hi"))));

    private static final class Sink implements SnapshotSink {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        @Override
        public long position() {
            return out.size();
        }

        @Override
        public void write(ByteBuffer source) {
            byte[] some = new byte[source.remaining()];
            source.get(some);
            out.writeBytes(some);
        }

        @Override
        public SnapshotInfo commit() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void abort() {}

        @Override
        public void close() {}
    }

    private record Source(byte[] content) implements SnapshotSource {
        @Override
        public SnapshotInfo info() {
            throw new UnsupportedOperationException();
        }

        @Override
        public int read(long position, ByteBuffer target) {
            int count = Math.min(target.remaining(), content.length - (int) position);
            target.put(content, (int) position, count);
            return count == 0 ? -1 : count;
        }

        @Override
        public void close() {}
    }

    private static GroupOutbox outboxOf(StateMachine machine) {
        return new GroupOutbox("[g a]", machine, System::currentTimeMillis);
    }

    private static void restore(String snapshot, StateMachine machine, GroupOutbox outbox, boolean newer)
            throws IOException {
        SnapshotContent.restore(new Source(HEX.parseHex(snapshot)), machine, outbox, newer, progress -> {});
    }

    private static String snapshot(Content outbox) throws IOException {
        Sink sink = new Sink();
        try (SnapshotContent.Section state = SnapshotContent.begin(sink, new Sessions().kept(), outbox)) {
            state.write(bytes("7"));
        }
        return HEX.formatHex(sink.out.toByteArray());
    }

    @Test
    void shouldKeepTheBytesOfSnapshots() throws IOException {
        assertThat(snapshot(Content.NONE)).isEqualTo(WITHOUT_OUTBOX);
        assertThat(snapshot(CONTENT)).isEqualTo(WITH_OUTBOX);
    }

    @Test
    void shouldOpenSnapshotsFromBeforeTheOutbox() throws IOException {
        MailMachine machine = new MailMachine();
        GroupOutbox outbox = outboxOf(machine);
        restore(WITH_OUTBOX, machine, outbox, false);
        assertThat(outbox.content().messages()).hasSize(1);
        restore(WITHOUT_OUTBOX, machine, outbox, false); // an older one, because the first could not be read
        assertThat(machine.commands()).isEqualTo(7);
        assertThat(outbox.content()).isEqualTo(Content.NONE);
    }

    @Test
    void shouldRefuseASnapshotOfAnEarlierReleaseInPlaceOfMessages() throws IOException {
        MailMachine machine = new MailMachine();
        GroupOutbox outbox = outboxOf(machine);
        restore(WITHOUT_OUTBOX, machine, outbox, true); // the outbox was not used yet
        restore(WITH_OUTBOX, machine, outbox, true);
        assertThatThrownBy(() -> restore(WITHOUT_OUTBOX, machine, outbox, true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("an earlier release of the library wrote it");
    }

    @Test
    void shouldKeepTheMessagesOfAStateMachineThatHasNoOutboxAnyMore() throws IOException {
        StateMachine machine = new TestCluster.SnapshotJournal();
        GroupOutbox outbox = outboxOf(machine);
        restore(WITH_OUTBOX, machine, outbox, false);
        assertThat(snapshot(outbox.content())).isEqualTo(WITH_OUTBOX);
    }

    @Test
    void shouldReadWhatItWritesAndRefuseWhatIsDamaged() throws IOException {
        SplittableRandom random = new SplittableRandom(7);
        int refused = 0;
        for (int round = 0; round < 300; round++) {
            List<Message> messages = new ArrayList<>();
            long id = random.nextLong(1L << 40);
            for (int left = random.nextInt(5); left > 0; left--) {
                byte[] payload = new byte[random.nextInt(20)];
                random.nextBytes(payload);
                id += 1 + random.nextLong(1L << 33);
                messages.add(new Message(id, random.nextLong(), payload));
            }
            byte[] written = written(new Content(id + 1, messages));
            assertThat(written(read(written))).isEqualTo(written);

            assertThatThrownBy(() -> read(Arrays.copyOf(written, random.nextInt(written.length))))
                    .isInstanceOf(IOException.class);
            byte[] flipped = written.clone();
            flipped[random.nextInt(written.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                assertThat(flipped).startsWith(written(read(flipped))); // another valid outbox
            } catch (IOException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    private static byte[] written(Content content) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        OutboxCodec.write(content, new DataOutputStream(out));
        return out.toByteArray();
    }

    private static Content read(byte[] written) throws IOException {
        return OutboxCodec.read(new DataInputStream(new ByteArrayInputStream(written)));
    }

    @Test
    void shouldKeepTheBytesOfAcknowledgements() {
        OutboxAcknowledgement proposed = new OutboxAcknowledgement(0x200000002L);
        assertThat(proposed.sessionId()).isEqualTo(Long.MAX_VALUE);
        assertThat(HEX.formatHex(proposed.payload())).isEqualTo("01" + "0000000200000002");
        assertThat(OutboxAcknowledgement.of(entry(proposed.payload()))).isEqualTo(proposed);
        assertThatThrownBy(() -> OutboxAcknowledgement.of(entry(HEX.parseHex("020000000200000002"))))
                .hasMessageContaining("a later release wrote it");
    }

    /** On which the compatibility with earlier releases depends. */
    @Test
    void shouldPassNoAcknowledgementToAStateMachine() {
        byte[] result = new Sessions().apply(entry(new OutboxAcknowledgement(1).payload()), entry -> {
            throw new AssertionError(text(entry.payload()));
        });
        assertThat(result).isNull();
    }

    private static LogEntry entry(byte[] payload) {
        return new LogEntry(1, 1, 1, LogEntry.Kind.COMMAND, Long.MAX_VALUE, 0, 0, payload);
    }
}

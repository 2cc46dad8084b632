package dev.handover.replication.site.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SiteCodecTest {
    private static final UUID ID = new UUID(1, 2);
    private static final Report REPORT = new Report(
            new Report.Site(true, 3, ID, 2, new UUID(4, 5), new Turns.End(6, 7)),
            new Report.Copy(new UUID(8, 9), 10, 11, 12, 13, true, false, true, 14, 15, 16),
            false,
            17,
            false,
            FeatureLevels.SKIPPED_ENTRIES);

    static List<SiteMessage> messages() {
        LogEntry entry = new LogEntry(1, 2, 3, LogEntry.Kind.COMMAND, 4, 5, 6, new byte[] {7, 8});
        return List.of(
                new SiteMessage.Ask(1, SiteMessage.Wish.FREEZE, REPORT),
                new SiteMessage.Tell(-1, Report.ofStore(false, null)),
                new SiteMessage.Proof(2, ID, 3),
                new SiteMessage.Pull(3, 4, 5, 6, ID, true),
                new SiteMessage.Entries(4, REPORT, List.of("17@3", "20@4"), List.of(entry, LogEntry.barrier(2, 3, 4))),
                new SiteMessage.Snapshot(
                        5,
                        REPORT,
                        List.of(),
                        new SnapshotInfo(ID, new SnapshotPosition(1, 2, 3), ID, null, 2, 4, 5, 6)),
                new SiteMessage.PullChunk(6, ID, 7),
                new SiteMessage.Refusal(7, true, "größer"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void shouldReadWhatItWroteAndIgnoreFieldsOfLaterReleases(SiteMessage message) {
        byte[] bytes = SiteCodec.encode(message);
        assertThat(SiteCodec.decode(bytes)).usingRecursiveComparison().isEqualTo(message);
        assertThat(SiteCodec.encode(SiteCodec.decode(Arrays.copyOf(bytes, bytes.length + 9))))
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void shouldRefuseCutAndDamagedBytesInOneWay(SiteMessage message) {
        byte[] bytes = SiteCodec.encode(message);
        Random random = new Random(1);
        for (int i = 0; i < bytes.length; i++) {
            byte[] cut = Arrays.copyOf(bytes, i);
            boolean endsWithReport = message instanceof SiteMessage.Ask || message instanceof SiteMessage.Tell;
            if (!endsWithReport || i < bytes.length - 10 || i > bytes.length - 8) {
                assertThatIllegalArgumentException().isThrownBy(() -> SiteCodec.decode(cut));
            }
            byte[] damaged = bytes.clone();
            damaged[i] ^= (byte) (1 + random.nextInt(255));
            Throwable thrown = catchThrowable(() -> SiteCodec.decode(damaged));
            assertThat(thrown == null || thrown instanceof IllegalArgumentException)
                    .as("byte %d: %s", i, thrown)
                    .isTrue();
        }
    }

    @Test
    void shouldTellAllFieldsOfAReport() {
        Report blocked = new Report(REPORT.site(), REPORT.copy(), REPORT.serves(), REPORT.parting(), true, 5, 12 << 20);
        byte[] bytes = SiteCodec.encode(new SiteMessage.Tell(1, blocked));

        assertThat(SiteCodec.decode(bytes)).isEqualTo(new SiteMessage.Tell(1, blocked));
    }

    @Test
    void shouldKeepTheFormat() {
        assertThat(HexFormat.of().formatHex(SiteCodec.encode(new SiteMessage.Chunk(1, new byte[] {2, 3}))))
                .isEqualTo("08" + "0000000000000001" + "00000002" + "0203");
    }
}

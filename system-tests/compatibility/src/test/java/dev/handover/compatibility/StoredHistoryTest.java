package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.EvidenceCheck;
import dev.handover.continuity.EvidenceKey;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The archive and the records of failovers that a release has left are read whole, and continued. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.handover.compatibility.Release#withHistory")
@Tag(Tier.SYSTEM)
@Tag(Release.EACH)
class StoredHistoryTest {
    @Parameter
    Release release;

    @TempDir
    Path directory;

    private String records;
    private List<PublicKey> keys;

    @BeforeEach
    void unpack() throws Exception {
        SparseArchive.unpack(release.file("stored-history.zip"), directory);
        records = Files.readString(directory.resolve(StoredHistory.RECORDS));
        keys = EvidenceKey.readPublic(directory.resolve(StoredHistory.PUBLIC_KEY));
    }

    @Test
    void shouldRestoreTheGroupFromTheArchive() throws Exception {
        try (ArchiveStore archive = ArchiveStores.open(StoredHistory.archive(directory))) {
            ArchiveVerification.Report report =
                    ArchiveVerification.verify(archive, StoredHistory.KEYS, StoredHistory.GROUP, progress -> {});
            assertThat(report.objects()).isPositive();
            assertThat(report.undecrypted()).isZero();
            assertThat(report.problems()).isEmpty();
            assertThat(restored(archive)).isEqualTo(numbers(StoredHistory.WRITTEN));
        }
    }

    @Test
    void shouldVerifyTheRecords() throws Exception {
        String checkpoint = Files.readString(directory.resolve(StoredHistory.CHECKPOINT));
        EvidenceCheck check = EvidenceCheck.of(records, checkpoint, keys);
        assertThat(check.finding()).isEmpty();
        assertThat(check.records()).isGreaterThanOrEqualTo(2);
        assertThat(check.signedFrom()).isEqualTo(1);

        assertThat(StoredHistory.elections(directory)).isNotEmpty().allSatisfy(election -> {
            EvidenceCheck ofElection = EvidenceCheck.of(election, null, List.of());
            assertThat(ofElection.finding()).isEmpty();
            assertThat(ofElection.records()).isPositive();
        });
    }

    @Test
    void shouldContinueTheArchiveAndTheRecords() throws Exception {
        List<String> before = records.lines().toList();
        try (StoredHistory history = new StoredHistory(directory)) {
            Continuity continuity = Continuity.of(history.nodes.get(0));
            Await.until("the records are read", () -> history.records().size() >= before.size());
            assertThat(history.records()).startsWith(before.toArray(String[]::new));
            assertThat(continuity.proofs())
                    .filteredOn(proof -> proof.failure() == Failure.HAND_OVER)
                    .extracting(Proof::lostEntries)
                    .containsExactly(0L);
            assertThat(continuity.drillReports()).extracting(DrillReport::group).contains(StoredHistory.GROUP);

            history.write(StoredHistory.WRITTEN, StoredHistory.WRITTEN + 10);
            Numbers state = history.states.get(0);
            Await.until("everything is applied", () -> state.applied().size() >= StoredHistory.WRITTEN + 10);
            assertThat(state.applied()).isEqualTo(numbers(StoredHistory.WRITTEN + 10));
            history.awaitArchived();

            int known = history.records().size();
            history.transfer();
            Await.until("the transfer is recorded", () -> history.records().size() > known);
            assertThat(EvidenceCheck.of(continuity.export(), continuity.checkpoint(), keys)
                            .finding())
                    .isEmpty();
        }
        try (ArchiveStore archive = ArchiveStores.open(StoredHistory.archive(directory))) {
            assertThat(restored(archive)).isEqualTo(numbers(StoredHistory.WRITTEN + 10));
        }
    }

    private static List<Integer> restored(ArchiveStore archive) throws Exception {
        Numbers numbers = new Numbers();
        Rehearsal.of(archive, StoredHistory.GROUP, () -> numbers)
                .keys(StoredHistory.KEYS)
                .withoutComparison()
                .run();
        return numbers.applied();
    }

    private static List<Integer> numbers(int end) {
        return IntStream.range(0, end).boxed().toList();
    }
}

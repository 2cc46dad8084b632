package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.takeover.bluegreen.SwitchStatus;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The wanted version, the job runs, the switches and the restore that a release has recorded stay in effect. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.handover.compatibility.Release#withOperations")
@Tag(Tier.SYSTEM)
@Tag(Release.EACH)
class StoredOperationsTest {
    @Parameter
    Release release;

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws Exception {
        SparseArchive.unpack(release.file("stored-operations.zip"), directory);
        StoredDatabase.execute(
                StoredOperations.database(directory), "RUNSCRIPT FROM", directory.resolve(StoredOperations.SCRIPT));
    }

    @Test
    void shouldContinueWithTheRestoredStateTheWantedVersionAndTheRuns() throws Exception {
        try (StoredOperations today = new StoredOperations(directory, "2.0", run -> {})) {
            assertThat(today.prices.get("tea")).isEqualTo("restored");

            SwitchStatus status = Await.value(
                    "a stand-in", today.colours::status, one -> !one.standIn().isEmpty());
            assertThat(status.wantedVersion()).isEqualTo("1.0@build");

            assertThat(Await.get(today.switches().read()))
                    .extracting(one -> one.name() + " " + one.state() + " by " + one.user())
                    .isEqualTo(release.hasBreakerSwitches() ? List.of("stock switched open by alice") : List.of());

            JobBoard board = JobBoard.of(today.node);
            Await.get(board.refresh());
            JobStatus job = today.awaitRuns(1);
            assertThat(job.runs().get(0).error()).contains("no paper");
            assertThat(job.paused().user()).isEqualTo("alice");

            Await.despiteExceptions("the catalog lists this instance, and accepts a request", () -> {
                Await.get(board.runNow(StoredOperations.JOB, "bob"));
                return true;
            });
            assertThat(today.awaitRuns(2).runs())
                    .extracting(RunResult::outcome)
                    .containsExactly(RunResult.Outcome.SUCCEEDED, RunResult.Outcome.FAILED);
        }
    }

    @Test
    void shouldUndoTheRestore() throws Exception {
        StoredOperations.restore(directory, "--store", "replaced"); // before a node deletes it as expired

        try (StoredOperations today = new StoredOperations(directory, "1.0", run -> {})) {
            assertThat(today.prices.get("tea")).isEqualTo("replaced");
            byte[] history = Await.get(today.node.records().read(ClusterHistory.RECORD))
                    .orElseThrow()
                    .content();
            assertThat(ClusterHistory.decode(history).restores())
                    .as("the undo, after the restore if the release has recorded it")
                    .hasSize(release.hasClusterHistory() ? 2 : 1);
        }
    }
}

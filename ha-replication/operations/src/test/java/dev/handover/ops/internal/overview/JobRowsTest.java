package dev.handover.ops.internal.overview;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.LastRun;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobRowsTest {
    private static JobStatus job(String leadership, String name) {
        return new JobStatus(
                leadership + "/" + name,
                leadership,
                name,
                "",
                null,
                false,
                false,
                null,
                null,
                null,
                Duration.ZERO,
                null,
                null,
                false,
                0,
                List.of(),
                new LastRun(null, null, null),
                0,
                0);
    }

    @Test
    void shouldTellTheJobsOfPartitionsApart() {
        List<JobStatus> jobs = List.of(job("items-0", "ship"), job("items-1", "ship"), job("billing", "bill"));

        assertThat(JobRows.of(jobs, NodeId::value))
                .extracting(row -> row.text("name"))
                .containsExactly("items-0/ship", "items-1/ship", "bill");
    }
}

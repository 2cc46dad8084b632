package dev.handover.replication.voters.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.coordination.VersionedRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class VoterClocksTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);

    @TempDir
    Path directory;

    private static long clock(VoterStore store) throws Exception {
        return store.records().clockMillis().get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldTellTheTimeWhileMostVotersAnswer() throws Exception {
        try (VoterCluster cluster = new VoterCluster(directory, "a=h:1,b=h:2,c=h:3")) {
            for (String name : List.of("a", "b", "c")) {
                cluster.start(name);
            }
            VoterStore other = cluster.start("d");
            other.records().read("x").get(20, TimeUnit.SECONDS); // it knows the voters
            Await.until(
                    "all three vote",
                    () -> other.voterStatus().orElseThrow().missing().isEmpty());
            assertThat(clock(other)).isCloseTo(System.currentTimeMillis(), within(10_000));
            cluster.stop("a");
            assertThat(clock(other)).isCloseTo(System.currentTimeMillis(), within(10_000));
            cluster.stop("b");
            Await.until("b is missing", () -> !other.voterStatus().orElseThrow().canDecide());
            assertThatThrownBy(() -> clock(other))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("Most voters are missing");
        }
    }

    private static org.assertj.core.data.Offset<Long> within(long millis) {
        return org.assertj.core.data.Offset.offset(millis);
    }

    @Test
    void shouldHaveNoClockWithOneVoterWhichMayBeTheWrongOne() throws Exception {
        try (VoterCluster cluster = new VoterCluster(directory, "self")) {
            assertThat(clock(cluster.start("a"))).isEqualTo(VersionedRecord.UNKNOWN);
        }
    }

    @Test
    void shouldFollowTheClocksThatMostVotersHave() {
        assertThat(VoterClocks.median(List.of(3 * HOUR, 5L, -20L))).isEqualTo(5);
        assertThat(VoterClocks.median(List.of(-HOUR, 5L, 5 * HOUR))).isEqualTo(5);
        assertThat(VoterClocks.median(List.of(5L, -20L))).isEqualTo(-20);
        assertThat(VoterClocks.median(List.of(5L, HOUR)))
                .as("one of them is wrong")
                .isNull();
    }
}

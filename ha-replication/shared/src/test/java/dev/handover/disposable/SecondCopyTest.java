package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.OverloadedException;
import dev.handover.Tier;
import dev.handover.archive.ArchiveStatus;
import dev.handover.disposable.Pods.Pod;
import dev.handover.event.HaEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write that the rows have does not wait for the archive's copy of it, up to one limit (D6). */
class SecondCopyTest {
    private final Pods pods = new Pods();
    private final Random random = new Random(1);

    @AfterEach
    void end() {
        pods.close();
    }

    private String noise(int length) {
        byte[] noise = new byte[length / 4 * 3];
        random.nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }

    private void assertPrompt(Pod pod, int writes, int bytes, Duration apart) {
        for (int i = 0; i < writes; i++) {
            assertThat(pods.timeOf(() -> pod.put("k", noise(bytes)))).isLessThan(Duration.ofMillis(100));
            pods.simulator.sleep(apart);
        }
    }

    private List<Pod> pairWithSlowUploader() {
        List<Pod> two = pods.start(2);
        assertPrompt(two.get(0), 8, 100, Duration.ofSeconds(1));
        assertThat(two.get(1).node.archiveStatus(STATE).orElseThrow().uploads()).isTrue();
        pods.database.bandwidth(two.get(1).process, 200_000);
        return two;
    }

    @Test
    void shouldNotWaitForASlowUploader() {
        assertPrompt(pairWithSlowUploader().get(0), 100, 40_000, Duration.ofMillis(100));
    }

    @Test
    @Tag(Tier.SLOW)
    void shouldArchiveOnTheLeaderBeforeASlowUploaderReachesTheLimit() {
        Pod leader = pairWithSlowUploader().get(0);

        assertPrompt(leader, 250, 200_000, Duration.ofMillis(400));
    }

    @Test
    void shouldCopyABurstInFewLargeObjects() {
        Pod leader = pods.start(2).get(0);
        pods.pass(3);
        TableRows rows = new TableRows(pods);
        int before = rows.names(TableRows.CHUNKS).size();

        assertPrompt(leader, 100, 100_000, Duration.ofMillis(5));

        assertThat(rows.names(TableRows.CHUNKS).size() - before)
                .as("one for each 4 MiB, and one for what has arrived during its upload")
                .isBetween(1, 5);
    }

    @Test
    void shouldNeitherRefuseNorAlarmWhileOnlyTheRowsHaveTheWrites() {
        List<Pod> two = pods.start(2);
        List<HaEvent.ArchiveStep> steps = new ArrayList<>();
        two.forEach(pod -> pod.node.events().subscribe(event -> {
            if (event instanceof HaEvent.Archive archive) {
                steps.add(archive.step());
            }
        }));
        pods.pass(3);
        pods.database.refuseObjects(true);

        assertPrompt(two.get(0), 70, 100, Duration.ofSeconds(1));

        assertThat(steps).doesNotContain(HaEvent.ArchiveStep.BEHIND);
        for (Pod pod : two) {
            ArchiveStatus status = pod.node.archiveStatus(STATE).orElseThrow();
            assertThat(status.age()).isZero();
            assertThat(status.behind()).isZero();
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void shouldLimitTheRowsAndContinueFromThem() {
        Pod leader = pods.start(2).get(0);
        pods.pass(3);
        pods.database.refuseObjects(true);
        assertPrompt(leader, 64, 512 << 10, Duration.ZERO);

        assertThatThrownBy(() -> leader.put("k", "refused"))
                .cause()
                .isInstanceOf(OverloadedException.class)
                .hasMessageContainingAll("32 MiB", "a trigger has refused");
        String last = leader.get("k");
        pods.killAll();
        long written = pods.database.archivedBytes();
        Pod next = pods.begin();
        pods.await(Duration.ofSeconds(50), "the next one serves", () -> next.serves(STATE));

        assertThat(next.get("k")).isEqualTo(last);
        assertThat(pods.database.archivedBytes() - written)
                .as("committed rows are neither held in memory nor stored again")
                .isLessThan(1 << 20);
        pods.database.refuseObjects(false);
        pods.pass(5);
        next.put("k", "accepted");
    }
}

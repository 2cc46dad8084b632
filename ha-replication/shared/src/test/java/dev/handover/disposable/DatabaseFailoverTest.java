package dev.handover.disposable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.Tier;
import dev.handover.disposable.Pods.Pod;
import dev.handover.leadership.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What disposable instances do when another server of their database becomes the primary. */
@Tag(Tier.SLOW)
class DatabaseFailoverTest {
    private final Pods pods = new Pods();

    @AfterEach
    void close() {
        pods.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldGetNoLeaseFromAPrimaryThatAnswersButCannotCommit(int instances) {
        List<Pod> old = pods.start(instances);
        Pod leader = old.get(0);
        leader.put("session", "logged in");
        var job = (Leadership.Leading) leader.node.leadership(Pods.JOB.value()).current();
        pods.pass(3);
        for (Pod pod : old) {
            pods.database.stopCommits(pod.process);
            pods.network.cutOneWay(pod.host, "pod-" + instances);
            pods.network.cutOneWay("pod-" + instances, pod.host);
        }

        pods.awaitServing(pods.begin(), Duration.ofMinutes(1)).put("session", "logged out");

        for (int check = 0; check < 3; check++) {
            assertFalse(leader.call(job::isValid));
            assertThrows(CompletionException.class, () -> leader.get("session"));
        }
    }

    @Test
    void shouldWriteAloneSoonAfterTheAddressHasMoved() {
        Pod lone = pods.start(1).get(0);
        lone.put("a", "1");
        pods.database.moveAddress();

        Duration time = pods.timeOf(() -> lone.put("a", "2"));

        assertTrue(time.toSeconds() < 4, time::toString);
    }

    @Test
    void shouldServeThroughAFailoverOfTwoMinutesWithALongerLease() {
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(150));
        Pod pod = pods.start(2).get(0);
        pod.put("a", "before");
        pods.pass(3);
        pods.database.stop();
        for (int second = 0; second < 160; second += 5) {
            if (second == 120) {
                pods.database.start();
            }
            assertEquals("before", pod.get("a"));
            pods.pass(5);
        }

        pod.put("a", "after");
        assertEquals("after", pod.get("a"));
    }
}

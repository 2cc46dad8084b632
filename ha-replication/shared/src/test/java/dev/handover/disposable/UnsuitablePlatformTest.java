package dev.handover.disposable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.handover.OverloadedException;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that sleep between requests, or cannot reach each other. */
class UnsuitablePlatformTest {
    private final Pods pods = new Pods();

    @AfterEach
    void close() {
        pods.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 90})
    void shouldServeARequestWhileTheOtherInstanceSleeps(int seconds) {
        List<Pod> two = pods.start(2);
        two.get(0).put("visits", "0");
        pods.pass(2);
        two.forEach(pod -> pod.process.pause());
        for (int visit = 1; visit <= 4; visit++) {
            pods.pass(seconds);
            Pod woken = two.get((visit + 1) % 2);
            woken.process.resume();
            assertEquals(String.valueOf(visit - 1), woken.get("visits"));
            String next = String.valueOf(visit);
            // After more than the store lease, the archive has to catch up first (D6).
            pods.await(Duration.ofSeconds(seconds > 30 ? 3 : 0), "a write", () -> isAccepted(woken, next));
            woken.process.pause();
        }

        assertEquals(List.of(), pods.restarts);
    }

    private static boolean isAccepted(Pod pod, String visits) {
        try {
            pod.put("visits", visits);
            return true;
        } catch (CompletionException e) {
            assertInstanceOf(OverloadedException.class, e.getCause());
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"K_SERVICE", "CLOUD_RUN_WORKER_POOL", "DYNO"})
    void shouldServeOnOneInstanceAtATimeIfTheyCannotReachEachOther(String variable) {
        pods.settings = builder -> pods.simulator.currentProcess().setVariable(variable, "shop");
        Pod first = pods.start(1).get(0);
        pods.network.cutOneWay("pod-0", "pod-1");
        pods.network.cutOneWay("pod-1", "pod-0");
        Pod second = pods.begin();
        for (int i = 0; i < 3; i++) {
            first.put("visits", String.valueOf(i));
            assertThrows(CompletionException.class, () -> second.get("visits"));
            assertFalse(second.serves(Pods.JOB));
        }

        first.stop();

        assertEquals("2", pods.awaitServing(second, Duration.ofSeconds(5)).get("visits"));
    }
}

package dev.handover.election;

import dev.handover.Await;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BeatTest {
    @Test
    void shouldNotWaitForTheFormerIntervalAfterItHasShrunk() {
        ElectionThread loop = new ElectionThread("election");
        AtomicLong millis = new AtomicLong(Duration.ofDays(1).toMillis());
        AtomicInteger runs = new AtomicInteger();
        Beat beat = new Beat(loop, millis::get, runs::incrementAndGet);
        try {
            loop.execute(beat);
            loop.execute(() -> {
                millis.set(1);
                beat.adjust();
            });

            Await.until("the task repeats", () -> runs.get() > 2);
        } finally {
            loop.close();
        }
    }
}

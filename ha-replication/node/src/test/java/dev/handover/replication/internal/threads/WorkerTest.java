package dev.handover.replication.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkerTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final String NAME = "worker-test";

    private final Worker worker = new Worker(Environment.SYSTEM, NAME) {
        @Override
        public long afterBatch(boolean any) {
            return Long.MAX_VALUE;
        }
    };

    @AfterEach
    void end() {
        worker.end();
        assertThat(worker.join(LIMIT.toMillis())).isTrue();
    }

    /** Else what is posted now would wait until the thread looks again by itself. */
    @Test
    void shouldBeKnownToSleepWhenItHasMetAHelper() throws Exception {
        CountDownLatch helping = new CountDownLatch(1);
        CountDownLatch enough = new CountDownLatch(1);
        CountDownLatch opened = new CountDownLatch(1);
        worker.start();
        Await.until("asleep", worker::sleeps);
        worker.postQuietly(new Worker.RunnableTask(() -> {
            helping.countDown();
            awaitQuietly(enough);
        }));
        Thread helper = new Thread(worker::help, "helper");
        helper.start();
        assertThat(helping.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        Thread thread = Thread.getAllStackTraces().keySet().stream()
                .filter(one -> one.getName().equals(NAME))
                .findAny()
                .orElseThrow();
        LockSupport.unpark(thread);
        Await.until("known to sleep again", worker::sleeps);
        worker.postQuietly(new Worker.RunnableTask(opened::countDown));
        enough.countDown();
        assertThat(opened.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        helper.join(LIMIT.toMillis());
        assertThat(helper.isAlive()).isFalse();
    }

    @Test
    void shouldLeaveAllTasksToItsOwnThreadIfOneIsNotLight() {
        List<String> threads = new CopyOnWriteArrayList<>();
        worker.start();
        Await.until("asleep", worker::sleeps);
        worker.postQuietly(noting(threads, true));
        worker.helpIfLight();
        assertThat(threads).containsExactly(Thread.currentThread().getName());

        threads.clear();
        worker.postQuietly(noting(threads, false));
        worker.postQuietly(noting(threads, true));
        worker.helpIfLight();
        Await.until("both have run", () -> threads.size() == 2);
        assertThat(threads).containsOnly(NAME);
    }

    private static Task noting(List<String> threads, boolean light) {
        return new Task() {
            @Override
            public void run() {
                threads.add(Thread.currentThread().getName());
            }

            @Override
            public boolean isLight() {
                return light;
            }
        };
    }

    /** A process with a full heap: what its threads have to say at their end must not be lost. */
    @Test
    void shouldReportItsEndAsSoonAsThereIsMemory() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        CountDownLatch reported = new CountDownLatch(1);
        worker.whenFailed(e -> {
            assertThat(e).hasMessage("first");
            if (attempts.incrementAndGet() < 4) {
                throw new OutOfMemoryError("again");
            }
            reported.countDown();
        });
        worker.start();
        worker.tryRun(() -> {
            throw new OutOfMemoryError("first");
        });
        assertThat(reported.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(attempts).hasValue(4);
    }

    /** The JDK wraps an OutOfMemoryError in the other two errors when it links a lambda or a concatenation. */
    @ParameterizedTest
    @ValueSource(classes = {OutOfMemoryError.class, BootstrapMethodError.class, InternalError.class})
    @Tag(Tier.SYSTEM)
    void shouldDoWhatNeedsNoMemoryIfItCannotReportItsEnd(Class<? extends Error> type) throws Exception {
        Error again = type.getConstructor().newInstance();
        CountDownLatch done = new CountDownLatch(1);
        worker.whenFailed(e -> {
            throw again;
        });
        worker.whenNoMemory(done::countDown);
        worker.start();
        worker.tryRun(() -> {
            throw new OutOfMemoryError("first");
        });
        assertThat(done.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            assertThat(latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}

package dev.handover.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.Tier;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimersTest {
    private final Timers timers = new Timers("timers-test");
    private final CountDownLatch release = new CountDownLatch(1);

    @AfterEach
    void release() {
        release.countDown();
    }

    private void block(CountDownLatch begun) {
        begun.countDown();
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void shouldKeepTheTimeWhileTasksBlock() throws Exception {
        CountDownLatch begun = new CountDownLatch(20);
        for (int i = 0; i < 20; i++) {
            timers.after(1, TimeUnit.MILLISECONDS, () -> block(begun));
        }
        begun.await();

        CompletableFuture<String> unanswered = new CompletableFuture<>();
        assertThatThrownBy(() ->
                        timers.orTimeout(unanswered, 1, TimeUnit.MILLISECONDS).get())
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(timers.completeOnTimeout(new CompletableFuture<>(), "default", 1, TimeUnit.MILLISECONDS)
                        .get())
                .isEqualTo("default");
    }

    @Test
    void shouldRunTasksThatFoundNoThreadWhenOneIsFree() throws Exception {
        CountDownLatch begun = new CountDownLatch(Timers.MAX_THREADS);
        for (int i = 0; i < Timers.MAX_THREADS; i++) {
            timers.execute(() -> block(begun));
        }
        begun.await();
        CountDownLatch late = new CountDownLatch(3);
        for (int i = 0; i < 3; i++) {
            timers.after(i, TimeUnit.MILLISECONDS, late::countDown);
        }
        release.countDown();
        late.await();
    }

    @Test
    void shouldGoOnAfterATaskHasFailed() throws Exception {
        CompletableFuture<Void> next = new CompletableFuture<>();
        timers.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        timers.after(1, TimeUnit.MILLISECONDS, () -> next.complete(null));
        next.get();
    }

    @Test
    void shouldRepeatATaskUntilItIsClosedWhateverItThrows() throws Exception {
        CountDownLatch runs = new CountDownLatch(3);
        Registration repeated = timers.every(1, TimeUnit.MILLISECONDS, () -> {
            runs.countDown();
            throw new IllegalStateException("on purpose");
        });
        runs.await();
        repeated.close();
        Await.until("the run that was planned is over", () -> timers.pending() == 0);
    }

    @Test
    void shouldForgetTheTimeLimitOfACompletedFuture() {
        CompletableFuture<String> answered = new CompletableFuture<>();
        timers.orTimeout(answered, 1, TimeUnit.HOURS);
        assertThat(timers.pending()).isEqualTo(1);
        answered.complete("");
        assertThat(timers.pending()).isZero();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLeaveNothingOfTheThreadThatNeededItFirst() throws Exception {
        InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
        AtomicReference<Thread> worker = new AtomicReference<>();
        AtomicReference<String> inherited = new AtomicReference<>("not run");
        ThreadGroup group = new ThreadGroup("application");
        Thread first = new Thread(group, () -> {
            user.set("alice");
            Thread.currentThread().setContextClassLoader(new ClassLoader() {});
            CountDownLatch done = new CountDownLatch(1);
            timers.after(1, TimeUnit.MILLISECONDS, () -> {
                worker.set(Thread.currentThread());
                inherited.set(user.get());
                done.countDown();
            });
            try {
                done.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        first.start();
        first.join();

        assertThat(inherited.get()).isNull();
        assertThat(worker.get().isDaemon()).isTrue();
        assertThat(worker.get().getContextClassLoader()).isSameAs(Timers.class.getClassLoader());
        assertThat(group.activeCount()).isZero();
        worker.get().join(); // ends when it is idle
    }
}

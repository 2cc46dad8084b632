package dev.handover.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MutexTest {
    private final Mutex mutex = new Mutex(Environment.SYSTEM);
    private int count;

    @Test
    void shouldAdmitOneThreadUntilItHasUndoneEveryLock() throws Exception {
        List<Thread> threads =
                Stream.generate(() -> new Thread(this::countUp)).limit(4).toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(count).isEqualTo(4 * 20_000);
    }

    private void countUp() {
        for (int i = 0; i < 20_000; i++) {
            mutex.lock();
            mutex.lock();
            int before = count;
            mutex.unlock();
            count = before + 1;
            mutex.unlock();
        }
    }

    @Test
    void shouldRefuseAnUnlockWithoutTheLock() {
        assertThatThrownBy(mutex::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }
}

package dev.handover.continuity.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.internal.Environment;
import dev.handover.internal.Scheduler;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CoalescingTimerTest {
    private record Timer(long dueNanos, Runnable task) {}

    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
    private final List<Long> runs = new ArrayList<>();
    private long nowNanos;

    private final Scheduler scheduler = proxy(Scheduler.class, (self, after, arguments) -> {
        long delay = arguments.length == 1 ? 0 : (long) arguments[0];
        timers.add(new Timer(nowNanos + delay, (Runnable) arguments[arguments.length - 1]));
        return null;
    });
    private final Environment environment = proxy(
            Environment.class, (self, method, arguments) -> method.getName().equals("timers") ? scheduler : nowNanos);
    private final CoalescingTimer periodic = new CoalescingTimer(environment, this::runAndRepeat);

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void runAndRepeat() {
        runs.add(nowNanos);
        periodic.schedule(10);
    }

    private void runUntil(long nanos) {
        while (!timers.isEmpty() && timers.peek().dueNanos() <= nanos) {
            Timer next = timers.remove();
            nowNanos = next.dueNanos();
            next.task().run();
        }
    }

    @Test
    void shouldRunOnceForAllRequestsAtTheEarliestTime() {
        periodic.schedule(7);
        periodic.schedule(3);
        periodic.schedule(5);

        runUntil(35);

        assertThat(runs).containsExactly(3L, 13L, 23L, 33L);
        assertThat(timers).hasSize(1);
    }

    @Test
    void shouldRunOnceWhenTheAwaitedFutureIsComplete() {
        CompletableFuture<String> awaited = new CompletableFuture<>();
        periodic.notBefore(awaited);
        periodic.schedule(3);
        runUntil(3);
        periodic.schedule(1);
        runUntil(20);
        assertThat(runs).isEmpty();

        awaited.complete("over");
        runUntil(20);

        assertThat(runs).containsExactly(3L, 13L);
    }

    @Test
    void shouldNotRunAfterItWasClosed() {
        periodic.schedule(3);
        periodic.close();

        runUntil(35);

        assertThat(runs).isEmpty();
    }
}

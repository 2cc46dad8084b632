package dev.handover.spring.internal.bluegreen;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the routes whose requests wait long for the beginning of an answer. They are not recorded as errors, because
 * the old version's long polls would then excuse real errors of the new one. Any thread.
 */
final class OverdueRequests {
    private static final Duration OVERDUE = Duration.ofSeconds(10);
    private static final Duration REMEMBERED = Duration.ofMinutes(1);
    private static final int MAX_REMEMBERED = 1000;

    private final LongSupplier nanoTime;
    private final Set<Request> running = ConcurrentHashMap.newKeySet();
    private final Deque<LateEnd> lateEnds = new ArrayDeque<>();

    private record LateEnd(String route, long nanos, boolean answered) {}

    OverdueRequests(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Watches a request. The suppliers are called on any thread, while the request is overdue and has not ended. */
    Request begin(String method, Supplier<@Nullable Object> pattern, BooleanSupplier streams) {
        Request request = new Request(() -> method + " " + Objects.toString(pattern.get(), "/**"), streams);
        running.add(request);
        return request;
    }

    /** Returns the number of unanswered requests of each slow route; 0 if it answers late, as a long poll does. */
    Map<String, Integer> byRoute() {
        Map<String, Integer> counts = new HashMap<>();
        running.forEach(request -> request.countIn(counts));
        List<LateEnd> recent;
        synchronized (lateEnds) {
            lateEnds.removeIf(end -> nanoTime.getAsLong() - end.nanos() > REMEMBERED.toNanos());
            recent = List.copyOf(lateEnds);
        }
        recent.forEach(end -> counts.merge(end.route(), 1, Integer::sum));
        recent.stream().filter(LateEnd::answered).forEach(end -> counts.put(end.route(), 0));
        return counts;
    }

    /** One request. Its lock keeps the server from recycling the request while another thread reads it. */
    final class Request {
        private final long beganNanos = nanoTime.getAsLong();
        private final Supplier<String> route;
        private final BooleanSupplier streams;

        private Request(Supplier<String> route, BooleanSupplier streams) {
            this.route = route;
            this.streams = streams;
        }

        /** Ends the watch. Only the first call counts. */
        synchronized void end(boolean answered) {
            if (running.remove(this) && isOverdue()) {
                LateEnd end = new LateEnd(route.get(), nanoTime.getAsLong(), answered || streams.getAsBoolean());
                synchronized (lateEnds) {
                    if (lateEnds.size() == MAX_REMEMBERED) {
                        lateEnds.removeFirst();
                    }
                    lateEnds.add(end);
                }
            }
        }

        private synchronized void countIn(Map<String, Integer> counts) {
            if (isOverdue() && running.contains(this) && !streams.getAsBoolean()) {
                counts.merge(route.get(), 1, Integer::sum);
            }
        }

        private boolean isOverdue() {
            return nanoTime.getAsLong() - beganNanos > OVERDUE.toNanos();
        }
    }
}

package dev.handover.takeover.bluegreen;

import dev.handover.guard.internal.GuardCounts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Cuts the counts of an instance's guards into slices, for {@link GuardCalls}. Used on the loop. */
final class GuardHistory {
    private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_SLICES = 180;
    /** Limits the size of a report, which has the guards with the most fallbacks and failures. */
    private static final int MAX_GUARDS = 50;
    /** A series of failures that is less probable than this is an outage. */
    private static final double CHANCE = 0.01;

    private final Map<String, Guard> guards = new HashMap<>();
    private long originNanos;
    private long sliceNanos = PERIOD_NANOS;

    private static final class Guard {
        /** Only slices with calls, the newest first. */
        final Deque<Slice> slices = new ArrayDeque<>();

        GuardCounts seen = GuardCounts.NONE;
        long failuresInARow;

        void observe(GuardCounts now, int index) {
            long fallbacks = Math.max(0, now.fallbacks() - seen.fallbacks());
            long others = Math.max(0, now.failures() - seen.failures() - fallbacks);
            Outcomes added = new Outcomes(Math.max(0, now.results() - seen.results()), 0, others, fallbacks);
            seen = now;
            if (now.switched()) {
                slices.clear();
            } else if (added.all() > 0) {
                failuresInARow = added.succeeded() > 0 ? 0 : failuresInARow + added.all();
                boolean continues = !slices.isEmpty() && slices.getFirst().index() == index;
                slices.addFirst(new Slice(
                        index, continues ? slices.removeFirst().outcomes().plus(added) : added, 0, 0));
                if (slices.size() > MAX_SLICES) {
                    slices.removeLast();
                }
            }
        }

        GuardCalls calls() {
            Outcomes total = GuardCalls.sum(slices);
            boolean isDown =
                    seen.switched() || Math.pow(GuardCalls.withoutResult(total), (double) failuresInARow) < CHANCE;
            return new GuardCalls(total, slices.stream().limit(Slice.WINDOW).toList(), isDown);
        }
    }

    GuardHistory(long now) {
        originNanos = now;
    }

    void observe(Map<String, GuardCounts> counts, long now) {
        guards.keySet().retainAll(counts.keySet());
        int index = (int) ((now - originNanos) / sliceNanos);
        counts.forEach(
                (name, one) -> guards.computeIfAbsent(name, any -> new Guard()).observe(one, index));
    }

    /** Forgets the calls so far. */
    void beginBake(Duration bakeTime, long now) {
        guards.values().forEach(guard -> guard.slices.clear());
        originNanos = now;
        sliceNanos = Slice.nanosIn(bakeTime);
    }

    void endBake() {
        sliceNanos = PERIOD_NANOS;
    }

    /** Returns the calls of each guard, by the name of its signal. */
    Map<String, GuardCalls> calls() {
        Map<String, GuardCalls> calls = new TreeMap<>();
        guards.entrySet().stream()
                .map(one -> Map.entry(
                        GuardCalls.signal(one.getKey()), one.getValue().calls()))
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingDouble(one -> one.isDown() ? -1 : -GuardCalls.withoutResult(one.total()))))
                .limit(MAX_GUARDS)
                .forEach(one -> calls.put(one.getKey(), one.getValue()));
        return calls;
    }
}

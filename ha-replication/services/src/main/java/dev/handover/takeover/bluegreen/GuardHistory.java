package dev.handover.takeover.bluegreen;

import dev.handover.guard.internal.GuardCounts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Cuts the counts of an instance's guards into slices, for {@link GuardCalls}. Used on the loop. */
final class GuardHistory {
    private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_SLICES = 180;
    /** Limits the size of a report, which has the guards with the most fallbacks and failures. */
    private static final int MAX_GUARDS = 50;
    /** A series of several failures that is less probable than this is an outage. */
    private static final double CHANCE = 0.01;

    private final Map<String, Guard> guards = new HashMap<>();
    private final long startNanos;
    private long bakeNanos;
    private long sliceNanos = PERIOD_NANOS;

    private static final class Guard {
        /** Only slices with calls, the newest first. */
        final Deque<Slice> history = new ArrayDeque<>();

        Bake bake = new Bake();
        GuardCounts seen = GuardCounts.NONE;
        long failuresInARow;

        void observe(GuardCounts now, int period, int slice) {
            long fallbacks = Math.max(0, now.fallbacks() - seen.fallbacks());
            long others = Math.max(0, now.failures() - seen.failures() - fallbacks);
            Outcomes added = new Outcomes(Math.max(0, now.results() - seen.results()), 0, others, fallbacks);
            seen = now;
            if (now.switched()) {
                history.clear();
                bake.forgetTrouble();
            } else if (added.all() > 0) {
                failuresInARow = added.succeeded() > 0 ? 0 : failuresInARow + added.all();
                append(history, period, added, MAX_SLICES);
                bake.add(slice, added);
            }
        }

        GuardCalls baseline() {
            Outcomes total = GuardCalls.sum(history);
            boolean isDown = seen.switched()
                    || (failuresInARow >= GuardCalls.MIN_CALLS
                            && Math.pow(GuardCalls.withoutResult(total), (double) failuresInARow) < CHANCE);
            List<Slice> latest = history.stream().limit(Slice.WINDOW).toList();
            return new GuardCalls(total, latest, isDown, Outcomes.NONE, GuardCalls.NEVER);
        }
    }

    /** The calls of one guard since the latest bake began. */
    private static final class Bake {
        final Deque<Slice> slices = new ArrayDeque<>();
        Outcomes total = Outcomes.NONE;
        Outcomes best = Outcomes.NONE;
        int firstFallback = GuardCalls.NEVER;

        void add(int index, Outcomes added) {
            append(slices, index, added, Slice.WINDOW);
            total = total.plus(added);
            if (best.admitted() == 0 || expectedFallbacks(total) < expectedFallbacks(best)) {
                best = total;
            }
            if (added.failed() > 0) {
                firstFallback = Math.min(firstFallback, index);
            }
        }

        /** Laplace's estimate of the share, by which many good calls are better than a few. */
        private static double expectedFallbacks(Outcomes calls) {
            return (calls.failed() + 1.0) / (calls.admitted() + 2.0);
        }

        /** An operator's switch hides whether the trouble continues. The results so far still count. */
        void forgetTrouble() {
            slices.clear();
            firstFallback = GuardCalls.NEVER;
        }

        GuardCalls calls() {
            return new GuardCalls(total, List.copyOf(slices), false, best, firstFallback);
        }
    }

    private static void append(Deque<Slice> slices, int index, Outcomes added, int most) {
        boolean continues = !slices.isEmpty() && slices.getFirst().index() == index;
        slices.addFirst(
                new Slice(index, continues ? slices.removeFirst().outcomes().plus(added) : added, 0, 0));
        if (slices.size() > most) {
            slices.removeLast();
        }
    }

    GuardHistory(long now) {
        startNanos = now;
        bakeNanos = now;
    }

    void observe(Map<String, GuardCounts> counts, long now) {
        guards.keySet().retainAll(counts.keySet());
        int period = (int) ((now - startNanos) / PERIOD_NANOS);
        int slice = (int) ((now - bakeNanos) / sliceNanos);
        counts.forEach(
                (name, one) -> guards.computeIfAbsent(name, any -> new Guard()).observe(one, period, slice));
    }

    void beginBake(Duration bakeTime, long now) {
        guards.values().forEach(guard -> guard.bake = new Bake());
        bakeNanos = now;
        sliceNanos = Slice.nanosIn(bakeTime);
    }

    /** Returns the history of each guard, by the name of its signal. */
    Map<String, GuardCalls> baseline() {
        return calls(Guard::baseline);
    }

    /** Returns the calls of each guard since {@link #beginBake}, by the name of its signal. */
    Map<String, GuardCalls> sinceBake() {
        return calls(guard -> guard.bake.calls());
    }

    private Map<String, GuardCalls> calls(Function<Guard, GuardCalls> part) {
        Map<String, GuardCalls> calls = new TreeMap<>();
        guards.entrySet().stream()
                .map(one -> Map.entry(GuardCalls.signal(one.getKey()), part.apply(one.getValue())))
                .filter(one -> !one.getValue().equals(GuardCalls.NONE))
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingDouble(one -> one.isDown() ? -1 : -GuardCalls.withoutResult(one.total()))))
                .limit(MAX_GUARDS)
                .forEach(one -> calls.put(one.getKey(), one.getValue()));
        return calls;
    }
}

package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Signals.Baseline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Counts the outcomes of a bounded number of signals. Counting a known signal takes no lock. Any thread. */
final class SignalCounters {
    /** These limits keep a report within the size of a record. */
    static final int MOST_ROUTES = 400;

    static final int MOST_JOBS = 100;
    private static final int LONGEST_NAME = 100;

    private static final long PERIOD = Duration.ofSeconds(2).toNanos();
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();
    /** Number of outcomes that a rare signal keeps, however old they are. */
    private static final int KEPT = 100;
    /** After that many failures in a row, earlier successes no longer describe the old version. */
    private static final int BROKEN = 3;

    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private final Counter others = new Counter();
    private volatile int routes;
    private volatile int jobs;
    private long closedNanos;

    private record Period(long endNanos, Outcomes outcomes) {}

    SignalCounters(long now) {
        closedNanos = now;
        counters.put(Signals.OTHERS, others);
        counters.put(Signals.UNROUTED, new Counter());
    }

    private static final class Counter {
        final AtomicLongArray counts = new AtomicLongArray(4);
        /** Periods with outcomes, the newest first. */
        final Deque<Period> periods = new ArrayDeque<>();

        Outcomes closed = Outcomes.NONE;
        Outcomes marked = Outcomes.NONE;
        long kept;

        Outcomes total() {
            return new Outcomes(counts.get(0), counts.get(1), counts.get(2), counts.get(3));
        }

        void close(long now) {
            Outcomes added = total().minus(closed);
            if (added.all() > 0) {
                periods.addFirst(new Period(now, added));
                closed = closed.plus(added);
                kept += added.all();
            }
            while (kept > KEPT
                    && now - periods.getLast().endNanos >= MINUTE
                    && kept - periods.getLast().outcomes.all() >= KEPT) {
                kept -= periods.removeLast().outcomes.all();
            }
        }

        /** @param active the parts of the minute in which any request was served */
        Baseline baseline(long now, int active) {
            Outcomes minute = Outcomes.NONE;
            Outcomes latest = Outcomes.NONE;
            int activity = 0;
            long[] refusals = new long[6];
            long[] successes = new long[6];
            long[] redirects = new long[6];
            for (Period period : periods) {
                long age = Math.max(0, now - period.endNanos);
                if (age < MINUTE) {
                    minute = minute.plus(period.outcomes);
                    int part = (int) (6 * age / MINUTE);
                    refusals[part] += period.outcomes.refused();
                    successes[part] += period.outcomes.succeeded();
                    redirects[part] += period.outcomes.redirected();
                    activity |= period.outcomes.served() == 0 ? 0 : 1 << part;
                }
                if (latest.served() > 0 || latest.failed() < BROKEN) {
                    latest = latest.plus(period.outcomes);
                }
            }
            Arrays.sort(refusals); // a crawler's burst must not excuse the refusals of the new version
            long usual = Math.min(minute.refused(), 6 * (refusals[2] + 1));
            return new Baseline(
                    new Outcomes(
                            withoutBurst(successes, active), withoutBurst(redirects, active), usual, minute.failed()),
                    latest,
                    activity);
        }
    }

    /** Returns the sum of the parts of a minute. The new version is not expected to get a burst again. */
    private static long withoutBurst(long[] parts, int active) {
        long[] used = IntStream.range(0, parts.length)
                .filter(part -> (active & (1 << part)) != 0)
                .mapToLong(part -> parts[part])
                .sorted()
                .toArray();
        long sum = Arrays.stream(parts).sum();
        boolean hasBurst = used.length >= 4 && sum > 1.5 * used[(used.length - 1) / 2] * used.length;
        return hasBurst ? used[1] * used.length : sum;
    }

    void count(String signal, Outcomes.Kind kind) {
        String name = shortened(signal);
        Counter counter = counters.get(name);
        if (counter == null) {
            counter = hasRoomFor(name) ? add(name) : others;
        }
        counter.counts.incrementAndGet(
                switch (kind) {
                    case SUCCEEDED -> 0;
                    case REDIRECTED -> 1;
                    case REFUSED -> 2;
                    case FAILED -> 3;
                });
    }

    void declare(String signal) {
        add(shortened(signal));
    }

    private static String shortened(String signal) {
        return signal.length() <= LONGEST_NAME
                ? signal
                : signal.substring(0, LONGEST_NAME - 9) + "~" + Integer.toHexString(signal.hashCode());
    }

    private boolean hasRoomFor(String name) {
        return Signals.isJob(name) ? jobs < MOST_JOBS : routes < MOST_ROUTES;
    }

    private synchronized Counter add(String name) {
        if (hasRoomFor(name) && counters.putIfAbsent(name, new Counter()) == null) {
            if (Signals.isJob(name)) {
                jobs++;
            } else {
                routes++;
            }
        }
        return counters.getOrDefault(name, others);
    }

    /** Gives the latest outcomes their time. Must be called about once a second. */
    synchronized void tick(long now) {
        if (now - closedNanos >= PERIOD) {
            closedNanos = now;
            counters.values().forEach(counter -> counter.close(now));
        }
    }

    synchronized Signals baseline(long now, long age, List<TrafficSample> early) {
        Map<String, Baseline> before = new TreeMap<>();
        int active = 0;
        for (Map.Entry<String, Counter> signal : counters.entrySet()) {
            signal.getValue().close(now);
            if (!Signals.isJob(signal.getKey()) && !Signals.isListener(signal.getKey())) {
                active |= signal.getValue().baseline(now, 0).activity();
            }
        }
        long span = 0;
        for (Map.Entry<String, Counter> signal : counters.entrySet()) {
            before.put(signal.getKey(), signal.getValue().baseline(now, active));
            for (Period period : signal.getValue().periods) {
                if (!Signals.isJob(signal.getKey())) {
                    span = Math.max(span, Math.min(MINUTE, now - period.endNanos) + PERIOD);
                }
            }
        }
        before.values().removeIf(Baseline.NONE::equals);
        return new Signals(before, span / 1_000_000, Map.of(), List.of(), age, early);
    }

    /** Starts {@link #sinceMark} from 0 for those signals. */
    synchronized void mark(Predicate<String> which) {
        counters.forEach((name, counter) -> {
            if (which.test(name)) {
                counter.marked = counter.total();
            }
        });
    }

    synchronized Map<String, Outcomes> sinceMark() {
        Map<String, Outcomes> since = new TreeMap<>();
        counters.forEach((name, counter) -> since.put(name, counter.total().minus(counter.marked)));
        since.entrySet().removeIf(Signals::isUnusedRoute);
        return since;
    }
}

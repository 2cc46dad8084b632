package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Signals.Baseline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Counts the outcomes of a bounded number of signals. Counting a known signal takes no lock. Any thread. */
final class SignalCounters {
    /** These limits keep a report within the size of a record. */
    static final int MAX_ROUTES = 400;

    static final int MAX_JOBS = 100;
    /** Number of slices that the signals share if more than their latest ones are needed. */
    private static final int MAX_SLICES = 3600;

    private static final int LONGEST_NAME = 100;

    /** Length of a slice outside the bake time. */
    private static final long PERIOD = Duration.ofSeconds(10).toNanos();

    private final Map<String, SignalHistory> counters = new ConcurrentHashMap<>();
    private final SignalHistory others;
    private final SignalHistory requests;
    private final Outages outages = new Outages();
    private volatile int routes;
    private volatile int jobs;
    private long closedNanos;
    private long originNanos;
    private long liveNanos;
    private long sliceNanos = PERIOD;

    SignalCounters(long now) {
        closedNanos = now;
        originNanos = now;
        liveNanos = now;
        others = new SignalHistory(now);
        requests = new SignalHistory(now);
        counters.put(Signals.OTHERS, others);
        counters.put(Signals.UNROUTED, new SignalHistory(now));
    }

    /** @param age number of requests that the process has served */
    void count(String signal, Outcomes.Kind kind, int bucket, long age, long now) {
        String name = shortened(signal);
        SignalHistory counter = counters.get(name);
        if (counter == null) {
            counter = hasRoomFor(name) ? add(name) : others;
        }
        boolean isRequest = Signals.isRequest(name);
        counter.count(kind, bucket, isRequest ? age : EarlyLatencies.MATURE, now);
        if (isRequest) {
            requests.count(kind, bucket, EarlyLatencies.MATURE, now);
            outages.count(kind, now);
        }
    }

    void declare(String signal) {
        add(shortened(signal));
    }

    static String shortened(String signal) {
        return signal.length() <= LONGEST_NAME
                ? signal
                : signal.substring(0, LONGEST_NAME - 9) + "~" + Integer.toHexString(signal.hashCode());
    }

    private boolean hasRoomFor(String name) {
        return Signals.isJob(name) ? jobs < MAX_JOBS : routes < MAX_ROUTES;
    }

    private synchronized SignalHistory add(String name) {
        if (hasRoomFor(name) && counters.putIfAbsent(name, new SignalHistory(liveNanos)) == null) {
            if (Signals.isJob(name)) {
                jobs++;
            } else {
                routes++;
            }
        }
        return counters.getOrDefault(name, others);
    }

    /** Ends the slice if it is due. Must be called about once a second. */
    synchronized void tick(long now) {
        if (index(now) != index(closedNanos)) {
            close(now);
        }
    }

    private int index(long nanos) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(0, nanos - originNanos) / sliceNanos);
    }

    private void close(long now) {
        counters.values().forEach(counter -> counter.close(closedNanos, now));
        requests.close(closedNanos, now);
        closedNanos = now;
    }

    synchronized void becomeLive(long now) {
        liveNanos = now;
        counters.values().forEach(counter -> counter.resume(now));
        requests.resume(now);
    }

    synchronized Signals baseline(long now, long age, List<TrafficSample> early) {
        close(now);
        int active = requests.slicesInLastMinute(now);
        Map<String, Baseline> before = new TreeMap<>();
        counters.forEach((name, counter) -> before.put(name, counter.baseline(now, active)));
        before.values().removeIf(Baseline.NONE::equals);
        List<Integer> warmUpBuckets = IntStream.range(0, early.size())
                .mapToObj(stage -> warmUpBuckets(stage, early.size() - 1))
                .toList();
        Signals.Service service = new Signals.Service(
                requests.baseline(now, active).variation(),
                outages.isFailing(),
                warmUpBuckets,
                outages.longestMillis(now),
                0);
        return new Signals(
                before, SignalHistory.MINUTE.toMillis(), Map.of(), List.of(), age, early, Map.of(), service, Set.of());
    }

    /** Compares two stages route by route, so that another mix of requests does not look like a warm-up. */
    private int warmUpBuckets(int stage, int warm) {
        double sum = 0;
        long weights = 0;
        for (SignalHistory counter : counters.values()) {
            int weight = Math.min(counter.timedIn(stage), counter.timedIn(warm));
            if (weight > 0) {
                sum += weight * (counter.latencyIn(stage) - counter.latencyIn(warm));
                weights += weight;
            }
        }
        return (int) Math.max(0, Math.round(sum / Math.max(1, weights)));
    }

    /** Starts {@link #sinceMark} and {@link #slices} from 0 for those signals. */
    synchronized void mark(Predicate<String> which, long now) {
        close(now);
        counters.forEach((name, counter) -> {
            if (which.test(name)) {
                counter.mark();
            }
        });
    }

    synchronized void beginBake(Duration bakeTime, long now) {
        outages.end();
        originNanos = now;
        sliceNanos = bakeTime.isZero() ? PERIOD : Slice.nanosIn(bakeTime);
    }

    long outageMillis() {
        return outages.presentMillis();
    }

    synchronized void endBake() {
        sliceNanos = PERIOD;
    }

    synchronized Map<String, Outcomes> sinceMark() {
        Map<String, Outcomes> since = new TreeMap<>();
        counters.forEach((name, counter) -> since.put(name, counter.sinceMark()));
        since.entrySet().removeIf(Signals::isUnusedRoute);
        return since;
    }

    /** Only {@link NewErrors} need more than the latest slices, so a version without failures reports no more. */
    synchronized Map<String, List<Slice>> slices() {
        List<Outcomes> used =
                sinceMark().values().stream().filter(one -> one.all() > 0).toList();
        int most = used.stream().anyMatch(one -> one.failed() > 0)
                ? Math.max(Slice.WINDOW, MAX_SLICES / used.size())
                : Slice.WINDOW;
        Map<String, List<Slice>> slices = new TreeMap<>();
        counters.forEach((name, counter) -> slices.put(name, counter.slices(most, closedNanos, this::index)));
        slices.values().removeIf(List::isEmpty);
        return slices;
    }
}

package dev.handover.takeover.bluegreen;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What an instance reports about each route, listener and job during a switch.
 *
 * @param before the baseline of the old version
 * @param beforeMillis the time over which the requests of the last minute were spread
 * @param since the outcomes in the bake time
 * @param ignored signals that the new version has changed on purpose; a final {@code *} matches any text
 * @param age number of requests that this process has served, as far as {@link EarlyLatencies} counts them
 * @param early latencies of the old process at each stage of its life
 * @param slices the latest slices of the new version; after a failure, as much of the bake as fits
 * @param unobserved listeners that can reject a message without the monitor seeing it
 */
record Signals(
        Map<String, Baseline> before,
        long beforeMillis,
        Map<String, Outcomes> since,
        List<String> ignored,
        long age,
        List<TrafficSample> early,
        Map<String, List<Slice>> slices,
        Service requests,
        Set<String> unobserved) {
    static final Signals NONE =
            new Signals(Map.of(), 0, Map.of(), List.of(), 0, List.of(), Map.of(), Service.NONE, Set.of());
    static final String LISTENER = "listener ";
    static final String JOB = "job ";
    /** The duration of a run is divided by this, so that the buckets reach two days. Bucket 0 is "not timed". */
    static final int JOB_SCALE = 1000;
    /** Requests that have reached no route, for example because a filter has answered. */
    static final String UNROUTED = "(no route)";
    /** Signals beyond the limit. */
    static final String OTHERS = "(others)";

    /** Each decision looks every signal up many times. */
    Signals {
        before = new LinkedHashMap<>(before);
        since = new LinkedHashMap<>(since);
        slices = new LinkedHashMap<>(slices);
    }

    /**
     * One signal before the switch.
     *
     * @param minute the last minute, without bursts
     * @param latest the whole history
     */
    record Baseline(Outcomes minute, Outcomes latest, Variation variation) {
        static final Baseline NONE = new Baseline(Outcomes.NONE, Outcomes.NONE, Variation.UNKNOWN);

        Baseline plus(Baseline other) {
            return new Baseline(minute.plus(other.minute), latest.plus(other.latest), variation.plus(other.variation));
        }
    }

    /**
     * All requests together before the switch.
     *
     * @param failing whether the last one failed, so that the switch may have begun in an outage
     * @param warmUpBuckets for each stage of {@link EarlyLatencies}, by how many buckets it was slower than the last
     * @param longestOutageMillis the longest time in which all of them failed
     * @param outageMillis unlike the rest, of the present: for how long all requests have been failing
     */
    record Service(
            Variation variation,
            boolean failing,
            List<Integer> warmUpBuckets,
            long longestOutageMillis,
            long outageMillis) {
        static final Service NONE = new Service(Variation.UNKNOWN, false, List.of(), 0, 0);

        Service inOutage(long millis) {
            return new Service(variation, failing, warmUpBuckets, longestOutageMillis, millis);
        }

        Service plus(Service other) {
            return new Service(
                    variation.plus(other.variation),
                    failing || other.failing,
                    warmUpBuckets.size() > other.warmUpBuckets.size() ? warmUpBuckets : other.warmUpBuckets,
                    Math.max(longestOutageMillis, other.longestOutageMillis),
                    Math.max(outageMillis, other.outageMillis));
        }
    }

    List<Slice> slices(String signal) {
        return slices.getOrDefault(signal, List.of());
    }

    static boolean isRequest(String signal) {
        return !isJob(signal) && !isListener(signal);
    }

    /** Listeners move at once, and requests when the balancer notices. So the mix of both changes in a switch. */
    static boolean isListener(String signal) {
        return signal.startsWith(LISTENER);
    }

    static boolean isJob(String signal) {
        return signal.startsWith(JOB);
    }

    /** Jobs and listeners are reported without outcomes, too, which shows that the version has them. */
    static boolean isUnusedRoute(Map.Entry<String, Outcomes> signal) {
        return signal.getValue().all() == 0 && isRequest(signal.getKey());
    }

    Outcomes since(String signal) {
        return since.getOrDefault(signal, Outcomes.NONE);
    }

    boolean hasFailures() {
        return since.values().stream().anyMatch(outcomes -> outcomes.failed() > 0);
    }

    Baseline before(String signal) {
        return before.getOrDefault(signal, Baseline.NONE);
    }

    Baseline beforeAll(List<String> signals) {
        return signals.size() == 1
                ? before(signals.get(0))
                : signals.stream().map(this::before).reduce(Baseline.NONE, Baseline::plus);
    }

    Outcomes sinceAll(List<String> signals) {
        return signals.size() == 1
                ? since(signals.get(0))
                : signals.stream().map(this::since).reduce(Outcomes.NONE, Outcomes::plus);
    }

    boolean ignores(String signal) {
        return !ignored.isEmpty()
                && ignored.stream()
                        .anyMatch(one -> one.endsWith("*")
                                ? signal.startsWith(one.substring(0, one.length() - 1))
                                : signal.equals(one));
    }

    /** Adds another instance of the same version. The age is that of the oldest one. */
    Signals plus(Signals other) {
        Map<String, Baseline> baselines = new TreeMap<>(before);
        other.before.forEach((signal, baseline) -> baselines.merge(signal, baseline, Baseline::plus));
        Map<String, Outcomes> outcomes = new TreeMap<>(since);
        other.since.forEach((signal, counts) -> outcomes.merge(signal, counts, Outcomes::plus));
        Map<String, List<Slice>> both = new TreeMap<>(slices);
        other.slices.forEach((signal, more) -> both.put(
                signal, Stream.concat(slices(signal).stream(), more.stream()).toList()));
        Set<String> allUnobserved = new TreeSet<>(unobserved);
        allUnobserved.addAll(other.unobserved);
        return new Signals(
                baselines,
                Math.max(beforeMillis, other.beforeMillis),
                outcomes,
                ignored.isEmpty() ? other.ignored : ignored,
                Math.max(age, other.age),
                age > other.age ? early : other.early,
                both,
                requests.plus(other.requests),
                allUnobserved);
    }

    void encode(Fields into) {
        into.put("signals.beforeMillis", beforeMillis).put("signals.age", age).putAll("signals.ignored", ignored);
        into.putAll("signals.early", early.stream().map(TrafficSample::encode).toList());
        into.put("signals.variation", requests.variation.encode())
                .put("signals.failing", requests.failing)
                .put("signals.longestOutage", requests.longestOutageMillis)
                .put("signals.outage", requests.outageMillis)
                .putAll("signals.cold", requests.warmUpBuckets);
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(since.keySet());
        int number = 0;
        for (String name : names) {
            Baseline old = before(name);
            into.put("variation." + number, before.containsKey(name) ? old.variation.encode() : null);
            into.put("slices." + number, slices.containsKey(name) ? Slice.encode(slices(name)) : null);
            into.put("unobserved." + number, unobserved.contains(name) ? "true" : null);
            into.put(
                    "signal." + number++,
                    String.join(
                            "|",
                            old.minute.encode(),
                            old.latest.encode(),
                            "0", // unused, but stored records and the last release have five parts
                            since(name).encode(),
                            name));
        }
    }

    static Signals decode(Fields from) {
        if (!from.has("signals.age")) {
            return NONE;
        }
        Map<String, Baseline> before = new TreeMap<>();
        Map<String, Outcomes> since = new TreeMap<>();
        Map<String, List<Slice>> slices = new TreeMap<>();
        Set<String> unobserved = new TreeSet<>();
        for (String number : from.keys("signal.")) {
            String[] parts = from.text("signal." + number).split("\\|", 5);
            if (parts.length != 5) {
                throw new IllegalArgumentException("signal " + List.of(parts) + " does not have 5 parts");
            }
            before.put(
                    parts[4],
                    new Baseline(
                            Outcomes.decode(parts[0]),
                            Outcomes.decode(parts[1]),
                            Variation.decode(from.text("variation." + number, ""))));
            slices.put(parts[4], Slice.decode(from.text("slices." + number, "")));
            since.put(parts[4], Outcomes.decode(parts[3]));
            if (from.has("unobserved." + number)) {
                unobserved.add(parts[4]);
            }
        }
        slices.values().removeIf(List::isEmpty);
        before.values().removeIf(Baseline.NONE::equals);
        since.entrySet().removeIf(Signals::isUnusedRoute);
        return new Signals(
                before,
                from.number("signals.beforeMillis"),
                since,
                from.parts("signals.ignored"),
                from.number("signals.age"),
                from.parts("signals.early").stream().map(TrafficSample::decode).toList(),
                slices,
                new Service(
                        Variation.decode(from.text("signals.variation", "")),
                        from.isTrue("signals.failing"),
                        from.parts("signals.cold").stream()
                                .map(Integer::valueOf)
                                .toList(),
                        Long.parseLong(from.text("signals.longestOutage", "0")),
                        Long.parseLong(from.text("signals.outage", "0"))),
                unobserved);
    }
}

package dev.handover.takeover.bluegreen;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What an instance reports about each route, listener and job during a switch.
 *
 * @param before the baseline of the old version
 * @param beforeMillis the time over which the requests of the last minute were spread
 * @param since the outcomes in the bake time
 * @param ignored signals that the new version has changed on purpose; a final {@code *} matches any text
 * @param age number of requests that this process has served, as far as {@link EarlyLatencies} counts them
 * @param early latencies of the old process at each stage of its life
 */
record Signals(
        Map<String, Baseline> before,
        long beforeMillis,
        Map<String, Outcomes> since,
        List<String> ignored,
        long age,
        List<TrafficSample> early) {
    static final Signals NONE = new Signals(Map.of(), 0, Map.of(), List.of(), 0, List.of());
    static final String JOB = "job ";
    /** Requests that have reached no route, for example because a filter has answered. */
    static final String UNROUTED = "(no route)";
    /** Signals beyond the limit. */
    static final String OTHERS = "(others)";

    /**
     * One signal before the switch.
     *
     * @param minute the last minute, without bursts
     * @param latest at least that minute, and more for a signal that is rare
     * @param activity one bit for each ten seconds of the minute in which a request was served
     */
    record Baseline(Outcomes minute, Outcomes latest, int activity) {
        static final Baseline NONE = new Baseline(Outcomes.NONE, Outcomes.NONE, 0);

        Baseline plus(Baseline other) {
            return new Baseline(minute.plus(other.minute), latest.plus(other.latest), activity | other.activity);
        }
    }

    /** Listeners move at once, and requests when the balancer notices. So the mix of both changes in a switch. */
    static boolean isListener(String signal) {
        return signal.startsWith("listener ");
    }

    static boolean isJob(String signal) {
        return signal.startsWith(JOB);
    }

    /** A job is reported without a run, too, so that the result can name it. */
    static boolean isUnusedRoute(Map.Entry<String, Outcomes> signal) {
        return signal.getValue().all() == 0 && !isJob(signal.getKey());
    }

    Outcomes since(String signal) {
        return since.getOrDefault(signal, Outcomes.NONE);
    }

    Baseline before(String signal) {
        return before.getOrDefault(signal, Baseline.NONE);
    }

    boolean ignores(String signal) {
        return ignored.stream()
                .anyMatch(one ->
                        one.endsWith("*") ? signal.startsWith(one.substring(0, one.length() - 1)) : signal.equals(one));
    }

    /** Adds another instance of the same version. The age is that of the oldest one. */
    Signals plus(Signals other) {
        Map<String, Baseline> baselines = new TreeMap<>(before);
        other.before.forEach((signal, baseline) -> baselines.merge(signal, baseline, Baseline::plus));
        Map<String, Outcomes> outcomes = new TreeMap<>(since);
        other.since.forEach((signal, counts) -> outcomes.merge(signal, counts, Outcomes::plus));
        return new Signals(
                baselines,
                Math.max(beforeMillis, other.beforeMillis),
                outcomes,
                ignored.isEmpty() ? other.ignored : ignored,
                Math.max(age, other.age),
                age > other.age ? early : other.early);
    }

    void encode(Fields into) {
        if (equals(NONE)) {
            return;
        }
        into.put("signals.beforeMillis", beforeMillis).put("signals.age", age).putAll("signals.ignored", ignored);
        into.putAll("signals.early", early.stream().map(TrafficSample::encode).toList());
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(since.keySet());
        int number = 0;
        for (String name : names) {
            Baseline old = before(name);
            into.put(
                    "signal." + number++,
                    String.join(
                            "|",
                            old.minute.encode(),
                            old.latest.encode(),
                            String.valueOf(old.activity),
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
        for (String number : from.keys("signal.")) {
            String[] parts = from.text("signal." + number).split("\\|", 5);
            if (parts.length != 5) {
                throw new IllegalArgumentException("signal " + List.of(parts) + " does not have 5 parts");
            }
            before.put(
                    parts[4],
                    new Baseline(Outcomes.decode(parts[0]), Outcomes.decode(parts[1]), Integer.parseInt(parts[2])));
            since.put(parts[4], Outcomes.decode(parts[3]));
        }
        before.values().removeIf(Baseline.NONE::equals);
        since.entrySet().removeIf(Signals::isUnusedRoute);
        return new Signals(
                before,
                from.number("signals.beforeMillis"),
                since,
                from.parts("signals.ignored"),
                from.number("signals.age"),
                from.parts("signals.early").stream().map(TrafficSample::decode).toList());
    }
}

package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Difference.Strength;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Measures for how long each circuit breaker of an instance has kept opening. Used on the loop.
 *
 * <p>A single look says little. A breaker is open during any short outage of a partner, and one that guards a broken
 * call is half-open now and then. So an <em>episode</em> begins when a breaker opens, and ends when it has not been
 * open for a while. Only a long episode rejects a version.
 */
final class BreakerEpisodes {
    /** Time without an open state that ends an episode, or half of the bake time if that is shorter. */
    private static final Duration RECOVERY = Duration.ofSeconds(30);
    /** Exceeds the minute for which Resilience4j's default breaker stays open after one short outage. */
    static final Duration LONGEST = Duration.ofSeconds(90);
    /** Limits the size of a report. */
    private static final int MAX = 32;

    private record Episode(long firstOpenNanos, long lastOpenNanos) {
        long millis() {
            return (lastOpenNanos - firstOpenNanos) / 1_000_000;
        }
    }

    /** The oldest first. */
    private final Map<String, Episode> episodes = new LinkedHashMap<>();

    private long recoveryNanos = RECOVERY.toNanos();

    void beginBake(Duration bakeTime) {
        episodes.clear();
        recoveryNanos = Math.min(RECOVERY.toNanos(), bakeTime.toNanos() / 2);
    }

    /** Notes which breakers are open now, and returns the length of each unfinished episode in milliseconds. */
    Map<String, Long> observe(Set<String> open, long now) {
        open.forEach(name ->
                episodes.merge(name, new Episode(now, now), (old, next) -> new Episode(old.firstOpenNanos, now)));
        episodes.values().removeIf(episode -> now - episode.lastOpenNanos > recoveryNanos);
        Map<String, Long> lengths = new TreeMap<>();
        episodes.entrySet().stream()
                .limit(MAX)
                .forEach(one -> lengths.put(one.getKey(), one.getValue().millis()));
        return lengths;
    }

    /** Like {@link #observe}, for the old version at the switch. A short outage that is over excuses nothing. */
    Map<String, Long> baseline(Set<String> open, long now) {
        Map<String, Long> lengths = observe(open, now);
        lengths.entrySet().removeIf(one -> !open.contains(one.getKey()) && one.getValue() < Variation.LONG.toMillis());
        return lengths;
    }

    /** Judges an unfinished episode of the new version that the old one did not have. */
    static Difference judge(String breaker, long millis, Duration timeout) {
        if (millis < Math.min(LONGEST.toMillis(), timeout.toMillis() / 3)) {
            return new Difference(Strength.POSSIBLE, "circuit breaker " + breaker + " was open recently", "");
        }
        return new Difference(
                millis < LONGEST.toMillis() ? Strength.LASTING : Strength.CERTAIN,
                "circuit breaker " + breaker + " keeps opening",
                "for " + millis / 1000 + " s, and not before the switch");
    }
}

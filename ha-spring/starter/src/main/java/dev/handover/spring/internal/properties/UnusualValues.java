package dev.handover.spring.internal.properties;

import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Finds values that are allowed but far outside the useful range, mostly because of a wrong unit. */
final class UnusualValues {
    private static final Logger LOG = Loggers.of(UnusualValues.class);

    /** Durations from this length on mean "for ever", and are not reported. */
    private static final Duration FOR_EVER = Duration.ofDays(1);

    private static final Duration LONG_FAILURE = Duration.ofSeconds(30);
    private static final Duration LONG_WAIT = Duration.ofMinutes(10);
    private static final int MANY_IN_SYNC = 4;

    /**
     * Shortest plausible values. If a number without a unit gives a shorter time, it was probably meant as seconds or
     * more.
     */
    private static final Map<String, Duration> MIN = Map.ofEntries(
            Map.entry("handover.command-timeout", Duration.ofMillis(100)),
            Map.entry("handover.cache.time-to-live", Duration.ofSeconds(1)),
            Map.entry("handover.store-lease", Duration.ofSeconds(1)),
            Map.entry("handover.hand-over-timeout", Duration.ofMillis(100)),
            Map.entry("handover.stop-delay", Duration.ofMillis(100)),
            Map.entry("handover.drain-timeout", Duration.ofMillis(50)),
            Map.entry("handover.job-grace-period", Duration.ofSeconds(1)),
            Map.entry("handover.drills.abort-after", Duration.ofMillis(100)),
            Map.entry("handover.drills.settle", Duration.ofMillis(500)),
            Map.entry("handover.zookeeper.session-timeout", Duration.ofSeconds(1)),
            Map.entry("handover.continuity.max-proof-age", Duration.ofSeconds(10)),
            Map.entry("handover.continuity.target.hand-over", Duration.ofMillis(10)),
            Map.entry("handover.continuity.target.killed", Duration.ofMillis(10)),
            Map.entry("handover.continuity.target.silent", Duration.ofMillis(10)),
            Map.entry("handover.continuity.target.stopped", Duration.ofMillis(10)),
            Map.entry("handover.continuity.target.rebuilt", Duration.ofMillis(500)),
            Map.entry("handover.continuity.target.store-away", Duration.ofMillis(10)),
            Map.entry("handover.continuity.target.restored", Duration.ofMillis(500)));

    private static final Map<String, Duration> MIN_OF_GUARD = Map.of(
            "time-limit", Duration.ofMillis(10),
            "circuit-breaker.wait-duration-in-open-state", Duration.ofMillis(50));

    private UnusualValues() {}

    /**
     * Rejects values that can only be a mistake.
     *
     * @throws InvalidPropertyException names the key, the value and a remedy
     */
    static void refuse(HandoverProperties properties, Environment environment) {
        new TreeMap<>(MIN).forEach((key, least) -> checkUnit(environment, key, least));
        properties.guards().forEach((name, guard) -> {
            String key = GuardProperties.PREFIX
                    + (ConfigurationPropertyName.isValid(name) && name.indexOf('.') < 0
                            ? "." + name
                            : "[" + name + "]");
            new TreeMap<>(MIN_OF_GUARD).forEach((setting, least) -> checkUnit(environment, key + "." + setting, least));
            String breaker = GuardProperties.PREFIX + "." + name + ".circuit-breaker.";
            checkPercentage(
                    breaker + "failure-rate-threshold", guard.circuitBreaker().failureRateThreshold());
            checkPercentage(
                    breaker + "slow-call-rate-threshold", guard.circuitBreaker().slowCallRateThreshold());
        });
    }

    private static void checkUnit(Environment environment, String key, Duration least) {
        String text = Settings.text(environment, key);
        String number = text == null ? "" : text.strip();
        if (number.matches("[0-9]{1,9}") && !number.matches("0+")) {
            long millis = Long.parseLong(number);
            if (millis < least.toMillis()) {
                throw new InvalidPropertyException(
                        key,
                        "'" + number + "' has no unit, and means only " + millis + " ms",
                        "Write a unit, as in " + millis + "s or " + millis + "ms.");
            }
        }
    }

    private static void checkPercentage(String key, @Nullable Float value) {
        if (value != null && value > 0 && value < 1) {
            throw new InvalidPropertyException(
                    key,
                    value + " is a percentage, and below 1 %",
                    "Write " + Math.round(value * 100) + " for " + Math.round(value * 100) + " %.");
        }
    }

    /** Logs values that may be intended but usually are not. */
    static void warn(HandoverProperties properties) {
        Duration failure = properties.failureTimeout();
        if (failure != null && failure.compareTo(LONG_FAILURE) > 0) {
            LOG.warn(
                    "handover.failure-timeout is {}: writes stop for that long when the leader's host vanishes; the default is 500ms",
                    failure);
        }
        Duration command = properties.commandTimeout();
        if (command != null && failure != null && command.compareTo(failure) <= 0) {
            LOG.warn(
                    "handover.command-timeout is {}, and handover.failure-timeout {}: commands fail before a vanished leader is replaced; raise the first, or lower the second",
                    command,
                    failure);
        }
        Integer inSync = properties.minInSync();
        if (inSync != null && inSync > MANY_IN_SYNC) {
            LOG.warn(
                    "handover.min-in-sync is {}: writes are refused while fewer nodes than that are in sync; 1 or 2 is usual",
                    inSync);
        }
        if ((properties.voters() != null || properties.hasDatabase())
                && properties.zookeeper().hasAccessSettings()) {
            LOG.warn(
                    "{} is set, so username, acl, session-timeout and ssl.bundle of handover.zookeeper have no effect;"
                            + " remove them",
                    properties.hasDatabase() ? "handover.store=database" : VoterSetting.KEY);
        }
        if (StringUtils.hasText(properties.preferredZone()) && !StringUtils.hasText(properties.zone())) {
            LOG.warn(
                    "handover.preferred-zone is '{}', but this node has no zone and is never preferred;"
                            + " set handover.zone",
                    properties.preferredZone());
        }
        warnOfLong("handover.hand-over-timeout", properties.handOverTimeout(), "a stop may take that long");
        warnOfLong("handover.stop-delay", properties.stopDelay(), "each stop takes that long");
        properties
                .guards()
                .forEach((name, guard) -> warnOfLong(
                        GuardProperties.PREFIX + "." + name + ".time-limit",
                        guard.timeLimit(),
                        "calls that hang take that long"));
    }

    private static void warnOfLong(String key, @Nullable Duration value, String effect) {
        if (value != null && value.compareTo(LONG_WAIT) > 0 && value.compareTo(FOR_EVER) < 0) {
            LOG.warn("{} is {}: {}", key, value, effect);
        }
    }
}

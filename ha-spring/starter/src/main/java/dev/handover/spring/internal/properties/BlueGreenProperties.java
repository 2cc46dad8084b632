package dev.handover.spring.internal.properties;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.SwitchPlan;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Blue-green deployment.
 *
 * @param colour Colour of this instance, such as 'blue'. It turns blue-green deployment on. Default: none.
 * @param version Version of this instance. Default: spring.application.version, which comes from the jar's manifest.
 * @param buildId Distinguishes builds with the same version. Default: a checksum of the class path.
 * @param ignoredSignals Routes, listeners and jobs that this version has changed on purpose, such as 'GET /v1/*'. They
 *     are not compared separately. Default: none.
 * @param service Name of the service for operators. Default: handover.cluster, or else spring.application.name.
 * @param initiallyLive Live colour at the very first start of the service. Default: that of the first instance.
 * @param bakeTime How long the new version is compared with the old one before it is committed. New errors can
 *     prolong it to 15 minutes.
 * @param minRequests Requests that the new version must answer before it is committed. Default: one, if the old
 *     version had steady traffic.
 * @param latencySlack Difference between the latencies of two versions that does not matter.
 * @param approveBefore Steps that wait for an operator's approval, such as 'switch,commit'. Default: none.
 * @param approvalTimeout How long a step waits for its approval before the switch fails.
 * @param takeOver Whether this colour stands in when the live one has no instance left. With true, even a
 *     version that was never live does. Default: if its version is or was live.
 * @param autoSwitchInstances Number of ready instances of a new version at which a switch begins by itself. Default:
 *     never.
 * @param balancerDelay Longest time that the load balancer needs to notice a change of health/traffic. An instance
 *     reports UP for that long after its colour was live.
 * @param exemptListeners Message listeners that every instance needs, such as broadcasts. Each is named by its id, or
 *     else as Class.method. Default: none.
 */
public record BlueGreenProperties(
        @Nullable String colour,
        @Nullable String version,
        @Nullable String buildId,
        @Nullable List<String> ignoredSignals,
        @Nullable String service,
        @Nullable String initiallyLive,
        @DefaultValue("1m") Duration bakeTime,
        @Nullable Integer minRequests,
        @DefaultValue("500us") Duration latencySlack,
        @Nullable List<SwitchStep> approveBefore,
        @DefaultValue("1h") Duration approvalTimeout,
        @Nullable Boolean takeOver,
        @Nullable Integer autoSwitchInstances,
        @DefaultValue("10s") Duration balancerDelay,
        @Nullable List<String> exemptListeners) {
    public static final String PREFIX = "handover.blue-green.";

    public BlueGreenProperties {
        colour = name("colour", colour);
        version = name("version", version);
        buildId = name("build-id", buildId);
        service = name("service", service);
        initiallyLive = name("initially-live", initiallyLive);
        within("bake-time", bakeTime, 100);
        within("approval-timeout", approvalTimeout, 100);
        within("latency-slack", latencySlack, 0);
        within("balancer-delay", balancerDelay, 0);
        atLeast("min-requests", minRequests, 0);
        atLeast("auto-switch-instances", autoSwitchInstances, 1);
        approveBefore =
                approveBefore == null ? null : approveBefore.stream().distinct().toList();
        try {
            SwitchPlan.to("any").withApprovalBefore(approvalTimeout, steps(approveBefore));
        } catch (IllegalArgumentException e) {
            throw new InvalidPropertyException(
                    PREFIX + "approve-before", String.valueOf(e.getMessage()), "Write for example switch,commit.");
        }
    }

    /** Returns the plan for a switch to that colour. Its time-outs allow for the load balancer. */
    public SwitchPlan plan(String to) {
        SwitchPlan usual = SwitchPlan.to(to);
        return usual.withBakeTime(bakeTime)
                .withTimeout(SwitchStep.BAKE, bakeTime.multipliedBy(3).plus(balancerDelay))
                .withErrorTimeout(usual.errorTimeout())
                .withTimeout(SwitchStep.DRAIN, balancerDelay.multipliedBy(2).plusSeconds(30))
                .withApprovalBefore(approvalTimeout, steps(approveBefore));
    }

    private static SwitchStep[] steps(@Nullable List<SwitchStep> steps) {
        return steps == null ? new SwitchStep[0] : steps.toArray(SwitchStep[]::new);
    }

    /** Checks the value of a property that is a name. Returns null if it is missing or empty. */
    public static @Nullable String name(String key, @Nullable String value) {
        if (value == null || value.isBlank()) {
            return null;
        }
        String name = value.strip();
        if (!(key.equals("version") ? name.replace('+', '-') : name).matches(HandoverProperties.CLUSTER_PATTERN)) {
            throw new InvalidPropertyException(
                    PREFIX + key,
                    "'" + name + "' is no valid name",
                    "Set it to 1 to 64 letters, digits, '-', '_' and '.'.");
        }
        return name;
    }

    private static void within(String key, Duration value, long leastMillis) {
        if (value.compareTo(Duration.ofMillis(leastMillis)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
            throw new InvalidPropertyException(
                    PREFIX + key,
                    value + " is not between " + leastMillis + "ms and 1d",
                    "Write a time with its unit, for example 30s.");
        }
    }

    private static void atLeast(String key, @Nullable Integer value, int least) {
        if (value != null && value < least) {
            throw new InvalidPropertyException(
                    PREFIX + key, value + " is below " + least, "Raise it, or leave it out.");
        }
    }
}

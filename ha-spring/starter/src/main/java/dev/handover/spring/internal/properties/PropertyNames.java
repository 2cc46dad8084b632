package dev.handover.spring.internal.properties;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Finds the property whose value a builder of the libraries has rejected. The builder's messages begin with the name of
 * its option, which differs from that of the property.
 */
public final class PropertyNames {
    /** The options of a node, its transport, its logs and an election, with their properties. */
    public static final Map<String, String> NODE = Map.ofEntries(
            Map.entry("cluster", "handover.cluster"),
            Map.entry("node id", "handover.node-id"),
            Map.entry("voters", VoterSetting.KEY),
            Map.entry("writeThrough", "handover.write-through"),
            Map.entry("quickRestart", "handover.quick-restart"),
            Map.entry("storeLease", "handover.store-lease"),
            Map.entry("commandTimeout", "handover.command-timeout"),
            Map.entry("sessionTimeout", "handover.session-timeout"),
            Map.entry("drainTimeout", "handover.drain-timeout"),
            Map.entry("failureTimeout", "handover.failure-timeout"),
            Map.entry("jobGracePeriod", "handover.job-grace-period"),
            Map.entry("jobPatience", "handover.job-patience"),
            Map.entry("heartbeat", "handover.heartbeat"),
            Map.entry("minInSync", "handover.min-in-sync"),
            Map.entry("spare", "handover.spare"),
            Map.entry("replicas", "handover.replicas"),
            Map.entry("otherSite", "handover.other-site"),
            Map.entry("secondSite", "handover.second-site"),
            Map.entry("followerReadLeases", "handover.follower-read-leases"),
            Map.entry("a lease of", "handover.read-leases"),
            Map.entry("featureLevel", "handover.max-feature-level"),
            Map.entry("maxCommandBytes", "handover.max-command-size"),
            Map.entry("maxPendingCommands", "handover.max-pending-commands"),
            Map.entry("maxPendingBytes", "handover.max-pending-size"),
            Map.entry("snapshotBytes", "handover.snapshot-size"),
            Map.entry("snapshotInterval", "handover.snapshot-interval"),
            Map.entry("acceptDifferenceFrom", "handover.accept-difference-from"),
            Map.entry("segmentBytes", "handover.storage.segment-size"),
            Map.entry("reserveBytes", "handover.storage.reserve"),
            Map.entry("secret", "handover.transport.secret"),
            Map.entry("host", "handover.transport.host"),
            Map.entry("advertised port", "handover.transport.advertised-port"),
            Map.entry("maxFrameBytes", "handover.transport.max-frame-size"),
            Map.entry("maxQueuedBytes", "handover.transport.max-frame-size"),
            Map.entry("session time-out", "handover.zookeeper.session-timeout"));

    private PropertyNames() {}

    /** Returns the properties below a prefix whose names are those of the options, in kebab case. */
    static Map<String, String> below(String prefix, String... options) {
        Map<String, String> names = new HashMap<>();
        for (String option : options) {
            names.put(option, prefix + "." + option.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
        }
        return names;
    }

    /**
     * Runs a builder and returns its result.
     *
     * @param key the property to report if the message begins with none of the names
     * @throws InvalidPropertyException if the library rejects a value
     */
    public static <T> T checked(String key, Map<String, String> names, Supplier<T> build) {
        try {
            return build.get();
        } catch (InvalidPropertyException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            String found = names.entrySet().stream()
                    .filter(name -> message.startsWith(name.getKey() + " "))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(key);
            throw new InvalidPropertyException(found, e);
        }
    }
}

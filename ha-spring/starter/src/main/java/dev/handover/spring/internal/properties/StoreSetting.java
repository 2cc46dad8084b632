package dev.handover.spring.internal.properties;

import dev.handover.spring.internal.properties.HandoverProperties.Store;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/** Checks {@code handover.store} against the other properties, and finds the name of the cluster in a database. */
public final class StoreSetting {
    public static final String KEY = "handover.store";
    public static final String CLUSTER = "handover.cluster";

    private static final String APPLICATION_NAME = "spring.application.name";

    private StoreSetting() {}

    /** Returns whether the property names the database. For callers that run before it is bound. */
    public static boolean isDatabase(Environment environment) {
        String text = Settings.text(environment, KEY);
        return text != null && text.strip().equalsIgnoreCase(Store.DATABASE.name());
    }

    /**
     * Returns the name that separates this application from others in the same database.
     *
     * @throws InvalidPropertyException if there is none, or the application's name is not suitable
     */
    public static String cluster(HandoverProperties properties, Environment environment) {
        String own = properties.cluster();
        if (own != null) {
            return own;
        }
        String text = Settings.text(environment, APPLICATION_NAME);
        String name = text == null ? "" : text.strip();
        if (!name.matches(HandoverProperties.CLUSTER_PATTERN)) {
            throw new InvalidPropertyException(
                    APPLICATION_NAME,
                    (name.isEmpty() ? "is not set" : "'" + name + "' cannot be the name of a cluster")
                            + ", and with handover.store=database the instances find each other by this name",
                    "Set " + APPLICATION_NAME + " or " + CLUSTER + " to a name such as orders, which no other"
                            + " application in this database has: 1 to 64 letters, digits, '-', '_' and '.'.");
        }
        return name;
    }

    /** Refuses the properties of another store, and a missing list of voters. */
    static void checkOthers(
            @Nullable Store store,
            @Nullable List<String> voters,
            HandoverProperties.Zookeeper zookeeper,
            HandoverProperties.Election election) {
        if (store == null) {
            return;
        }
        refuse(store != Store.VOTERS && voters != null, VoterSetting.KEY, store);
        if (store != Store.ZOOKEEPER) {
            refuse(isSet(zookeeper.connectString()), "handover.zookeeper.connect-string", store);
            refuse(zookeeper.embedded(), "handover.zookeeper.embedded", store);
            ElectionSetting.refuseBeside(election.path(), setting(store));
        }
        if (store == Store.VOTERS && voters == null) {
            throw new InvalidPropertyException(
                    VoterSetting.KEY, "is not set, and handover.store is voters", VoterSetting.REMEDY);
        }
    }

    private static void refuse(boolean isSet, String key, Store store) {
        if (isSet) {
            throw new InvalidPropertyException(
                    key,
                    "is set beside " + setting(store)
                            + ", and the configuration of the groups can be in one place only",
                    "Remove one of the two, on all instances the same.");
        }
    }

    private static String setting(Store store) {
        return KEY + "=" + store.name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether a node with these properties has a generated id and a temporary directory, in the database. */
    static boolean isDisposable(@Nullable Store store, @Nullable String dataDirectory) {
        return store == Store.DATABASE && dataDirectory == null;
    }

    /** Returns whether the store is a ZooKeeper outside the application, or a bean, and holds all elections. */
    static boolean isExternal(
            @Nullable Store store,
            @Nullable List<String> voters,
            HandoverProperties.Zookeeper zookeeper,
            HandoverProperties.Election election) {
        return (store == null || store == Store.ZOOKEEPER)
                && voters == null
                && !zookeeper.embedded()
                && election.path() == null;
    }

    /**
     * Returns the name of a disposable application's cluster in ZooKeeper; null if that is not the application's name.
     */
    public static @Nullable String applicationCluster(HandoverProperties properties, Environment environment) {
        String text = Settings.text(environment, APPLICATION_NAME);
        String name = text == null ? "" : text.strip();
        boolean applies = properties.isDisposable() && !properties.hasDatabase() && properties.cluster() == null;
        return applies && name.matches(HandoverProperties.CLUSTER_PATTERN) && !name.equals("zookeeper") ? name : null;
    }

    /** Refuses a name for a disposable node, and the settings of disposable nodes for any other. */
    static void checkDisposable(
            boolean disposable,
            @Nullable String nodeId,
            @Nullable Duration storeLease,
            @Nullable String temporaryDirectory) {
        if (disposable && nodeId != null) {
            throw new InvalidPropertyException(
                    "handover.node-id",
                    "is '" + nodeId + "', but without handover.data-directory each start has a new, generated id",
                    "Leave it out. If this instance has a disk that outlives it, set handover.data-directory, too.");
        }
        if (!disposable && temporaryDirectory != null) {
            throw new InvalidPropertyException(
                    "handover.temporary-directory",
                    "applies only to disposable instances, which have a database or ZooKeeper, and no"
                            + " handover.data-directory",
                    "Leave it out.");
        }
        PropertyValues.checkPositive("handover.store-lease", storeLease, "30s");
        if (temporaryDirectory != null) {
            PropertyValues.directory("handover.temporary-directory", temporaryDirectory);
        }
    }

    /** Refuses the settings that need the table of disposable nodes. */
    static void refuseWriteThrough(
            @Nullable Boolean all, @Nullable List<String> groups, @Nullable Boolean quickRestart) {
        if (Boolean.TRUE.equals(all)) {
            throw onlyDisposable("handover.write-through");
        } else if (isSet(groups)) {
            throw onlyDisposable("handover.write-through-groups");
        } else if (Boolean.TRUE.equals(quickRestart)) {
            throw onlyDisposable("handover.quick-restart");
        }
    }

    /** Returns the refusal of replicated data on disposable instances with ZooKeeper. */
    public static InvalidPropertyException needsDisks(String data) {
        return new InvalidPropertyException(
                "handover.data-directory",
                "is not set, and " + data
                        + " needs a place that outlives the instances. ZooKeeper keeps only elections and jobs",
                "Give each instance handover.node-id, handover.data-directory, handover.transport.host and"
                        + " handover.transport.port. Or set handover.store=database.");
    }

    private static InvalidPropertyException onlyDisposable(String property) {
        return new InvalidPropertyException(
                property,
                "applies only to disposable instances, which have handover.store=database and no"
                        + " handover.data-directory",
                "Leave it out.");
    }

    private static boolean isSet(@Nullable List<String> entries) {
        return entries != null && !String.join("", entries).isBlank();
    }
}

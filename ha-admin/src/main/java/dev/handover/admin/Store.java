package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.admin.internal.settings.Setting;
import dev.handover.admin.internal.settings.SettingSources;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperTls;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.admin.VoterClient;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.values.VotersAwayException;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.recovery.internal.SkippedEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Reads from the configuration store: a database, ZooKeeper, or the voters among the nodes. */
final class Store {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String ZOOKEEPER = "--zookeeper";
    private static final String VOTERS = "--voters";
    private static final String CLUSTER = "--cluster";
    private static final String DEFAULT_CLUSTER = "handover";
    /** A comma after the permissions. The name in a certificate has commas, too. */
    private static final String BETWEEN_ACL_ENTRIES = "(?<=:[a-z]{1,9}),";

    private Store() {}

    /** Returns whether the command line or the settings say where the cluster is. */
    static boolean isNamed(Arguments arguments) {
        return !named(arguments).isEmpty();
    }

    /** Returns whether the command line itself says where the cluster is. */
    static boolean isTyped(Arguments arguments) {
        return named(arguments).stream().anyMatch(arguments::isTyped);
    }

    private static List<String> named(Arguments arguments) {
        return Stream.of(Locator.OPTION, Database.OPTION, VOTERS, ZOOKEEPER)
                .filter(option -> arguments.has(option) && !arguments.isFound(option))
                .toList();
    }

    /**
     * Connects to the store that the settings name, directly or through a node. Afterwards the arguments have the
     * store's options in either case.
     *
     * @throws IllegalArgumentException if they name none or two
     * @throws IOException if the store does not answer; ZooKeeper's silence may instead be reported by the first
     *     request
     */
    static ConfigurationStore connect(Arguments arguments) throws IOException {
        return connect(arguments, false);
    }

    /** Connects in the same way, also to a database that has lost its table. */
    static ConfigurationStore connectForRecovery(Arguments arguments) throws IOException {
        return connect(arguments, true);
    }

    private static ConfigurationStore connect(Arguments arguments, boolean mayBeNew) throws IOException {
        List<String> named = named(arguments);
        if (named.isEmpty()) {
            throw new IllegalArgumentException(
                    "--address, --database, --voters or --zookeeper is missing. Give --address"
                            + " HOST:PORT of any node with voters, or"
                            + " --database JDBC_URL or --zookeeper if the nodes use one. The variable HA_ADMIN_ADDRESS or the file ~/"
                            + SettingSources.DEFAULT_FILE + " sets it for all commands");
        } else if (named.size() > 1) {
            throw new IllegalArgumentException(
                    String.join(" and ", named) + " exclude each other; give the one that the nodes use");
        } else if (arguments.has(Database.OPTION)) {
            if (!mayBeNew) { // after a loss, the only cluster that is left may be another one
                Database.findCluster(arguments);
            }
            return new Database(arguments).store(mayBeNew);
        }
        Locator.locate(arguments);
        if (arguments.has(VOTERS)) {
            return voters(arguments);
        }
        ConfigurationStore store = zooKeeper(arguments, mayBeNew);
        try {
            // After a loss, the only cluster that is left may be another one.
            if (mayBeNew
                    || arguments.isFound(ZOOKEEPER)
                    || !(store instanceof ZooKeeperConfigurationStore found)
                    || !choosesOther(found, arguments)) {
                return store;
            }
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
        store.close();
        return zooKeeper(arguments, false);
    }

    /** Adds the options of the only cluster, unless the default one exists. Returns whether that needs another path. */
    private static boolean choosesOther(ZooKeeperConfigurationStore store, Arguments arguments) throws IOException {
        SortedMap<String, String> clusters = answer(store.internals().clusters(), store);
        boolean chooses = !arguments.has(CLUSTER) && !clusters.isEmpty() && !clusters.containsKey(DEFAULT_CLUSTER);
        if (chooses && clusters.size() > 1) {
            throw new IllegalArgumentException("--cluster is missing: choose one of " + clusters.keySet());
        } else if (chooses) {
            arguments.found(CLUSTER, clusters.firstKey(), "ZooKeeper");
        }
        String ofNodes = clusters.get(Objects.requireNonNullElse(arguments.get(CLUSTER), DEFAULT_CLUSTER));
        if (ofNodes != null && !ofNodes.equals("default") && !arguments.has("--node-cluster")) {
            arguments.found("--node-cluster", ofNodes, "ZooKeeper");
        }
        return chooses;
    }

    /** Returns a further sentence that names the clusters in a ZooKeeper; empty for other stores. */
    static String clusters(ConfigurationStore store) throws IOException {
        if (!(store instanceof ZooKeeperConfigurationStore zooKeeper)) {
            return "";
        }
        Set<String> all = answer(zooKeeper.internals().clusters(), store).keySet();
        return all.isEmpty()
                ? ". This ZooKeeper has no cluster; check the chroot"
                : ". Its clusters are " + all + "; choose one with " + CLUSTER;
    }

    static ConfigurationStore voters(Arguments arguments) throws IOException {
        if (arguments.has(CLUSTER) && !arguments.has(ZOOKEEPER) && !arguments.has(Database.OPTION)) {
            throw new IllegalArgumentException(
                    "--cluster names a znode of ZooKeeper; with --voters, use --node-cluster");
        }
        Nodes.Security security = Nodes.Security.of(arguments);
        try {
            return VoterClient.connect(
                    security.transport(null), Nodes.cluster(arguments), arguments.required(VOTERS), TIMEOUT);
        } catch (IOException e) {
            String reason = IoErrors.reason(e);
            String advice = e instanceof VotersAwayException away
                    ? RecoverLine.complete(reason, Unreached.recover(arguments, away))
                    : reason;
            throw new IOException(advice + security.hint(reason), e);
        }
    }

    /**
     * Connects to ZooKeeper so that new znodes are protected like those of the nodes.
     *
     * @param mayBeNew whether the command may create the cluster there
     */
    static ConfigurationStore zooKeeper(Arguments arguments, boolean mayBeNew) throws IOException {
        ConfigurationStore store =
                arguments.host().zooKeeper(arguments.required(ZOOKEEPER), zooKeeperClient(arguments));
        if (arguments.has(Setting.ZOOKEEPER_ACL.option()) || !(store instanceof ZooKeeperConfigurationStore client)) {
            return store;
        }
        try {
            if (!answer(client.internals().adoptAccessList(), store) && mayBeNew) {
                arguments.warn("ZooKeeper does not show the access list of this cluster. New znodes belong to this"
                        + " command's login, or are open to every client if it has none. If the nodes use another"
                        + " list, give it with --zookeeper-acl.");
            }
            return store;
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static ZooKeeperConfigurationStore.Builder zooKeeperClient(Arguments arguments) throws IOException {
        ZooKeeperConfigurationStore.Builder builder =
                ZooKeeperConfigurationStore.builder(arguments.required(ZOOKEEPER));
        String user = arguments.get(Setting.ZOOKEEPER_USERNAME.option());
        String password = arguments.get(Setting.ZOOKEEPER_PASSWORD.option());
        ZooKeeperAccess access =
                user != null && password != null ? ZooKeeperAccess.digest(user, password) : ZooKeeperAccess.OPEN;
        String acl = arguments.get(Setting.ZOOKEEPER_ACL.option());
        builder.access(acl == null ? access : access.withAcl(acl.split(BETWEEN_ACL_ENTRIES, -1)));
        if (arguments.has(Setting.ZOOKEEPER_TRUST.option()) || arguments.has(Setting.ZOOKEEPER_KEY.option())) {
            builder.tls(zooKeeperTls(arguments));
        }
        String cluster = arguments.get(CLUSTER);
        if (cluster != null) {
            builder.cluster(cluster);
        }
        return builder;
    }

    private static ZooKeeperTls zooKeeperTls(Arguments arguments) throws IOException {
        ZooKeeperTls tls = ZooKeeperTls.trusting(
                Path.of(arguments.required(Setting.ZOOKEEPER_TRUST.option())),
                Objects.toString(arguments.get(Setting.ZOOKEEPER_TRUST_PASSWORD.option()), ""));
        String key = arguments.get(Setting.ZOOKEEPER_KEY.option());
        return key == null
                ? tls
                : tls.key(Path.of(key), Objects.toString(arguments.get(Setting.ZOOKEEPER_KEY_PASSWORD.option()), ""));
    }

    /** Returns the options to check if something is not found in the store. */
    static String options(ConfigurationStore store) {
        if (store instanceof DatabaseStore) {
            return Database.OPTION + " and " + CLUSTER;
        }
        return StoreDescription.ZOOKEEPER.equals(store.description()) ? ZOOKEEPER + " and " + CLUSTER : VOTERS;
    }

    static Configuration configuration(ConfigurationStore store, GroupId group) throws IOException {
        Optional<VersionedConfiguration> found = answer(store.read(group), store);
        return found.orElseThrow(() -> noSuchGroup(store, group)).configuration();
    }

    static IOException noSuchGroup(ConfigurationStore store, GroupId group) {
        return new IOException("no group " + group + " is stored there; " + checkName(store));
    }

    /** Returns advice for a group that is not found in the store. */
    static String checkName(ConfigurationStore store) {
        String options = options(store);
        return "check the name" + (options.equals(VOTERS) ? " and " : ", ") + options;
    }

    /** Returns the configurations of those groups that have one. */
    static Map<GroupId, Configuration> configurations(ConfigurationStore store, Collection<GroupId> groups)
            throws IOException {
        Map<GroupId, CompletableFuture<Optional<VersionedConfiguration>>> asked = new TreeMap<>();
        groups.forEach(group -> asked.put(group, store.read(group)));
        Map<GroupId, Configuration> found = new TreeMap<>();
        for (Map.Entry<GroupId, CompletableFuture<Optional<VersionedConfiguration>>> one : asked.entrySet()) {
            answer(one.getValue(), store).ifPresent(stored -> found.put(one.getKey(), stored.configuration()));
        }
        return found;
    }

    /** Returns the entries that the group skips. */
    static SkippedEntries skipped(Arguments arguments, GroupId group) throws IOException {
        try (ConfigurationStore store = connect(arguments)) {
            return answer(SkippedEntries.read(store, group, configuration(store, group)), store);
        }
    }

    /** Returns the result of a request to the store. */
    static <T> T answer(CompletableFuture<T> future, ConfigurationStore store) throws IOException {
        String name = store.description().name();
        try {
            return Environment.ofHolder(store).get(future, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            String reason = IoErrors.reason(e);
            throw new IOException(
                    reason.contains("refused by ZooKeeper") ? reason : name + " did not answer: " + reason, e);
        } catch (TimeoutException e) {
            throw new IOException(name + " did not answer within " + TIMEOUT.toSeconds() + " s: " + store, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    static CommandResult describe(GroupId group, Configuration configuration) {
        return new CommandResult()
                .with("group", group)
                .with("lineage", configuration.lineage())
                .with("epoch", configuration.epoch())
                .with("leader", configuration.leader())
                .with("inSync", configuration.inSync())
                .with("removed", configuration.removed())
                .with("redundancy", configuration.inSync().size())
                .with("minInSync", configuration.minInSync())
                .with("spare", configuration.spare())
                .with("featureLevel", configuration.featureLevel())
                .with("reason", configuration.reason());
    }
}

package dev.handover.continuity.internal.risk;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.coordination.VoterStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the losses that the voters, ZooKeeper's servers or the database would not survive. Pure. */
final class StoreRisks {
    private static final String WITHOUT = "no failover is possible, and a group stops when its leader fails";
    private static final int ENOUGH = 3;

    /**
     * A voter or a server of ZooKeeper.
     *
     * @param machine equal for those on one host; as in {@link Profile#machine} if a node runs there
     */
    private record Server(String name, String host, String machine, String zone) {}

    private final ClusterFacts facts;
    private final @Nullable VoterStatus voters;
    private final String subject;
    private final List<Server> servers;

    private StoreRisks(ClusterFacts facts) {
        this.facts = facts;
        VoterStatus status = facts.voters();
        voters = status;
        subject = status != null ? "voters" : facts.hasDatabase() ? "database" : "ZooKeeper";
        Collection<String> names = status == null
                ? facts.servers().keySet()
                : status.voters().stream().map(NodeId::value).toList();
        servers =
                names.stream().map(name -> server(facts, name, status != null)).toList();
    }

    static List<Risk> of(ClusterFacts facts) {
        StoreRisks store = new StoreRisks(facts);
        if (facts.hasDatabase()) { // how many servers are behind its address is not known
            return Stream.concat(store.databaseAway().or(store::databaseBesideReplica).stream(), store.unsafeSettings())
                    .toList();
        }
        return store.missing().or(store::tooFew).or(store::oneHost).or(store::oneZone).or(store::sharedHosts).stream()
                .toList();
    }

    private static Server server(ClusterFacts facts, String name, boolean isVoter) {
        String host = plain(facts.servers().getOrDefault(name, name));
        Optional<Profile> own = isVoter ? facts.current(NodeId.of(name)) : Optional.empty();
        List<Profile> there = own.map(List::of).orElseGet(() -> facts.current().stream()
                .filter(node -> host.equals(plain(node.host())) || host.equals(plain(Machine.hostOf(node.address()))))
                .toList());
        return there.stream().map(Profile::machine).distinct().count() == 1
                ? new Server(
                        name,
                        there.get(0).host(),
                        there.get(0).machine(),
                        there.get(0).zone())
                : new Server(name, host, host, "");
    }

    private static String plain(String host) {
        return host.equalsIgnoreCase("localhost") ? "127.0.0.1" : host.toLowerCase(Locale.ROOT);
    }

    private Optional<Risk> fragile(Risk.Severity severity, String problem, String remedy) {
        return Optional.of(new Risk(Risk.Kind.STORE_FRAGILE, severity, subject, problem, remedy));
    }

    private String noun() {
        return voters == null ? "server" : "voter";
    }

    private String withoutDatabase() {
        return facts.members().keySet().stream().anyMatch(facts::isDisposable)
                ? "no failover is possible, and all groups stop after the store lease"
                : WITHOUT;
    }

    private Optional<Risk> databaseAway() {
        return facts.storeProblem().isEmpty()
                ? Optional.empty()
                : fragile(
                        Risk.Severity.CRITICAL,
                        "the database cannot be read (" + facts.storeProblem() + "). While it is away, "
                                + withoutDatabase() + ". The risks of other nodes are not up to date",
                        "start the database, or restore connectivity to it; check it with: " + facts.admin("status"));
    }

    private Optional<Risk> databaseBesideReplica() {
        return facts.current().stream()
                .filter(node -> node.groupCount() > 0)
                .filter(node ->
                        servers.stream().anyMatch(server -> server.machine().equals(node.machine())))
                .findFirst()
                .flatMap(node -> fragile(
                        Loopback.severity(facts),
                        "it is on the host of node " + node.node() + " (" + node.host() + "). If that host fails, "
                                + withoutDatabase(),
                        "move the database to a host without a node, or give it a synchronous standby"));
    }

    private Stream<Risk> unsafeSettings() {
        return facts.current().stream()
                .flatMap(node -> node.part(ClusterFacts.UNSAFE_SETTING).stream())
                .distinct()
                .map(setting -> new Risk(
                        Risk.Kind.STORE_FRAGILE,
                        Loopback.severity(facts),
                        "database setting " + setting,
                        "a crash of the database can lose acknowledged writes, and let two nodes lead",
                        "have it changed; see docs/operations/database.md#which-set-ups-are-safe"));
    }

    private Optional<Risk> missing() {
        if (voters != null && !voters.missing().isEmpty() && !voters.canLoseAnother()) {
            String names = RiskText.named("voter", voters.missing().keySet());
            return fragile(
                    Risk.Severity.CRITICAL,
                    "there is no answer from " + names + (voters.canDecide() ? ". If another voter fails, " : ". So ")
                            + WITHOUT,
                    "start " + names + ". This shows why a running one does not vote: " + facts.admin("status"));
        }
        return facts.storeProblem().isEmpty()
                ? Optional.empty()
                : fragile(
                        Risk.Severity.CRITICAL,
                        "the store cannot be read (" + facts.storeProblem() + "). While it is away, " + WITHOUT
                                + ". The risks of other nodes are not up to date",
                        "start its " + noun() + "s, or mend the network to them; check it with: "
                                + facts.admin("status"));
    }

    private Optional<Risk> tooFew() {
        if (servers.isEmpty() || servers.size() >= ENOUGH) {
            return Optional.empty();
        }
        return fragile(
                Loopback.severity(facts),
                "it has only " + RiskText.named(noun(), names(servers)) + ". If "
                        + (servers.size() == 1 ? "that" : "one of them") + " fails, " + WITHOUT,
                voters == null
                        ? "run three servers of ZooKeeper on three hosts, and name all in the nodes' connect string"
                        : "name three voters on three hosts, on all nodes: handover.voters="
                                + servers.get(0).name()
                                + "=HOST1:PORT,NODE2=HOST2:PORT,NODE3=HOST3:PORT. One can be a witness");
    }

    /** Returns servers with the same value without which the others are no majority. */
    private Optional<List<Server>> together(Function<Server, String> place) {
        List<Server> answering = servers.stream()
                .filter(server -> voters == null || !voters.missing().containsKey(NodeId.of(server.name())))
                .toList();
        return answering.stream()
                .filter(server -> !place.apply(server).isEmpty())
                .collect(Collectors.groupingBy(place, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(some -> answering.size() - some.size() <= servers.size() / 2)
                .max(Comparator.comparingInt(List::size));
    }

    private Optional<Risk> oneHost() {
        return together(Server::machine)
                .flatMap(some -> together(
                        Loopback.severity(facts), some, "on host " + some.get(0).host(), "host"));
    }

    private Optional<Risk> oneZone() {
        return together(Server::zone)
                .flatMap(some -> together(
                        Risk.Severity.WARNING, some, "in zone " + some.get(0).zone(), "zone"));
    }

    private Optional<Risk> together(Risk.Severity severity, List<Server> some, String where, String place) {
        return fragile(
                severity,
                RiskText.named(noun(), names(some)) + " are " + where + ". If it fails, " + WITHOUT,
                "move " + RiskText.named(noun(), names(some.subList(Math.min(1, some.size() - 1), some.size())))
                        + " so that no " + place + " has more than " + (servers.size() - 1) / 2 + " of the "
                        + servers.size() + " " + noun() + "s");
    }

    /** Finds groups whose last replica would stop, because the hosts of the others have most of the servers. */
    private Optional<Risk> sharedHosts() {
        if (servers.isEmpty() || servers.size() > ENOUGH + 1) {
            return Optional.empty();
        }
        Map<List<NodeId>, Boolean> shares = new HashMap<>();
        List<GroupId> groups = facts.configurations().entrySet().stream()
                .filter(group -> shares.computeIfAbsent(facts.copies(group.getValue()), this::haveAllServers))
                .map(Map.Entry::getKey)
                .toList();
        if (groups.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Risk(
                Risk.Kind.STORE_SHARES_HOSTS,
                Risk.Severity.NOTICE,
                subject,
                "all " + noun() + "s are on hosts of the replicas of " + RiskText.named("group", groups)
                        + ". One host may fail. After a second one, the last replica stops although it has all data",
                voters == null
                        ? "move the servers of ZooKeeper to other hosts, or add two on other hosts"
                        : "start two witnesses on other hosts (dev.handover.netty.Witness), and add them to"
                                + " handover.voters on all nodes"));
    }

    private boolean haveAllServers(List<NodeId> copies) {
        Set<String> machines = copies.stream()
                .flatMap(node -> facts.current(node).stream())
                .map(Profile::machine)
                .collect(Collectors.toSet());
        return servers.stream().allMatch(server -> machines.contains(server.machine()));
    }

    private static List<String> names(List<Server> some) {
        return some.stream().map(Server::name).toList();
    }
}

package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveStatus;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.continuity.Profile;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.Environment;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.ops.internal.overview.BackupRows;
import dev.handover.ops.internal.overview.Changes;
import dev.handover.ops.internal.overview.GuardRows;
import dev.handover.ops.internal.overview.ReleaseRows;
import dev.handover.ops.internal.overview.Row;
import dev.handover.ops.internal.verdict.HostNames;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the first screen. It asks other nodes and the store only while an operator is looking. Any thread. */
final class Overview {
    private static final long WANTED_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String INSTANCES = "instances";

    private final HaNode node;
    private final Environment environment;
    private final Instant started;
    private final PeerReports peers;
    private final ActionHistory actions;
    private final GuardRows guards = new GuardRows();
    private final BreakerSwitches switches;
    private final BackupRecord backup;
    private final HostRecord hostRecord;
    private final List<Refresh> reads;
    private volatile String name;
    private volatile String version = "";
    private volatile long wantedUntilNanos;
    private volatile @Nullable Instant storeAwaySince;

    Overview(HaNode node, PeerReports peers, ActionHistory actions) {
        this.node = node;
        this.peers = peers;
        this.actions = actions;
        environment = node.internals().environment();
        started = environment.now();
        wantedUntilNanos = environment.nanoTime();
        name = node.internals().operations().cluster();
        switches = BreakerSwitches.of(node).watch();
        backup = new BackupRecord(node, environment);
        hostRecord = new HostRecord(node, environment);
        reads = List.of(
                new Refresh(environment, Duration.ofSeconds(5), hostRecord::read),
                new Refresh(environment, Duration.ofSeconds(5), backup::read),
                new Refresh(environment, Duration.ofSeconds(2), peers::refresh),
                new Refresh(environment, Duration.ofSeconds(5), actions::read),
                new Refresh(environment, Duration.ofSeconds(5), JobBoard.of(node)::refresh));
    }

    void application(String newName, String newVersion) {
        name = newName.isEmpty() ? name : newName;
        version = newVersion;
    }

    GuardRows guards() {
        return guards;
    }

    /** Returns the hosts of the latest disposable nodes, including those that have ended. */
    Map<NodeId, String> formerHosts() {
        return hostRecord.hosts();
    }

    /** Returns the names of the breakers of this instance, and of those that have reported. */
    Set<String> breakerNames() {
        Set<String> names = switches.names();
        peers.current().values().forEach(report -> Row.select(report, GuardRows.TABLE).stream()
                .filter(row -> row.has(GuardRows.OBEYING))
                .forEach(row -> names.add(row.text("name"))));
        return names;
    }

    /** Called every second. */
    void tick() {
        guards.tick(environment.nanoTime());
        actions.save();
        backup.noteStart(version, started);
        hostRecord.noteOwn();
        Instant since = storeAwaySince;
        storeAwaySince = node.storeStatus().reachable() ? null : Objects.requireNonNullElseGet(since, environment::now);
        if (environment.nanoTime() - wantedUntilNanos < 0) {
            reads.forEach(Refresh::demand);
        }
    }

    /** Notes that an operator is looking, and returns whether the data is current. */
    boolean demand() {
        wantedUntilNanos = environment.nanoTime() + WANTED_NANOS;
        boolean isCurrent = true;
        for (Refresh read : reads) {
            isCurrent &= read.demand();
        }
        return isCurrent;
    }

    /** Returns what only this node knows. */
    List<Row> own() {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(INSTANCES)
                .with("version", version)
                .with("started", started)
                .with("host", profile().map(Profile::host).orElse(null)));
        rows.addAll(guards.own(switches.names(), switches.current()));
        rows.addAll(actions.rows());
        return rows;
    }

    /**
     * Returns the tables of the whole cluster.
     *
     * @param jobs makes the rows of the jobs, with the names of the hosts
     */
    List<Row> rows(Function<Function<NodeId, String>, List<Row>> jobs) {
        SortedMap<NodeId, List<Row>> reports = peers.current();
        reports.put(node.id(), own());
        Function<NodeId, String> hosts = hosts(reports);
        List<Row> reported = reports.values().stream().flatMap(List::stream).toList();
        List<Row> instances = peers.members().stream()
                .map(member -> instance(member, reports.getOrDefault(member.node(), List.of()))
                        .with("host", hosts.apply(member.node())))
                .toList();

        List<Row> rows = new ArrayList<>(instances);
        hostRecord.hosts().keySet().forEach(id -> rows.add(HostRecord.row(id, hosts.apply(id))));
        rows.add(new Row("service")
                .with("name", name.equals("default") ? "" : name)
                .with("host", hosts.apply(node.id())));
        node.internals().colours().views().forEach(view -> rows.addAll(ReleaseRows.of(view, hosts)));
        rows.addAll(jobs.apply(hosts));
        rows.addAll(GuardRows.sum(reported));
        rows.addAll(BackupRows.of(archives(), profile().map(Profile::archive).orElse(""), backup.since()));
        rows.addAll(Row.select(reported, Changes.TABLE));
        String store = node.internals().store().name();
        rows.addAll(Changes.of(node.continuity().knownIncidents(), hosts, store));
        if (node.internals().colours().isEmpty()) {
            rows.addAll(Changes.ofVersions(instances));
        }
        Optional.ofNullable(storeAwaySince)
                .map(since -> Changes.storeAway(since, store))
                .ifPresent(rows::add);
        return Changes.ordered(rows);
    }

    private Optional<Profile> profile() {
        return node.continuity().profiles().known().stream()
                .filter(profile -> profile.node().equals(node.id()))
                .findFirst();
    }

    /** A new instance reports its host before its profile is read. One that has ended has only a profile. */
    private Function<NodeId, String> hosts(Map<NodeId, List<Row>> reports) {
        Map<NodeId, String> hosts = new HashMap<>();

        reports.forEach(
                (id, report) -> Row.select(report, INSTANCES).forEach(row -> hosts.putIfAbsent(id, row.text("host"))));
        return HostNames.of(node.continuity().profiles().known(), hosts, hostRecord.hosts());
    }

    private static Row instance(Member member, List<Row> report) {
        Row row = new Row(INSTANCES).with("node", member.node()).with("reports", !report.isEmpty());
        Row.select(report, INSTANCES).forEach(own -> own.fields().forEach(row::with));
        return row.has("version")
                ? row
                : row.with("version", member.attributes().get(MemberAttributes.VERSION));
    }

    private List<ArchiveStatus> archives() {
        return node.groups().stream()
                .filter(group -> !OpsSites.follows(node, group))
                .flatMap(group -> node.archiveStatus(group).stream())
                .toList();
    }
}

package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.recover.GroupPlan.Action;
import dev.handover.replication.internal.recover.Order.Item;
import dev.handover.replication.internal.recover.Order.Step;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.GroupRenewal;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code ha-admin recover}: begins a new history of each group that cannot continue, from the source that loses least.
 * It may be interrupted anywhere, and then be repeated. Blocks.
 */
public final class ClusterRecovery {
    private static final String START = "Start all nodes, in any order.";

    /**
     * The end of the command on one host.
     *
     * @param groups empty on a host that has not decided
     * @param text the result and the next step
     */
    public record Result(List<GroupOutcome> groups, String text) {}

    private final RecoverySettings settings;
    private final RecoveryChoices choices;
    private final Environment environment;
    private List<GroupPlan> plans = List.of();

    private ClusterRecovery(RecoverySettings settings, RecoveryChoices choices) {
        this.settings = settings;
        this.choices = choices;
        environment = settings.environment();
    }

    /**
     * Runs the command on this host.
     *
     * @throws RefusalException if nothing was changed
     * @throws IOException if it has failed; the message says whether it has to be repeated
     */
    public static Result run(RecoverySettings settings, RecoveryChoices choices, Operator operator) throws IOException {
        ClusterRecovery recovery = new ClusterRecovery(settings, choices);
        String text = RecoverySession.run(
                settings,
                operator,
                choices.dryRun() ? "'recover --dry-run'" : "'recover'",
                recovery.needed(operator),
                recovery::decide);
        return new Result(recovery.plans.stream().map(GroupPlan::outcome).toList(), text);
    }

    /** Returns the nodes that take part at least. Each host must find the same first one. */
    private SortedSet<NodeId> needed(Operator operator) throws IOException {
        ConfigurationStore service = settings.service();
        if (service == null) {
            return settings.votersLeft();
        }
        List<StoredGroup> groups = StoredGroup.readAll(service);
        SortedSet<NodeId> nodes = nodes(groups);
        if (nodes.isEmpty()
                && settings.directories().size() == 1
                && settings.lost().isEmpty()) {
            try (Host host = new Host(settings, operator, "'recover'")) {
                host.open(); // a node that runs is the more important reason
            }
            if (groups.stream().anyMatch(StoredGroup::isDisposable)) {
                throw new RefusalException(
                        "this cluster has no nodes with data directories. " + RecoverLine.DISPOSABLE);
            }
            throw new RefusalException(service.description().name() + " knows no nodes of this cluster. If its data is"
                    + " lost, add --nodes with the ids of all nodes, as in --nodes a,b,c. Otherwise check the options");
        }
        nodes.removeAll(settings.lost());
        return nodes.isEmpty() ? new TreeSet<>(settings.directories().keySet()) : nodes;
    }

    private SortedSet<NodeId> nodes(List<StoredGroup> groups) {
        SortedSet<NodeId> nodes = new TreeSet<>(settings.nodes());
        if (nodes.isEmpty()) {
            groups.forEach(group -> nodes.addAll(group.nodes()));
        }
        return nodes;
    }

    private String decide(RecoverySession session) throws IOException, RecoveryRefusedException {
        VoterFiles files = new VoterFiles(session.hosts.surveys().values());
        ConfigurationStore store = settings.service() == null ? session.storeOf(files) : settings.service();
        List<StoredGroup> groups = StoredGroup.readAll(store);
        session.hosts.gather(nodes(groups));
        session.checkNothingRuns();
        session.running.checkLeaders(groups, session.hosts.surveys().keySet());
        Planner planner = new Planner(session, choices, store, settings.service() == null && !files.canDecide());
        plans = planner.plan(groups);
        if (!planner.records().isLost() && plans.stream().allMatch(plan -> plan.action() == Action.KEEP)) {
            return nothingToDo();
        }
        explain(session, planner);
        if (choices.dryRun()) {
            return "Nothing was changed. To recover, run the command without --dry-run.";
        } else if (!session.operator.confirms()) {
            throw new RefusalException("the recovery was not confirmed; nothing was changed");
        }
        session.checkNothingRuns();
        session.beginChanges();
        carryOut(session, planner, store, files);
        return "Done. " + START + lostVoters();
    }

    private String nothingToDo() throws RefusalException {
        if (plans.stream()
                .map(plan -> plan.stored().configuration())
                .anyMatch(now -> now != null && now.isForcedRecovery())) {
            return "This was done already; nothing was changed. " + START + lostVoters();
        }
        throw new RefusalException(
                "there is nothing to recover: each group continues by itself with these directories. " + START
                        + " If the volumes or the store were rolled back to snapshots, add --rolled-back");
    }

    /** V17: the new voters wait for the others while they are a minority of the setting. */
    private String lostVoters() {
        Voters voters = settings.voters();
        List<NodeId> lost = voters == null
                ? List.of()
                : voters.addresses().keySet().stream()
                        .filter(settings.lost()::contains)
                        .toList();
        return lost.size() < settings.votersLeft().size() || lost.isEmpty()
                ? ""
                : " That includes " + lost + ", with empty data directories: the others wait for them.";
    }

    private void explain(RecoverySession session, Planner planner) {
        Operator operator = session.operator;
        operator.say("Compared: the directories of " + session.hosts.surveys().keySet()
                + (planner.archive().isEmpty() || planner.archive().equals(RecoveryChoices.NONE)
                        ? ""
                        : " and the archive " + planner.archive())
                + ".");
        plans.stream()
                .filter(plan -> plan.action() != Action.KEEP)
                .forEach(plan -> operator.say(plan.outcome().text()));
        if (planner.records().isLost()) {
            operator.say(planner.records().source());
        }
        planner.warnings().forEach(warning -> operator.say("Warning: " + warning + "."));
        session.running
                .silent()
                .forEach(node -> operator.say("Warning: the host of node " + node + " does not answer. If it is"
                        + " only suspended or cut off, what it acknowledges later is lost: switch it off."));
        Map<GroupId, Copy> kept = new TreeMap<>();
        plans.stream()
                .filter(plan -> plan.action() == Action.RENEW && !plan.source().isArchive())
                .forEach(plan -> kept.put(plan.group(), plan.source()));
        operator.say((left(session, kept).isEmpty()
                        ? ""
                        : "The other copies are moved to left-N in their groups' directories. ")
                + "Nothing is deleted.");
    }

    private void carryOut(RecoverySession session, Planner planner, ConfigurationStore store, VoterFiles files)
            throws IOException, RecoveryRefusedException {
        long generation =
                Succession.nextGeneration(Math.max(files.generation(), highestGeneration()), environment.now());
        Map<GroupId, Copy> sources = sources(session, planner);
        Map<GroupId, Item> adopted = new TreeMap<>();
        for (GroupPlan plan : plans) {
            Copy source = sources.get(plan.group());
            if (source != null) {
                long epoch = planner.firstEpoch(plan, Math.max(plan.knownEpoch(), source.highestEpoch()))
                        .epoch();
                UUID lineage = Succession.after(plan.source().lineage(), generation, environment.randomUuid());
                adopted.put(plan.group(), new Item(source.owner().node(), plan.group(), lineage, epoch));
            }
        }
        if (store instanceof MemoryStore) {
            session.fenceVoters();
        } else {
            Waits.put(
                    store,
                    Succession.RECORD,
                    ("format=1\nat=" + environment.now() + "\n").getBytes(StandardCharsets.US_ASCII));
        }
        if (planner.records().isLost()) {
            planner.records().restore();
        }
        session.hosts.order(Step.ADOPT, List.copyOf(adopted.values()), List.of(), "");
        for (GroupPlan plan : plans) {
            write(store, planner, plan, adopted.get(plan.group()), sources.get(plan.group()));
        }
        if (store instanceof MemoryStore registers) {
            session.foundVoters(registers, family(files), generation);
        }
        String why = "'ha-admin recover' has replaced the history of this log at " + environment.now()
                + ". 'ha-admin log lost DIRECTORY' shows its entries";
        session.hosts.order(Step.LEAVE, left(session, sources), List.of(), why);
    }

    private long highestGeneration() {
        return plans.stream()
                .flatMap(plan -> Stream.concat(
                        plan.copies().stream().map(Copy::lineage),
                        Stream.ofNullable(plan.stored().configuration()).map(Configuration::lineage)))
                .mapToLong(Succession::generation)
                .max()
                .orElse(0);
    }

    /** Returns the id by which a voter that returns recognises the new store: that of its store, or of a log. */
    private UUID family(VoterFiles files) {
        UUID store = files.store();
        List<GroupPlan> renewed =
                plans.stream().filter(plan -> plan.action() == Action.RENEW).toList();
        boolean isOfThisHistory = renewed.isEmpty()
                || renewed.stream()
                        .anyMatch(plan -> plan.stored().configuration() != null
                                && Succession.isRelated(
                                        plan.stored().configuration().lineage(),
                                        plan.source().lineage()));
        if (store != null && isOfThisHistory) {
            return store;
        }
        return renewed.isEmpty()
                ? environment.randomUuid()
                : renewed.get(0).source().lineage();
    }

    /** Restores the groups whose source is the archive, and returns the log with which each new history begins. */
    private Map<GroupId, Copy> sources(RecoverySession session, Planner planner) throws IOException {
        Map<GroupId, Copy> sources = new TreeMap<>();
        List<Item> archived = new ArrayList<>();
        for (GroupPlan plan : plans) {
            if (plan.action() == Action.RENEW && plan.source().isArchive()) {
                archived.add(new Item(
                        restoredOn(session, plan), plan.group(), plan.source().lineage(), 0));
            } else if (plan.action() == Action.RENEW) {
                sources.put(plan.group(), plan.source());
            }
        }
        if (!archived.isEmpty()) {
            for (DirectoryInventory survey :
                    session.hosts.order(Step.RESTORE, archived, List.of(), planner.archive())) {
                survey.copies().forEach(copy -> sources.put(copy.group(), copy));
            }
        }
        return sources;
    }

    /** Prefers a node that has had the group, because a witness would never serve it. */
    private NodeId restoredOn(RecoverySession session, GroupPlan plan) throws IOException {
        SortedMap<NodeId, DirectoryInventory> surveys = session.hosts.surveys();
        NodeId named = choices.restoreOn();
        if (named != null && !surveys.containsKey(named)) {
            throw new IOException("--node " + named + " is none of " + surveys.keySet());
        }
        return named != null
                ? named
                : surveys.values().stream()
                        .filter(one -> one.groups().contains(plan.group())
                                || plan.stored().nodes().contains(one.node()))
                        .map(DirectoryInventory::node)
                        .findFirst()
                        .orElse(surveys.firstKey());
    }

    private Configuration configuration(GroupPlan plan, Copy source, UUID lineage, long epoch, boolean hasSkips) {
        Configuration base = plan.stored().configuration();
        boolean isKnown = base != null && Succession.isRelated(base.lineage(), lineage);
        int level = base != null && isKnown
                ? Math.max(base.featureLevel(), FeatureLevels.BARRIER_REASON)
                : FeatureLevels.NEWEST;
        List<NodeId> removed = new ArrayList<>(base == null ? List.of() : base.removed());
        removed.remove(source.owner().node());
        return new Configuration(
                lineage,
                epoch,
                source.owner(),
                List.of(source.owner()),
                base == null ? 1 : base.minInSync(),
                FeatureLevels.combine(
                        hasSkips ? FeatureLevels.withSkippedEntries(level) : level, source.featureLevel()),
                environment.randomUuid(),
                Configuration.FORCED_RECOVERY + ": from " + plan.source().place() + "; " + plan.loss(),
                base == null ? 0 : base.leaseNanos(),
                removed,
                0);
    }

    private void write(
            ConfigurationStore store, Planner planner, GroupPlan plan, @Nullable Item adopted, @Nullable Copy source)
            throws IOException, RecoveryRefusedException {
        GroupRenewal renewal = new GroupRenewal(store, plan.group(), RecoverySettings.TIMEOUT);
        int version = plan.stored().version();
        if (adopted != null && source != null) {
            boolean hasSkips = planner.records().restoreSkips(plan);
            Configuration next = configuration(plan, source, adopted.lineage(), adopted.epoch(), hasSkips);
            renewal.begin(version, next, plan.stored().refusesBoot(source));
        } else if (plan.action() == Action.BEGIN_EMPTY) {
            renewal.beginEmpty(
                    version, planner.firstEpoch(plan, plan.knownEpoch()).epoch());
        } else if (plan.action() == Action.FOLLOW) {
            renewal.remove(version);
        }
    }

    /** Returns the logs whose history has ended. */
    private List<Item> left(RecoverySession session, Map<GroupId, Copy> sources) {
        Set<GroupId> changed = plans.stream()
                .filter(plan -> plan.action() != Action.KEEP)
                .map(GroupPlan::group)
                .collect(Collectors.toSet());
        List<Item> left = new ArrayList<>();
        for (DirectoryInventory survey : session.hosts.surveys().values()) {
            for (Copy copy : survey.copies()) {
                Copy source = sources.get(copy.group());
                if (changed.contains(copy.group())
                        && (source == null || !source.owner().node().equals(survey.node()))) {
                    left.add(new Item(survey.node(), copy.group(), copy.lineage(), 0));
                }
            }
        }
        return left;
    }
}

package dev.handover.spring.internal.lifecycle;

import dev.handover.GroupId;
import dev.handover.jobs.internal.Candidacy;
import dev.handover.jobs.internal.NodeJobs;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.state.NoStateMachine;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.UnknownProperties;
import dev.handover.spring.internal.properties.ZooKeeperTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;

/**
 * The elections of {@link LeaderOnly} methods that name neither a group nor a bean. The nodes hold them, with every
 * configuration store, and join them with the groups when the application is ready. Any thread may call the methods.
 *
 * <p>If {@code handover.election.path} is set, all these names mean that election in ZooKeeper instead, with or without
 * a node. Otherwise a release that adds a node would elect a second leader during its rolling upgrade.
 */
public final class NodeElections implements ApplicationListener<HandoverLifecycle.Joined>, DisposableBean {
    private static final Logger LOG = Loggers.of(NodeElections.class);

    /** Name of the bean of {@code handover.election.path}. */
    public static final String IN_ZOOKEEPER = "handoverElection";

    private final ObjectProvider<HaNode> node;
    private final HandoverProperties properties;
    private final LogObservations observations;
    private final Map<String, ManagedLog> all = new TreeMap<>();
    private final SortedSet<String> namesInZooKeeper = new ConcurrentSkipListSet<>();
    /** The elections that are joined only if the application calls one of their methods. */
    private final Set<String> dormant = new TreeSet<>();

    private volatile boolean declinesInZooKeeper;
    private boolean joined;
    private volatile boolean hasSharedState;

    public NodeElections(ObjectProvider<HaNode> node, HandoverProperties properties, LogObservations observations) {
        this.node = node;
        this.properties = properties;
        this.observations = observations;
    }

    /** Returns the elections of the application; null if it has neither a node nor an election in ZooKeeper. */
    public static @Nullable NodeElections in(ListableBeanFactory beans) {
        NodeElections elections = beans.getBeanProvider(NodeElections.class).getIfAvailable();
        return elections != null && (areInZooKeeper(beans) || elections.node.getIfUnique() != null) ? elections : null;
    }

    /** Returns whether the names of elections mean the bean {@value #IN_ZOOKEEPER}. */
    public static boolean areInZooKeeper(ListableBeanFactory beans) {
        return beans.containsBean(IN_ZOOKEEPER) && beans.isTypeMatch(IN_ZOOKEEPER, ZooKeeperTypes.ELECTION);
    }

    /**
     * Returns whether elections are held even if the application allows unprotected methods. With ZooKeeper they are
     * not, because released applications without a group use that setting to run their methods on every instance.
     */
    public boolean areMandatory() {
        HaNode own = node.getIfUnique();
        return own != null
                && (properties.voters() != null
                        || own.voterStatus().isPresent()
                        || properties.store() == HandoverProperties.Store.DATABASE
                        || own.isDisposable());
    }

    /**
     * Adds an election, unless it is known.
     *
     * @throws IllegalArgumentException if the name cannot be that of an election
     */
    public void add(String name, ListableBeanFactory beans) {
        if (areInZooKeeper(beans)) {
            namesInZooKeeper.add(GroupId.of(name).value()); // so that it is valid with every store
        } else {
            get(name);
        }
    }

    /** Returns the leadership of an election, which is added if it is new. */
    public LeadershipSource leadership(String name, ListableBeanFactory beans) {
        return areInZooKeeper(beans)
                ? beans.getBean(IN_ZOOKEEPER, ZooKeeperTypes.ELECTION)
                : get(name).leadership();
    }

    /** Returns the names that mean the bean {@value #IN_ZOOKEEPER}. */
    public List<String> namesInZooKeeper() {
        return List.copyOf(namesInZooKeeper);
    }

    /**
     * Returns the log of an election, which is added if it is new.
     *
     * @throws IllegalArgumentException if the name cannot be that of an election
     */
    private synchronized ManagedLog get(String name) {
        if (hasSharedState && name.equals(SharedGroup.NAME)) {
            throw new IllegalArgumentException("'" + name + "' is the group of the SharedState bean");
        }
        String meant = all.containsKey(name) ? null : UnknownProperties.misspelled(name, all.keySet());
        if (meant != null) {
            LOG.warn(
                    "@LeaderOnly(\"{}\") and @LeaderOnly(\"{}\") are two elections, which may have different leaders."
                            + " If one is meant, correct the name",
                    name,
                    meant);
        }
        ManagedLog log = all.computeIfAbsent(
                name, added -> ManagedLog.ofElection(added, node.getObject(), properties, observations));
        if (joined && !dormant.contains(name)) { // a bean that was created later
            log.join();
        }
        return log;
    }

    /** Joins an election now, because the application calls one of its methods. */
    public synchronized void joinForCall(String name) {
        ManagedLog log = all.get(name);
        if (log != null && !properties.archive().rehearse()) {
            dormant.remove(name);
            log.join();
        }
    }

    /** Joins an election that was left to others, because this instance now schedules one of its jobs. */
    public synchronized void joinForSchedule(String name) {
        if (dormant.contains(name)) {
            joinForCall(name);
        }
    }

    /**
     * Leaves an election or a group to other instances, because this one does not schedule its jobs.
     *
     * @param hasOtherMethods whether the name also has methods without a schedule
     */
    public synchronized void decline(String name, boolean hasOtherMethods) {
        HaNode own = node.getIfUnique();
        if (own == null) {
            return;
        }
        try {
            own.internals().decline(GroupId.of(name));
        } catch (IllegalArgumentException e) {
            LOG.debug("'{}' names a bean, and no group", name, e);
        }
        ManagedLog log = all.get(name);
        boolean isNeeded = hasOtherMethods || !own.isDisposable() || log == null || log.joined() != null;
        if (Candidacy.of(false, isNeeded) == Candidacy.NONE) {
            dormant.add(name);
        }
    }

    /** Notes that the application has a job which only other instances schedule, so that it is missed without them. */
    public void expectJob(String name, String method) {
        HaNode own = node.getIfUnique();
        if (own != null && !properties.archive().rehearse()) {
            NodeJobs.of(own).engine().expect(name, method);
        }
    }

    /** Notes that this instance schedules none of its jobs, which share the bean {@value #IN_ZOOKEEPER}. */
    public void declineInZooKeeper() {
        declinesInZooKeeper = true;
    }

    public boolean declinesInZooKeeper() {
        return declinesInZooKeeper;
    }

    /** Keeps elections from the group of the shared state. Returns false if one has its name already. */
    public synchronized boolean reserveForSharedState() {
        hasSharedState = !all.containsKey(SharedGroup.NAME);
        return hasSharedState;
    }

    @Override
    public synchronized void onApplicationEvent(HandoverLifecycle.Joined event) {
        joined = true;
    }

    @Override
    public synchronized void destroy() {
        ManagedLog.closeTogether(all.values());
    }

    /** Returns the logs of the elections. */
    public synchronized List<ManagedLog> logs() {
        return all.values().stream()
                .filter(log -> !dormant.contains(log.group().value()))
                .toList();
    }

    /** Returns the logs of state machines, and then those of the elections. */
    public List<ManagedLog> and(ObjectProvider<ManagedLog> others) {
        List<ManagedLog> logs = new ArrayList<>(others.orderedStream().toList());
        logs.addAll(logs());
        return logs;
    }

    /**
     * Returns the groups whose leader should get the requests of clients: those with a state machine. If there are
     * none, these are the elections. The shared state counts only if there is no other group, so that using it does not
     * change where requests go.
     */
    public SortedSet<GroupId> served(HaNode of) {
        SortedSet<GroupId> candidates = new TreeSet<>(of.groups());
        candidates.removeIf(of.internals().colours()::isOwnElection);
        if (hasSharedState && candidates.size() > 1) {
            candidates.remove(GroupId.of(SharedGroup.NAME));
        }
        SortedSet<GroupId> groups = new TreeSet<>(candidates);
        logs().forEach(election -> groups.remove(election.group()));
        groups.removeIf(group -> of.stateMachine(group).orElse(null) instanceof NoStateMachine); // partitions, too
        return groups.isEmpty() ? candidates : groups;
    }
}

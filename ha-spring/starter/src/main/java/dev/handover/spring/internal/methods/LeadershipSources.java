package dev.handover.spring.internal.methods;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.jobs.internal.JobEngine;
import dev.handover.jobs.internal.JobLeadership;
import dev.handover.jobs.internal.NodeJobs;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.lifecycle.ManagedLog;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.lifecycle.RunningJobs;
import dev.handover.spring.internal.properties.ZooKeeperTypes;
import dev.handover.takeover.partition.Partitions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * The leaderships on which a bean's method can depend: those of all groups by the group's name, those of all
 * {@link LeadershipSource} beans by the bean's name, and those of {@link NodeElections}.
 */
public final class LeadershipSources implements DisposableBean {
    /**
     * The leadership that is passed to methods if the application wants them to run on every instance. No real leader
     * has epoch 0.
     */
    static final Leadership.Leading EVERYWHERE = new Leadership.Leading(0, () -> true);

    private final ListableBeanFactory beans;
    private final boolean unprotectedAllowed;
    private final @Nullable RunningJobs jobs;
    /** Serves an application without a node. */
    private final JobEngine ownEngine = new JobEngine(Environment.SYSTEM);

    private final LeadershipTerms terms = new LeadershipTerms();
    private final Map<String, List<Named>> partitions = new ConcurrentHashMap<>();
    private final Map<String, Named> named = new ConcurrentHashMap<>();
    private final Map<String, Registration> reports = new ConcurrentHashMap<>();
    private volatile @Nullable Map<String, LeadershipSource> all;

    /** Creates the lookup with the result of {@link UnprotectedMethods#areAllowed}. */
    public LeadershipSources(ListableBeanFactory beans, boolean unprotectedAllowed) {
        this.beans = beans;
        this.unprotectedAllowed = unprotectedAllowed;
        jobs = beans.getBeanProvider(RunningJobs.class).getIfAvailable();
    }

    /**
     * A leadership and its name.
     *
     * @param joined completes when its jobs may begin
     * @param beforeCall prepares a call of the application; false if waiting for a leader would be in vain
     */
    public record Named(
            JobLeadership jobs,
            JobEngine engine,
            LeadershipTerms terms,
            CompletableFuture<?> joined,
            BooleanSupplier beforeCall) {
        public String name() {
            return jobs.name();
        }

        public LeadershipSource source() {
            return jobs.source();
        }
    }

    /** Leads on every instance. */
    private static final class Everywhere implements LeadershipSource {
        @Override
        public Leadership current() {
            return EVERYWHERE;
        }

        @Override
        public Registration listen(Consumer<? super Leadership> listener) {
            listener.accept(current());
            return () -> {};
        }
    }

    /** Returns whether there is no leadership and the application wants its methods to run nevertheless. */
    public boolean runsEverywhere() {
        if (!unprotectedAllowed || !all().isEmpty()) {
            return false;
        }
        NodeElections elections = NodeElections.in(beans);
        return elections == null || !elections.areMandatory();
    }

    /** Returns the leadership with that name, or the only one if the name is empty. */
    public Named get(String wanted) {
        Map<String, LeadershipSource> known = all();
        String name = wanted.isEmpty() && known.size() == 1
                ? known.keySet().iterator().next()
                : wanted;
        Named found = named.get(name);
        if (found != null) {
            return found;
        }
        LeadershipSource source = known.get(name);
        NodeElections elections = source == null && !name.isEmpty() ? NodeElections.in(beans) : null;
        if (elections != null) {
            source = elections.leadership(name, beans);
        }
        if (source == null) {
            throw new IllegalStateException("there is no group and no LeadershipSource bean '" + wanted + "', only "
                    + known.keySet() + ": name one of them in @LeaderOnly");
        }
        return add(name, source, elections);
    }

    /** Returns the leaderships of the partitions with that name, by their number. */
    private List<Named> ofPartitions(String name) {
        List<Named> known = partitions.get(name);
        if (known == null) {
            Partitions bean = Objects.requireNonNull(
                    PartitionMethods.all(beans).get(name),
                    () -> "there is no Partitions bean with the name '" + name + "'; declare one");
            known = IntStream.range(0, bean.count())
                    .mapToObj(bean::log)
                    .map(this::addPartition)
                    .toList();
            partitions.put(name, known);
        }
        return known;
    }

    /** A command joins the partitions. They may lead from then on, so their jobs must not wait for a long start. */
    private Named addPartition(ReplicatedLog log) {
        Named partition = add(log.group().value(), log.leadership(), null);
        partition.engine.pin(partition.jobs);
        if (log instanceof ManagedLog managed) {
            managed.whenJoined(() -> partition.joined().complete(null));
        }
        return partition;
    }

    /** Returns the leadership of one partition. */
    Named ofPartition(String name, int partition) {
        List<Named> known = ofPartitions(name);
        if (partition < 0 || partition >= known.size()) {
            throw new IllegalArgumentException(
                    "there is no partition " + partition + " of '" + name + "'; use 0 to " + (known.size() - 1));
        }
        return known.get(partition);
    }

    private Named add(String name, LeadershipSource source, @Nullable NodeElections elections) {
        Named made = named(name, source, elections); // outside the map's lock, because it may create beans
        return named.computeIfAbsent(name, added -> {
            made.engine.add(made.jobs);
            if (jobs != null
                    && (made.source() instanceof GroupLeadership
                            || ZooKeeperTypes.ELECTION.isInstance(made.source()))) {
                jobs.add(made.jobs);
            }
            return made;
        });
    }

    /** Returns the leaderships under each of which a scheduled method with that annotation is a job. */
    public List<Named> all(LeaderOnly rule) {
        String wanted = rule.value();
        if (rule.perPartition() && !runsEverywhere()) {
            return ofPartitions(wanted);
        }
        return List.of(runsEverywhere() ? named(wanted, new Everywhere(), null) : get(wanted));
    }

    private Named named(String name, LeadershipSource source, @Nullable NodeElections elections) {
        boolean isElection = ZooKeeperTypes.ELECTION.isInstance(source);
        HaNode node = isElection || source instanceof GroupLeadership
                ? beans.getBeanProvider(HaNode.class).getIfUnique()
                : null;
        RunningJobs running = jobs;
        if (node == null
                || running == null
                || !(source instanceof GroupLeadership group)
                || !group.internals().log().status().self().node().equals(node.id())) {
            JobLeadership plain = JobLeadership.of(
                    name, source, Environment.SYSTEM, isElection && node != null && node.id() != null ? node : null);
            return new Named(
                    plain,
                    source instanceof Everywhere ? ownEngine : engine(),
                    terms,
                    CompletableFuture.completedFuture(null),
                    () -> true);
        }
        CompletableFuture<Void> joined = running.joined().copy();
        BooleanSupplier isJoined =
                () -> node.log(group.internals().log().group()).isPresent();
        return new Named(JobLeadership.of(name, group, node), engine(), terms, joined, () -> {
            if (elections != null && !isJoined.getAsBoolean()) {
                elections.joinForCall(name);
                joined.complete(null); // it may lead from now on, however long the start takes
            }
            return !running.isStarting() || isJoined.getAsBoolean();
        });
    }

    private JobEngine engine() {
        HaNode node = beans.getBeanProvider(HaNode.class).getIfUnique();
        return node == null || node.id() == null ? ownEngine : NodeJobs.of(node).engine(); // a mock has no id
    }

    /** Lets a group report its changes to its jobs, which needs no thread. Returns false for other sources. */
    public boolean reportChanges(Named leadership) {
        if (!(leadership.source() instanceof GroupLeadership group)) {
            return false;
        }
        reports.computeIfAbsent(
                leadership.name(), name -> group.internals().log().onStatus(status -> leadership.jobs.changed()));
        return true;
    }

    /**
     * Returns all leaderships. They are looked up when a method is first called, because all beans can be created by
     * then.
     */
    private Map<String, LeadershipSource> all() {
        Map<String, LeadershipSource> known = all;
        if (known == null) {
            Map<String, LeadershipSource> found = new TreeMap<>(beans.getBeansOfType(LeadershipSource.class));
            for (ReplicatedLog log : beans.getBeansOfType(ReplicatedLog.class).values()) {
                GroupId group = log.group();
                if (group != null) { // null from a mock
                    found.put(group.value(), log.leadership());
                }
            }
            all = known = found;
        }
        return known;
    }

    @Override
    public void destroy() {
        reports.values().forEach(Registration::close);
        terms.close();
        ownEngine.close();
    }
}

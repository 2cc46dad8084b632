package dev.handover.replication.simulator;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Proposer.Stored;
import dev.handover.replication.register.internal.Proposer.Unknown;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterCluster;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterNode;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VoterState;
import dev.handover.replication.simulator.SimCounts.Happening;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The configuration as the nodes keep it themselves: each replica's process has a real proposer and, on some nodes and
 * on witnesses without data, a real voter. They share the processes, pauses and partitions of the replicas. Besides,
 * messages are lost or late, connections break, voters lose their files or get old copies, and other nodes become
 * voters. The chance is their own, so that they disturb no world with the double.
 */
final class SimVoters extends SimStore implements RegisterNode.World {
    /** Of 23. The other worlds have the double, among them most of {@link SimulatorRegressionTest}. */
    private static final Set<Integer> WORLDS = Set.of(0, 1, 4, 5, 6, 8, 9, 10, 11, 12, 13, 14);

    private static final long MILLI = SimParameters.MILLI;
    private static final String NAME = GroupRecord.name(GroupId.of("simulated"));
    /** As in {@code RegisterClient}. */
    private static final long NEWS_NANOS = 30 * MILLI;

    /** A connection between two processes. */
    private record Link(RegisterNode one, int process, RegisterNode other, int otherProcess) {
        boolean stands() {
            return one.isRunning() && one.process() == process && other.isRunning() && other.process() == otherProcess;
        }
    }

    private final Dice dice;
    private final RegisterCluster cluster = new RegisterCluster();
    private final Map<String, Link> links = new HashMap<>();
    private final Map<String, Long> lastArrival = new HashMap<>();
    private final Map<NodeId, VoterState> backups = new TreeMap<>();
    private final Map<NodeId, Long> slowUntil = new TreeMap<>();
    /** The newest version of which each process was told, and whether a look at the store is due. */
    private final Map<NodeId, Integer> seen = new TreeMap<>();

    private final Map<NodeId, Boolean> news = new TreeMap<>();
    private final int replicas;
    private final double loss;
    private final double lateness;
    private final long timeoutNanos;
    private final long faultEveryNanos;
    private long outageUntil;

    SimVoters(Simulation sim) {
        super(sim);
        dice = new Dice(sim.seed() * 47 + 23);
        replicas = sim.parameters.replicas;
        loss = dice.rate(0.1);
        lateness = dice.rate(0.1);
        timeoutNanos = dice.scale(100 * MILLI, 2000 * MILLI);
        faultEveryNanos = dice.scale(50 * MILLI, 2000 * MILLI);
        for (int i = 0; i < replicas + (replicas == 5 ? 1 : 2); i++) {
            cluster.add(new RegisterNode(this, NodeId.of(String.valueOf((char) ('a' + i)))));
        }
        cluster.set(voters(dice.chance(0.1) ? 1 : replicas == 5 && dice.chance(0.3) ? 5 : 3));
        sim.after(0, () -> {
            cluster.nodes().forEach(this::startIfDown);
            lookAround();
            strike();
        });
    }

    /** Whether the world of this seed has voters. */
    static boolean decide(long seed) {
        return WORLDS.contains((int) Math.floorMod(seed, 23L));
    }

    private List<NodeId> voters(int count) {
        List<NodeId> all = new ArrayList<>();
        cluster.nodes().forEach(node -> all.add(node.id()));
        while (all.size() > count) {
            all.remove(dice.below(all.size()));
        }
        return all;
    }

    // ---- processes

    /** Null for a witness. */
    private SimReplica replicaOf(RegisterNode node) {
        int index = node.id().value().charAt(0) - 'a';
        return index < replicas ? sim.replicas.get(index) : null;
    }

    /** The part of a replica's process; a core may ask before the process has come as far as {@link #started}. */
    private RegisterNode node(SimReplica replica) {
        RegisterNode node = cluster.node(replica.node());
        if (!node.isRunning()) {
            start(node);
        }
        return node;
    }

    private void startIfDown(RegisterNode node) {
        if (replicaOf(node) == null && !node.isRunning()) {
            start(node);
        }
    }

    private void start(RegisterNode node) {
        SimReplica replica = replicaOf(node);
        boolean fresh = replica == null || replica.disk().log().lastIndex() == 0;
        node.start(cluster.setting(), fresh, timeoutNanos);
        seen.remove(node.id());
        news.remove(node.id());
        for (RegisterNode other : cluster.nodes()) {
            sim.after(dice.after(sim.parameters.delayNanos), () -> connect(node, other));
        }
    }

    @Override
    void started(SimReplica replica) {
        node(replica);
        look(replica, 0);
    }

    @Override
    void ended(SimReplica replica) {
        end(cluster.node(replica.node()));
    }

    private void end(RegisterNode node) {
        if (node.isRunning()) {
            node.crash();
            for (RegisterNode other : cluster.nodes()) {
                sim.after(dice.after(sim.parameters.delayNanos), () -> {
                    Link link = links.get(pair(node, other));
                    if (link != null && !link.stands()) {
                        disconnect(link);
                    }
                });
            }
        }
    }

    /** Kills it, and starts it again some time later. */
    private void restart(RegisterNode node, long nanos) {
        SimReplica replica = replicaOf(node);
        if (replica != null) {
            sim.restart(replica, nanos);
        } else {
            end(node);
            sim.after(nanos, () -> startIfDown(node));
        }
    }

    @Override
    public void after(RegisterNode node, long nanos, Runnable action) {
        sim.after(nanos, () -> whenAwake(node, action));
    }

    private void whenAwake(RegisterNode node, Runnable action) {
        SimReplica replica = replicaOf(node);
        if (replica == null) {
            action.run();
        } else {
            replica.whenAwake(action);
        }
    }

    // ---- connections

    private static String pair(RegisterNode one, RegisterNode other) {
        boolean first = one.id().compareTo(other.id()) < 0;
        return first ? one.id() + "-" + other.id() : other.id() + "-" + one.id();
    }

    private boolean isCut(RegisterNode from, RegisterNode to) {
        SimReplica sender = replicaOf(from);
        SimReplica receiver = replicaOf(to);
        return sender != null && receiver != null && sim.network.isCut(sender, receiver);
    }

    private void connect(RegisterNode one, RegisterNode other) {
        Link link = links.get(pair(one, other));
        if (link != null && !link.stands()) {
            disconnect(link);
        } else if (link != null) {
            return;
        }
        if (one != other && one.isRunning() && other.isRunning() && !isCut(one, other) && !isCut(other, one)) {
            links.put(pair(one, other), new Link(one, one.process(), other, other.process()));
            tell(one, one.process(), () -> one.connected(other.id()));
            tell(other, other.process(), () -> other.connected(one.id()));
        }
    }

    private void disconnect(Link link) {
        links.remove(pair(link.one, link.other), link);
        tell(link.one, link.process, () -> link.one.disconnected(link.other.id()));
        tell(link.other, link.otherProcess, () -> link.other.disconnected(link.one.id()));
    }

    private void tell(RegisterNode node, int process, Runnable what) {
        whenAwake(node, () -> {
            if (node.isRunning() && node.process() == process) {
                what.run();
            }
        });
    }

    private void lookAround() {
        for (RegisterNode one : cluster.nodes()) {
            for (RegisterNode other : cluster.nodes()) {
                if (one.id().compareTo(other.id()) < 0) {
                    connect(one, other);
                }
            }
        }
        sim.after(dice.between(10, 40) * MILLI, this::lookAround);
    }

    @Override
    public void send(RegisterNode from, NodeId id, RegisterMessage message) {
        RegisterNode to = cluster.node(id);
        Link link = links.get(pair(from, to));
        if (link == null || !link.stands() || !sim.isHealing() && (sim.now() < outageUntil || dice.chance(loss))) {
            return;
        }
        long delay = travel(from, to);
        String way = from.id() + ">" + id;
        long arrival = Math.max(sim.now() + delay, lastArrival.getOrDefault(way, 0L) + 1); // in order, as on TCP
        lastArrival.put(way, arrival);
        sim.after(arrival - sim.now(), () -> {
            if (links.get(pair(from, to)) == link && !isCut(from, to)) {
                tell(to, to.process(), () -> to.received(from.id(), message));
            }
        });
    }

    private long travel(RegisterNode from, RegisterNode to) {
        long mean = sim.parameters.delayNanos;
        boolean slow =
                sim.now() < slowUntil.getOrDefault(from.id(), 0L) || sim.now() < slowUntil.getOrDefault(to.id(), 0L);
        return slow || !sim.isHealing() && dice.chance(lateness)
                ? dice.after(20 * mean + 5 * MILLI)
                : dice.between(mean / 2, 2 * mean);
    }

    // ---- what nodes ask for

    @Override
    void read(SimReplica asker) {
        node(asker)
                .read(
                        NAME,
                        end -> asker.deliver(
                                end instanceof Stored<?> stored
                                        ? new Event.ConfigurationRead(GroupRecord.configuration(stored.register()))
                                        : new Event.ConfigurationUnavailable()));
    }

    @Override
    void compareAndSet(SimReplica asker, int expectedVersion, Configuration next) {
        proposed(asker, next);
        node(asker).change(NAME, cluster.chosen().traced(GroupRecord.compareAndSet(expectedVersion, next)), end -> {
            CasOutcome outcome = end instanceof Stored<?> stored && stored.result() instanceof CasOutcome known
                    ? known
                    : new CasOutcome.InDoubt("simulated");
            asker.deliver(new Event.CasCompleted(next.nonce(), outcome));
        });
    }

    @Override
    void recordBoot(SimReplica asker, ReplicaId replica, long counter) {
        UUID recorder = new UUID(asker.index(), asker.boot());
        node(asker)
                .change(
                        NAME,
                        cluster.chosen().traced(GroupRecord.recordBoot(replica, counter, recorder)),
                        end -> asker.deliver(
                                end instanceof Stored<?> stored && stored.result() instanceof Long before
                                        ? new Event.BootRecorded(before)
                                        : new Event.BootUnavailable()));
    }

    @Override
    long recordedBoot(ReplicaId replica) {
        return RegisterNode.recordedBoot(cluster.chosen().newest(NAME), replica);
    }

    @Override
    public void changed(RegisterNode node, List<String> names) {
        if (names.contains(NAME)) {
            for (SimReplica replica : sim.replicas) {
                Link link = links.get(pair(node, cluster.node(replica.node())));
                if (link != null || cluster.node(replica.node()) == node) {
                    look(replica, NEWS_NANOS);
                }
            }
        }
    }

    /** Has a process look at the store some time later, as the listener of a watch. */
    private void look(SimReplica replica, long nanos) {
        if (!replica.isRunning() || news.put(replica.node(), true) != null) {
            return;
        }
        after(node(replica), nanos, () -> {
            news.remove(replica.node());
            node(replica).read(NAME, end -> {
                if (end instanceof Unknown<?>) {
                    look(replica, 1000 * MILLI);
                } else if (end instanceof Stored<?> stored) {
                    VersionedConfiguration now = GroupRecord.configuration(stored.register());
                    if (now != null && now.version() > seen.getOrDefault(replica.node(), -1)) {
                        seen.put(replica.node(), now.version());
                        replica.deliver(new Event.ConfigurationSeen(now));
                    }
                }
            });
        });
    }

    // ---- disks

    @Override
    public void accepted(UUID voter, String name, Register register, VoterList list) {
        if (sim.isTalkative()) {
            String by = list.seats().stream()
                    .filter(seat -> seat.voter().equals(voter))
                    .map(seat -> seat.node().value())
                    .findAny()
                    .orElse("a stranger");
            sim.note(
                    null,
                    "voter " + by + " has " + name + " version " + register.version() + " in " + register.ballot());
        }
        for (Register chosen : cluster.chosen().accepted(voter, name, register, list)) {
            if (name.equals(RegisterChange.LIST)) {
                sim.counts.count(Happening.VOTERS_CHANGED);
            }
            VersionedConfiguration next = name.equals(NAME) ? GroupRecord.configuration(chosen) : null;
            if (next != null && next.version() == history.size()) {
                stored(next);
            }
        }
    }

    @Override
    public long syncNanos(RegisterNode node) {
        long time = dice.between(sim.parameters.forceNanos / 2, 2 * sim.parameters.forceNanos);
        return !sim.isHealing() && dice.chance(0.01) ? 20 * time : time;
    }

    @Override
    public long now() {
        return sim.now();
    }

    @Override
    public long below(long bound) {
        return dice.between(0, bound - 1);
    }

    // ---- what goes wrong

    private void strike() {
        sim.after(dice.after(faultEveryNanos), () -> {
            if (!sim.isHealing()) {
                strike(dice.pick(List.copyOf(cluster.nodes())), dice.scale(MILLI, 500 * MILLI));
                strike();
            }
        });
    }

    private void strike(RegisterNode one, long time) {
        switch (dice.below(6)) {
            case 0 -> restart(one, time);
            case 1 ->
                links.values().stream()
                        .filter(link -> link.one == one || link.other == one)
                        .toList()
                        .forEach(this::disconnect);
            case 2 -> changeVoters(time);
            case 3 -> {
                if (cluster.canLoseFile()) {
                    restart(one, time);
                    one.loseFile();
                    sim.counts.count(Happening.VOTER_FILE_LOST);
                }
            }
            case 4 -> backups.put(one.id(), one.backup());
            default -> restoreBackup(time);
        }
    }

    private void changeVoters(long time) {
        List<NodeId> next = voters(dice.chance(0.1) ? 1 : 3);
        if (cluster.canBecome(next)) {
            cluster.set(next);
            for (RegisterNode node : cluster.nodes()) { // one after the other, in any order
                sim.after(dice.after(2 * time), () -> {
                    if (!sim.isHealing() && !node.setting().equals(cluster.setting())) {
                        restart(node, dice.after(time / 4 + 1));
                    }
                });
            }
        }
    }

    private void restoreBackup(long time) {
        for (Map.Entry<NodeId, VoterState> backup : backups.entrySet()) {
            RegisterNode node = cluster.node(backup.getKey());
            if (cluster.canRestore(node, backup.getValue())) {
                restart(node, time);
                node.restore(backup.getValue());
                backups.remove(node.id());
                sim.counts.count(Happening.OLD_VOTER_REFUSED);
                return;
            }
        }
    }

    @Override
    void outage(long nanos) {
        outageUntil = sim.now() + nanos;
    }

    @Override
    void slowFor(SimReplica replica, long nanos) {
        slowUntil.put(replica.node(), sim.now() + nanos);
    }

    @Override
    void heal() {
        slowUntil.clear();
        for (RegisterNode node : cluster.nodes()) {
            SimReplica replica = replicaOf(node);
            if (node.isRunning() && !node.setting().equals(cluster.setting())) {
                if (replica == null) {
                    end(node);
                } else {
                    replica.kill(); // and starts again, as everything heals
                }
            }
            startIfDown(node);
        }
    }

    @Override
    long restNanos() {
        return 10_000 * MILLI + 4 * timeoutNanos;
    }

    @Override
    boolean isAtRest() {
        return cluster.isSettled();
    }

    @Override
    public String toString() {
        return cluster.toString();
    }
}

package dev.handover.examples.kv.system;

import dev.handover.Await;
import dev.handover.examples.kv.KvCluster;
import dev.handover.examples.kv.KvNode;
import dev.handover.harness.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Begins faults and ends them. Several may last at a time, on different nodes. At most one of them destroys files. It does so when it ends, and it must end last. One thread. */
final class Mischief implements AutoCloseable {
    private static final Duration BACK = Duration.ofSeconds(30);
    static final long RESERVE_BYTES = 1 << 20;
    static final long SEGMENT_BYTES = 256 << 10;

    /** How a fault ends. */
    interface End {
        void end() throws Exception;
    }

    /** A fault that lasts. */
    record Ongoing(SoakFault fault, Set<KvNode> victims, boolean onLeader, int millis, End end) {}

    private final KvCluster cluster;
    private final Network network;
    private final NodeDisks disks;
    private final Random random;
    private final boolean patient;
    private final Timeline timeline;
    private final OtherCopies others;
    private final List<Ongoing> ongoing = new ArrayList<>();

    /** Nodes whose process was ended here and not started again. */
    private final Set<KvNode> down = new HashSet<>();

    private int killedWithJournal;
    private int harmDone;
    private int harmLeftOut;

    /**
     * @param patient whether some faults last for longer than ZooKeeper's session time-out of 10 s
     */
    Mischief(KvCluster cluster, Network network, NodeDisks disks, Random random, boolean patient, Timeline timeline)
            throws IOException {
        this.cluster = cluster;
        this.network = network;
        this.disks = disks;
        this.random = random;
        this.patient = patient;
        this.timeline = timeline;
        others = new OtherCopies(cluster);
    }

    /** All that can be done here. */
    List<SoakFault> possible() {
        List<SoakFault> possible = new ArrayList<>(List.of(SoakFault.values()));
        SoakStore store = cluster.hasVoters() ? SoakStore.VOTERS : SoakStore.ZOOKEEPER;
        possible.removeIf(fault -> !fault.fits(store) || fault == SoakFault.DISK_STALLED && !disks.canFreeze());
        return possible;
    }

    List<Ongoing> ongoing() {
        return List.copyOf(ongoing);
    }

    /** Whether its process was ended on purpose. */
    boolean isDown(KvNode node) {
        return down.contains(node);
    }

    /** Its process has ended by itself, as it may. */
    void isDownNow(KvNode node) {
        down.add(node);
    }

    /** Its process has been started. */
    void isUp(KvNode node) {
        down.remove(node);
    }

    /**
     * Begins one.
     *
     * @return null if it cannot be done beside those that last
     */
    Ongoing begin(SoakFault fault) throws Exception {
        List<KvNode> free = new ArrayList<>(cluster.nodes());
        ongoing.forEach(other -> free.removeAll(other.victims()));
        boolean networkBusy = ongoing.stream().anyMatch(other -> other.fault().needsNetwork());
        boolean zooKeeperBusy =
                ongoing.stream().anyMatch(other -> other.victims().isEmpty());
        boolean damaged = ongoing.stream().anyMatch(other -> other.fault().damages());
        if (free.isEmpty()
                || fault.needsNetwork() && networkBusy
                || fault.damages() && (damaged || zooKeeperBusy || networkBusy)
                || fault.name().startsWith("ZOOKEEPER") && (zooKeeperBusy || damaged)) {
            return null;
        }
        KvNode leader = free.stream().filter(KvNode::leads).findFirst().orElse(null);
        KvNode victim = leader != null && random.nextBoolean() ? leader : free.get(random.nextInt(free.size()));
        Ongoing begun = fault == SoakFault.VOTERS_AWAY
                ? takeVotersAway(free, leader)
                : begin(fault, victim, victim == leader, free);
        if (begun != null) {
            ongoing.add(begun);
        }
        return begun;
    }

    private Ongoing begin(SoakFault fault, KvNode victim, boolean leads, List<KvNode> free) throws Exception {
        String who = victim + (leads ? ", the leader" : "");
        return switch (fault) {
            case KILL -> {
                timeline.add("kill %s", who);
                victim.kill();
                killed(victim);
                yield one(fault, victim, leads, random.nextBoolean() ? 0 : millis(3000), () -> start(victim));
            }
            case KILL_ALL -> {
                timeline.add("kill all of %s", free);
                killAtOnce(free);
                yield new Ongoing(fault, Set.copyOf(free), leads, millis(500), () -> {
                    for (KvNode node : free) {
                        start(node);
                    }
                });
            }
            case STOP -> {
                timeline.add("stop %s in order", who);
                stop(victim);
                yield one(fault, victim, leads, millis(2000), () -> start(victim));
            }
            case SHORT_PAUSE, PAUSE -> {
                int millis = fault == SoakFault.PAUSE ? aboveTimeout() : 50 + millis(350);
                timeline.add("pause %s for %d ms", who, millis);
                victim.process().pause();
                yield one(fault, victim, leads, millis, () -> victim.process().resume());
            }
            case TRANSFER -> transfer(free);
            case ZOOKEEPER_KILL -> {
                timeline.add("kill ZooKeeper");
                cluster.zooKeeper().kill();
                yield new Ongoing(fault, Set.of(), false, millis(4000), cluster::startZooKeeper);
            }
            case ZOOKEEPER_PAUSE -> {
                timeline.add("pause ZooKeeper");
                cluster.zooKeeper().pause();
                // now and then for longer than its session time-out of 10 s
                int millis = patient && random.nextInt(6) == 0 ? 11_000 : millis(4000);
                yield new Ongoing(fault, Set.of(), false, millis, () -> cluster.zooKeeper()
                        .resume());
            }
            case VOTERS_AWAY -> throw new IllegalArgumentException(fault + " has two victims");
            case CUT -> {
                timeline.add("cut %s off", who);
                network.cut(victim.id());
                yield one(fault, victim, leads, aboveTimeout(), network::heal);
            }
            case CUT_FROM_PEERS -> {
                timeline.add("cut %s off from its peers", who);
                for (KvNode peer : cluster.nodes()) {
                    if (peer != victim) {
                        network.cut(victim.id(), peer.id());
                    }
                }
                yield one(fault, victim, leads, aboveTimeout(), network::heal);
            }
            case CUT_FROM_ZOOKEEPER -> {
                timeline.add("cut %s off from ZooKeeper", who);
                network.block(victim.id(), network.serviceAddress());
                int millis = patient && random.nextInt(4) == 0 ? 12_000 : millis(4000);
                yield one(fault, victim, leads, millis, network::heal);
            }
            case ONE_WAY -> {
                timeline.add("cut one way: %s", cutSomeWays());
                yield new Ongoing(fault, Set.of(), leads, aboveTimeout(), network::heal);
            }
            case SLOW -> {
                String how = network.slowDown(victim.id());
                if (how == null) {
                    timeline.add("links cannot be slowed down here");
                    yield null;
                }
                timeline.add("slow down %s: %s", who, how);
                yield one(fault, victim, leads, 1000 + millis(5000), network::speedUp);
            }
            case DISK_FULL -> {
                long left = random.nextBoolean() ? 0 : (long) (random.nextDouble() * (RESERVE_BYTES + SEGMENT_BYTES));
                timeline.add("fill the disk of %s but for %d bytes", who, left);
                disks.fill(victim.id(), left);
                if (cluster.hasVoters() && random.nextInt(3) == 0) {
                    // a running voter rarely needs more room, but one that starts writes a new file
                    timeline.add("kill %s, to start it on the full disk", victim);
                    killAtOnce(List.of(victim));
                    start(victim);
                }
                yield one(fault, victim, leads, 1000 + millis(9000), () -> disks.free(victim.id()));
            }
            case DISK_STALLED -> {
                timeline.add("the disk of %s stands still", who);
                disks.freeze(victim.id());
                yield one(fault, victim, leads, millis(4000), () -> disks.thaw(victim.id()));
            }
            case DAMAGE, DAMAGE_JOURNAL, DAMAGE_VOTER, WIPE -> {
                boolean inOrder = random.nextBoolean() && fault != SoakFault.DAMAGE_JOURNAL;
                timeline.add("%s %s, to do harm to its disk", inOrder ? "stop" : "kill", who);
                if (inOrder) {
                    stop(victim);
                } else {
                    victim.kill();
                    killed(victim);
                }
                yield one(fault, victim, leads, millis(1500), () -> {
                    if (othersHoldEverything(victim)) {
                        timeline.add("%s of %s", harm(fault, victim.data()), victim);
                    }
                    start(victim);
                });
            }
            case ROLLBACK, ROLLBACK_VOTER -> {
                timeline.add("stop %s and copy its directory", who);
                stop(victim);
                Path copy = cluster.directory().resolve("copy-" + victim);
                Damage.wipe(copy);
                Damage.copy(victim.data(), copy);
                start(victim);
                yield one(
                        fault,
                        victim,
                        leads,
                        500 + millis(2000),
                        () -> rollBack(victim, copy, fault == SoakFault.ROLLBACK_VOTER));
            }
        };
    }

    private void killed(KvNode node) throws IOException {
        down.add(node);
        if (Damage.hasJournal(node.data())) {
            killedWithJournal++;
        }
    }

    /** How many of the processes that were killed had logs in their journal. */
    int killedWithJournal() {
        return killedWithJournal;
    }

    /** Returns how many faults have destroyed files. */
    int harmDone() {
        return harmDone;
    }

    /** Returns how many faults have not done so, because it could have cost data. */
    int harmLeftOut() {
        return harmLeftOut;
    }

    private Ongoing transfer(List<KvNode> free) throws IOException {
        KvNode leader = free.stream().filter(KvNode::leads).findFirst().orElse(null);
        if (leader == null) {
            return null;
        }
        List<KvNode> targets = new ArrayList<>(cluster.nodes());
        targets.remove(leader);
        KvNode target = targets.get(random.nextInt(targets.size()));
        String reply = leader.call("HANDOVER", "TRANSFER", target.id());
        timeline.add("transfer from %s to %s: %s", leader, target, reply);
        return one(SoakFault.TRANSFER, leader, true, 0, () -> {});
    }

    private String cutSomeWays() throws IOException {
        List<String> cut = new ArrayList<>();
        for (KvNode from : cluster.nodes()) {
            for (KvNode to : cluster.nodes()) {
                if (from != to && random.nextInt(3) == 0) {
                    network.cutOneWay(from.id(), to.id());
                    cut.add(from + " to " + to);
                }
            }
            if (!cluster.hasVoters() && random.nextInt(6) == 0) {
                network.block(from.id(), network.serviceAddress());
                cut.add(from + " to ZooKeeper");
            }
        }
        if (cut.isEmpty()) {
            KvNode from = cluster.nodes().get(0);
            KvNode to = cluster.nodes().get(1);
            network.cutOneWay(from.id(), to.id());
            cut.add(from + " to " + to);
        }
        return String.join(", ", cut);
    }

    /** Kills or pauses two of the three voters at the same time. */
    private Ongoing takeVotersAway(List<KvNode> free, KvNode leader) throws IOException {
        if (free.size() < 2) {
            return null;
        }
        List<KvNode> away = new ArrayList<>(free);
        Collections.shuffle(away, random);
        List<KvNode> two = List.copyOf(away.subList(0, 2));
        List<KvNode> killed = two.subList(0, random.nextInt(3));
        List<KvNode> paused = two.subList(killed.size(), 2);
        timeline.add("take two voters away: kill %s, pause %s", killed, paused);
        paused.forEach(node -> node.process().pause());
        killAtOnce(killed);
        // sometimes for longer than the 10 s after which voters forget a node that is not connected
        int millis = patient && random.nextInt(4) == 0 ? 12_000 : 1000 + millis(5000);
        return new Ongoing(
                SoakFault.VOTERS_AWAY, Set.copyOf(two), leader != null && two.contains(leader), millis, () -> {
                    paused.forEach(node -> node.process().resume());
                    for (KvNode node : killed) {
                        start(node);
                    }
                });
    }

    private void killAtOnce(List<KvNode> nodes) throws IOException {
        for (KvNode node : nodes) {
            node.process().handle().destroyForcibly();
        }
        for (KvNode node : nodes) {
            node.kill();
            killed(node);
        }
    }

    private String harm(SoakFault fault, Path data) throws IOException {
        return switch (fault) {
            case DAMAGE -> Damage.spoilLog(data, random);
            case DAMAGE_JOURNAL -> Damage.spoilJournal(data, random);
            case DAMAGE_VOTER -> Damage.spoilVoter(data, random);
            case WIPE -> {
                Damage.wipe(data);
                yield "wiped the disk";
            }
            default -> throw new IllegalArgumentException(fault + " does no harm to files");
        };
    }

    /**
     * Puts the old directory back, or only that of the voter. The voter must set its file aside. The replicas must
     * refuse old logs, and are rebuilt from nothing.
     */
    private void rollBack(KvNode victim, Path copy, boolean onlyVoter) throws Exception {
        if (!isBack(victim)) {
            timeline.add("no directory is rolled back: nothing has happened since the copy");
            harmLeftOut++;
            return;
        }
        stop(victim);
        if (!othersHoldEverything(victim)) {
            start(victim);
            return;
        }
        Path target = onlyVoter ? Damage.voter(victim.data()) : victim.data();
        Damage.wipe(target);
        Damage.copy(onlyVoter ? Damage.voter(copy) : copy, target);
        timeline.add("rolled %s back", cluster.directory().relativize(target));
        start(victim);
        if (onlyVoter) {
            Await.despiteExceptions(
                    victim + " sets the old file of its voter aside",
                    () -> !Damage.setAsideByVoter(victim.data()).isEmpty());
            return;
        }
        Await.until(victim + " refuses a directory that was rolled back", () -> !victim.isAlive());
        down.add(victim);
        int code = victim.process().awaitExit();
        if (code != 3) {
            throw new AssertionError(victim + " ended with " + code + " and not with 3; see " + victim.log());
        }
        Damage.wipe(victim.data());
        timeline.add("it refused; wiped the disk of %s", victim);
        start(victim);
    }

    /** Voters recognise an old file only if they have seen its voter vote after a later start. */
    private boolean isBack(KvNode node) {
        try {
            Await.despiteExceptions(
                    node + " is in sync, and all voters vote",
                    BACK,
                    () -> "1".equals(node.info().get("self_in_sync"))
                            && SideLoad.isInSync(node)
                            && SideLoad.allVote(cluster));
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }

    /** Returns whether the files of the stopped victim may be destroyed. */
    private boolean othersHoldEverything(KvNode victim) {
        if (!ongoing.isEmpty()) {
            throw new IllegalStateException("files are destroyed only after all other faults have ended: " + ongoing);
        }
        String missing = others.awaitComplete(victim);
        if (missing != null) {
            timeline.add("no harm is done to %s: %s", victim, missing);
            harmLeftOut++;
            return false;
        }
        harmDone++;
        return true;
    }

    /** Stops the node in order and starts it again, as an operator does whose voter is silent. */
    void restart(KvNode node) throws IOException {
        stop(node);
        start(node);
    }

    private void stop(KvNode node) {
        down.add(node);
        node.process().terminate();
        int code = node.process().awaitExit(); // it gives up after 8 s, and ends with 1
        if (code != 0) {
            timeline.add("%s ended with %d after SIGTERM", node, code);
        }
    }

    private void start(KvNode node) throws IOException {
        timeline.add("start %s", node);
        down.remove(node);
        node.start();
    }

    private static Ongoing one(SoakFault fault, KvNode victim, boolean leads, int millis, End end) {
        return new Ongoing(fault, Set.of(victim), leads, millis, end);
    }

    private int aboveTimeout() {
        return SoakFault.FAILURE_TIMEOUT_MILLIS + 100 + millis(5000);
    }

    private int millis(int below) {
        return random.nextInt(below);
    }

    /** Ends it. */
    void end(Ongoing fault) throws Exception {
        timeline.add("end of: %s", fault.fault().label());
        ongoing.remove(fault);
        fault.end().end();
    }

    @Override
    public void close() {
        others.close();
    }
}

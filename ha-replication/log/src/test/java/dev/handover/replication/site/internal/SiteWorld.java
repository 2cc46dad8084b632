package dev.handover.replication.site.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.site.internal.SimState.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Two sites of three nodes under faults and a hasty operator. A seed determines everything. Times are milliseconds. */
final class SiteWorld {
    static final long FIRST_MILLIS = 1_800_000_000_000L;
    static final int TICK_MILLIS = 10;

    private record Task(long at, long number, Runnable run) {}

    private record Acknowledged(Entry entry, long at) {}

    private record TakenOver(long turn, long lossSince) {}

    final SimSite home = new SimSite(this, false);
    final SimSite second = new SimSite(this, true);
    final Random random;
    final boolean hasSpare;
    final SimState empty = SimState.empty();
    /** Number of entries between two snapshots of a node. */
    final int snapshotEntries;
    /** How often something has happened. */
    final Map<String, Integer> counts = new TreeMap<>();

    long now;
    boolean isCalm = true;
    /** A deliberate error: the nodes go on when their links are sealed. */
    boolean ignoresGate;

    private final boolean takesOver;
    private final int backlog;
    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<NodeId, SimNode> byId = new HashMap<>();
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
    /** The connections, each with the arrival of its last message. */
    private final Map<List<SimNode>, long[]> connections = new HashMap<>();

    private final Set<SimNode> isolated = new HashSet<>();
    private final Map<List<Long>, Entry> entries = new HashMap<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final List<TakenOver> takeOvers = new ArrayList<>();
    private final Set<Entry> setAside = new HashSet<>();
    private final List<String> trace = new ArrayList<>();
    /** The end of the log at which each node has last stopped because it had missed a take-over. */
    private final Map<SimNode, List<Long>> stoppedAt = new HashMap<>();

    private final Set<SimNode> stoppedAgain = new HashSet<>();
    private boolean isLinkCut;
    private boolean disturbs;
    private boolean writes = true;
    /** No random fault begins before this time, so that a take-over is not prevented. */
    private long quietUntil;

    private long numbers;
    private long highestAcknowledged;

    SiteWorld(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasSpare = seed % 2 == 0;
        takesOver = seed % 3 != 0;
        snapshotEntries = seed % 5 == 4 ? Integer.MAX_VALUE : between(5, 40);
        backlog = random.nextBoolean() ? 0 : between(1, 100);
        for (SimSite site : List.of(home, second)) {
            for (int i = 1; i <= 3; i++) {
                site.nodes.add(new SimNode(this, site, NodeId.of((site.second ? "b" : "a") + i)));
            }
            nodes.addAll(site.nodes);
        }
        nodes.forEach(node -> byId.put(node.id, node));
    }

    /** Starts both sites and the callers. */
    void begin() {
        home.nodes.forEach(SimNode::start);
        pass(300);
        Configuration first = Turns.first(
                Report.ofStore(false, home.stored.configuration()),
                nodes.get(0).newId(),
                nodes.get(0).newId());
        second.apply(-1, first);
        second.nodes.forEach(SimNode::start);
        call();
        pass(2000);
    }

    void run() {
        begin();
        isCalm = false;
        disturbs = true;
        for (int i = 0; i < 25; i++) {
            pass(Math.max(0, quietUntil - now));
            disturb();
            pass(random.nextInt(3) == 0 ? between(0, 300) : between(300, 3000));
        }
        disturbs = false;
        end();
    }

    /** Mends everything, and checks the outcome. */
    void end() {
        heal();
        check();
    }

    // ---- time and network

    int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    void after(long millis, Runnable task) {
        tasks.add(new Task(now + millis, numbers++, task));
    }

    void pass(long millis) {
        long end = now + millis;
        while (!tasks.isEmpty() && tasks.peek().at <= end) {
            Task next = tasks.poll();
            now = next.at;
            next.run.run();
        }
        now = end;
    }

    SimSite other(SimSite site) {
        return site == home ? second : home;
    }

    /** Returns how many entries a node keeps for the other site at most. In the end, every copy can catch up. */
    int backlogEntries() {
        return isCalm ? Integer.MAX_VALUE : backlog;
    }

    boolean obeys(boolean isAllowed) {
        return isAllowed || ignoresGate;
    }

    boolean isConnected(SimNode from, SimNode to) {
        return connections.containsKey(List.of(from, to));
    }

    /** Makes and ends connections. An isolated node loses its own site, but not the other one. */
    void reconnect() {
        for (SimNode from : nodes) {
            for (SimNode to : nodes) {
                boolean isMate = from.site == to.site;
                boolean isCut = isMate ? isolated.contains(from) || isolated.contains(to) : isLinkCut;
                boolean wanted = from != to && from.runs() && to.runs() && !isCut;
                if (wanted && connections.putIfAbsent(List.of(from, to), new long[1]) == null) {
                    from.later(0, () -> connected(from, to));
                } else if (!wanted && connections.remove(List.of(from, to)) != null) {
                    boolean isRefused = !to.runs();
                    from.later(0, () -> disconnected(from, to, isRefused));
                }
            }
        }
    }

    private static void connected(SimNode node, SimNode peer) {
        if (node.site == peer.site) {
            node.step(new Event.PeerConnected(peer.id));
        } else {
            node.connectionChanged(peer.id);
        }
    }

    private static void disconnected(SimNode node, SimNode peer, boolean isRefused) {
        if (node.site != peer.site) {
            node.connectionChanged(peer.id);
            return;
        }
        node.step(new Event.PeerDisconnected(peer.id));
        if (isRefused) {
            node.step(new Event.PeerRefused(peer.id));
        }
    }

    private SimNode node(NodeId id) {
        return byId.get(id);
    }

    void send(SimNode from, NodeId id, Consumer<SimNode> arrival) {
        SimNode to = node(id);
        long[] connection = connections.get(List.of(from, to));
        if (connection != null) {
            int stall = !isCalm && random.nextInt(400) == 0 ? between(100, 3000) : 0;
            connection[0] = Math.max(connection[0], now + (from.site == to.site ? 1 : between(35, 45) + stall));
            to.later(connection[0] - now, () -> {
                if (connections.get(List.of(from, to)) == connection) {
                    arrival.accept(to);
                }
            });
        }
    }

    // ---- callers, faults and the operator

    private void call() {
        for (SimNode node : nodes) {
            long command = ++numbers;
            if (writes) {
                node.later(0, () -> node.write(command));
            }
        }
        SimNode reader = any();
        reader.later(0, () -> {
            long before = highestAcknowledged;
            reader.readIndex().thenAccept(index -> {
                count(reader.site.leads() ? "reads" : "reads on the following site");
                if (takeOvers.isEmpty() && index < before) {
                    throw new AssertionError("a read on " + reader.id + " at " + index + " misses entry " + before);
                }
            });
        });
        after(between(5, 60), this::call);
    }

    private SimNode any() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void disturb() {
        SimNode node = any();
        int dice = random.nextInt(14);
        trace("dice " + dice + " " + node.id);
        switch (dice) {
            case 0, 1 -> node.crash();
            case 2 -> {
                node.site.nodes.forEach(SimNode::crash);
                takeOverLater(other(node.site));
            }
            case 3 -> {
                cutLink();
                takeOverLater(node.site);
            }
            case 4 -> isolated.add(node);
            case 5 -> node.site.isAway = true;
            case 6, 7, 8 -> mend();
            default -> {
                switchOver();
                if (random.nextBoolean()) {
                    after(between(0, 250), this::disturb);
                }
            }
        }
        reconnect();
    }

    void cutLink() {
        if (!isLinkCut && nodes.stream().anyMatch(node -> node.runs() && node.snapshots.isCopying())) {
            count("copies ended by a cut link");
        }
        isLinkCut = true;
        reconnect();
    }

    private void switchOver() {
        nodes.forEach(each -> each.later(0, () -> each.link.switchOver().thenRun(() -> count("switches"))));
    }

    /** Sometimes interrupts a node that is copying a snapshot. The other faults would rarely hit this moment. */
    void copies(SimNode node) {
        if (!disturbs || random.nextInt(25) > 0) {
            return;
        }
        int dice = random.nextInt(3);
        SimNode supplier = node(node.snapshots.supplier);
        trace("interruption " + dice + " " + node.id);
        after(between(0, 80), dice == 0 ? this::cutLink : dice == 1 ? node::crash : supplier::crash);
        after(between(100, 1500), this::mend);
    }

    /** Sometimes lets the site of a node lead that has just copied a snapshot. */
    void copied(SimNode node) {
        count("snapshots copied");
        int dice = disturbs ? random.nextInt(10) : -1;
        if (dice == 0 && takesOver) {
            trace("cut after the snapshot of " + node.id);
            cutLink();
            quietUntil = now + 6500;
            takeOverLater(node.site);
        } else if (dice == 1 || dice == 2) {
            after(between(100, 900), this::switchOver);
        }
    }

    private void takeOverLater(SimSite site) {
        if (takesOver) {
            after(between(5000, 6000), () -> takeOver(site.nodes.get(random.nextInt(3))));
            after(between(6000, 7000), () -> takeOver(any()));
            if (random.nextBoolean()) {
                after(7500, this::mend);
            }
        }
    }

    private void takeOver(SimNode node) {
        node.later(0, () -> node.link.plan().thenCompose(loss -> node.link.takeOver(loss.lastIndex())));
    }

    void mend() {
        trace("mended");
        isLinkCut = false;
        isolated.clear();
        home.isAway = false;
        second.isAway = false;
        nodes.stream().filter(node -> node.fault != null).forEach(SimNode::crash);
        nodes.stream().filter(stoppedAgain::remove).forEach(SimNode::setDiskAside);
        nodes.stream().filter(node -> !node.runs()).forEach(SimNode::start);
        reconnect();
    }

    private void heal() {
        pass(8000); // what the operator has begun
        isCalm = true;
        for (int i = 0; i < 10 && (i < 3 || !hasSettled()); i++) {
            mend();
            pass(2500);
        }
        writes = false;
        pass(2000);
    }

    /** Returns whether one site leads, and every replica runs and is at most a second behind. */
    private boolean hasSettled() {
        return home.leads() != second.leads()
                && nodes.stream()
                        .allMatch(node -> node.fault == null
                                && node.link.report().turn()
                                        == Turns.of(
                                                node.site.stored.configuration().epoch())
                                && node.state.last.timestamp() > FIRST_MILLIS + now - 1000);
    }

    // ---- checks

    void trace(String line) {
        trace.add(now + " " + line);
    }

    /** Returns what has happened, and the state of each node. */
    String story() {
        return String.join("\n", trace) + "\n"
                + nodes.stream()
                        .map(node -> node.id + " " + (node.runs() ? node.link.report() + node.link.blocked() : "down"))
                        .collect(Collectors.joining("\n"));
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    void stored(Configuration before, Configuration next) {
        trace("stored " + next.epoch() + " " + next.leader().node() + " "
                + next.inSync().size() + " " + next.reason());
        assertThat(next.epoch()).isGreaterThan(before == null ? 0 : before.epoch());
        String reason = next.reason();
        if (reason.startsWith(Turns.TAKEN_OVER)) {
            String since = reason.replaceAll(".* since (\\S+) .*", "$1");
            takeOvers.add(
                    new TakenOver(Turns.of(next.epoch()), Instant.parse(since).toEpochMilli() - FIRST_MILLIS));
            count("take-overs");
            countBeginning("take-overs", next, 8000);
        } else if (reason.startsWith(Turns.SWITCHED)) {
            countBeginning("switches", next, 1500);
        } else if (reason.startsWith("gave way")) {
            assertThat(takeOvers).as("a site gives way only after a take-over").isNotEmpty();
            count("ways given");
            gaveWay(next);
        }
    }

    private void countBeginning(String what, Configuration first, long withinMillis) {
        SimSnapshots leader = node(first.leader().node()).snapshots;
        if (!leader.copied.isNone() && now - leader.copiedMillis < withinMillis) {
            count(what + " right after a snapshot");
        }
    }

    /** The entry that a site names when it gives way must be the last one before the other site's turn. */
    private void gaveWay(Configuration next) {
        long turn = Turns.of(next.epoch()) - 1;
        long first = entries.values().stream()
                .filter(entry -> Turns.of(entry.epoch()) == turn)
                .mapToLong(Entry::index)
                .min()
                .orElseThrow();
        assertThat(Turns.parting(next)).isIn(-1L, first - 1);
        SimSite winner = turn % 2 == 0 ? home : second;
        if (winner.nodes.stream()
                .anyMatch(node ->
                        node.runs() && node.core.status().role() == Role.LEADER && node.disk.firstIndex() > first)) {
            count(Turns.parting(next) < 0 ? "ways given at an unknown entry" : "ways given at a compacted entry");
        }
    }

    void written(LogEntry entry) {
        Entry known = entries.putIfAbsent(List.of(entry.index(), entry.epoch()), Entry.of(entry));
        if (known != null && !known.equals(Entry.of(entry))) {
            throw new AssertionError("index and epoch do not determine " + entry + " and " + known);
        }
    }

    void acknowledged(LogEntry entry) {
        acknowledged.add(new Acknowledged(Entry.of(entry), now));
        highestAcknowledged = Math.max(highestAcknowledged, entry.index());
    }

    void left(SimDisk disk) {
        setAside.addAll(disk.entries(empty));
    }

    /** Only a take-over may stop replicas: those of the site that gives way, and those that missed it. */
    void faulted(SimNode node) {
        trace(node.id + " stops: " + node.fault);
        assertThat(takeOvers).as(node.fault).isNotEmpty();
        if (!node.fault.contains("has given way") && !node.fault.contains("history was replaced")) {
            count("stragglers");
            assertThat(Turns.of(node.core.status().epochAt(node.core.status().lastIndex())))
                    .as(node.fault)
                    .isLessThan(Turns.of(node.core.status().epoch()));
            List<Long> end = List.of(
                    node.core.status().lastIndex(),
                    node.core.status().epochAt(node.core.status().lastIndex()));
            if (end.equals(stoppedAt.put(node, end))) { // the remedy that the fault names
                count("stragglers that need an empty disk");
                stoppedAgain.add(node);
            }
        }
    }

    private void check() {
        List<SimNode> leaders = nodes.stream()
                .filter(node -> node.core.status().role() == Role.LEADER)
                .toList();
        assertThat(leaders).as("leaders in the end").hasSize(1);
        List<Entry> history = leaders.get(0).disk.entries(empty);
        for (SimNode node : nodes) {
            if (!node.link.blocked().isEmpty() && !takeOvers.isEmpty()) {
                count("blocked copies"); // W3: it has entries that a take-over has given up
            } else {
                assertThat(node.disk.entries(empty).equals(history))
                        .as(node.id + " has the leader's log")
                        .isTrue();
                assertThat(node.state.entries().equals(history))
                        .as(node.id + " has applied the history")
                        .isTrue();
            }
        }
        assertThat(history.stream().map(Entry::sequence).filter(sequence -> sequence != 0))
                .as("commands")
                .doesNotHaveDuplicates();
        nodes.forEach(node -> left(node.disk));
        for (Acknowledged each : acknowledged) {
            int position = (int) each.entry.index() - 1;
            if (position >= history.size() || !history.get(position).equals(each.entry)) {
                count("lost commands");
                assertThat(takeOvers)
                        .as("a take-over that has shown the loss of " + each)
                        .anyMatch(shown -> shown.turn > Turns.of(each.entry.epoch()) && shown.lossSince <= each.at);
                assertThat(setAside.contains(each.entry)).as(each + " is kept").isTrue();
            }
        }
        counts.put("commands", acknowledged.size());
    }
}

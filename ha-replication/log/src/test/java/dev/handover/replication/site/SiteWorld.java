package dev.handover.replication.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.replication.protocol.Event;
import dev.handover.replication.protocol.LogEntry;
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

    /** An entry that is compared by its values. The sequence identifies a command. */
    private record Entry(long index, long epoch, long timestamp, long sequence) {
        static Entry of(LogEntry entry) {
            return new Entry(entry.index(), entry.epoch(), entry.timestamp(), entry.sequence());
        }

        static List<Entry> of(List<LogEntry> log) {
            return log.stream().map(Entry::of).toList();
        }
    }

    private record Acknowledged(Entry entry, long at) {}

    private record TakenOver(long turn, long lossSince) {}

    final Random random;
    final boolean hasSpare;
    /** How often something has happened. */
    final Map<String, Integer> counts = new TreeMap<>();

    long now;
    boolean isCalm = true;
    /** A deliberate error: the nodes go on when their links are sealed. */
    boolean ignoresGate;

    private final boolean takesOver;
    private final SimSite home = new SimSite(this, false);
    private final SimSite second = new SimSite(this, true);
    private final List<SimNode> nodes = new ArrayList<>();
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
    private boolean isLinkCut;
    private boolean writes = true;
    private long numbers;
    private long highestAcknowledged;

    SiteWorld(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasSpare = seed % 2 == 0;
        takesOver = seed % 3 != 0;
        for (SimSite site : List.of(home, second)) {
            for (int i = 1; i <= 3; i++) {
                site.nodes.add(new SimNode(this, site, NodeId.of((site.second ? "b" : "a") + i)));
            }
            nodes.addAll(site.nodes);
        }
    }

    void run() {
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
        isCalm = false;
        for (int i = 0; i < 25; i++) {
            disturb();
            pass(random.nextInt(3) == 0 ? between(0, 300) : between(300, 3000));
        }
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

    private void pass(long millis) {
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
            node.link.connectionChanged(peer.id);
        }
    }

    private static void disconnected(SimNode node, SimNode peer, boolean isRefused) {
        if (node.site != peer.site) {
            node.link.connectionChanged(peer.id);
            return;
        }
        node.step(new Event.PeerDisconnected(peer.id));
        if (isRefused) {
            node.step(new Event.PeerRefused(peer.id));
        }
    }

    void send(SimNode from, NodeId id, Consumer<SimNode> arrival) {
        SimNode to = nodes.stream().filter(node -> node.id.equals(id)).findAny().orElseThrow();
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
                isLinkCut = true;
                takeOverLater(node.site);
            }
            case 4 -> isolated.add(node);
            case 5 -> node.site.isAway = true;
            case 6, 7, 8 -> mend();
            default -> {
                nodes.forEach(each -> each.later(0, () -> each.link.switchOver().thenRun(() -> count("switches"))));
                if (random.nextBoolean()) {
                    after(between(0, 250), this::disturb);
                }
            }
        }
        reconnect();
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

    private void mend() {
        trace("mended");
        isLinkCut = false;
        isolated.clear();
        home.isAway = false;
        second.isAway = false;
        nodes.stream().filter(node -> node.fault != null).forEach(SimNode::crash);
        nodes.stream().filter(node -> !node.runs()).forEach(SimNode::start);
        reconnect();
    }

    private void heal() {
        pass(8000); // what the operator has begun
        isCalm = true;
        for (int i = 0; i < 10; i++) {
            mend();
            pass(2500);
        }
        writes = false;
        pass(2000);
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

    private void count(String what) {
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
        } else if (reason.startsWith("gave way")) {
            assertThat(takeOvers).as("a site gives way only after a take-over").isNotEmpty();
            count("ways given");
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

    void left(List<LogEntry> log) {
        setAside.addAll(Entry.of(log));
    }

    /** Only a take-over may stop replicas: those of the site that gives way, and those that missed it. */
    void faulted(SimNode node) {
        trace(node.id + " stops: " + node.fault);
        assertThat(takeOvers).as(node.fault).isNotEmpty();
        if (!node.fault.contains("has given way") && !node.fault.contains("history was replaced")) {
            count("stragglers");
            assertThat(Turns.of(node.core.epochAt(node.core.lastIndex())))
                    .as(node.fault)
                    .isLessThan(Turns.of(node.core.epoch()));
        }
    }

    private void check() {
        List<SimNode> leaders =
                nodes.stream().filter(node -> node.core.role() == Role.LEADER).toList();
        assertThat(leaders).as("leaders in the end").hasSize(1);
        List<Entry> history = Entry.of(leaders.get(0).log);
        for (SimNode node : nodes) {
            if (!node.link.blocked().isEmpty() && !takeOvers.isEmpty()) {
                count("blocked copies"); // W3: it has entries that a take-over has given up
            } else {
                assertThat(Entry.of(node.log).equals(history))
                        .as(node.id + " has the leader's log")
                        .isTrue();
            }
        }
        nodes.forEach(node -> left(node.log));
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

package dev.handover.replication.register.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.Proposer.Ended;
import dev.handover.replication.register.internal.Proposer.Stored;
import dev.handover.replication.register.internal.Proposer.Unknown;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Nodes with voters and proposers in one thread, under faults that come from one seed: late and lost messages, broken
 * connections, crashes in the middle of a sync, quick restarts, lost files and old copies, and changed settings. What
 * the proposers report is checked, and what the voters have on their disks.
 */
final class RegisterWorld implements RegisterNode.World {
    private static final long MILLI = 1_000_000;
    private static final List<String> NAMES = List.of("r/one", "r/two");
    private static final int NODES = 5;
    /** Faults in a history. */
    static final int ROUNDS = 30;
    /** More than one message holds three of them. */
    private static final int LARGE = 100_000;

    private static final long TIMEOUT = 2000 * MILLI;

    private final SplittableRandom random;
    private final List<Node> nodes = new ArrayList<>();
    private final PriorityQueue<Step> steps = new PriorityQueue<>();
    private final Map<Long, Long> lastArrival = new HashMap<>();
    private final Set<Long> cut = new HashSet<>();
    private final Set<Long> linked = new HashSet<>();
    private final RegisterCluster cluster = new RegisterCluster();
    private final double crashes;
    private final double cuts;
    private final double loss;
    private final double lateness;
    private final long syncNanos;
    private final long paceNanos;
    private long now;
    private long order;
    private boolean healed;
    private boolean quiet;

    /** What was reported about each register: one content for each version. */
    private final Map<String, TreeMap<Integer, String>> versions = new HashMap<>();

    private final Map<String, Integer> newest = new HashMap<>();
    private final Set<String> refused = new HashSet<>();
    private int contents;
    int stored;
    int conflicts;
    int deletions;
    int unknown;
    int reads;
    int lostFiles;
    int restored;

    private record Step(long at, long order, Runnable action) implements Comparable<Step> {
        @Override
        public int compareTo(Step other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    /** What an operation has seen and proposed, to check its result. */
    private record Asked(String name, int atLeast, String content) {}

    /** A node, and the setting with which its next process starts. */
    private static final class Node {
        final RegisterNode registers;
        List<NodeId> setting;
        VoterState backup;

        Node(RegisterNode registers, List<NodeId> setting) {
            this.registers = registers;
            this.setting = setting;
        }

        boolean runs() {
            return registers.isRunning();
        }

        @Override
        public String toString() {
            return registers.toString();
        }
    }

    RegisterWorld(long seed) {
        random = new SplittableRandom(seed);
        crashes = random.nextBoolean() ? 0 : 0.02 * random.nextDouble();
        cuts = random.nextBoolean() ? 0 : 0.3 * random.nextDouble();
        loss = random.nextInt(3) > 0 ? 0 : 0.05 * random.nextDouble();
        lateness = random.nextBoolean() ? 0.02 : 0.2 * random.nextDouble();
        syncNanos = random.nextBoolean() ? 1 : 1 + random.nextLong(3 * MILLI);
        paceNanos = (random.nextBoolean() ? 40 : 10) * MILLI;
        cluster.set(names(random.nextInt(4) == 0 ? 1 : random.nextInt(6) == 0 ? 5 : 3));
        for (int i = 0; i < NODES; i++) {
            nodes.add(new Node(new RegisterNode(this, node(i)), cluster.setting()));
            cluster.add(nodes.get(i).registers);
        }
        if (cluster.setting().size() == 3 && random.nextInt(4) == 0) { // somebody has made a mistake, and mends it
            List<NodeId> other = names(3);
            for (Node one : nodes) {
                one.setting = random.nextBoolean() ? other : cluster.setting();
            }
            after(random.nextLong(1000 * MILLI), this::changeSettings);
        }
    }

    private static NodeId node(int index) {
        return NodeId.of(String.valueOf((char) ('a' + index)));
    }

    private Node node(NodeId id) {
        return nodes.get(id.value().charAt(0) - 'a');
    }

    private List<NodeId> names(int count) {
        List<NodeId> all = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            all.add(node(i));
        }
        while (all.size() > count) {
            all.remove(random.nextInt(all.size()));
        }
        return all;
    }

    // ---- time and connections

    @Override
    public long now() {
        return now;
    }

    @Override
    public long below(long bound) {
        return random.nextLong(bound);
    }

    @Override
    public void after(RegisterNode node, long nanos, Runnable action) {
        after(nanos, action);
    }

    private void after(long nanos, Runnable action) {
        steps.add(new Step(now + nanos, ++order, action));
    }

    private void runUntil(long end) {
        while (!steps.isEmpty() && steps.peek().at <= end) {
            Step step = steps.remove();
            now = step.at;
            step.action.run();
        }
        now = end;
    }

    @Override
    public long syncNanos(RegisterNode node) {
        if (!healed && random.nextDouble() < crashes) { // in the middle of the sync
            after(0, () -> restart(node(node.id()), random.nextBoolean() ? 300 * MILLI : MILLI));
        }
        return random.nextLong(2 * syncNanos);
    }

    @Override
    public void send(RegisterNode from, NodeId id, RegisterMessage message) {
        RegisterNode to = node(id).registers;
        long pair = pair(from.id(), id);
        if (!linked.contains(pair) || !healed && random.nextDouble() < loss) {
            return;
        }
        long link = from.id().value().charAt(0) * 1000L + id.value().charAt(0);
        long delay = !healed && random.nextDouble() < lateness
                ? random.nextLong(random.nextBoolean() ? 100 * MILLI : 5 * MILLI)
                : MILLI / 5;
        long at = Math.max(now + delay, lastArrival.getOrDefault(link, 0L) + 1); // in order, as on a connection
        lastArrival.put(link, at);
        int source = from.process();
        int target = to.process();
        after(at - now, () -> {
            if (to.isRunning() && to.process() == target && from.process() == source && linked.contains(pair)) {
                to.received(from.id(), message);
            }
        });
    }

    private static long pair(NodeId one, NodeId other) {
        int a = one.value().charAt(0);
        int b = other.value().charAt(0);
        return Math.min(a, b) * 1000L + Math.max(a, b);
    }

    private void connect(Node one, Node other) {
        long pair = pair(one.registers.id(), other.registers.id());
        if (one != other && one.runs() && other.runs() && !cut.contains(pair) && linked.add(pair)) {
            one.registers.connected(other.registers.id());
            other.registers.connected(one.registers.id());
        }
    }

    private void disconnect(Node one, Node other) {
        if (linked.remove(pair(one.registers.id(), other.registers.id()))) {
            if (one.runs()) {
                one.registers.disconnected(other.registers.id());
            }
            if (other.runs()) {
                other.registers.disconnected(one.registers.id());
            }
        }
    }

    // ---- processes

    private void start(Node node) {
        if (!node.runs()) {
            node.registers.start(node.setting, node.registers.disk().newest() == null, TIMEOUT);
            nodes.forEach(other -> connect(node, other));
            int process = node.registers.process();
            after(0, () -> work(node, process));
        }
    }

    private void crash(Node node) {
        if (node.runs()) {
            node.registers.crash();
            nodes.forEach(other -> disconnect(node, other));
        }
    }

    private void restart(Node node, long longest) {
        crash(node);
        after(random.nextLong(longest), () -> start(node));
    }

    private void work(Node node, int process) {
        if (!node.runs() || node.registers.process() != process || quiet) {
            return;
        }
        after(1 + random.nextLong(paceNanos), () -> work(node, process));
        if (node.registers.waiting() >= 3) {
            return;
        }
        boolean rare = !healed && random.nextInt(10) == 0;
        String name = rare ? "r/rare" + random.nextInt(10) : NAMES.get(random.nextInt(NAMES.size()));
        int seen = newest.getOrDefault(name, -1);
        int kind = random.nextInt(12);
        if (kind < 4) {
            Asked asked = new Asked(name, seen, "");
            node.registers.read(name, end -> ended(asked, end));
        } else {
            String content = kind == 4 ? "" : node.registers.id() + "-" + ++contents;
            int expected = random.nextInt(4) == 0 ? seen - 1 : seen;
            Asked asked = new Asked(name, seen, content);
            node.registers.change(
                    name,
                    cluster.chosen()
                            .traced(present -> present.version() == expected
                                    ? Decision.store(bytes(content, rare), true)
                                    : Decision.keep(false)),
                    end -> ended(asked, end));
        }
    }

    private static byte[] bytes(String content, boolean large) {
        byte[] bytes = content.getBytes(US_ASCII);
        return bytes.length == 0 ? null : large ? Arrays.copyOf(bytes, LARGE) : bytes;
    }

    private static String text(byte[] content) {
        return content == null ? "" : new String(content, 0, Math.min(20, content.length), US_ASCII).trim();
    }

    // ---- faults

    /** Runs with faults for a while, then without, until the voters are those of the setting. */
    void run(int rounds) {
        nodes.forEach(this::start);
        runUntil(now + 200 * MILLI);
        for (int i = 0; i < rounds; i++) {
            runUntil(now + random.nextLong(400 * MILLI));
            fault();
        }
        heal();
        long limit = now + 20_000 * MILLI;
        while (!cluster.isSettled()) {
            if (now >= limit) {
                throw new AssertionError("not settled after the faults");
            }
            runUntil(now + 50 * MILLI);
        }
        int before = stored;
        runUntil(now + 1000 * MILLI);
        if (stored == before) {
            throw new AssertionError("nothing is stored after the faults");
        }
        quiet = true;
        runUntil(now + 3000 * MILLI);
        nodes.forEach(one -> nodes.forEach(other -> {
            disconnect(one, other);
            connect(one, other);
        }));
        runUntil(now + 3000 * MILLI);
        checkCopies();
        if (random.nextInt(4) == 0) {
            loseEverything();
        }
    }

    private void fault() {
        Node one = nodes.get(random.nextInt(NODES));
        Node other = nodes.get(random.nextInt(NODES));
        int kind = random.nextInt(12);
        if (kind < 4 && random.nextDouble() < cuts) {
            cut(one, other);
        } else if (kind == 4) {
            disconnect(one, other);
            connect(one, other);
        } else if (kind == 7) {
            cluster.set(nextSetting());
            changeSettings();
        } else if (crashes == 0) {
            return;
        } else if (kind == 5) {
            restart(one, random.nextBoolean() ? 500 * MILLI : MILLI);
        } else if (kind == 6 && isAgreed() && cluster.canLoseFile()) {
            crash(one);
            one.registers.loseFile(); // one at a time: the others have everything
            lostFiles++;
            restart(one, 200 * MILLI);
        } else if (kind == 8) {
            one.backup = one.registers.backup();
        } else if (kind == 9) {
            restoreBackup();
        } else if (kind == 10) {
            for (int i = 0; i < 30; i++) {
                after(random.nextLong(300 * MILLI), () -> restart(one, 2 * MILLI));
            }
        }
    }

    private void cut(Node one, Node other) {
        long pair = pair(one.registers.id(), other.registers.id());
        if (one != other && cut.add(pair)) {
            disconnect(one, other);
            after(random.nextLong(1500 * MILLI), () -> {
                cut.remove(pair);
                connect(one, other);
            });
        }
    }

    private List<NodeId> nextSetting() {
        List<NodeId> next = new ArrayList<>(cluster.setting());
        if (next.size() != 3 || random.nextInt(4) == 0) {
            next = names(random.nextInt(8) == 0 ? 1 : 3);
        } else {
            List<NodeId> rest = names(NODES);
            rest.removeAll(next);
            next.set(random.nextInt(3), rest.get(random.nextInt(rest.size())));
        }
        return cluster.canBecome(next) ? next : cluster.setting();
    }

    /** Restarts the nodes with the present setting, in any order. */
    private void changeSettings() {
        List<NodeId> next = cluster.setting();
        for (Node node : nodes) {
            after(random.nextLong(1000 * MILLI), () -> {
                node.setting = next;
                restart(node, 1 + random.nextLong(20 * MILLI));
            });
        }
    }

    /** The machine of a voter gets an old backup. */
    private void restoreBackup() {
        for (Node one : nodes) {
            if (one.backup != null && isAgreed() && cluster.canRestore(one.registers, one.backup)) {
                crash(one);
                one.registers.restore(one.backup);
                one.backup = null;
                restored++;
                restart(one, 200 * MILLI);
                return;
            }
        }
    }

    private boolean isAgreed() {
        return nodes.stream().allMatch(node -> node.setting.equals(cluster.setting()));
    }

    private void heal() {
        runUntil(now + 1500 * MILLI); // changes of the setting that are under way
        healed = true;
        cut.clear();
        for (Node one : nodes) {
            one.setting = cluster.setting();
            crash(one);
        }
        nodes.forEach(this::start);
    }

    @Override
    public String toString() {
        return "after " + now / MILLI + " ms " + cluster;
    }

    // ---- checks

    /** V12: some time after they were connected, all voters have what was stored in the present list. */
    private void checkCopies() {
        VoterList list = cluster.newestList();
        Map<String, Ballot> highest = new TreeMap<>();
        List<VoterState> disks = list.seats().stream()
                .map(seat -> node(seat.node()).registers.disk())
                .toList();
        disks.forEach(disk -> disk.after("")
                .forEach((name, register) -> highest.merge(name, register.ballot(), (a, b) -> a.isAbove(b) ? a : b)));
        highest.forEach((name, ballot) -> {
            if (ballot.list() == list.number()
                    && !disks.stream()
                            .allMatch(disk -> disk.register(name).ballot().equals(ballot))) {
                throw new AssertionError("V12: not every voter has " + name + " in " + ballot);
            }
        });
    }

    /** V9: all voters' files are lost, and some nodes have data of groups: new voters would know nothing of them. */
    private void loseEverything() {
        nodes.forEach(this::crash);
        List<NodeId> setting = cluster.setting();
        int old = random.nextInt(setting.size());
        for (Node node : nodes) {
            node.registers.loseFile();
            node.registers.start(setting, !node.registers.id().equals(setting.get(old)), TIMEOUT);
        }
        nodes.forEach(node -> nodes.forEach(other -> connect(node, other)));
        runUntil(now + 3000 * MILLI);
        if (nodes.stream().anyMatch(node -> node.registers.votes())) {
            throw new AssertionError("V9: voters were founded beside data of groups");
        }
    }

    @Override
    public void accepted(UUID voter, String name, Register register, VoterList list) {
        cluster.chosen().accepted(voter, name, register, list);
    }

    private void ended(Asked question, Ended<?> end) {
        if (end instanceof Unknown<?> inDoubt) {
            unknown++;
            if (!inDoubt.mayBeStored() && !question.content.isEmpty()) {
                refused.add(question.content);
            }
        } else if (end instanceof Stored<?> result) {
            check(question, result);
        }
    }

    private void check(Asked question, Stored<?> result) {
        Register register = result.register();
        String content = text(register.content());
        TreeMap<Integer, String> known = versions.computeIfAbsent(question.name, name -> new TreeMap<>());
        String before = known.put(register.version(), content);
        if (before != null && !before.equals(content)) {
            throw new AssertionError(
                    "version " + register.version() + " of " + question.name + " was " + before + " and is " + content);
        }
        if (register.version() < question.atLeast) {
            throw new AssertionError(question.name + " has version " + register.version() + ", after "
                    + question.atLeast + " was reported");
        }
        if (refused.contains(content)) {
            throw new AssertionError(content + " was stored after it had been reported as refused");
        }
        newest.merge(question.name, register.version(), Math::max);
        if (result.result().equals(true)) {
            if (!content.equals(question.content)) {
                throw new AssertionError(question.content + " was reported as stored, but " + content + " is");
            }
            stored++;
            deletions += content.isEmpty() ? 1 : 0;
        } else if (result.result().equals(false)) {
            conflicts++;
            if (!question.content.isEmpty()) {
                refused.add(question.content);
                if (known.containsValue(question.content)) {
                    throw new AssertionError(question.content + " was stored, and reported as refused");
                }
            }
        } else {
            reads++;
        }
    }

    /** Returns what has happened, and how often. */
    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        counts.put("stored", stored);
        counts.put("conflicts", conflicts);
        counts.put("deletions", deletions);
        counts.put("unknown", unknown);
        counts.put("reads", reads);
        counts.put("lost files", lostFiles);
        counts.put("restored copies", restored);
        counts.put(
                "old copies",
                nodes.stream().mapToInt(node -> node.registers.oldCopies()).sum());
        counts.put(
                "changed lists",
                nodes.stream().mapToInt(node -> node.registers.listChanges()).sum());
        return counts;
    }
}

package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.TestCluster.SnapshotJournal;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.site.SiteRequests;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two sites in one JVM, with their logs in files. The nodes of each site are its voters. */
public final class TwoSites implements AutoCloseable {
    public final List<String> home;
    public final List<String> second;
    final InMemoryNetwork network = new InMemoryNetwork(TestEnvironment.current());
    public final Map<String, Running> running = new ConcurrentHashMap<>();
    Consumer<HaNode.Builder> settings = builder -> {};

    /** Groups that each node joins besides the usual one. */
    public List<GroupId> moreGroups = List.of();
    /** If it is set, the first site uses it instead of voters. */
    public InMemoryConfigurationStore homeStore;

    private final Path directory;

    public TwoSites(Path directory, int nodesOfEach) {
        this.directory = directory;
        home = List.of("a1", "a2", "a3").subList(0, nodesOfEach);
        second = List.of("b1", "b2", "b3").subList(0, nodesOfEach);
    }

    private static int port(String id) {
        return 100 * id.charAt(0) + id.charAt(1);
    }

    private static String list(List<String> site) {
        return site.stream().map(id -> id + "=memory:" + port(id)).collect(Collectors.joining(","));
    }

    public Path directoryOf(String id) {
        return directory.resolve(id).resolve(GROUP.value());
    }

    /** Starts the nodes, and then lets them join, as processes do that start at the same time. */
    public void start(List<String> ids) {
        for (HaNode node : ids.stream().map(this::node).toList()) {
            SnapshotJournal journal = new SnapshotJournal();
            running.put(
                    node.id().value(),
                    new Running(node, node.join(GROUP, journal), journal, new CopyOnWriteArrayList<>()));
            moreGroups.forEach(group -> node.join(group, new SnapshotJournal()));
        }
    }

    private HaNode node(String id) {
        boolean isSecond = second.contains(id);
        HaNode.Builder builder = HaNode.builder(NodeId.of(id))
                .otherSite(list(isSecond ? home : second))
                .secondSite(isSecond)
                .transport(network.transportAt(port(id)))
                .commandTimeout(Duration.ofSeconds(15))
                .sessionTimeout(Duration.ofMinutes(2))
                .dataDirectory(directory.resolve(id));
        if (homeStore == null || isSecond) {
            builder.voters(list(isSecond ? second : home));
        } else {
            builder.configurationStore(homeStore.connect());
        }
        settings.accept(builder);
        return builder.start();
    }

    /** Starts both sites, and waits until all replicas have caught up. */
    public void startBoth() throws Exception {
        start(second);
        start(home);
        awaitReady(home);
        awaitReady(second);
    }

    public void awaitReady(List<String> ids) throws Exception {
        for (String id : ids) {
            HaNode node = running.get(id).node();
            for (GroupId group : node.groups()) {
                node.log(group)
                        .orElseThrow()
                        .awaitInSync(Duration.ofSeconds(60))
                        .get(70, TimeUnit.SECONDS);
            }
        }
    }

    public void crash(List<String> ids) {
        ids.forEach(id -> TestNodes.crash(running.remove(id).node()));
    }

    void cutLink() {
        home.forEach(a -> second.forEach(b -> network.cut(NodeId.of(a), NodeId.of(b))));
    }

    void deleteData(String id) throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve(id))) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Lets a first site of one node begin again empty, without the other one, and then connects both. */
    void replaceHistoryAtHome() throws Exception {
        cutLink();
        crash(home);
        deleteData("a1");
        try (HaNode alone = HaNode.builder(NodeId.of("a1"))
                .voters(list(home))
                .transport(network.transportAt(port("a1")))
                .dataDirectory(directory.resolve("a1"))
                .start()) {
            ReplicatedLog log = alone.join(GROUP, new SnapshotJournal());
            for (String command : List.of("other", "history")) { // the same indexes and epochs as before
                log.submit(bytes(command)).get();
            }
        }
        start(home);
        network.heal();
    }

    SiteStatus status(String id) {
        return running.get(id).node().siteStatus(GROUP).orElseThrow();
    }

    public void awaitState(List<String> ids, State state) throws InterruptedException {
        for (String id : ids) {
            Await.until(id + " " + state, () -> status(id).state() == state);
        }
    }

    String leader(List<String> site) throws InterruptedException {
        String[] found = new String[1];
        Await.until("one of " + site + " leads", () -> site.stream()
                .filter(id -> running.containsKey(id)
                        && running.get(id).log().status().role() == Role.LEADER)
                .peek(id -> found[0] = id)
                .findAny()
                .isPresent());
        return found[0];
    }

    public void write(String id, String command) throws Exception {
        running.get(id).log().submit(bytes(command)).get(30, TimeUnit.SECONDS);
    }

    /** Returns the commands that a node has applied, after a linearizable read. */
    public List<String> read(String id) throws Exception {
        Running node = running.get(id);
        return node.log()
                .read(Consistency.LINEARIZABLE, () -> List.copyOf(node.journal().commands))
                .get(30, TimeUnit.SECONDS);
    }

    /** Makes a request as {@code ha-admin site} does. */
    public Map<String, Object> ask(String id, String request) throws Exception {
        return ask(id, GROUP, request);
    }

    public Map<String, Object> ask(String id, GroupId group, String request) throws Exception {
        NodeRuntime node = running.get(id).node().internals().runtime();
        return SiteRequests.done(group, node.replica(group).site(), node.siteStart(), request)
                .get(30, TimeUnit.SECONDS);
    }

    /** Repeats a request while it is refused, which changes nothing. */
    public Map<String, Object> retryUntilAccepted(List<String> site, boolean onLeader, String request)
            throws Exception {
        AtomicReference<Map<String, Object>> answer = new AtomicReference<>();
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        Await.until(() -> "'" + request + "' is accepted; last refusal: " + refusal.get(), () -> {
            try {
                answer.set(ask(onLeader ? leader(site) : site.get(0), request));
                return true;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof IllegalArgumentException)) {
                    throw e;
                }
                refusal.set(e.getCause());
                return false;
            }
        });
        return answer.get();
    }

    /** Takes the group over as soon as that is allowed, and returns what was shown. */
    public Map<String, Object> takeOver(List<String> site) throws Exception {
        Map<String, Object> plan = retryUntilAccepted(site, false, "plan");
        retryUntilAccepted(site, false, "take-over " + plan.get("lastIndex"));
        awaitState(site, State.LEADS);
        return plan;
    }

    @Override
    public void close() {
        crash(List.copyOf(running.keySet()));
        network.close();
        if (homeStore != null) {
            homeStore.close();
        }
    }
}

package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.continuity.Profile;
import dev.handover.guard.Guard;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Nodes in this process whose groups count commands, with any store. They are simulated in a simulated test. */
final class AdminCluster implements AutoCloseable {
    static final String SECRET =
            Base64.getEncoder().encodeToString("k".repeat(32).getBytes(US_ASCII));
    static final String KEY = "first:" + SECRET;
    static final Duration LONG = Duration.ofSeconds(90);

    /** The name of the cluster in a database. */
    static final String NAME = "shop";

    /** Whether the groups fail at an empty command. */
    volatile boolean failsOnEmpty;

    private final Path directory;
    private final List<GroupId> groups;
    private final Map<String, HaNode> nodes = new TreeMap<>();
    private final Map<String, OpsModel> models = new TreeMap<>();
    private final AtomicLong aheadMillis = new AtomicLong();
    private List<String> store = List.of();
    private Consumer<HaNode.Builder> settings = builder -> {};
    private boolean archived;
    private boolean planned;
    private int places;

    AdminCluster(Path directory, String... groups) {
        this.directory = directory;
        this.groups = Stream.of(groups).map(GroupId::of).toList();
    }

    /** Returns a cluster with all that a plan describes. Its directories have names that a shell would obey. */
    static AdminCluster planned(Path directory, List<String> store, boolean archived, String... groups)
            throws IOException {
        AdminCluster cluster = new AdminCluster(directory, groups);
        cluster.planned = true;
        return cluster.withStore(store)
                .withArchive(archived)
                .withFailureTimeout(Duration.ofSeconds(10)) // no failover on a busy machine
                .with(builder -> builder.commandTimeout(Duration.ofSeconds(60)));
    }

    /** Sets the store for later starts: the option of ha-admin that finds it, and its value. */
    AdminCluster withStore(List<String> option) {
        store = option;
        return this;
    }

    AdminCluster withArchive(boolean value) throws IOException {
        archived = value;
        Files.createDirectories(archive());
        return this;
    }

    /** Adds settings for all later starts. */
    AdminCluster with(Consumer<HaNode.Builder> more) {
        settings = settings.andThen(more);
        return this;
    }

    /** Makes this cluster one of two sites. */
    AdminCluster withOtherSite(String others, boolean second) {
        return with(builder -> builder.otherSite(others).secondSite(second));
    }

    /** Sets the time-out, which also decides how soon a restarted node is in sync again. */
    AdminCluster withFailureTimeout(Duration value) {
        return with(builder -> builder.failureTimeout(value));
    }

    Path data(String node) {
        return (planned ? directory.resolve("it's $HOME | `data` *") : directory).resolve(node);
    }

    Path archive() {
        return directory.resolve(planned ? "it's the backup" : "archive");
    }

    /** Returns a path that is not in use. */
    Path newPlace() {
        return directory.resolve("place-" + ++places);
    }

    Collection<HaNode> running() {
        return nodes.values();
    }

    OpsModel model(String name) {
        return models.get(name);
    }

    HaNode node(String name) {
        return nodes.get(name);
    }

    /** Starts the nodes in this order, and does not wait for their groups. */
    void start(String... names) throws IOException {
        for (String name : names) {
            HaNode.Builder builder = builder(name);
            HaNode node = run(name, () -> builder);
            if (planned) {
                models.put(name, OpsModel.of(node));
                node.continuity()
                        .dependencies()
                        .add(Guard.named("pay|<b>").critical().build(), "check*out*");
                if (groups.size() > 1 && node.voterStatus().isPresent()) {
                    node.leadership("nightly"); // a group without commands
                }
            }
            groups.forEach(group -> node.join(group, failing(counter())));
        }
    }

    private HaNode.Builder builder(String name) throws IOException {
        HaNode.Builder builder =
                switch (store.get(0)) {
                    case "--voters" -> TestNodes.voter(name, store.get(1), data(name));
                    case "--database" -> TestNodes.inDatabase(name, store.get(1), NAME, data(name));
                    default -> TestNodes.node(name, store.get(1), data(name));
                };
        if (archived) {
            builder.archive(ArchiveSettings.of(FileArchiveStore.open(archive()))
                    .withInterval(Duration.ofMillis(100))
                    .withKeys(planned ? ArchiveKeys.of(KEY) : ArchiveKeys.none()));
        }
        return builder;
    }

    private StateMachine failing(StateMachine machine) {
        return command -> {
            if (failsOnEmpty && command.payload().length == 0) {
                throw new IllegalStateException("the command is empty");
            }
            return machine.apply(command);
        };
    }

    /** Returns a state machine that answers each command with its number. */
    static StateMachine counter() {
        AtomicInteger count = new AtomicInteger();
        return command -> String.valueOf(count.incrementAndGet()).getBytes(US_ASCII);
    }

    /** Starts or restarts a node with its own settings, without joining a group. */
    HaNode run(String name, Supplier<HaNode.Builder> own) {
        stop(name);
        HaNode.Builder builder = own.get();
        settings.accept(builder);
        HaNode node = builder.start();
        nodes.put(name, node);
        return node;
    }

    /** Starts or restarts a node with its own settings, and waits until it is in sync. */
    HaNode startInSync(String name, Supplier<HaNode.Builder> own) throws Exception {
        HaNode node = run(name, own);
        join(node);
        return node;
    }

    void join(HaNode node) throws Exception {
        for (GroupId group : groups) {
            Await.get(node.join(group, counter()).awaitInSync(Await.LIMIT));
        }
    }

    /** Stops these nodes one after the other; all if none is named. */
    void stop(String... names) {
        for (String name : names.length == 0 ? List.copyOf(nodes.keySet()) : List.of(names)) {
            Optional.ofNullable(models.remove(name)).ifPresent(OpsModel::close);
            Optional.ofNullable(nodes.remove(name)).ifPresent(HaNode::close);
        }
    }

    /** Gives a node the clock that {@link #pass} moves. */
    HaNode.Builder byHand(HaNode.Builder builder) {
        return dev.handover.testkit.internal.memory.TestNodes.clock(
                builder, () -> TestEnvironment.current().currentTimeMillis() + aheadMillis.get());
    }

    void pass(Duration time) {
        aheadMillis.addAndGet(time.toMillis());
    }

    /** Gives a stopped node an empty disk, and returns the old one. */
    Path takeDisk(String node) throws IOException {
        Path old = Files.move(data(node), newPlace());
        Files.createDirectory(data(node));
        return old;
    }

    void putDisk(String node, Path disk) throws IOException {
        Files.move(data(node), newPlace());
        Files.move(disk, data(node));
    }

    Path snapshot(String node) throws IOException {
        return copy(data(node), newPlace());
    }

    static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }

    void loseDisk(String name) throws IOException {
        stop(name);
        delete(data(name));
    }

    static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    void awaitInSync() throws Exception {
        for (HaNode node : nodes.values()) {
            for (GroupId group : groups) {
                node.log(group).orElseThrow().awaitInSync(LONG).get();
            }
        }
    }

    /** Submits a command to each group, which must be its {@code expected}th, and waits until all copies have it. */
    void count(int expected) throws Exception {
        awaitInSync();
        for (GroupId group : groups) {
            ReplicatedLog log = nodes.values().iterator().next().log(group).orElseThrow();
            assertThat(new String(log.submit(new byte[1]).get(90, TimeUnit.SECONDS), US_ASCII))
                    .isEqualTo(String.valueOf(expected));
            long last = nodes.values().stream()
                    .mapToLong(node -> node.status(group).orElseThrow().commitIndex())
                    .max()
                    .orElseThrow();
            Await.until("all have it", () -> nodes.values().stream()
                    .allMatch(node -> node.status(group).orElseThrow().appliedIndex() >= last));
            Await.until(
                    "it is archived",
                    () -> !archived
                            || nodes.values().stream()
                                    .flatMap(node -> node.archiveStatus(group).stream())
                                    .anyMatch(status -> status.archivedIndex() >= last));
        }
    }

    /** Waits until something of each group with state is archived. An election has no archive. */
    void awaitArchive() throws Exception {
        for (GroupId group : groups) {
            Await.until(group + " is archived", () -> nodes.values().stream()
                    .flatMap(node -> node.archiveStatus(group).stream())
                    .anyMatch(status -> status.archivedIndex() > 0));
        }
    }

    /** Returns the plan, as soon as the running nodes have published everything. */
    String plan(String... options) throws Exception {
        nodes.values().forEach(node -> node.continuity().profiles().changed());
        Await.until("the profiles are published", () -> nodes.values().stream()
                .allMatch(node -> node.continuity().profiles().all().stream()
                                .filter(this::isComplete)
                                .count()
                        >= nodes.size()));
        Ran ran = admin("plan", options);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    private boolean isComplete(Profile profile) {
        return profile.groups().containsAll(groups)
                && profile.parts().toString().contains("check*out*");
    }

    Ran admin(String command, String... options) {
        return Ran.command("", command, store.toArray(String[]::new), options);
    }

    void awaitAllVoters() {
        Await.until("all voters vote", () -> nodes.values().stream()
                .map(node -> node.voterStatus().orElseThrow())
                .allMatch(status ->
                        status.voters().size() == 3 && status.missing().isEmpty()));
    }

    @Override
    public void close() {
        stop();
    }
}

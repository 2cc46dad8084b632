package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStores;
import dev.handover.coordination.VoterStatus;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;

/** The hosts of nodes a, b and c in this process, with any store. Their group counts commands. */
final class Hosts implements AutoCloseable {
    private static final GroupId GROUP = GroupId.of("g");
    private static final String CLUSTER = "shop";
    private static final Pattern COMMAND = Pattern.compile("run 'ha-admin (recover [^']+)' on each host");

    enum Kind {
        VOTERS,
        DATABASE,
        ZOOKEEPER
    }

    private final Path directory;
    private final boolean archived;
    private final String voters = TestNodes.voters("a", "b", "c");
    private final Map<String, HaNode> nodes = new TreeMap<>();
    private Kind store;
    private String url = newDatabase();
    private EmbeddedZooKeeper zooKeeper;
    private String advice = "";
    private int places;

    Hosts(Path directory, Kind store, boolean archived) throws Exception {
        this.directory = directory;
        this.store = store;
        this.archived = archived;
        Files.createDirectories(directory.resolve("archive"));
        if (store == Kind.ZOOKEEPER) {
            zooKeeper = TestNodes.startZooKeeper(newPlace());
        }
    }

    private static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    private Path newPlace() {
        return directory.resolve("place-" + ++places);
    }

    Path data(String node) {
        return directory.resolve(node);
    }

    /** Changes the setting of the nodes. */
    void use(Kind next) {
        store = next;
    }

    /** Starts the nodes in this order, and does not wait for the group. */
    void start(String... names) throws IOException {
        for (String name : names) {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(url);
            HaNode.Builder builder =
                    switch (store) {
                        case VOTERS -> TestNodes.voter(name, voters, data(name)).cluster(CLUSTER);
                        case ZOOKEEPER ->
                            TestNodes.node(name, zooKeeper.connectString(), data(name))
                                    .cluster(CLUSTER);
                        case DATABASE ->
                            HaNode.builder(NodeId.of(name))
                                    .database(source, CLUSTER)
                                    .transport(NettyTransport.listen("127.0.0.1", 0))
                                    .storage(new StorageOptions(1 << 20, 0))
                                    .dataDirectory(data(name));
                    };
            if (archived) {
                builder.archive(ArchiveSettings.of(ArchiveStores.open("file:" + directory.resolve("archive")))
                        .withInterval(Duration.ofMillis(100)));
            }
            HaNode node = builder.start();
            nodes.put(name, node);
            AtomicInteger count = new AtomicInteger();
            node.join(GROUP, command -> String.valueOf(count.incrementAndGet()).getBytes(US_ASCII));
        }
    }

    /** Stops these nodes one after the other; all if none is named. */
    void stop(String... names) {
        for (String name : names.length == 0 ? List.copyOf(nodes.keySet()) : List.of(names)) {
            nodes.remove(name).close();
        }
    }

    /** Submits a command, which must be the group's {@code expected}th, and waits until all copies have it. */
    void count(int expected) throws Exception {
        for (HaNode node : nodes.values()) {
            node.log(GROUP).orElseThrow().awaitInSync(PlannedCluster.LONG).get();
        }
        ReplicatedLog log = nodes.values().iterator().next().log(GROUP).orElseThrow();
        assertThat(new String(Await.get(log.submit(new byte[1])), US_ASCII)).isEqualTo(String.valueOf(expected));
        long last = statuses().mapToLong(GroupStatus::commitIndex).max().orElseThrow();
        Await.until("all have it", () -> statuses().allMatch(status -> status.appliedIndex() >= last));
        Await.until(
                "it is archived",
                () -> !archived
                        || nodes.values().stream()
                                .flatMap(node -> node.archiveStatus(GROUP).stream())
                                .anyMatch(status -> status.archivedIndex() >= last));
    }

    private Stream<GroupStatus> statuses() {
        return nodes.values().stream().map(node -> node.status(GROUP).orElseThrow());
    }

    long epoch() {
        return statuses().mapToLong(GroupStatus::epoch).max().orElseThrow();
    }

    void awaitAllVoters() {
        Await.until("all voters vote", () -> nodes.values().stream()
                .map(node -> node.voterStatus().orElseThrow())
                .allMatch(status ->
                        status.voters().size() == 3 && status.missing().isEmpty()));
    }

    // ---- disasters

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

    void loseStore() throws Exception {
        switch (store) {
            case DATABASE -> url = newDatabase();
            case VOTERS -> {
                for (String node : List.of("a", "b", "c")) {
                    PlannedCluster.delete(data(node).resolve("_voter"));
                }
            }
            case ZOOKEEPER -> {
                zooKeeper.close();
                zooKeeper = TestNodes.startZooKeeper(newPlace());
            }
        }
    }

    // ---- the operator

    /** Waits until a message of one of these nodes has this text, and returns their messages. */
    String awaitMessage(String text, String... names) {
        return Await.value(
                "a message with " + text,
                () -> Stream.of(names)
                        .map(nodes::get)
                        .map(node -> node.status(GROUP).orElseThrow().fault() + " "
                                + node.voterStatus().map(VoterStatus::problem).orElse(""))
                        .collect(Collectors.joining("\n")),
                messages -> messages.contains(text));
    }

    /** Returns the command that a message of one of these nodes names. */
    List<String> advisedCommand(String... names) {
        advice = awaitMessage("run 'ha-admin recover ", names);
        Matcher command = COMMAND.matcher(advice);
        assertThat(command.find()).as(advice).isTrue();
        // No message has the URL of a database, because it can contain a password.
        return Stream.of(command.group(1).split(" ", -1))
                .map(word -> word.equals("JDBC_URL") ? url : word)
                .toList();
    }

    /** Returns the messages in which the last command was found. */
    String advice() {
        return advice;
    }

    /** Returns a command for node a, as the manual has it. */
    List<String> command(String... name) throws IOException {
        if (store == Kind.VOTERS && name[0].equals("recover")) {
            String[] words = PageCommand.of("operations/disks.md", "recover a=")
                    .local("a=/var/lib/orders", "a=" + data("a"), "a=host1:7101,b=host2:7101,c=host3:7101", voters);
            return Stream.concat(Stream.of(words), Stream.of("--node-cluster", CLUSTER))
                    .collect(Collectors.toCollection(ArrayList::new));
        }
        List<String> command = new ArrayList<>(List.of(name));
        command.addAll(List.of("a=" + data("a"), "--node-cluster", CLUSTER));
        command.addAll(options(store));
        return command;
    }

    List<String> options(Kind kind) {
        return switch (kind) {
            case VOTERS -> List.of("--voters", voters);
            case DATABASE -> List.of("--database", url);
            case ZOOKEEPER -> List.of("--zookeeper", zooKeeper.connectString());
        };
    }

    Ran type(String input, List<String> command, String... more) {
        return Ran.command(
                input, Stream.concat(command.stream(), Stream.of(more)).toArray(String[]::new));
    }

    /** Types the command on each host, with its node and directory, and answers 'yes' if it asks. */
    List<Ran> typeOnEach(List<String> names, List<String> command) throws Exception {
        return typeOnEach(names, name -> command);
    }

    List<Ran> typeOnEach(List<String> names, Function<String, List<String>> commands) throws Exception {
        List<FutureTask<Ran>> runs = new ArrayList<>();
        for (String name : names) {
            List<String> own = commands.apply(name).stream()
                    .map(word -> word.matches("[abc]=/.*") ? name + "=" + data(name) : word)
                    .toList();
            FutureTask<Ran> run = new FutureTask<>(() -> type("yes\n", own, "--wait", "60"));
            runs.add(run);
            new Thread(run, "host of " + name).start();
        }
        List<Ran> results = new ArrayList<>();
        for (FutureTask<Ran> run : runs) {
            results.add(run.get(2, TimeUnit.MINUTES));
        }
        return results;
    }

    @Override
    public void close() {
        stop();
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }
}

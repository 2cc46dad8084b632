package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestThread;
import dev.handover.coordination.VoterStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each disaster with each store. The operator types the commands that the messages name, on each host. */
@Timeout(300)
abstract class RecoveryContract {
    static final List<String> ALL = List.of("a", "b", "c");

    private static final GroupId GROUP = GroupId.of("g");
    private static final Pattern COMMAND = Pattern.compile("run 'ha-admin (recover [^']+)' on each host");

    enum Kind {
        VOTERS,
        DATABASE,
        ZOOKEEPER
    }

    private final String voters = TestNodes.voters("a", "b", "c");
    private String url = newDatabase();
    private TestZooKeeper zooKeeper;
    private AdminCluster cluster;
    private Kind inUse;
    private String advice = "";

    abstract Path directory();

    @AfterEach
    void stop() {
        Optional.ofNullable(cluster).ifPresent(AdminCluster::close);
        Optional.ofNullable(zooKeeper).ifPresent(TestZooKeeper::close);
    }

    AdminCluster started(Kind store, boolean archived) throws Exception {
        return started(store, archived, List.of(GROUP.value()));
    }

    AdminCluster started(Kind store, boolean archived, List<String> groups) throws Exception {
        cluster = new AdminCluster(directory(), groups.toArray(String[]::new))
                .withArchive(archived)
                .with(builder -> builder.cluster(AdminCluster.NAME));
        if (store == Kind.ZOOKEEPER) {
            zooKeeper = TestZooKeeper.start(cluster.newPlace());
        }
        use(store);
        cluster.start("a", "b", "c");
        cluster.count(1);
        return cluster;
    }

    static void assertDone(List<Ran> runs) {
        assertThat(runs).allSatisfy(ran -> {
            assertThat(ran.code()).as(ran.err()).isZero();
            assertThat(ran.out()).contains("Done", "Start all nodes");
        });
    }

    static void assertRefused(Ran ran, String... texts) {
        assertThat(ran.code()).as(ran.err()).isEqualTo(Admin.REFUSED);
        assertThat(ran.err()).contains(texts);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRecoverFromTheLossOfAllDisks(Kind store) throws Exception {
        try (AdminCluster hosts = started(store, true)) {
            hosts.stop();
            for (String node : ALL) {
                hosts.takeDisk(node);
            }
            hosts.start("a", "b", "c");
            List<String> command = advisedCommand("a", "b", "c");
            hosts.stop();

            List<Ran> runs = typeOnEach(ALL, command);
            assertDone(runs);
            assertThat(runs.get(0).err()).contains("Group g continues from the archive");
            hosts.start("c", "b", "a");
            hosts.count(2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRecoverFromSnapshotsOfDifferentMoments(Kind store) throws Exception {
        try (AdminCluster hosts = started(store, false)) {
            Map<String, Path> snapshots = new TreeMap<>();
            int count = 1;
            for (String node : List.of("a", "c", "b")) {
                hosts.stop(node);
                snapshots.put(node, hosts.snapshot(node));
                hosts.start(node);
                hosts.count(++count);
            }
            long epoch = epoch();
            hosts.stop();
            for (String node : ALL) {
                hosts.putDisk(node, snapshots.get(node));
            }
            List<String> command = command("recover");
            if (store != Kind.VOTERS) { // rolled back voters can agree with each other, and then have no message
                hosts.start("a", "b", "c");
                command = advisedCommand("a", "b", "c");
                hosts.stop();
            }

            List<Ran> runs = typeOnEach(ALL, command);
            assertDone(runs);
            assertThat(runs.get(0).err())
                    .contains("continues from node b", "loses no more than node c", "other copies are moved");
            hosts.start("a", "c", "b");
            hosts.count(4);
            assertThat(epoch()).isGreaterThan(epoch);
            assertThat(hosts.data("a").resolve("g/left-1/why.txt")).content().contains("ha-admin recover");
            assertThat(Ran.command("", "log", "lost", hosts.data("a").toString())
                            .err())
                    .contains("has replaced the history")
                    .doesNotContain("log lost");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRecoverFromALostStore(Kind store) throws Exception {
        try (AdminCluster hosts = started(store, false)) {
            hosts.stop("a");
            hosts.count(2);
            hosts.stop();
            loseStore();
            hosts.start("a", "b", "c");
            List<String> command = new ArrayList<>(advisedCommand("a"));
            hosts.stop();
            if (store != Kind.VOTERS) {
                assertThat(advice()).contains("add --nodes with the ids of all nodes");
                assertRefused(type("", command), "--nodes a,b,c");
                command.addAll(List.of("--nodes", "a,b,c"));
            }

            assertDone(typeOnEach(ALL, command));
            hosts.start("a", "c", "b");
            hosts.count(3);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"VOTERS", "DATABASE"})
    void shouldRefuseAClusterThatRunsOrNeedsNoRecovery(Kind store) throws Exception {
        try (AdminCluster hosts = started(store, false)) {
            List<String> command = command("recover");
            assertRefused(type("", command, "--yes"), "node a runs", "The cluster works");
            hosts.stop("a");
            hosts.count(2);
            assertRefused(type("", command, "--yes", "--lost", "b,c"), "node b runs at", "needs all nodes stopped");
            hosts.stop();
            String[] others = {hosts.data("b").toString(), hosts.data("c").toString()};
            assertRefused(type("", command, others), "there is nothing to recover", "--rolled-back");
            Ran dry = type("", command, others[0], others[1], "--rolled-back", "--dry-run", "--json");
            assertThat(dry.json().toString()).contains("lostEntriesAtLeast=0", "Nothing was changed");
            hosts.start("a", "b", "c");
            hosts.count(3);
            assertThat(epoch()).isLessThan(100);
        }
    }

    @Test
    void shouldMoveBetweenAllStores() throws Exception {
        try (AdminCluster hosts = started(Kind.ZOOKEEPER, false)) {
            int count = 1;
            for (Kind to : List.of(Kind.VOTERS, Kind.DATABASE, Kind.VOTERS, Kind.ZOOKEEPER)) {
                hosts.stop();
                List<String> command = command("store", "move");
                command.addAll(options(to));
                command.addAll(List.of("--to", to.name().toLowerCase(Locale.ROOT)));
                assertDone(typeOnEach(ALL, command));
                use(to);
                hosts.start("c", "a", "b");
                hosts.count(++count);
            }
            hosts.stop();
            use(Kind.VOTERS);
            hosts.start("a", "b", "c");
            awaitMessage("This group was moved to ZooKeeper", "a");
        }
    }

    private void use(Kind store) {
        inUse = store;
        cluster.withStore(options(store));
    }

    long epoch() {
        return cluster.running().stream()
                .mapToLong(node -> node.status(GROUP).orElseThrow().epoch())
                .max()
                .orElseThrow();
    }

    private static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    void loseStore() throws Exception {
        switch (inUse) {
            case DATABASE -> url = newDatabase();
            case VOTERS -> {
                for (String node : List.of("a", "b", "c")) {
                    AdminCluster.delete(cluster.data(node).resolve("_voter"));
                }
            }
            case ZOOKEEPER -> {
                zooKeeper.close();
                zooKeeper = TestZooKeeper.start(cluster.newPlace());
            }
        }
        use(inUse);
    }

    /** Waits until a message of one of these nodes has this text, and returns their messages. */
    String awaitMessage(String text, String... names) {
        return Await.value(
                "a message with " + text,
                () -> Stream.of(names)
                        .map(cluster::node)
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
        if (inUse == Kind.VOTERS && name[0].equals("recover")) {
            String[] words = PageCommand.of("operations/disks.md", "recover a=")
                    .local(
                            "a=/var/lib/orders",
                            "a=" + cluster.data("a"),
                            "a=host1:7101,b=host2:7101,c=host3:7101",
                            voters);
            return Stream.concat(Stream.of(words), Stream.of("--node-cluster", AdminCluster.NAME))
                    .collect(Collectors.toCollection(ArrayList::new));
        }
        List<String> command = new ArrayList<>(List.of(name));
        command.addAll(List.of("a=" + cluster.data("a"), "--node-cluster", AdminCluster.NAME));
        command.addAll(options(inUse));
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
        List<TestThread<Ran>> runs = new ArrayList<>();
        for (String name : names) {
            List<String> own = commands.apply(name).stream()
                    .map(word -> word.matches("[abc]=/.*") ? name + "=" + cluster.data(name) : word)
                    .toList();
            runs.add(TestThread.call(() -> type("yes\n", own, "--wait", "60")));
        }
        List<Ran> results = new ArrayList<>();
        for (TestThread<Ran> run : runs) {
            results.add(run.result().get(2, TimeUnit.MINUTES));
        }
        return results;
    }
}

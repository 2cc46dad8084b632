package dev.handover.netty;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.admin.VoterClient;
import dev.handover.replication.storage.StorageOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A voter without an application, beside nodes that serve, on the loopback interface. */
@Timeout(180)
class WitnessTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final Map<String, HaNode> nodes = new TreeMap<>();

    @AfterEach
    void close() {
        nodes.values().forEach(HaNode::close);
    }

    /** Returns a list of voters on free ports. */
    private static String voters(String... names) {
        return Stream.of(names)
                .map(name -> name + "=127.0.0.1:" + FreePort.next())
                .collect(Collectors.joining(","));
    }

    private static int port(String voters, String name) {
        for (String voter : voters.split(",", -1)) {
            if (voter.startsWith(name + "=")) {
                return Integer.parseInt(voter.substring(voter.lastIndexOf(':') + 1));
            }
        }
        throw new AssertionError(name + " is not in " + voters);
    }

    /** Starts an application that counts its commands. */
    private ReplicatedLog application(String name, String voters) {
        HaNode node = HaNode.builder(NodeId.of(name))
                .voters(voters)
                .transport(NettyTransport.listen("127.0.0.1", port(voters, name)))
                .dataDirectory(directory.resolve(name))
                .storage(new StorageOptions(64 << 10, 0))
                .start();
        nodes.put(name, node);
        AtomicLong count = new AtomicLong();
        return node.join(
                GROUP, command -> String.valueOf(count.incrementAndGet()).getBytes(US_ASCII));
    }

    private HaNode witness(String name, String voters, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                name,
                "0.0.0.0:" + port(voters, name),
                voters,
                directory.resolve(name).toString()));
        arguments.addAll(List.of(more));
        HaNode witness = Witness.start(WitnessOptions.parse(arguments));
        nodes.put(name, witness);
        return witness;
    }

    /** Submits until it succeeds: a leader may have to be elected first. */
    private static String submit(ReplicatedLog log) throws Exception {
        log.awaitLeader(LONG).get(60, TimeUnit.SECONDS);
        return new String(log.submit(new byte[1]).get(20, TimeUnit.SECONDS), US_ASCII);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldBeTheThirdVoterOfAPairInAProcessOfItsOwn() throws Exception {
        String voters = voters("a", "b", "w");
        try (Child witness = Program.java(Witness.class, "-Xmx64m")
                .with(
                        "w",
                        "0.0.0.0:" + port(voters, "w"),
                        voters,
                        directory.resolve("w").toString())
                .start()) {
            ReplicatedLog a = application("a", voters);
            ReplicatedLog b = application("b", voters);
            assertThat(submit(a)).isEqualTo("1");
            b.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
            assertThat(witness.awaitLine("its state", line -> line.startsWith("w votes")))
                    .isEqualTo("w votes, voters [a, b, w]");
            nodes.remove("a").close();
            assertThat(submit(b)).as("b and the witness decide").isEqualTo("2");
            Await.until(
                    "b alone is in sync",
                    () -> b.status().configuration().inSync().size() == 1);
            witness.terminate();
            assertThat(witness.awaitExit()).isZero();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldVoteInPlaceOfAStoppedApplicationAndLeaveItsData() throws Exception {
        String voters = voters("a", "b", "c");
        ReplicatedLog a = application("a", voters);
        ReplicatedLog b = application("b", voters);
        ReplicatedLog c = application("c", voters); // the first start needs all voters
        b.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        c.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        assertThat(submit(a)).isEqualTo("1");
        nodes.remove("a").close();
        nodes.remove("b").close();
        HaNode last = nodes.get("c");
        Await.until(
                "c alone cannot decide", () -> !last.voterStatus().orElseThrow().canDecide());

        HaNode witness = witness("a", voters);
        Await.until(
                "c and the witness can", () -> last.voterStatus().orElseThrow().canDecide());
        assertThat(submit(c)).isEqualTo("2");
        assertThat(witness.groups()).isEmpty();
        assertThatThrownBy(() -> application("a", voters))
                .as("the application cannot run beside its witness")
                .hasMessageContaining(directory.resolve("a").toString());
        nodes.remove("c").close();
        witness("b", voters);
        try (ConfigurationStore store =
                VoterClient.connect(NettyTransport.listen("127.0.0.1", 0), "default", voters, LONG)) {
            assertThat(store.groups().get(20, TimeUnit.SECONDS))
                    .as("while no application runs")
                    .containsExactly(GROUP);
        }
        nodes.remove("a").close();
        nodes.remove("b").close();

        application("c", voters);
        assertThat(submit(application("a", voters))).as("its data is there").isEqualTo("3");
    }

    /** A voter's file was lost, or the groups were kept in ZooKeeper before. */
    @Test
    void shouldFoundNoVotersWhereGroupsHaveDataUnlessTold() throws Exception {
        String voters = voters("a");
        application("a", voters).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        nodes.remove("a").close();
        Path file = directory.resolve("a").resolve("_voter");
        Files.move(file, directory.resolve("lost"));

        HaNode waiting = witness("a", voters);
        Await.until("a says why it does not vote", () -> waiting.voterStatus()
                .orElseThrow()
                .problem()
                .contains("voter a: has data of groups, but no voter's file"));
        nodes.remove("a").close();

        HaNode founding = witness("a", voters, "--new-store");
        Await.until(
                "a votes", () -> founding.voterStatus().orElseThrow().missing().isEmpty());
        assertThat(founding.records().read("any").get(20, TimeUnit.SECONDS)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            w 0.0.0.0:7101 a=h:1,b=h:2,w=h:3             | expected NODE HOST:PORT VOTERS DIRECTORY
            w 7101 a=h:1,b=h:2,w=h:3 data                | '7101' is not HOST:PORT
            x 0.0.0.0:7101 a=h:1,b=h:2,w=h:3 data        | node x is none of the voters 'a=h:1,b=h:2,w=h:3'
            w 0.0.0.0:7101 a=h:1,w=h:3 data              | are 2 nodes; name 1, 3 or 5
            w 0.0.0.0:7101 self data                     | node w is none of the voters 'self'
            w 0.0.0.0:7101 w=h:3 data --colour           | unknown option '--colour'
            w 0.0.0.0:7101 w=h:3 data --cluster          | --cluster has no value
            w 0.0.0.0:7101 w=h:3 data --tls-key w.key    | --tls-certificate is missing
            """)
    void shouldNameTheWrongArgument(String arguments, String message) {
        assertThatThrownBy(() -> WitnessOptions.parse(List.of(arguments.split(" +", -1))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}

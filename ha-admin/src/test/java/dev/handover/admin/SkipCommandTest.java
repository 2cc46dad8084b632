package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.Latch;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator brings a group back that stops at one command. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class SkipCommandTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private TestZooKeeper zooKeeper;
    private final Map<String, HaNode> nodes = new LinkedHashMap<>();
    private final Map<String, ReplicatedLog> logs = new LinkedHashMap<>();

    @BeforeEach
    void start() throws Exception {
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
        for (String name : new String[] {"a", "b"}) {
            start(name);
            logs.get(name).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        }
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(HaNode::close);
        zooKeeper.close();
    }

    private void start(String name) {
        start(name, SkipCommandTest::doubled);
    }

    private static byte[] doubled(Command command) {
        return bytes(String.valueOf(2 * Integer.parseInt(new String(command.payload(), StandardCharsets.UTF_8))));
    }

    private void start(String name, StateMachine machine) {
        HaNode node = TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .commandTimeout(Duration.ofSeconds(30))
                .start();
        nodes.put(name, node);
        logs.put(name, node.join(GROUP, machine));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private Ran skip(String typed, long index) throws IOException {
        String[] words = PageCommand.all("operations/runbook.md").stream()
                .filter(command -> command.line().matches("log skip .* 8"))
                .findFirst()
                .orElseThrow()
                .local("G", "g", "8", String.valueOf(index));
        return Ran.with(Map.of("HA_ADMIN_ZOOKEEPER", zooKeeper.connectString()), typed, words);
    }

    @Test
    void shouldSkipTheEntryThatTheLastOfThreeHasNotReached() throws Exception {
        Latch reached = new Latch();
        start("c", command -> {
            reached.pass();
            return doubled(command);
        });
        try {
            assertThat(logs.get("c")
                            .awaitInSync(LONG)
                            .get(60, TimeUnit.SECONDS)
                            .configuration()
                            .spare())
                    .isEqualTo(1);
            logs.get("a").submit(bytes("zwei"));
            Await.until("both stop", () -> Stream.of("a", "b")
                    .allMatch(name -> logs.get(name).status().role() == Role.FAULTED));
            Matcher index = Pattern.compile("--index (\\d+)")
                    .matcher(String.valueOf(logs.get("a").status().fault()));
            assertThat(index.find()).isTrue();

            Ran done = skip("g", Long.parseLong(index.group(1)));

            assertThat(done.code()).as(done.err()).isEqualTo(Admin.OK);
        } finally {
            reached.open();
        }
    }

    @Test
    void shouldSkipTheEntryAtWhichAllStopAndNoOther() throws Exception {
        assertThat(logs.get("b").submit(bytes("21")).get(30, TimeUnit.SECONDS)).isEqualTo(bytes("42"));
        Ran applied = skip("g", 2);
        assertThat(applied.code()).isEqualTo(Admin.REFUSED);
        assertThat(applied.err()).contains("has not stopped at index 2", "Nothing was changed");

        assertThatThrownBy(() -> logs.get("b").submit(bytes("zwei")).get(40, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class);
        Await.until("both stop", () -> logs.values().stream()
                .allMatch(log -> log.status().role() == Role.FAULTED));
        Matcher index = Pattern.compile("ha-admin (log skip --group g --index (\\d+) --zookeeper \\S+)")
                .matcher(String.valueOf(logs.get("a").status().fault()));
        assertThat(index.find()).isTrue();
        long poison = Long.parseLong(index.group(2));

        Ran unconfirmed = skip("yes", poison);
        assertThat(unconfirmed.code()).isEqualTo(Admin.REFUSED);
        assertThat(unconfirmed.err()).contains("'yes' is not the group's name");
        Ran done = Ran.command("g\n", index.group(1).split(" ", -1));
        assertThat(done.err()).contains("Restart all nodes of the group");
        assertThat(done.code()).isEqualTo(Admin.OK);
        assertThat(done.out()).contains("skipped entry at index " + poison);

        nodes.values().forEach(HaNode::close);
        start("a");
        start("b");
        for (ReplicatedLog log : logs.values()) {
            log.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
            assertThat(log.submit(bytes("4")).get(30, TimeUnit.SECONDS)).isEqualTo(bytes("8"));
        }
        Ran status = Ran.command("", "status", "--zookeeper", zooKeeper.connectString());
        assertThat(status.out()).contains("skipped: [" + poison + "@");

        nodes.get("b").close();
        String log = directory.resolve("b").resolve("g").toString();
        assertThat(Ran.command("", "log", "dump", log, "--zookeeper", zooKeeper.connectString())
                        .out()
                        .lines()
                        .filter(line -> line.contains("skipped: true")))
                .singleElement()
                .asString()
                .startsWith("index: " + poison + ",");
    }
}

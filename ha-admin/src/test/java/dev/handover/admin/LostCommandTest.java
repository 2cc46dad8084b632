package dev.handover.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A site takes over while the other one has commands of its own, which are then read there. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class LostCommandTest {
    private static final GroupId ORDERS = GroupId.of("orders");

    private final Path directory = SimulatedTests.directory();

    private final String[] sites = TestNodes.voters("a", "b").split(",", -1);

    private HaNode start(String name) {
        int own = name.equals("a") ? 0 : 1;
        return TestNodes.voter(name, sites[own], directory.resolve(name))
                .otherSite(sites[1 - own])
                .secondSite(own == 1)
                .start();
    }

    private static ReplicatedLog orders(HaNode node) {
        return node.join(ORDERS, command -> new byte[0]);
    }

    private static Ran run(String line) {
        return Ran.command("", line.split(" ", -1));
    }

    private static String ofManual(int number, Path data) throws IOException {
        return ProjectFiles.page("operations/second-site.md")
                .lines()
                .filter(line -> line.startsWith("    ha-admin log lost"))
                .map(line -> line.substring("    ha-admin ".length()).replace("/var/lib/orders", data.toString()))
                .toList()
                .get(number);
    }

    private void loseCommands() throws Exception {
        try (HaNode a = start("a")) {
            SharedState shared;
            ReplicatedLog orders;
            try (HaNode b = start("b")) {
                StateMachine machine = SharedState.stateMachine();
                SharedState copy = SharedState.of(b.join(GroupId.of("shared"), machine), machine);
                ReplicatedLog ordersCopy = orders(b);
                shared = SharedState.join(a);
                orders = orders(a);
                Await.get(orders.awaitLeader(Await.LIMIT));
                Await.get(orders.submit("kept".getBytes(UTF_8)));
                shared.map("prices").put("tea", "kept");
                Await.despiteExceptions(
                        "b has a copy",
                        () -> "kept".equals(copy.map("prices").get("tea"))
                                && ordersCopy.status().commitIndex()
                                        == orders.status().commitIndex());
            }
            shared.map("prices").put("green tea", "3.20\n", Duration.ofMinutes(1));
            shared.counter("invoices").add(2);
            Await.get(orders.submit("ship 42\u001b\0".getBytes(UTF_8)));
            Await.get(orders.submit(new byte[] {(byte) 0xff}));
        }
    }

    @Test
    void shouldShowAndSearchOnlyWhatIsLost() throws Exception {
        loseCommands();
        Path data = directory.resolve("a");
        assertThat(run("log lost " + data).err()).contains("has no log that was set aside");

        try (HaNode b = start("b")) {
            b.join(GroupId.of("shared"), SharedState.stateMachine());
            orders(b);
            String takeOver = "site take-over --confirm take-over --address 127.0.0.1:"
                    + b.address().getPort();
            Await.value("b takes over", () -> run(takeOver), ran -> ran.code() == Admin.OK);
            try (HaNode a = start("a")) {
                SharedState.join(a);
                orders(a);
                assertThat(Files.readString(data.resolve("orders/left-1/why.txt")))
                        .contains("'ha-admin log lost DIRECTORY'");

                Ran lost = run(ofManual(0, data));

                assertThat(lost.code()).as(lost.err()).isEqualTo(Admin.OK);
                assertThat(lost.out().lines().map(line -> line.split(" ", 3)[2]))
                        .containsExactly(
                                "ship 42\\x1b\\x00",
                                "\\xff",
                                "put prices \"green tea\" for 60000 ms = 3.20\\n",
                                "add invoices 2");
            }
        }
        assertThat(run(ofManual(1, data)).out().lines()).hasSize(1);
        List<String> dump =
                run("log dump " + data + "/orders/left-1").out().lines().toList();
        assertThat(dump).filteredOn(line -> line.contains("COMMAND")).hasSize(3);
        assertThat(dump).last().asString().contains("OUTCOMES");
        assertThat((List<?>) run("log lost " + data + " --search \\xff --json")
                        .json()
                        .get("entries"))
                .singleElement()
                .asString()
                .contains("hex=ff");
        assertThat(run("log dump " + data + "/shared/left-1 --search kept")
                        .out()
                        .lines())
                .singleElement()
                .asString()
                .endsWith("text: put prices tea = kept");
    }
}

package dev.handover.takeover.bluegreen;

import static dev.handover.replication.VotingNodes.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestThread;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.HaNode;
import dev.handover.replication.MailMachine;
import dev.handover.replication.Recipient;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.VotingNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both versions of a service have the outbox, and only the live one delivers it. */
@Timeout(120)
@Simulated
class OutboxBlueGreenTest {
    private static final GroupId GROUP = GroupId.of("orders");

    @Test
    void shouldDeliverThroughTheLiveColourOnly() throws Exception {
        Path directory = SimulatedTests.directory();
        Recipient recipient = new Recipient();
        List<String> colours = new CopyOnWriteArrayList<>(); // of each call
        Map<String, ReplicatedLog> logs = new ConcurrentHashMap<>();
        List<BlueGreen> instances = new ArrayList<>();
        try (VotingNodes nodes = new VotingNodes(directory)) {
            nodes.startVoters(builder -> {});
            for (String colour : List.of("blue", "green")) {
                HaNode node = nodes.start(colour, builder -> {});
                MailMachine machine = new MailMachine();
                machine.outbox().deliver(messages -> {
                    colours.add(colour);
                    recipient.take(messages);
                });
                ReplicatedLog log = node.join(GROUP, machine);
                log.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                logs.put(colour, log);
                instances.add(BlueGreen.builder(node, "shop")
                        .colour(colour)
                        .version(colour + "-1")
                        .groups(log)
                        .analysis(ThresholdAnalysis.defaults().withMinRequests(0))
                        .tick(Duration.ofMillis(10))
                        .start());
            }
            BlueGreen blue = instances.get(0);
            Await.until(
                    "blue can switch",
                    () -> blue.isLive()
                            && blue.check("green").get(20, TimeUnit.SECONDS).isEmpty());
            AtomicBoolean ended = new AtomicBoolean();
            List<String> written = new CopyOnWriteArrayList<>();
            TestThread<Void> writer = TestThread.run(() -> {
                for (int i = 0; !ended.get(); i++) {
                    logs.get("green").submit(("m" + i).getBytes(UTF_8)).join();
                    written.add("m" + i);
                }
            });
            Await.until("blue delivers", () -> recipient.inOrder().size() > 50);
            SwitchResult result = blue.switchTo(SwitchPlan.to("green").withBakeTime(Duration.ofMillis(100)))
                    .get(60, TimeUnit.SECONDS);
            assertThat(result.outcome()).as(result.reason()).isEqualTo(SwitchStep.COMMITTED);
            int before = recipient.inOrder().size();
            Await.until("green delivers", () -> recipient.inOrder().size() > before + 50);
            ended.set(true);
            writer.get();
            Await.until("all arrive", () -> recipient.inOrder().size() == written.size());
            assertThat(recipient.inOrder())
                    .isEqualTo(IntStream.range(0, written.size())
                            .mapToObj(i -> "m" + i)
                            .toList());
            assertThat(colours.subList(colours.indexOf("green"), colours.size()))
                    .containsOnly("green");
            assertThat(colours).startsWith("blue");
        } finally {
            instances.forEach(BlueGreen::close);
        }
    }
}

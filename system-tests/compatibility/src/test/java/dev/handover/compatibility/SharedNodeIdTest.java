package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications that share one place in ZooKeeper and use the same node ids run, unless they share a group. */
@Timeout(120)
@Tag(Tier.EXTENDED)
class SharedNodeIdTest {
    @TempDir
    static Path directory;

    private static EmbeddedZooKeeper zooKeeper;

    /** The place in ZooKeeper is that of the other tests, too. */
    private final String own = UUID.randomUUID().toString().substring(0, 8);

    private final List<Instance> running = new ArrayList<>();

    @BeforeAll
    static void startZooKeeper() throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(Duration.ofSeconds(60));
    }

    @AfterAll
    static void stopZooKeeper() throws Exception {
        zooKeeper.close();
    }

    @AfterEach
    void stopNodes() {
        Collections.reverse(running);
        running.forEach(Instance::close);
    }

    @Test
    void shouldRunBothApplicationsWithDifferentGroups() throws Exception {
        Instance first = start("a", "orders");
        first.awaitReady();
        Instance second = start("a", "payments");
        second.awaitReady();
        assertServes(second);
        assertServes(first);
    }

    @Test
    void shouldRunBesideASecondApplicationOfThreeNodes() throws Exception {
        List<Instance> first = startThree("orders");
        List<Instance> second;
        try (CountingClient client = new CountingClient(first, 10)) {
            client.await(1);
            second = startThree("payments");
            client.await(100);
        }
        for (Instance instance : second) {
            assertServes(instance);
        }
        for (Instance instance : first) { // they find each other again, though only the second application is announced
            instance.disconnect();
            instance.awaitReady();
        }
        for (Instance instance : first) {
            assertServes(instance);
        }
    }

    @Test
    void shouldStopTheSecondProcessWithTheSameGroup() throws Exception {
        Instance first = start("a", "orders");
        first.awaitReady();
        Instance copy = start("a", "orders");
        assertThatThrownBy(copy::awaitReady)
                .rootCause()
                .hasMessageContainingAll("node id 'a" + own + "' is in use", "has joined [orders" + own + "], too");
        assertServes(first);
    }

    private List<Instance> startThree(String group) throws Exception {
        List<Instance> all = List.of(start("a", group), start("b", group), start("c", group));
        for (Instance instance : all) {
            instance.awaitReady();
        }
        return all;
    }

    private Instance start(String name, String group) throws Exception {
        Path data = directory.resolve(UUID.randomUUID().toString());
        Instance instance = new NodeInstance(name + own, group + own, zooKeeper.connectString(), data, 0);
        running.add(instance);
        return instance;
    }

    private static void assertServes(Instance instance) throws Exception {
        byte[] answer = instance.submit(Numbers.command(7)).get(60, TimeUnit.SECONDS);
        assertThat(new String(answer, StandardCharsets.US_ASCII)).matches("[0-9]+");
    }
}

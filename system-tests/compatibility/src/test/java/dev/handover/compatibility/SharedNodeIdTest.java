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
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applications that share one place in ZooKeeper and use the same node ids. With different groups and one node each
 * they worked in the first release, and still do, beside processes of either release.
 */
@Timeout(120)
@Tag(Tier.OLD_RELEASES)
class SharedNodeIdTest {
    @TempDir
    static Path directory;

    private static EmbeddedZooKeeper zooKeeper;
    private static ReleasedLibraries released;

    /** The place in ZooKeeper is that of the other tests, too. */
    private final String own = UUID.randomUUID().toString().substring(0, 8);

    private final List<Instance> running = new ArrayList<>();
    private final Map<Instance, Path> data = new IdentityHashMap<>();

    @BeforeAll
    static void startZooKeeper() throws Exception {
        released = new ReleasedLibraries(Release.FIRST);
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(Duration.ofSeconds(60));
    }

    @AfterAll
    static void stopZooKeeper() throws Exception {
        zooKeeper.close();
        released.close();
    }

    @AfterEach
    void stopNodes() {
        Collections.reverse(running);
        running.forEach(Instance::close);
    }

    @ParameterizedTest
    @CsvSource({"released, released", "released, today", "today, released", "today, today"})
    void shouldRunBothApplicationsWithDifferentGroups(String firstRelease, String secondRelease) throws Exception {
        Instance first = start(firstRelease, "a", "orders");
        first.awaitReady();
        Instance second = start(secondRelease, "a", "payments");
        second.awaitReady();
        assertServes(second);
        assertServes(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"released", "today"})
    void shouldRunBesideASecondApplicationOfThreeNodes(String secondRelease) throws Exception {
        List<Instance> first = startThree("today", "orders");
        List<Instance> second;
        try (CountingClient client = new CountingClient(first, 10)) {
            client.await(1);
            second = startThree(secondRelease, "payments");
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

    /** Nodes of the first release connect to whatever process is announced under the id of a peer. */
    @Test
    void shouldNotStartBesideAnApplicationOfTheFirstReleaseThatWouldBreak() throws Exception {
        List<Instance> first = startThree("released", "orders");
        try (CountingClient client = new CountingClient(first, 10)) {
            List<Instance> refused = List.of(
                    start("today", "a", "payments"), start("today", "b", "payments"), start("today", "c", "payments"));
            for (Instance instance : refused) {
                assertThatThrownBy(instance::awaitReady)
                        .rootCause()
                        .hasMessageContainingAll(
                                "node id '" + instance.name() + "' is in use by another application",
                                "a" + own + " at 127.0.0.1:",
                                "c" + own + " at 127.0.0.1:",
                                "with groups [orders" + own + "]",
                                "a cluster of their own");
            }
            client.await(100);
        }
        for (Instance instance : first) {
            assertServes(instance);
        }
    }

    /** It is the newcomer, of the first release, that should not be there. */
    @Test
    void shouldRestartANodeAfterAnotherApplicationHasStarted() throws Exception {
        List<Instance> first = startThree("today", "orders");
        startThree("released", "payments");
        Instance stopped = first.get(1);
        stopped.close();
        running.remove(stopped);
        Instance restarted = start("today", "b", "orders", data.get(stopped));
        restarted.awaitReady();
        assertServes(restarted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"released", "today"})
    void shouldStopTheSecondProcessWithTheSameGroup(String firstRelease) throws Exception {
        Instance first = start(firstRelease, "a", "orders");
        first.awaitReady();
        Instance copy = start("today", "a", "orders");
        assertThatThrownBy(copy::awaitReady)
                .rootCause()
                .hasMessageContainingAll("node id 'a" + own + "' is in use", "has joined [orders" + own + "], too");
        assertServes(first);
    }

    /** The first release does not stop itself. */
    @ParameterizedTest
    @ValueSource(strings = {"released", "today"})
    void shouldNotDisturbTheFirstProcessWithASecondOneOfTheFirstRelease(String firstRelease) throws Exception {
        Instance first = start(firstRelease, "a", "orders");
        first.awaitReady();
        Instance copy = start("released", "a", "orders");
        assertThatThrownBy(() -> copy.submit(Numbers.command(7)).get(3, TimeUnit.SECONDS))
                .isNotNull();
        assertServes(first);
    }

    private List<Instance> startThree(String release, String group) throws Exception {
        List<Instance> all =
                List.of(start(release, "a", group), start(release, "b", group), start(release, "c", group));
        for (Instance instance : all) {
            instance.awaitReady();
        }
        return all;
    }

    private Instance start(String release, String name, String group) throws Exception {
        return start(release, name, group, directory.resolve(UUID.randomUUID().toString()));
    }

    private Instance start(String release, String name, String group, Path data) throws Exception {
        String connectString = zooKeeper.connectString();
        Instance instance = release.equals("today")
                ? new NodeInstance(name + own, group + own, connectString, data, 0)
                : released.start(name + own, group + own, connectString, data, 0);
        running.add(instance);
        this.data.put(instance, data);
        return instance;
    }

    private static void assertServes(Instance instance) throws Exception {
        byte[] answer = instance.submit(Numbers.command(7)).get(60, TimeUnit.SECONDS);
        assertThat(new String(answer, StandardCharsets.US_ASCII)).matches("[0-9]+");
    }
}

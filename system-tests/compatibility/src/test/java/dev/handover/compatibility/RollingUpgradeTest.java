package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of the last release are upgraded one after the other, and go back, while a client writes. */
@Timeout(240)
@Tag(Tier.SYSTEM)
@Tag(Tier.BUILT_RELEASE)
class RollingUpgradeTest {
    private static final int DEFAULT = 0;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private interface Starter {
        Instance start(String name) throws Exception;
    }

    @TempDir
    Path directory;

    private final Map<String, Instance> running = new TreeMap<>();
    private EmbeddedZooKeeper zooKeeper;
    private ReleasedLibraries released;
    private CountingClient client;

    @BeforeEach
    void startReleasedNodes() throws Exception {
        released = new ReleasedLibraries();
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(LIMIT);
        for (String name : List.of("a", "b", "c")) {
            running.put(name, released(name));
            running.get(name).awaitReady();
        }
        client = new CountingClient(List.copyOf(running.values()));
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        running.values().forEach(Instance::close);
        zooKeeper.close();
        released.close();
    }

    @Test
    void shouldLoseNothingOnTheWayToThisReleaseAndBack() throws Exception {
        restartAll(name -> today(name, FeatureLevels.LONG_LEASE));

        restartAll(this::released);

        restartAll(name -> today(name, DEFAULT));
        client.await(1);
        int written = client.finish();
        List<Integer> all = IntStream.range(0, written).boxed().toList();
        List<Integer> order = awaitApplied("a", written);
        assertThat(order).containsExactlyInAnyOrderElementsOf(all);
        assertThat(awaitApplied("b", written)).isEqualTo(order);
        assertThat(awaitApplied("c", written)).isEqualTo(order);
        Await.until(
                "the group uses the formats of this release",
                () -> running.get("a").featureLevel() == FeatureLevels.NEWEST);
    }

    /** The leader last, as the manual says. */
    private void restartAll(Starter starter) throws Exception {
        List<Instance> before = new ArrayList<>(running.values());
        before.sort(Comparator.comparing(Instance::isLeader));
        for (Instance instance : before) {
            client.await(100);
            client.remove(instance);
            instance.close();
            Instance next = starter.start(instance.name());
            running.put(next.name(), next);
            next.awaitReady();
            client.add(next);
        }
        client.await(100);
    }

    private Instance released(String name) throws Exception {
        return released.start(name, "numbers", zooKeeper.connectString(), directory.resolve(name), DEFAULT);
    }

    private Instance today(String name, int maxFeatureLevel) {
        return new NodeInstance(name, "numbers", zooKeeper.connectString(), directory.resolve(name), maxFeatureLevel);
    }

    private List<Integer> awaitApplied(String name, int count) {
        Instance instance = running.get(name);
        Await.until(
                name + " has applied " + count + " commands",
                () -> instance.applied().size() >= count);
        return instance.applied();
    }
}

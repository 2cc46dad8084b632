package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An election on ZooKeeper during an upgrade from the last release. */
@Timeout(400)
@Tag(Tier.OLD_RELEASES)
class ElectionUpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<Child> started = new ArrayList<>();
    private EmbeddedZooKeeper zooKeeper;
    private String released;

    private record Work(Child process, long nanos, long token) {}

    @BeforeEach
    void begin() throws Exception {
        released = MixedFleet.classPath(Release.last().jar());
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(LIMIT);
    }

    @AfterEach
    void end() {
        started.forEach(Child::close);
        zooKeeper.close();
        assertThat(work().sorted(Comparator.comparing(Work::nanos)).map(Work::token))
                .isSorted();
    }

    private Child start(String classPath, String node) {
        Child process = Program.java("-cp", classPath, ElectionProcess.class.getName())
                .with(zooKeeper.connectString(), node, directory.resolve(node).toString())
                .limit(LIMIT)
                .start();
        started.add(process);
        process.awaitLine("in sync now");
        return process;
    }

    private Stream<Work> work() {
        return started.stream().flatMap(process -> process.lines().stream()
                .filter(line -> line.matches("work \\d+ \\d+"))
                .map(line -> line.split(" ", -1))
                .map(words -> new Work(process, Long.parseLong(words[1]), Long.parseLong(words[2]))));
    }

    private void awaitWork(Child... among) {
        long since = System.nanoTime();
        Await.until(LIMIT, among[0]::output, () -> work().anyMatch(
                        one -> one.nanos > since && List.of(among).contains(one.process)));
    }

    @Test
    void shouldNeedNoDiskAfterARollingUpgradeOfThreeNodes() {
        List<String> names = List.of("a", "b", "c");
        List<Child> nodes = new ArrayList<>(
                names.stream().map(name -> start(released, name)).toList());
        for (int i = 0; i < names.size(); i++) {
            MixedFleet.stop(nodes.get(i));
            nodes.set(i, start(MixedFleet.TODAY, names.get(i)));
            awaitWork(nodes.toArray(Child[]::new));
        }

        nodes.forEach(MixedFleet::stop);

        awaitWork(start(MixedFleet.TODAY, "d"));
    }

    @Test
    void shouldFailOverBetweenTheReleasesInBothDirections() {
        Child earlier = start(released, "a");
        awaitWork(earlier);
        Child today = start(MixedFleet.TODAY, "b");
        earlier.kill();
        awaitWork(today);

        Child back = start(released, "a");
        today.kill();
        awaitWork(back);

        Child last = start(MixedFleet.TODAY, "c");
        MixedFleet.stop(back);
        awaitWork(last);
        MixedFleet.stop(last);
        awaitWork(start(MixedFleet.TODAY, "d"));
    }
}

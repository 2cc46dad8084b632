package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.VersionedRecord;
import dev.handover.election.zookeeper.internal.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.internal.EnsembleMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three embedded members; directories are deleted. */
@Tag(Tier.ENSEMBLES)
class EmptiedMemberTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final Map<Integer, EmbeddedZooKeeper> running = new TreeMap<>();
    private List<EnsembleMember> members;

    @BeforeEach
    void choosePorts() {
        members = EnsembleOfThree.members();
    }

    @AfterEach
    void stopAll() {
        running.values().forEach(EmbeddedZooKeeper::close);
    }

    @Test
    void shouldNotElectALeaderThatDoesNotKnowWhatWasAcknowledged() throws Exception {
        start(1, 2, 3);
        write(NOT_EXISTING, "green leads");
        stop(3);
        write(0, "blue leads");
        stop(2);
        empty(2);
        stop(1);
        start(2, 3);
        assertThatThrownBy(() -> running.get(2).awaitServing(Duration.ofSeconds(8)))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("member 2 has no data in " + directory.resolve("2"))
                .hasMessageContaining("start member [1]");
        assertThat(running.get(3).isServing()).isFalse();
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().startsWith("QuorumPeer["))
                .isNotEmpty()
                .allMatch(Thread::isDaemon);
        start(1);
        running.get(2).awaitServing(LIMIT);
        assertThat(read()).isEqualTo("blue leads");
        stop(1);
        assertThat(read()).as("member 2 has copied it and votes").isEqualTo("blue leads");
    }

    @Test
    @Tag(Tier.LONG)
    void shouldStartWithoutALateMemberAndCopyWhatItMissed() throws Exception {
        start(1, 3);
        running.get(1).awaitServing(LIMIT);
        write(NOT_EXISTING, "green leads");
        start(2);
        running.get(2).awaitServing(LIMIT);
        stop(3);
        assertThat(read()).isEqualTo("green leads");
    }

    @Test
    @Tag(Tier.LONG)
    void shouldGoOnWhenTwoHaveLostTheirDataAndAllAreThere() throws Exception {
        start(1, 2, 3);
        write(NOT_EXISTING, "green leads");
        for (int id = 1; id <= 3; id++) {
            stop(id);
        }
        empty(1);
        empty(3);
        start(1, 2, 3);
        assertThat(read()).isEqualTo("green leads");
        for (EmbeddedZooKeeper server : running.values()) {
            server.awaitServing(LIMIT);
        }
    }

    @Test
    @Tag(Tier.LONG)
    void shouldGoOnWithoutALostMemberWhenAnOperatorSaysSo() throws Exception {
        start(1, 2, 3);
        write(NOT_EXISTING, "green leads");
        running.get(3).awaitServing(LIMIT);
        for (int id = 1; id <= 3; id++) {
            stop(id);
        }
        empty(2);
        start(2, 3);
        assertThatThrownBy(() -> running.get(2).awaitServing(Duration.ofSeconds(5)))
                .isInstanceOf(TimeoutException.class);
        stop(2);
        Files.createFile(directory.resolve("2").resolve("initialize"));
        start(2);
        running.get(2).awaitServing(LIMIT);
        assertThat(read()).isEqualTo("green leads");
    }

    private void start(int... ids) throws IOException {
        for (int id : ids) {
            running.put(
                    id,
                    EmbeddedZooKeeper.builder()
                            .dataDirectory(directory.resolve(String.valueOf(id)))
                            .ensemble(id, members)
                            .tickTime(Duration.ofMillis(200))
                            .start());
        }
    }

    private void stop(int id) {
        running.remove(id).close();
    }

    private void empty(int id) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(String.valueOf(id)))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private ZooKeeperConfigurationStore connect() {
        return ZooKeeperConfigurationStore.builder(
                        running.values().iterator().next().connectString())
                .operationTimeout(LIMIT)
                .build();
    }

    private void write(int version, String text) throws Exception {
        try (ZooKeeperConfigurationStore store = connect()) {
            assertThat(store.records()
                            .compareAndSet("live", version, text.getBytes(StandardCharsets.UTF_8))
                            .get())
                    .isInstanceOf(RecordOutcome.Applied.class);
        }
    }

    private String read() throws Exception {
        try (ZooKeeperConfigurationStore store = connect()) {
            VersionedRecord stored = store.records().read("live").get().orElseThrow();
            return new String(stored.content(), StandardCharsets.UTF_8);
        }
    }
}

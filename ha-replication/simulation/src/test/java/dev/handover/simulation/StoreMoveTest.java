package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreProgress;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.Operator;
import dev.handover.replication.internal.recover.RecoverySettings;
import dev.handover.replication.internal.recover.StoreMove;
import dev.handover.replication.recovery.internal.MovedGroup;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ha-admin store move} loses its power before each change of the disk, and is repeated. */
class StoreMoveTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final ReplicaId LEADER = new ReplicaId(NodeId.of("b"), new UUID(1, 2));
    private static final Configuration STORED = new Configuration(
            new UUID(3, 4), 7, LEADER, List.of(LEADER), 1, 1, new UUID(5, 6), "test", 0, List.of(), 0);

    private interface Command {
        void run(SimulatedProcess process, ConfigurationStore database) throws IOException;
    }

    private Simulator simulator;
    private SimulatedDatabase database;
    private SimulatedDisk disk;

    @Test
    @Tag(Tier.SLOW)
    void shouldKeepTheConfigurationWhereverAMoveEnds() {
        int change = 0;
        while (movesWithInterruptions(change)) {
            change++;
        }
        assertThat(change).isGreaterThan(20);
    }

    /** Returns false if both moves have fewer changes. */
    private boolean movesWithInterruptions(int change) {
        try (Simulator own = new Simulator(change)) {
            simulator = own;
            database = new SimulatedDatabase(simulator);
            disk = new SimulatedDisk();
            run(
                    -1,
                    (process, store) ->
                            process.join(store.compareAndSet(GROUP, ConfigurationStore.NOT_EXISTING, STORED)));
            boolean isInterrupted = false;
            for (boolean toVoters : List.of(true, false)) {
                Command move = (process, store) -> StoreMove.run(settings(process, store), toVoters, new Offline());
                isInterrupted |= !run(change, move);
                run(-1, move);
                run(-1, (process, store) -> assertThat(MovedGroup.isMark(read(process, store)))
                        .isEqualTo(toVoters));
            }
            run(-1, (process, store) -> {
                Configuration back = read(process, store);
                assertThat(back.lineage()).isEqualTo(STORED.lineage());
                assertThat(back.inSync()).isEqualTo(STORED.inSync());
                assertThat(back.epoch()).isGreaterThan(STORED.epoch());
            });
            return isInterrupted;
        }
    }

    private static Configuration read(SimulatedProcess process, ConfigurationStore store) {
        return process.join(store.read(GROUP)).orElseThrow().configuration();
    }

    private RecoverySettings settings(SimulatedProcess process, ConfigurationStore store) throws IOException {
        SortedMap<NodeId, Path> directories = new TreeMap<>();
        for (String node : List.of("a", "b", "c")) {
            directories.put(NodeId.of(node), process.mount(disk).resolve("/" + node));
        }
        return new RecoverySettings(
                directories,
                Voters.parse("a=host-a:1,b=host-b:1,c=host-c:1"),
                store,
                Shell.CLUSTER,
                new TreeSet<>(),
                new TreeSet<>(),
                List.of(),
                Duration.ofSeconds(1));
    }

    /** Returns false if the power was lost before this change, which is never if it is negative. */
    private boolean run(int change, Command command) {
        SimulatedProcess process = simulator.newProcess("sh");
        CompletableFuture<Boolean> ended = simulator.world().newFuture();
        process.whenKilled(() -> ended.complete(false));
        int[] left = {change};
        disk.beforeChange(() -> {
            if (left[0]-- == 0) {
                process.kill();
            }
        });
        process.newThread("main", () -> {
                    try (ConfigurationStore store = new DatabaseStore(database.dataSource(process), Shell.CLUSTER)) {
                        command.run(process, store);
                        ended.complete(true);
                    } catch (IOException | RuntimeException | AssertionError e) {
                        ended.completeExceptionally(e);
                    }
                })
                .start();
        boolean isComplete = ended.join();
        process.kill();
        disk.beforeChange(null);
        disk.losePower(simulator.newRandom());
        return isComplete;
    }

    /** With all directories on one host, a move needs nothing of the tool. */
    private static final class Offline implements Operator {
        @Override
        public void say(String remark) {
            throw new AssertionError(remark);
        }

        @Override
        public boolean confirms() {
            throw new AssertionError("a question");
        }

        @Override
        public Transport transport(InetSocketAddress address) {
            throw new AssertionError("a connection");
        }

        @Override
        public ArchiveStore archive(String place) {
            throw new AssertionError("an archive");
        }

        @Override
        public ArchiveKeys keys() {
            throw new AssertionError("keys");
        }

        @Override
        public Consumer<RestoreProgress> progress() {
            throw new AssertionError("a restore");
        }
    }
}

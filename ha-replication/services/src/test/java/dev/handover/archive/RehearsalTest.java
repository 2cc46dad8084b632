package dev.handover.archive;

import static dev.handover.archive.internal.reader.RestoreTestArchive.GROUP;
import static dev.handover.archive.internal.reader.RestoreTestArchive.awaitNextMillisecond;
import static dev.handover.archive.internal.reader.RestoreTestArchive.commands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.TestEnvironment;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.archive.rehearsal.RehearsalReport;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Simulated
class RehearsalTest {
    private final Environment environment = TestEnvironment.current();
    private final Path directory = SimulatedTests.directory();

    private final List<Machine> machines = new ArrayList<>();

    /** Its digest is the number of characters of all commands, with a mistake or without. */
    private static class Machine implements StateMachine {
        private final List<String> all = new ArrayList<>();
        private final boolean forgets;

        Machine(boolean forgets) {
            this.forgets = forgets;
        }

        @Override
        public byte[] apply(Command command) {
            all.add(new String(command.payload(), StandardCharsets.US_ASCII));
            return new byte[0];
        }

        @Override
        public void restore(InputStream in) throws IOException {
            all.clear();
            new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().forEach(all::add);
            if (forgets) {
                all.remove(all.size() - 1);
            }
        }

        @Override
        public OptionalLong stateDigest() {
            return OptionalLong.of(all.hashCode());
        }
    }

    private Rehearsal rehearsal(RestoreTestArchive archive, boolean forgets) {
        return Rehearsal.of(archive, GROUP, () -> {
                    machines.add(new Machine(forgets));
                    return machines.get(machines.size() - 1);
                })
                .directory(directory);
    }

    @Test
    void shouldRestoreTheNewestStateAndCompareASnapshotWithTheLog() throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 70);
        archive.snapshot(30);
        archive.snapshot(60);
        RehearsalReport report = rehearsal(archive, false).run();
        assertThat(report.index()).isEqualTo(70);
        assertThat(report.time()).isEqualTo(Instant.ofEpochMilli(RestoreTestArchive.time(70)));
        assertThat(report.recovery()).isPositive();
        assertThat(report.lost()).isNull();
        assertThat(report.comparedIndex()).isEqualTo(60);
        assertThat(report.toString())
                .contains("up to entry 70", "(RTO)", "equal to the live one after entry 60")
                .contains("(RPO) is not known: the live group was not asked", "Rehearsal.live")
                .doesNotContain("RPO 0");
        assertThat(machines)
                .extracting(machine -> machine.all)
                .containsExactly(commands(70), commands(60), commands(60));
        assertThat(directory).isEmptyDirectory();
        assertThatThrownBy(() -> rehearsal(archive, true).run())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("differs from the live one: after entry 60");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldSayWhatWouldHaveBeenLost() throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 20);
        InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore(environment);
        try (ConfigurationStore live = zooKeeper.connect()) {
            assertThat(rehearsal(archive, false).live(live).run().lost()).isZero();
            CommittedPosition noted = new CommittedPosition(
                    archive.lineage, 3, 24, 3, Instant.ofEpochMilli(RestoreTestArchive.time(22)), "", Map.of());
            live.records()
                    .compareAndSet(CommittedPosition.recordName(GROUP), -1, noted.encode())
                    .get(20, TimeUnit.SECONDS);
            RehearsalReport report = rehearsal(archive, false).live(live).run();
            assertThat(report.lost()).isEqualTo(Duration.ofSeconds(2));
            assertThat(report.lostEntries()).isEqualTo(4);
            assertThat(report.isLossKnown()).as("no node was asked").isFalse();
            assertThat(report.toString()).contains("is not known, but at least 4 entries of 2000 ms: no running node");
            assertThat(report.comparedIndex()).isZero();
            assertThat(report.toString()).contains("no digest was compared: the archive has no snapshot yet");
            assertThat(zooKeeper.configuration(GROUP)).as("nothing was joined").isEmpty();
        } finally {
            zooKeeper.close();
        }
    }

    @Test
    void shouldSayWhyNoDigestWasCompared() throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 20);
        StateMachine withoutDigest = command -> new byte[0];
        assertThat(Rehearsal.of(archive, GROUP, () -> withoutDigest)
                        .directory(directory)
                        .run()
                        .toString())
                .contains("no digest was compared: the state machine offers none: override StateMachine.stateDigest");
        assertThat(rehearsal(archive, false).withoutComparison().run().notCompared())
                .contains("needs several state machines");
    }

    /** It has an outbox, and its leader sends what is in it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDoTheWorkOfTheLeader(boolean inPlace) throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 20);
        archive.snapshot(10);
        List<String> work = new CopyOnWriteArrayList<>();
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        class Outbox extends Machine {
            Outbox() {
                super(false);
            }

            @Override
            public void onLeader(long epoch) {
                work.add("led " + epoch);
            }

            @Override
            public void onFollower(long epoch) {
                work.add("followed " + epoch);
            }

            @Override
            public OptionalLong stateDigest() {
                sizes.add(super.all.size());
                return super.stateDigest();
            }
        }
        class InPlaceOutbox extends Outbox implements InPlaceStateMachine {
            @Override
            public byte[] apply(Command command) {
                throw new AssertionError("it reads commands in place");
            }

            @Override
            public byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command) {
                byte[] payload = new byte[command.remaining()];
                command.get(payload);
                return super.apply(new Command(index, epoch, timestampMillis, payload));
            }
        }
        RehearsalReport report = Rehearsal.of(archive, GROUP, () -> inPlace ? new InPlaceOutbox() : new Outbox())
                .directory(directory)
                .run();
        assertThat(report.index()).isEqualTo(20);
        assertThat(report.comparedIndex()).isEqualTo(10);
        assertThat(sizes).contains(commands(20).size());
        assertThat(work).isEmpty();
    }

    @Test
    void shouldRehearseThePresentHistory() throws Exception {
        RestoreTestArchive older = new RestoreTestArchive(ArchiveKeys.none());
        older.log(1, 20);
        older.snapshot(10);
        awaitNextMillisecond();
        RestoreTestArchive newer = new RestoreTestArchive(ArchiveKeys.none(), new UUID(2, 2));
        newer.log(1, 5);
        older.objects.putAll(newer.objects);
        assertThat(rehearsal(older, false).run().index())
                .as("the one that began last, if the present one is not known")
                .isEqualTo(5);
        InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore(environment);
        try (ConfigurationStore live = zooKeeper.connect()) {
            ReplicaId a = new ReplicaId(NodeId.of("a"), new UUID(4, 4));
            Configuration present =
                    new Configuration(older.lineage, 42, a, List.of(a), 1, 2, new UUID(6, 6), "test", 0, List.of(), 0);
            live.compareAndSet(GROUP, ConfigurationStore.NOT_EXISTING, present).get(20, TimeUnit.SECONDS);
            RehearsalReport report = rehearsal(older, false).live(live).run();
            assertThat(report.index()).isEqualTo(20);
            assertThat(report.comparedIndex()).isEqualTo(10);
        } finally {
            zooKeeper.close();
        }
    }
}

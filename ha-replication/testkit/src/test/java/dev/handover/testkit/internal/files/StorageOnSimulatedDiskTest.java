package dev.handover.testkit.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.VoterRecord;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import dev.handover.replication.storage.internal.VoterFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real storage keeps what it has synced, whenever its process is killed and the power fails. */
@Tag(Tier.SLOW)
class StorageOnSimulatedDiskTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final NodeId NODE = NodeId.of("a");
    private static final UUID LINEAGE = new UUID(1, 2);
    private static final StorageOptions SMALL = new StorageOptions(16 << 10, 0);
    private static final int SEEDS = 150;
    private static final int STARTS = 12;

    /** Works in a data directory until its process is killed. Remembers what it may expect at the next start. */
    @FunctionalInterface
    private interface Workload {
        void run(Path data, Random random) throws IOException;
    }

    private static void crashRepeatedly(long seed, Workload workload) {
        Random random = new Random(seed);
        SimulatedDisk disk = new SimulatedDisk();
        for (int start = 0; start < STARTS; start++) {
            FileSystem view = disk.mount(InlineEnvironment.create(random));
            killAfter(random.nextInt(random.nextBoolean() ? 40 : 600), disk, view);
            Throwable end = catchThrowable(() -> workload.run(view.getPath("/var/data"), random));
            assertThat(end).as("seed %d, start %d", seed, start).isInstanceOf(IOException.class);
            assertThat(view.isOpen())
                    .as("seed %d, start %d: %s", seed, start, end)
                    .isFalse();
            if (random.nextBoolean()) {
                disk.losePower(random);
            }
        }
    }

    private static void killAfter(int changes, SimulatedDisk disk, FileSystem view) {
        AtomicInteger left = new AtomicInteger(changes);
        disk.beforeChange(() -> {
            if (left.getAndDecrement() == 0) {
                assertThatCode(view::close).doesNotThrowAnyException();
            }
        });
    }

    private static LogEntry entry(long index) {
        Random random = new Random(index);
        byte[] payload = new byte[random.nextInt(3000)];
        random.nextBytes(payload);
        return LogEntry.barrier(index, 1, index, payload);
    }

    private static final class LogWorkload implements Workload {
        long synced;

        @Override
        public void run(Path data, Random random) throws IOException {
            try (SegmentedLog log = SegmentedLog.open(data.resolve(GROUP.value()), GROUP, NODE, SMALL)) {
                assertThat(log.damage()).isEmpty();
                long last = log.recovered().lastIndex();
                assertThat(last).isGreaterThanOrEqualTo(synced);
                for (long index = log.firstIndex(); index <= last; index++) {
                    assertThat(log.read(index, index, 0).get(0).payload())
                            .isEqualTo(entry(index).payload());
                }
                log.saveState(LINEAGE, 1);
                while (true) {
                    List<SnapshotInfo> snapshots = log.snapshots().list();
                    if (!snapshots.isEmpty()) {
                        log.compact(snapshots.get(0).position().index() + 1);
                        log.snapshots().prune(1);
                    }
                    for (int count = random.nextInt(10); count >= 0; count--) {
                        log.append(List.of(entry(++last)));
                    }
                    log.force();
                    synced = last;
                    if (random.nextBoolean()) {
                        snapshot(log, last);
                    }
                }
            }
        }

        private static void snapshot(SegmentedLog log, long index) throws IOException {
            try (SnapshotSink sink = log.snapshots().create(new SnapshotPosition(index, 1, index), LINEAGE, null, 1)) {
                sink.write(ByteBuffer.wrap(entry(index).payload()));
                sink.commit();
            }
        }
    }

    private static final class VoterWorkload implements Workload {
        int synced = Register.NONE.version();

        @Override
        public void run(Path data, Random random) throws IOException {
            try (VoterFile file = VoterFile.open(VoterFile.directoryIn(data), NODE)) {
                int version = file.state().register("r").version();
                assertThat(version).isGreaterThanOrEqualTo(synced);
                while (true) {
                    version++;
                    Ballot ballot = new Ballot(1, version + 1L, LINEAGE);
                    VoterRecord saved = new VoterRecord.Saved(
                            "r",
                            new Register(
                                    ballot,
                                    LINEAGE,
                                    version,
                                    version,
                                    entry(version).payload()));
                    file.state().apply(saved);
                    file.write(List.of(saved), file.state());
                    synced = version;
                }
            }
        }
    }

    @Test
    void shouldKeepTheSyncedEntriesOfALog() {
        long total = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            LogWorkload workload = new LogWorkload();
            crashRepeatedly(seed, workload);
            total += workload.synced;
        }
        assertThat(total).isGreaterThan(100L * SEEDS);
    }

    /** A process that is killed between the renaming of a snapshot and the sync of its directory leaves one. */
    @Test
    void shouldNotCompactALogForASnapshotWhoseNameCanBeLost() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            SimulatedDisk disk = new SimulatedDisk();
            FileSystem killed = disk.mount(InlineEnvironment.create(random));
            SegmentedLog first = open(killed);
            first.saveState(LINEAGE, 1);
            first.append(LongStream.rangeClosed(1, 40)
                    .mapToObj(StorageOnSimulatedDiskTest::entry)
                    .toList());
            first.force();
            killAfter(seed % 7, disk, killed);
            assertThatIOException().isThrownBy(() -> LogWorkload.snapshot(first, 40));
            try (SegmentedLog second = open(disk.mount(InlineEnvironment.create(random)))) {
                if (!second.snapshots().list().isEmpty()) {
                    second.compact(41);
                }
            }

            disk.losePower(random);

            try (SegmentedLog third = open(disk.mount(InlineEnvironment.create(random)))) {
                assertThat(third.damage()).as("seed %d", seed).isEmpty();
            }
        }
    }

    private static SegmentedLog open(FileSystem view) throws IOException {
        return SegmentedLog.open(view.getPath("/data", GROUP.value()), GROUP, NODE, SMALL);
    }

    @Test
    void shouldKeepTheSyncedRegistersOfAVoter() {
        long total = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            VoterWorkload workload = new VoterWorkload();
            crashRepeatedly(seed, workload);
            total += workload.synced;
        }
        assertThat(total).isGreaterThan(100L * SEEDS);
    }
}

package dev.handover.archive;

import static dev.handover.archive.internal.reader.RestoreTestArchive.GROUP;
import static dev.handover.archive.internal.reader.RestoreTestArchive.awaitNextMillisecond;
import static dev.handover.archive.internal.reader.RestoreTestArchive.commands;
import static dev.handover.archive.internal.reader.RestoreTestArchive.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.StaleReadException;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest.Gap;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.LogPosition;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.replication.storage.internal.OldPeersFile;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Simulated
class RestoreTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Instant BEGIN = Instant.ofEpochMilli(RestoreTestArchive.BEGIN_MILLIS);

    private final Environment environment = TestEnvironment.current();
    private final Path data = SimulatedTests.directory();

    private final InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore(environment);
    private final InMemoryNetwork network = new InMemoryNetwork(environment);
    private final ConfigurationStore store = zooKeeper.connect();

    @AfterEach
    void close() {
        store.close();
        zooKeeper.close();
        network.close();
    }

    /** Every command in its order. */
    private static final class Commands implements StateMachine {
        private final List<String> all = new ArrayList<>();

        @Override
        public byte[] apply(Command command) {
            all.add(new String(command.payload(), StandardCharsets.US_ASCII));
            return new byte[0];
        }

        @Override
        public void restore(InputStream in) throws IOException {
            all.clear();
            new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().forEach(all::add);
        }
    }

    /** With snapshots at 30 and 60, and a gap: entries 71 to 80 were never archived. */
    static RestoreTestArchive archive() throws IOException {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 25);
        archive.log(20, 50);
        archive.snapshot(30);
        archive.log(51, 70);
        archive.snapshot(60);
        archive.snapshot(80);
        archive.log(81, 95);
        archive.manifest(1, 0, new Gap(71, 80, 0));
        return archive;
    }

    private Restore restore(RestoreTestArchive archive) {
        return Restore.from(archive, GROUP).keys(archive.keys()).timeout(LONG);
    }

    private RestoreResult carryOut(Restore restore, Path directory) throws IOException, RestoreRefusedException {
        return restore.plan(store, List.of()).carryOut(directory, progress -> {});
    }

    private void assertRestored(Path directory, long index) throws IOException {
        try (OfflineLog log = OfflineLog.read(directory.resolve(GROUP.value()))) {
            assertThat(log.lastIndex()).isEqualTo(index);
            List<LogEntry> entries =
                    log.firstIndex() > index ? List.of() : log.entries(log.firstIndex(), index, 1 << 20);
            for (LogEntry entry : entries) {
                assertThat(entry.toString()).isEqualTo(entry(entry.index()).toString());
                assertThat(entry.payload()).isEqualTo(entry(entry.index()).payload());
                assertThat(entry.timestamp()).isEqualTo(entry(entry.index()).timestamp());
            }
            assertThat(log.snapshotIndex() + entries.size()).isGreaterThanOrEqualTo(index);
            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    void shouldStartTheGroupAgainWithANewHistory() throws Exception {
        RestoreTestArchive archive = archive();
        RestorePlan plan = restore(archive).node(NodeId.of("a")).plan(store, List.of());
        assertThat(plan.loss().index()).isEqualTo(95);
        assertThat(plan.replaced()).isEmpty();
        List<RestoreProgress> told = new ArrayList<>();
        RestoreResult result = plan.carryOut(data.resolve("a"), told::add);
        RestoreProgress last = told.get(told.size() - 1);
        assertThat(last.index()).isEqualTo(95);
        assertThat(last.bytes()).isEqualTo(last.totalBytes()).isEqualTo(plan.bytes());
        assertThat(last.remaining()).isZero();
        assertRestored(data.resolve("a"), 95);

        Configuration made = result.configuration();
        assertThat(made.epoch())
                .as("above all in the archive, with room for those after it")
                .isGreaterThanOrEqualTo(1010)
                .isEqualTo(plan.firstEpoch().epoch());
        assertThat(plan.otherSite()).isEmpty();
        assertThat(made.lineage()).isNotEqualTo(archive.lineage);
        assertThat(made.reason()).startsWith("forced recovery: restored from the archive; everything that was");
        Commands commands = new Commands();
        Commands others = new Commands();
        try (HaNode a = node("a");
                HaNode b = node("b")) {
            ReplicatedLog log = a.join(GROUP, commands);
            log.awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            log.submit("new".getBytes(StandardCharsets.US_ASCII)).get(20, TimeUnit.SECONDS);
            assertThat(log.status().epoch()).isGreaterThan(made.epoch());
            ReplicatedLog second = b.join(GROUP, others); // empty
            second.awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            List<String> expected = new ArrayList<>(commands(95));
            expected.add("new");
            assertThat(log.read(Consistency.LINEARIZABLE, () -> List.copyOf(commands.all))
                            .get(20, TimeUnit.SECONDS))
                    .isEqualTo(expected);
            assertThat(second.read(Consistency.LINEARIZABLE, () -> List.copyOf(others.all))
                            .get(20, TimeUnit.SECONDS))
                    .isEqualTo(expected);
            assertThatThrownBy(() -> log.read(new LogPosition(archive.lineage, 90), () -> 1)
                            .get(20, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(StaleReadException.class)
                    .hasMessageContaining("another history");
        }
    }

    private HaNode node(String id) {
        return node(id, data.resolve(id));
    }

    private HaNode node(String id, Path directory) {
        return HaNode.builder(NodeId.of(id))
                .configurationStore(zooKeeper.connect())
                .transport(network.transport())
                .dataDirectory(directory)
                .start();
    }

    @Test
    void shouldRestoreEachStateByItsIndexAndByItsTime() throws Exception {
        RestoreTestArchive archive = archive();
        for (long index : List.of(1L, 7L, 25L, 26L, 30L, 31L, 59L, 60L, 70L, 80L, 81L, 94L, 95L)) {
            Path byIndex = data.resolve("index" + index);
            assertThat(carryOut(restore(archive).toIndex(index), byIndex).loss().index())
                    .isEqualTo(index);
            assertRestored(byIndex, index);
            Path byTime = data.resolve("time" + index);
            Instant time =
                    BEGIN.plusSeconds(index).plusMillis(index == 70 ? 0 : 999); // before the gap nobody knows more
            RestoreLoss loss = carryOut(restore(archive).toTime(time), byTime).loss();
            assertThat(loss.index()).isEqualTo(index);
            assertThat(loss.time()).isEqualTo(BEGIN.plusSeconds(index));
            assertRestored(byTime, index);
        }
    }

    @Test
    void shouldRefuseWhatIsNotInTheArchiveAndSayWhatIs() throws Exception {
        RestoreTestArchive archive = archive();
        assertRefused(restore(archive).toIndex(75), "entry 75 is not in the archive", "entries 0 to 70", "80 to 95");
        assertRefused(restore(archive).toIndex(96), "entry 96 is not in the archive");
        assertRefused(restore(archive).toTime(BEGIN.plusSeconds(75)), "is not in the archive", "entries 80 to 95");
        assertRefused(restore(archive).toTime(BEGIN.minusSeconds(75)), "is not in the archive");
        assertRefused(restore(archive).history(new UUID(5, 5)), "no history " + new UUID(5, 5), archive.lineage + "");
        assertRefused(restore(new RestoreTestArchive(ArchiveKeys.none())), "has nothing of group orders");
        RestoreTestArchive withoutBeginning = new RestoreTestArchive(ArchiveKeys.none());
        withoutBeginning.log(5, 9);
        assertRefused(restore(withoutBeginning), "neither a snapshot nor the beginning");
        assertThatThrownBy(() -> restore(archive).toIndex(0)).hasMessageContaining("index 0 is below 1");
    }

    @Test
    void shouldRestoreAnOlderHistoryOnlyIfItIsNamed() throws Exception {
        RestoreTestArchive archive = archive();
        RestoreTestArchive newer = new RestoreTestArchive(ArchiveKeys.none(), new UUID(2, 2));
        newer.log(105, 109); // its beginning is lost
        archive.objects.putAll(newer.objects);
        for (Restore restore : List.of(restore(archive), restore(archive).toTime(BEGIN.plusSeconds(20)))) {
            assertRefused(restore, newer.lineage + "", "objects of it are missing", archive.lineage + "");
        }
        assertThat(ArchiveVerification.verify(archive, ArchiveKeys.none(), GROUP, progress -> {})
                        .problems())
                .anyMatch(problem -> problem.detail().contains("nothing can be restored from the newest history"));
        assertThat(restore(archive)
                        .history(archive.lineage)
                        .plan(store, List.of())
                        .loss()
                        .index())
                .isEqualTo(95);
    }

    /** As if a node had had a wrong new key for a moment. */
    @Test
    void shouldRestoreWithoutTheObjectsOfAWrongKey() throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.of(key("old", 1)));
        archive.log(1, 40);
        RestoreTestArchive other = new RestoreTestArchive(ArchiveKeys.of(key("new", 2)));
        other.log(31, 40);
        archive.objects.putAll(other.objects);
        ArchiveKeys keys = ArchiveKeys.of(key("new", 3), key("old", 1));
        carryOut(Restore.from(archive, GROUP).keys(keys).timeout(LONG), data.resolve("a"));
        assertRestored(data.resolve("a"), 40);

        ArchiveKeys wrong = ArchiveKeys.of(key("old", 4));
        assertThatThrownBy(() -> Restore.from(archive, GROUP).keys(wrong).plan(store, List.of()))
                .isInstanceOf(RestoreRefusedException.class)
                .hasMessageContaining("the key 'old' is another one than the archive");
    }

    private static String key(String name, int content) {
        byte[] bytes = new byte[32];
        bytes[0] = (byte) content;
        return name + ":" + Base64.getEncoder().encodeToString(bytes);
    }

    /** Objects are merged and deleted, so that either of them may seem to have begun last. */
    @Test
    void shouldNameAnotherClusterWhicheverIsTaken() throws Exception {
        for (boolean isLater : new boolean[] {false, true}) {
            RestoreTestArchive one = new RestoreTestArchive(ArchiveKeys.none());
            one.log(1, isLater ? 60 : 40);
            awaitNextMillisecond();
            RestoreTestArchive two = new RestoreTestArchive(ArchiveKeys.none(), new UUID(0, 2)).ownFrom(1);
            two.log(1, 50);
            one.objects.putAll(two.objects);
            RestorePlan plan = restore(one).plan(store, List.of());
            assertThat(plan.lineage()).isEqualTo(two.lineage);
            assertThat(plan.later()).singleElement().matches(other -> other.lineage()
                    .equals(one.lineage));
        }
    }

    /** A history that was restored without a snapshot has all entries from the first one on, as its predecessor. */
    @Test
    void shouldNotTakeWhatTheHistoryHasContinuedForAnotherCluster() throws Exception {
        RestoreTestArchive older = new RestoreTestArchive(ArchiveKeys.none());
        older.log(1, 17);
        older.log(18, 40);
        older.log(41, 60);
        awaitNextMillisecond();
        RestoreTestArchive restored = new RestoreTestArchive(ArchiveKeys.none(), new UUID(0, 2)).ownFrom(61);
        restored.log(1, 62);
        restored.objects.putAll(older.objects);
        RestorePlan plan = restore(restored).plan(store, List.of());
        assertThat(plan.lineage()).isEqualTo(restored.lineage);
        assertThat(plan.later()).isEmpty();
    }

    /** The older one was restored to entry 30 on purpose; or it goes on beside the restored one. */
    @Test
    void shouldNameAPredecessorOnlyIfItWasContinuedLater() throws Exception {
        for (boolean continued : new boolean[] {false, true}) {
            RestoreTestArchive older = new RestoreTestArchive(ArchiveKeys.none());
            older.log(1, 17);
            older.log(18, 29);
            older.log(30, continued ? 70 : 33);
            awaitNextMillisecond();
            RestoreTestArchive restored = new RestoreTestArchive(ArchiveKeys.none(), new UUID(0, 2)).ownFrom(31);
            restored.shiftMillis = 10_000; // that much later the group served again
            restored.log(1, 62);
            restored.objects.putAll(older.objects);
            assertThat(restore(restored).plan(store, List.of()).later())
                    .extracting(RestoreHistory::lineage)
                    .isEqualTo(continued ? List.of(older.lineage) : List.of());
        }
    }

    /** The present history has continued the older one after entry 40, and the numbers of its entries. */
    @Test
    void shouldCountWhatThePresentHistoryHadBehindAnOlderState() throws Exception {
        RestoreTestArchive older = new RestoreTestArchive(ArchiveKeys.none());
        older.log(1, 50);
        awaitNextMillisecond();
        RestoreTestArchive present = new RestoreTestArchive(ArchiveKeys.none(), new UUID(0, 2));
        present.snapshot(40);
        present.log(41, 95);
        older.objects.putAll(present.objects);
        RestoreLoss loss = restore(older)
                .toTime(BEGIN.plusSeconds(30))
                .plan(store, List.of())
                .loss();
        assertThat(loss.index()).isEqualTo(30);
        assertThat(loss.entries()).isEqualTo(65);
        assertThat(loss.duration()).isEqualTo(Duration.ofSeconds(65));
    }

    /** The older one has the higher epoch, as after "forget", and the last entry, as if a cluster was cut off. */
    @Test
    void shouldRestoreThePresentHistoryOrElseTheOneThatBeganLast() throws Exception {
        RestoreTestArchive older = new RestoreTestArchive(ArchiveKeys.none());
        older.log(1, 60);
        awaitNextMillisecond();
        RestoreTestArchive living = new RestoreTestArchive(ArchiveKeys.none(), new UUID(0, 2));
        living.log(1, 5);
        awaitNextMillisecond();
        older.log(61, 95);
        older.objects.putAll(living.objects);
        assertTaken(older, living.lineage, 5);
        assertThat(restore(older).plan(store, List.of()).later())
                .singleElement()
                .satisfies(other -> {
                    assertThat(other.lineage()).isEqualTo(older.lineage);
                    assertThat(other.states().get(0).to()).isEqualTo(95);
                });
        assertThat(restore(older).toIndex(3).plan(store, List.of()).later()).isEmpty();

        older.log(1, 95); // merged: nothing is left of the first objects
        older.objects.remove(older.stored.get(0).name().toString());
        older.objects.remove(older.stored.get(1).name().toString());
        older.manifestOfAge(Duration.ofHours(1));
        assertTaken(older, living.lineage, 5);

        ReplicaId old = new ReplicaId(NodeId.of("a"), new UUID(4, 4));
        Configuration present =
                new Configuration(older.lineage, 42, old, List.of(old), 1, 2, new UUID(6, 6), "test", 0, List.of(), 0);
        store.compareAndSet(GROUP, ConfigurationStore.NOT_EXISTING, present).get(20, TimeUnit.SECONDS);
        assertTaken(older, older.lineage, 95);
        assertThat(restore(older).plan(store, List.of()).later()).isEmpty();
    }

    @Test
    void shouldRefuseTheNewestStateIfEntriesBeforeItAreMissing() throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 40);
        Stored lost = archive.log(41, 50);
        Stored last = archive.log(51, 95);
        archive.objects.remove(lost.name().toString());
        assertRefused(restore(archive), "entries 41 to 50 of history " + archive.lineage, "--at 40", time(40));
        assertRefused(restore(archive).toTime(BEGIN.plusSeconds(60)), "is not in the archive", "entries 0 to 40");
        assertThat(restore(archive)
                        .toTime(BEGIN.plusSeconds(40))
                        .plan(store, List.of())
                        .loss()
                        .index())
                .isEqualTo(40);
        RestoreLoss loss = carryOut(restore(archive).toIndex(40), data).loss();
        assertRestored(data, 40);
        assertThat(loss.toString())
                .contains("at least 55 entries of 55.0 s, counting commands and Handover's own records");

        archive.manifest(1, 0);
        archive.objects.remove(last.name().toString());
        assertRefused(restore(archive).history(archive.lineage), "entries after 40", time(95), "--at 40");
        assertThat(restore(archive)
                        .history(archive.lineage)
                        .toIndex(40)
                        .plan(store, List.of())
                        .loss()
                        .toString())
                .contains("at least 1 entry of 55.0 s");
    }

    private static String time(long index) {
        return BEGIN.plusSeconds(index).toString();
    }

    @Test
    void shouldAskForTheHistoryIfAnotherOneHasALaterStateOfThatTime() throws Exception {
        RestoreTestArchive older = new RestoreTestArchive(ArchiveKeys.none());
        older.log(1, 60);
        awaitNextMillisecond();
        RestoreTestArchive restored = new RestoreTestArchive(ArchiveKeys.none(), new UUID(0, 2));
        restored.log(1, 30);
        older.objects.putAll(restored.objects);
        assertRefused(
                restore(older).toTime(BEGIN.plusSeconds(50)),
                "--lineage " + restored.lineage + " for the one after entry 30 of " + time(30),
                "--lineage " + older.lineage + " for the one after entry 50 of " + time(50));
        for (UUID lineage : List.of(older.lineage, restored.lineage)) {
            RestorePlan plan = restore(older)
                    .toTime(BEGIN.plusSeconds(50))
                    .history(lineage)
                    .plan(store, List.of());
            assertThat(plan.loss().index()).isEqualTo(lineage.equals(older.lineage) ? 50 : 30);
        }
        assertThat(restore(older)
                        .toTime(BEGIN.plusSeconds(30))
                        .plan(store, List.of())
                        .lineage())
                .as("both have the same state")
                .isEqualTo(restored.lineage);
    }

    @Test
    void shouldNameTheSameTimesAsTheList() throws Exception {
        RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());
        archive.log(1, 9);
        RestoreHistory.States states =
                RestoreHistory.list(archive, GROUP).get(0).states().get(0);
        assertThat(states.fromTime()).isEqualTo(BEGIN.plusSeconds(1));
        assertRefused(restore(archive).toTime(BEGIN), states.fromTime() + " to " + states.toTime());
    }

    private void assertTaken(RestoreTestArchive archive, UUID lineage, long index) throws Exception {
        RestorePlan plan = restore(archive).plan(store, List.of());
        assertThat(plan.lineage()).isEqualTo(lineage);
        assertThat(plan.loss().index()).isEqualTo(index);
        assertThat(RestoreHistory.list(archive, ArchiveKeys.none(), GROUP, store))
                .extracting(RestoreHistory::lineage)
                .startsWith(lineage)
                .hasSize(2);
    }

    @Test
    void shouldRefuseAnArchiveThatLacksThePresentHistory() throws Exception {
        RestoreTestArchive archive = archive();
        ReplicaId old = new ReplicaId(NodeId.of("a"), new UUID(4, 4));
        Configuration present =
                new Configuration(new UUID(3, 3), 42, old, List.of(old), 1, 2, new UUID(6, 6), "test", 0, List.of(), 0);
        store.compareAndSet(GROUP, ConfigurationStore.NOT_EXISTING, present).get(20, TimeUnit.SECONDS);
        assertRefused(restore(archive), "nothing of the present history", present.lineage() + "");
        assertThat(restore(archive)
                        .history(archive.lineage)
                        .plan(store, List.of())
                        .replaced())
                .contains(present);
    }

    private void assertRefused(Restore restore, String... parts) {
        assertThatThrownBy(() -> restore.plan(store, List.of()))
                .isInstanceOf(RestoreRefusedException.class)
                .hasMessageContainingAll(parts);
    }

    @Test
    void shouldContinueTheEpochsOfALivingStoreAndSayWhatIsLost() throws Exception {
        RestoreTestArchive archive = archive();
        ReplicaId old = new ReplicaId(NodeId.of("a"), new UUID(4, 4));
        Configuration before = new Configuration(
                archive.lineage, 42, old, List.of(old), 2, 2, new UUID(6, 6), "test", 77, List.of(), 0);
        store.compareAndSet(GROUP, ConfigurationStore.NOT_EXISTING, before).get(20, TimeUnit.SECONDS);
        CommittedPosition noted =
                new CommittedPosition(archive.lineage, 42, 101, 11, BEGIN.plusSeconds(99), "", Map.of());
        store.records()
                .compareAndSet(CommittedPosition.recordName(GROUP), -1, noted.encode())
                .get(20, TimeUnit.SECONDS);
        RestorePlan plan = restore(archive).plan(store, List.of());
        assertThat(plan.replaced()).contains(before);
        assertThat(plan.loss().entries()).isEqualTo(6);
        assertThat(plan.loss().duration()).isEqualTo(Duration.ofSeconds(4));
        assertThat(plan.loss().toString()).contains("after entry 95", "at least 6 entries of 4.0 s");
        Configuration made = plan.carryOut(data, progress -> {}).configuration();
        assertThat(made.epoch()).isGreaterThan(42);
        assertThat(made.minInSync()).isEqualTo(2);
        assertThat(made.leaseNanos()).isEqualTo(77);
        assertThat(made.leader().node()).as("the node that has archived it").isEqualTo(NodeId.of("b"));
        assertThat(restore(archive).toIndex(50).plan(store, List.of()).loss().entries())
                .as("known from the archive")
                .isEqualTo(51);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldBeRepeatedAfterItWasInterruptedAnywhere() throws Exception {
        RestoreTestArchive archive = archive();
        for (int round = 0; round < 5; round++) {
            Path directory = data.resolve("round" + round);
            int[] left = {round};
            archive.beforeGet = name -> {
                if (left[0]-- == 0) {
                    throw new IllegalStateException("killed");
                }
            };
            Restore restore = restore(archive).node(NodeId.of("a")).toIndex(59);
            try {
                carryOut(restore, directory);
            } catch (IllegalStateException e) {
                archive.beforeGet = name -> {};
                Path half = directory.resolve("restoring-orders/orders/log"); // as a process that was killed leaves it
                Files.createDirectories(half);
                Files.writeString(half.resolve("state"), "half");
                carryOut(restore, directory);
            }
            assertRestored(directory, 59);
            try (Stream<Path> files = Files.list(directory)) {
                assertThat(files).containsExactlyInAnyOrder(directory.resolve("orders"), OldPeersFile.in(directory));
            }
        }
    }

    @Test
    void shouldBeRepeatedAfterOnlyTheStoreWasChanged() throws Exception {
        RestoreTestArchive archive = archive();
        Restore restore = restore(archive).node(NodeId.of("a"));
        Configuration first = carryOut(restore, data).configuration();
        Files.createDirectory(data.resolve("restoring-orders"));
        Files.move(data.resolve("orders"), data.resolve("restoring-orders/orders")); // as if it had ended before this
        Configuration second = carryOut(restore, data).configuration();
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        assertThat(second.lineage()).isNotEqualTo(first.lineage());
        assertRestored(data, 95);
        try (HaNode a = node("a", data)) {
            a.join(GROUP, new Commands()).awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGoOnWhenObjectsAreMergedTheStoreFailsOrOneOfSeveralIsDamaged() throws Exception {
        RestoreTestArchive archive = archive();
        archive.log(15, 52);
        Stored log = archive.stored.get(1);
        Stored snapshot = archive.stored.get(4);
        assertThat(log.name().toString()).contains("20-");
        assertThat(snapshot.name().first()).isEqualTo(60);
        for (Stored damaged : List.of(log, snapshot)) {
            archive.change(damaged, bytes -> bytes[bytes.length - 5] ^= 1);
        }
        Stored small = archive.stored.get(3);
        int[] calls = {0};
        archive.beforeGet = name -> {
            if (++calls[0] % 3 == 0) {
                throw new IOException("connection reset");
            }
            if (name.equals(small.name().toString()) && archive.objects.containsKey(name)) {
                archive.log(40, 70); // merged between the list and the reading
                archive.delete(name);
            }
        };
        carryOut(restore(archive).toIndex(68), data);
        assertRestored(data, 68);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNameTheObjectAndTheLastStateBeforeAnEntryThatCannotBeRead() throws Exception {
        RestoreTestArchive archive = archive();
        Stored log = archive.stored.get(6);
        archive.change(log, bytes -> bytes[bytes.length - 5] ^= 1);
        assertThatThrownBy(() -> carryOut(restore(archive).node(NodeId.of("a")), data))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(log.name().toString(), "is damaged", "restored is the one after entry 80");
        assertThat(data).isEmptyDirectory();
        carryOut(restore(archive).toIndex(80), data);
        assertRestored(data, 80);
    }

    @Test
    void shouldAskForAMissingKeyAtOnce() throws Exception {
        ArchiveKeys keys = ArchiveKeys.of("k7:" + Base64.getEncoder().encodeToString(new byte[32]));
        RestoreTestArchive archive = new RestoreTestArchive(keys);
        archive.log(1, 9);
        assertThatThrownBy(() -> Restore.from(archive, GROUP).plan(store, List.of()))
                .hasMessageContainingAll(
                        "encrypted with the key 'k7'", "keys(ArchiveKeys.of(\"k7:", "--archive-keys FILE");
        carryOut(restore(archive), data);
        assertRestored(data, 9);
    }
}

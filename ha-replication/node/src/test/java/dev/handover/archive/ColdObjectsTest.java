package dev.handover.archive;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A lifecycle rule has moved objects to a storage class where they are listed, and cannot be read. */
@Timeout(60)
class ColdObjectsTest {
    @TempDir
    Path directory;

    private final MemoryStore store = new MemoryStore();
    private final AtomicLong clock = new AtomicLong();
    private final FakeSource source = new FakeSource("a");

    /** A node that has just started. */
    private GroupArchiver start() {
        return new GroupArchiver(
                source,
                ArchiveSettings.of(store).withRetention(Duration.ofDays(30)),
                store,
                event -> {},
                new ArchiveResources(Environment.SYSTEM, () -> {}),
                clock::get);
    }

    private void archive(GroupArchiver archiver, int portions) {
        for (int i = 0; i < portions; i++) {
            source.commit(10);
            archiver.step();
            archiver.hurry();
            archiver.step();
        }
        archiver.maintenance().run();
    }

    private List<Stored> logs() throws IOException {
        return ArchiveHistory.list(store, GROUP, LINEAGE).logs();
    }

    @Test
    void shouldArchiveOnAndSayWhatCannotBeRead() throws IOException {
        archive(start(), 10);
        store.cold.addAll(store.objects.keySet());
        GroupArchiver restarted = start();
        archive(restarted, 30);
        ArchiveStatus status = restarted.status();
        assertThat(status.archivedIndex()).isEqualTo(source.commitIndex());
        assertThat(status.behind()).isZero();
        assertThat(status.restorableSince()).isNotNull();
        assertThat(status.damaged()).isZero();
        assertThat(logs()).as("those that are cold, and the others merged").hasSize(11);
        for (int i = 0; i < 5; i++) {
            clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
            restarted.maintenance().runDue();
        }
        assertThat(restarted.status().problem())
                .contains("cannot be read", "a restore may need", "storage class GLACIER");
        store.cold.clear();
        for (int i = 0; i < 5; i++) {
            clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
            restarted.maintenance().runDue();
        }
        assertThat(restarted.status().problem()).isEmpty();
    }

    @Test
    void shouldNameTheObjectThatARestoreNeeds() throws Exception {
        archive(start(), 10);
        String needed = logs().get(0).name().toString();
        store.cold.add(needed);
        assertThat(RestoreHistory.list(store, GROUP)).hasSize(1);
        assertThat(ArchiveVerification.verify(store, ArchiveKeys.none(), GROUP, progress -> {})
                        .problems())
                .extracting(ArchiveVerification.Problem::finding, ArchiveVerification.Problem::name)
                .containsExactly(tuple(ArchiveVerification.Finding.UNREAD, needed));
        InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore();
        try (ConfigurationStore configurations = zooKeeper.connect()) {
            RestorePlan plan = Restore.from(store, GROUP).plan(configurations, List.of());
            assertThatThrownBy(() -> plan.carryOut(directory.resolve("restored"), progress -> {}))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining(needed)
                    .hasMessageContaining("storage class GLACIER");
            store.cold.clear();
            assertThat(plan.carryOut(directory.resolve("restored"), progress -> {})
                            .loss()
                            .index())
                    .isEqualTo(100);
        } finally {
            zooKeeper.close();
        }
    }
}

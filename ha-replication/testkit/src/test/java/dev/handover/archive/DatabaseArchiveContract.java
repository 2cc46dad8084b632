package dev.handover.archive;

import static dev.handover.archive.internal.database.DatabaseArchiveStore.PART_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.ArchiveTable.Leftover;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.JdbcArchiveTable;
import dev.handover.archive.internal.database.StoredBatch;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.testkit.ArchiveStoreCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the archive in a database does with every product. */
public abstract class DatabaseArchiveContract {
    private final String cluster = "shop-" + UUID.randomUUID();
    private final List<ArchiveStore> stores = new ArrayList<>();
    private ArchiveStore store;
    private ArchiveTable table;

    /** Returns the database, which need not be empty. */
    protected abstract DataSource dataSource();

    /** Returns the check with sizes that suit the database. */
    protected ArchiveStoreCheck sized(ArchiveStoreCheck check) {
        return check;
    }

    @BeforeEach
    protected void open() throws IOException {
        store = open(cluster);
        table = JdbcArchiveTable.source(new JdbcSource(dataSource()), false).openArchive(cluster);
    }

    private ArchiveStore open(String name) {
        stores.add(new DatabaseArchiveStore(dataSource(), name));
        return stores.get(stores.size() - 1);
    }

    @AfterEach
    protected void close() {
        table.close();
        stores.forEach(ArchiveStore::close);
    }

    @Test
    void shouldPassTheCheckAndLeaveNoRow() throws IOException {
        sized(ArchiveStoreCheck.of(store)).run();

        assertThat(rows()).isEmpty();
    }

    @Test
    void shouldKeepTheRowsOfALoneLeaderInOrderAndOutOfSight() throws Exception {
        ReplicaId self = new ReplicaId(NodeId.of("a"), UUID.randomUUID());
        Configuration led = new Configuration(
                UUID.randomUUID(), 7, self, List.of(self), 1, 2, UUID.randomUUID(), "", 0, List.of(), 0);
        WriteThroughRows lone = new WriteThroughRows(ArchiveSettings.of(store), GroupId.of("shared"));
        WriteThroughRows.Mark mark = new WriteThroughRows.Mark(true, 0, 0);
        Await.get(lone.mark(led, mark).get());
        for (long index = 1; index <= 260; index++) { // more than one page
            LogEntry entry = LogEntry.barrier(index, 7, index, new byte[index == 2 ? PART_BYTES : 1]);
            WriteThroughRows.Change insertion = lone.entries(led, new Effect.WriteThrough(7, 7, List.of(entry)));
            for (int attempts = index == 2 ? 2 : 1; attempts > 0; attempts--) {
                Await.get(insertion.get());
            }
        }
        Await.get(lone.delete(7, 0, 1));

        assertThat(lone.markOf(led)).isEqualTo(mark);
        List<LogEntry> entries = new ArrayList<>();
        lone.readAll(batch -> entries.addAll(((StoredBatch.Sound) batch).entries()));
        assertThat(entries)
                .map(LogEntry::index)
                .isEqualTo(LongStream.rangeClosed(2, 260).boxed().toList());
        assertThat(entries.get(0).payload()).hasSize(PART_BYTES);
        assertThat(store.list("", "").items()).isEmpty();
    }

    @Test
    void shouldKeepClustersApart() throws IOException {
        ArchiveStore other = open(cluster.toUpperCase(Locale.ROOT));
        store.putIfAbsent("a", zeros(2 * PART_BYTES));

        assertThat(other.list("", "").items()).isEmpty();
        assertThat(other.putIfAbsent("a", zeros(1))).isTrue();
        other.delete("a");
        assertThat(store.list("", "").items()).containsExactly(new ArchiveStore.Item("a", 2 * PART_BYTES));
        assertThat(store.get("a").readAllBytes()).hasSize(2 * PART_BYTES);
    }

    @Test
    void shouldNotCompleteAnObjectWhosePartWasRemoved() {
        InputStream content = interrupted(() -> {
            String second = rows().get(1);
            table.deleteAll(second, second);
        });

        assertThatThrownBy(() -> store.putIfAbsent("a", content)).hasMessageContaining("were removed");
    }

    @Test
    void shouldFindOnlyUnfinishedUploadsAndShowNothingOfThem() throws IOException {
        store.putIfAbsent("complete", zeros(2 * PART_BYTES));

        store.putIfAbsent("a", interrupted(() -> {
            assertThat(store.list("", "").items()).hasSize(1);
            assertThat(table.leftovers("~", 60_000)).isEmpty();
            assertThat(table.leftovers("~", 0))
                    .singleElement()
                    .returns(true, Leftover::hasFirstPart)
                    .returns(2, Leftover::lastPart);
            store.removeAbandoned();
        }));

        assertThat(table.leftovers("~", 0)).isEmpty();
        assertThat(store.get("a").readAllBytes()).hasSize(3 * PART_BYTES + 1);
    }

    @Test
    void shouldFailAReadWhoseObjectIsDeleted() throws IOException {
        store.putIfAbsent("a", zeros(2 * PART_BYTES));
        InputStream content = store.get("a");
        store.delete("a");

        assertThatThrownBy(content::readAllBytes).isInstanceOf(NoSuchFileException.class);
    }

    private List<String> rows() throws IOException {
        return table.list("", "~~", 100).stream().map(ArchiveStore.Item::name).toList();
    }

    static InputStream zeros(int length) {
        return new ByteArrayInputStream(new byte[length]);
    }

    interface Action {
        void run() throws IOException;
    }

    /** Returns content that runs an action after three parts were stored, and then has one more byte. */
    static InputStream interrupted(Action action) {
        return new SequenceInputStream(zeros(3 * PART_BYTES), new InputStream() {
            private boolean hasEnded;

            @Override
            public int read() throws IOException {
                if (hasEnded) {
                    return -1;
                }
                hasEnded = true;
                action.run();
                return 1;
            }
        });
    }
}

package dev.handover.compatibility;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.admin.AdminMain;
import dev.handover.archive.ArchiveStores;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.breakers.internal.SwitchStore;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.harness.Program;
import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.h2.jdbcx.JdbcDataSource;

/**
 * A disposable instance with a colour, a job and an archive. {@code compatibility/record} runs it with the classes of a
 * release: it leaves a wanted version, a paused job with a failed run, a breaker that is switched open, and a restore
 * that can be undone.
 */
final class StoredOperations implements AutoCloseable {
    static final String SCRIPT = "restored.sql";
    static final String JOB = "billing";
    static final String BREAKER = "stock";
    private static final GroupId SHARED = GroupId.of("shared");

    final HaNode node;
    final BlueGreen colours;
    final SharedMap<String, String> prices;
    /** H2 closes its file with the last connection, and only then can {@code ha-admin} open it. */
    private final Connection keptOpen;

    StoredOperations(Path directory, String version, Jobs.Task task) throws IOException, SQLException {
        keptOpen = database(directory).getConnection();
        node = HaNode.builder()
                .database(database(directory), "shop")
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .temporaryDirectory(directory.resolve("temporary"))
                .archive(ArchiveStores.open(archive(directory)))
                .archiveBesideTable(true)
                .commandTimeout(Await.LIMIT)
                .start();
        colours = BlueGreen.builder(node, "shop")
                .colour("blue")
                .version(version)
                .buildId("build")
                .start();
        prices = SharedState.join(node).map("prices");
        Jobs.recurring(node, JOB).fixedDelay(Duration.ofDays(36_500)).execute(task);
    }

    static JdbcDataSource database(Path directory) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:" + directory.resolve("shop"));
        return database;
    }

    private static String archive(Path directory) throws IOException {
        return "file:" + Files.createDirectories(directory.resolve("archive"));
    }

    static void restore(Path directory, String... options) {
        Program.java(AdminMain.class)
                .with("archive", "restore", "--group", "shared", "--yes-i-lose-data", "shared")
                .with("--database", database(directory).getURL(), "--cluster", "shop")
                .with(options)
                .succeed();
    }

    SwitchStore switches() {
        return Objects.requireNonNull(BreakerSwitches.of(node).watch().store());
    }

    JobStatus awaitRuns(int count) {
        return Await.value(
                count + " runs of the job",
                () -> JobBoard.of(node).job(JOB),
                job -> job != null && job.runs().size() == count);
    }

    /** Returns the index of the write, when the archive has it. */
    private long archivePrice(String price) {
        prices.put("tea", price);
        long index = node.status(SHARED).orElseThrow().commitIndex();
        Await.until("archived up to " + index, () -> node.archiveStatus(SHARED)
                .filter(status -> status.restorableSince() != null && status.archivedIndex() >= index)
                .isPresent());
        return index;
    }

    @Override
    public void close() throws SQLException {
        colours.close();
        node.close();
        keptOpen.close();
    }

    /** Argument: the directory for the script and the archive. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        long index;
        try (StoredOperations instance = new StoredOperations(directory, "1.0", run -> {
            throw new IOException("no paper");
        })) {
            instance.awaitRuns(1);
            JobBoard stored = JobBoard.of(instance.node.records(), List.of());
            Await.until("the job is in the catalog", () -> !Await.get(stored.refresh())
                    .isEmpty());
            Await.get(JobBoard.of(instance.node).pause(JOB, "alice"));
            Await.value("the wanted version", () -> instance.colours.status().wantedVersion(), "1.0@build"::equals);
            BreakerSwitch open = SwitchStore.begin(BREAKER, true, SwitchStore.NO_END, "alice", Instant.now());
            Await.get(instance.switches().change(BREAKER, open, Set.of(BREAKER)));
            index = instance.archivePrice("restored");
            instance.archivePrice("replaced");
        }
        restore(directory, "--store", archive(directory), "--at", String.valueOf(index));
        StoredDatabase.execute(database(directory), "SCRIPT NOPASSWORDS TO", directory.resolve(SCRIPT));
        Files.delete(directory.resolve("shop.mv.db"));
        Files.deleteIfExists(directory.resolve("shop.trace.db"));
    }
}

package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.internal.cluster.BackupNotes;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.jobs.Jobs;
import dev.handover.netty.NettyTransport;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the restores of disposable instances print, with H2 and encrypted archives. */
@Timeout(180)
@Tag(Tier.SLOW)
class RestoreMistakesTest {
    private static final String KEY = "one:" + Base64.getEncoder().encodeToString(new byte[32]);

    @TempDir
    Path directory;

    private static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    private HaNode start(String url, String archive) throws Exception {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);
        Files.createDirectories(directory.resolve(archive));
        return HaNode.builder()
                .temporaryDirectory(directory)
                .database(source, "shop")
                .archive(ArchiveSettings.of(ArchiveStores.open(place(archive))).withKeys(ArchiveKeys.of(KEY)))
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .storage(new StorageOptions(1 << 20, 0))
                .start();
    }

    private String place(String archive) {
        return "file:" + directory.resolve(archive);
    }

    private void run(String url, String archive, String price) throws Exception {
        try (HaNode node = start(url, archive);
                OpsModel page = OpsModel.of(node)) {
            page.application("shop", "1.4");
            SharedState.join(node).map("prices").put("tea", price);
            String step = "history.3=" + Instant.now().plusSeconds(5).toEpochMilli()
                    + "|SWITCH|blue|green|green|2|a: ready\nto.3=1.4";
            Await.get(node.records().compareAndSet("blue-green:shop", -1, step.getBytes(StandardCharsets.UTF_8)));
            long index = node.status(GroupId.of("shared")).orElseThrow().commitIndex();
            Await.until(
                    "the price and the release are archived",
                    () -> node.archiveStatus(GroupId.of("shared")).orElseThrow().archivedIndex() >= index
                            && !Await.get(BackupNotes.read(node.records()))
                                    .releases()
                                    .isEmpty()
                            && admin("archive list --store " + place(archive))
                                    .out()
                                    .contains("version 1.4 started"));
        }
    }

    private Ran admin(String command, String... more) throws Exception {
        Path keys = Files.writeString(directory.resolve("keys"), KEY);
        return Ran.command("yes\n", command, new String[] {"--archive-keys", keys.toString()}, more);
    }

    /** Runs the first command that a refusal prints. */
    private static Ran follow(Ran refused) {
        assertThat(refused.code()).as(refused.err()).isEqualTo(Admin.REFUSED);
        Matcher line = Pattern.compile("run 'ha-admin ([^']+)'").matcher(refused.err());
        assertThat(line.find()).as(refused.err()).isTrue();
        Ran ran = Ran.command("yes\n", new PageCommand("", line.group(1)).words());
        assertThat(ran.code()).as(ran.err()).isEqualTo(Admin.OK);
        return ran;
    }

    private HaNode startJob(String url, String archive, AtomicInteger runs) throws Exception {
        HaNode node = start(url, archive);
        Jobs.recurring(node, "billing").fixedDelay(Duration.ofDays(1)).execute(run -> runs.incrementAndGet());
        Await.until("the job has run", () -> jobs(url).contains("succeeded"));
        return node;
    }

    private static String jobs(String url) {
        return Ran.command("", "job", "list", "--database", url).out();
    }

    /** Runs a job once, and pauses it. */
    private void runJob(String url, String archive) throws Exception {
        try (HaNode node = startJob(url, archive, new AtomicInteger())) {
            Await.until(
                    "the pause",
                    () -> Ran.command("", "job", "pause", "billing", "--database", url)
                                    .code()
                            == 0);
            awaitUpload(node, archive);
        }
    }

    private void awaitUpload(HaNode node, String archive) throws Exception {
        String last = "last-" + UUID.randomUUID();
        Await.get(node.records().compareAndSet(last, -1, new byte[1]));
        ClusterFolder folder = new ClusterFolder(ArchiveStores.open(place(archive)), ArchiveKeys.of(KEY));
        Await.until("the records are archived", () -> folder.read(warning -> {}).backups().stream()
                .anyMatch(backup -> backup.records().containsKey(last)));
    }

    private Ran recover(String archive, String url, String cluster) throws Exception {
        return admin("recover --archive " + place(archive), "--database", url, "--cluster", cluster);
    }

    @Test
    void shouldRecoverTheRecordsOfAClusterWithOnlyJobs() throws Exception {
        String production = newDatabase();
        runJob(production, "production");
        runJob(newDatabase(), "staging");
        RecoveryContract.assertRefused(recover("staging", production, "shop"), "is not that of this database's");

        String empty = newDatabase();
        assertThat(follow(recover("production", empty, "shpo")).err()).contains("come from the backup");
        RecoveryContract.assertRefused(recover("production", empty, "shop"), "no recovery is needed");

        AtomicInteger runs = new AtomicInteger();
        startJob(empty, "production", runs).close();
        assertThat(jobs(empty)).contains("paused");
        assertThat(runs).hasValue(0);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverTheRecordsThatInstancesOnAnOldDumpHaveReplaced() throws Exception {
        String url = newDatabase();
        String dump = "'" + directory.resolve("dump.sql") + "'";
        try (Connection connection = DriverManager.getConnection(url);
                Statement sql = connection.createStatement()) {
            runUntilUpload(url);
            sql.execute("SCRIPT DROP TO " + dump);
            runJob(url, "production");
            List<Path> beforeTheStart = copies();
            sql.execute("RUNSCRIPT FROM " + dump);
            runUntilUpload(url);
            assertThat(jobs(url)).doesNotContain("paused");

            assertThat(copies()).containsAll(beforeTheStart).hasSizeGreaterThan(beforeTheStart.size());
            for (Path copy : copies()) {
                if (!beforeTheStart.contains(copy)) {
                    Files.move(copy, directory.resolve(copy.getFileName()));
                }
            }
            sql.execute("RUNSCRIPT FROM " + dump);
        }
        assertThat(recover("production", url, "shop").err()).contains("come from the backup");
        assertThat(jobs(url)).contains("paused");
    }

    private void runUntilUpload(String url) throws Exception {
        try (HaNode node = startJob(url, "production", new AtomicInteger())) {
            awaitUpload(node, "production");
        }
    }

    /** Returns the copies of production's records, the newest first. */
    private List<Path> copies() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("production/_cluster/records"))) {
            return files.filter(Files::isRegularFile)
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    @Test
    void shouldReportADamagedOrMissingCopyOfTheRecords() throws Exception {
        run(newDatabase(), "production", "3");
        String verify = "archive verify --store " + place("production");
        assertThat(admin(verify).code()).isEqualTo(Admin.OK);
        Path folder = directory.resolve("production/_cluster");
        List<Path> copies = copies();

        byte[] content = Files.readAllBytes(copies.get(0));
        content[content.length / 2] ^= 1;
        Files.write(copies.get(0), content);
        assertProblem(admin(verify), "DAMAGED _cluster/records/");
        assertThat(admin(verify, "--json").json()).containsKeys("groups", "records");
        for (Path copy : copies) {
            Files.delete(copy);
            assertProblem(admin(verify), "MISSING _cluster/records/");
        }
        AdminCluster.delete(folder);
        assertThat(admin(verify).err()).contains("has no copy of the records");
    }

    private static void assertProblem(Ran ran, String text) {
        assertThat(ran.out()).contains(text);
        assertThat(ran.code()).isEqualTo(4);
    }

    @Test
    void shouldPrintACompleteCommandForWhatIsPossible() throws Exception {
        String production = newDatabase();
        String staging = newDatabase();
        run(production, "production", "3");
        run(staging, "staging", "9");

        assertThat(admin("archive list --store " + place("production")).out())
                .contains("shop switched to green, version 1.4");
        String restore = "archive restore --store " + place("production");
        assertThat(follow(admin(restore, "--database", production, "--cluster", "orders"))
                        .err())
                .contains("Cluster 'shop' gets the newest archived state.");
        Ran foreign = admin(
                "recover --archive " + place("production"), "--database", staging, "--cluster", "shop", "--by", "ada");
        assertThat(foreign.err()).contains("is not that of this database's cluster 'shop'");
        follow(foreign);

        Ran status = Ran.command("", "status", "--database", staging);
        assertThat(status.out())
                .contains("ada", "restored the newest archived state of another cluster: shared", "no instance runs")
                .doesNotContain("DATA_DIRECTORY", "node restore");
        assertThat(Ran.command("", "counter", "set", "bills", "x", "--database", staging)
                        .code())
                .isEqualTo(Admin.WRONG_ARGUMENTS);
        try (HaNode node = start(staging, "staging")) {
            assertThat(SharedState.join(node).map("prices").get("tea")).isEqualTo("3");
            assertThat(Ran.command("", "counter", "set", "bills", "7", "--database", staging)
                            .code())
                    .isEqualTo(Admin.REFUSED);
            Await.until("the archive lists the restore", () -> admin("archive list --store " + place("staging"))
                    .out()
                    .contains("restored the newest archived state of another cluster"));
        }
    }
}

package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.event.HaEvent;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.SessionKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the restores of the runbook's first table and of the archive's page, on a real PostgreSQL. {@link
 * PostgresCommandsTest} types the table's other commands.
 */
@Timeout(180)
@Tag(Tier.SYSTEM)
class DisasterTableTest {
    private static final GroupId SHARED = GroupId.of("shared");
    private static final String PAGE = "operations/archive.md";
    private static final String EARLIER = "archive restore --store s3:";
    private static final String UNDO = "archive restore --store replaced";
    private static final String LOST = "recover --archive";
    private static final List<String> REMOVED =
            List.of(SessionKeys.SESSIONS, SessionKeys.PRINCIPALS, "handover.jobs/bills");

    private static PostgresServer server;

    @TempDir
    Path directory;

    private String url;
    private String backup;
    private Instant time = Instant.EPOCH;
    private HaNode node;
    private boolean writesThrough;

    @BeforeAll
    static void startServer(@TempDir Path files) throws IOException {
        server = PostgresServer.durable(files, "127.0.0.1");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void createPlaces() throws Exception {
        useNewDatabase();
        backup = "file:" + Files.createDirectory(directory.resolve("backup"));
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void shouldHaveTheSameCommandsInTheRunbook() throws IOException {
        for (String begin : List.of(EARLIER, UNDO, LOST, "counter set")) {
            assertThat(PageCommand.of("operations/runbook.md", begin).line())
                    .isEqualTo(PageCommand.of(PAGE, begin).line());
        }
    }

    @Test
    void shouldReturnToAnEarlierStateAndBack() throws Exception {
        returnAndGoBack(false);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldReturnToAnEarlierStateAfterASnapshotAndBack() throws Exception {
        returnAndGoBack(true);
    }

    private void returnAndGoBack(boolean hasSnapshot) throws Exception {
        SharedState before = start();
        before.map("prices").put("tea", "3");
        before.counter("bills").add(5);
        before.counter("invoices").add(1000);
        REMOVED.forEach(map -> before.map(map).put("lock", "x"));
        cache(before).put("tea", "stale");
        long token = before.lock("bills", Await.LIMIT).token();
        if (hasSnapshot) { // a new archive begins with it
            Await.get(node.log(SHARED).orElseThrow().snapshot());
            stop();
            backup = "file:" + Files.createDirectory(directory.resolve("second"));
        }
        SharedState running = hasSnapshot ? start() : before;
        running.lock("mails", Await.LIMIT);
        time = Instant.now().plusMillis(500); // the log's time is an estimate
        Await.until("that time has passed", () -> Instant.now().isAfter(time.plusMillis(500)));
        running.map("prices").clear();
        running.counter("bills").add(1);
        awaitArchive();
        assertThat(type(EARLIER, "yes", Admin.REFUSED)).contains("still run");
        assertThat(type("archive list", "", Admin.OK)).contains("shared");
        assertThat(type("archive restore --dry-run", "", Admin.OK)).contains("Nothing was changed");
        stop();

        assertThat(type(EARLIER, "no", Admin.REFUSED)).contains("is lost: at least");
        assertThat(type(LOST, "yes", Admin.REFUSED)).contains("no recovery is needed");
        assertThat(type(EARLIER, "yes", Admin.OK)).doesNotContain("another history");
        assertThat(type(EARLIER, "yes", Admin.OK)).contains("whose writes are all discarded");
        assertThat(setCounter("invoice 1200").err()).contains("no counter invoice, but [bills, invoices]");
        assertThat(setCounter("invoices 120").err()).contains("may be at 1000 already", "--force");
        assertThat(setCounter("refunds 7 --force").code()).isEqualTo(Admin.OK);
        type("counter set", "", Admin.OK);
        assertThat(setCounter("invoices 1199").code()).isNotEqualTo(Admin.OK);
        SharedState restored = start();
        assertThat(restored.counter("invoice").get()).isZero();
        assertThat(restored.counter("refunds").get()).isEqualTo(7);
        assertThat(restored.counter("invoices").add(1)).isEqualTo(1201);
        assertThat(restored.map("prices").get("tea")).isEqualTo("3");
        assertThat(restored.counter("bills").get()).isEqualTo(5);
        assertThat(REMOVED)
                .allSatisfy(map -> assertThat(restored.map(map).get("lock")).isNull());
        assertThat(cache(restored).get("tea")).isNull();
        assertThat(restored.tryLock("mails", Duration.ZERO).token()).isGreaterThan(token);
        stop();

        type(UNDO, "yes", Admin.OK);
        assertThat(start().counter("bills").get()).isEqualTo(6);

        awaitArchive();
        stop();
        assertThat(Ran.command("", "archive", "list", "--store", "replaced", "--database", url, "--cluster", "orders")
                        .out())
                .contains("restoredByDefault: true");
        useNewDatabase();
        type(LOST, "yes", Admin.OK); // the undone history is no rival
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverALostDatabase() throws Exception {
        SharedState before = start();
        before.map("prices").put("tea", "3");
        long token = before.lock("bills", Await.LIMIT).token();
        awaitArchive();
        stop();
        useNewDatabase();
        ReplicatedLog refused = startNode().join(SHARED, SharedState.stateMachine());
        Await.until("the replica stops", () -> refused.status().fault() != null);
        assertThat(refused.status().fault()).contains("'ha-admin recover --database", "--archive " + backup + "'");
        stop();

        String answer = type(LOST, "yes", Admin.OK);
        assertThat(type(LOST, "yes", Admin.REFUSED)).contains("no recovery is needed");
        List<HaEvent> events = new CopyOnWriteArrayList<>();
        startNode().events().subscribe(events::add);
        CompletableFuture<SharedState> joining = CompletableFuture.supplyAsync(() -> SharedState.join(node));
        String wait = Await.value(
                "the wait is explained", () -> node.status(SHARED).toString(), text -> text.contains("in about"));
        assertThat(wait).contains("ha-admin has restored");
        SharedState recovered = Await.get(joining);
        Await.until("the restore is named as the cause", () -> events.stream()
                .anyMatch(event -> event instanceof HaEvent.HistoryRestarted restart
                        && restart.cause().contains("ha-admin has restored")
                        && answer.contains("time: " + restart.restoredTo())));
        assertThat(recovered.map("prices").get("tea")).isEqualTo("3");
        assertThat(recovered.lock("bills", Await.LIMIT).token()).isGreaterThan(token);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRehearseOnlyWhatCanBeRestored() throws Exception {
        start().map("prices").put("tea", "3");
        awaitArchive();
        try (ArchiveStore archive = ArchiveStores.open(backup);
                DatabaseStore live = new DatabaseStore(source(), "orders")) {
            Rehearsal rehearsal = Rehearsal.of(archive, SHARED, SharedState::stateMachine)
                    .directory(directory)
                    .live(live);
            assertThat(rehearsal.run().lossUnknown()).isEmpty();
            try (Connection connection = source().getConnection();
                    Statement statement = connection.createStatement()) {
                // fails if the rehearsal has left a row
                statement.execute(
                        "ALTER TABLE handover_archive ADD CONSTRAINT no_room CHECK (name NOT LIKE '%rehearsal%')");
            }
            assertThatThrownBy(rehearsal::run).hasMessageContaining("no_room");

            stop();
            time = Instant.now();
            type(EARLIER, "yes", Admin.OK);
            backup = "file:" + Files.createDirectory(directory.resolve("elsewhere"));
            start().map("prices").put("tea", "4");
            assertThatThrownBy(rehearsal::run).hasMessageContaining("nothing of the present history");
        }
    }

    /** An archive of preview 12 could replace the table. */
    @Test
    @Tag(Tier.EXTENDED)
    void shouldFailTheRehearsalIfTheTableLacksTheGroup() throws Exception {
        start().map("prices").put("tea", "3");
        awaitArchive();
        stop();
        try (Connection connection = source().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM handover_archive");
        }
        try (ArchiveStore archive = ArchiveStores.open(backup);
                DatabaseStore live = new DatabaseStore(source(), "orders")) {
            assertThatThrownBy(Rehearsal.of(archive, SHARED, SharedState::stateMachine)
                            .live(live)::run)
                    .hasMessageContaining("do not archive group shared in the database");
        }
    }

    private String type(String begin, String answer, int code) throws IOException {
        Ran ran = Ran.command(
                answer + "\n",
                PageCommand.of(PAGE, begin)
                        .local("s3://backup/orders", backup, "JDBC_URL", url, "2026-12-01T10:15Z", time.toString()));
        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(code);
        return ran.out() + ran.err();
    }

    private Ran setCounter(String words) {
        return Ran.command("", "counter set " + words, new String[] {"--database", url, "--cluster", "orders"});
    }

    private static SharedMap<String, String> cache(SharedState shared) {
        return shared.cache(
                "pages",
                new Codec<String>() {
                    @Override
                    public byte[] encode(String text) {
                        return text.getBytes(StandardCharsets.UTF_8);
                    }

                    @Override
                    public String decode(byte[] bytes) {
                        return new String(bytes, StandardCharsets.UTF_8);
                    }
                },
                1 << 20);
    }

    private void awaitArchive() {
        long committed = node.status(SHARED).orElseThrow().commitIndex();
        Await.until(
                "all is archived",
                () -> node.archiveStatus(SHARED).orElseThrow().archivedIndex() >= committed);
    }

    private SharedState start() throws Exception {
        return SharedState.join(startNode());
    }

    private HaNode startNode() throws Exception {
        node = HaNode.builder()
                .temporaryDirectory(directory)
                .database(source(), "orders")
                .storeLease(Duration.ofSeconds(5))
                .archive(ArchiveSettings.of(ArchiveStores.open(backup)))
                .writeThrough(writesThrough)
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .storage(new StorageOptions(1 << 20, 0))
                .start();
        return node;
    }

    private DataSource source() throws SQLException {
        return new DriverSource(DriverManager.getDriver(url), url, new Properties());
    }

    private void useNewDatabase() throws SQLException {
        String name = "d" + UUID.randomUUID().toString().replace("-", "");
        try (Connection connection = DriverManager.getConnection(server.url());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + name);
        }
        url = server.url().replace("/postgres?", "/" + name + "?");
    }

    @Test
    void shouldPlanWithTheGuaranteesOfWriteThrough() throws Exception {
        writesThrough = true;
        start().map("prices").put("tea", "3");
        Supplier<String> plan = () -> Ran.command("", "plan", "--database", url, "--cluster", "orders")
                .out();

        Await.until("the guarantees are published", () -> plan.get().contains("has every write"));
        assertThat(plan.get()).contains("return by themselves | none", "ha-admin recover --archive " + backup);
        HaNode first = node;
        try (first) {
            start();
            Await.until("the risk of one host loses nothing", () -> Ran.command(
                            "", "risks", "--database", url, "--cluster", "orders")
                    .out()
                    .contains("No write is lost"));
        }
    }

    @Test
    void shouldNotClaimThatNothingIsLostIfTheDatabaseDoesNotSync(@TempDir Path files) throws Exception {
        writesThrough = true;
        try (PostgresServer unsynced = new PostgresServer(files)) {
            url = unsynced.url();
            try (Child killed = Program.java(DisasterTableTest.class)
                    .with(url, backup, directory.toString())
                    .start()) {
                killed.awaitLine("written");
                killed.killTree();
            }
            assertThat(start().map("prices").get("tea")).isEqualTo("3");
            Function<String, String> tool =
                    command -> Ran.command("", command, "--database", url, "--cluster", "orders")
                            .out();

            Await.until("the restart is recorded", () -> tool.apply("proofs").contains("process killed: missed"));
            assertThat(tool.apply("proofs")).doesNotContain("0 lost");
            assertThat(tool.apply("plan")).contains("return by themselves | after a kill");
            Await.until("the setting is a risk", () -> tool.apply("risks").contains("database setting fsync"));
            stop();
        }
    }

    /** Runs an instance that writes through, with the database, the archive and the directory in the arguments. */
    public static void main(String[] arguments) throws Exception {
        DisasterTableTest instance = new DisasterTableTest();
        instance.url = arguments[0];
        instance.backup = arguments[1];
        instance.directory = Path.of(arguments[2]);
        instance.writesThrough = true;
        instance.start().map("prices").put("tea", "3");
        System.out.println("written");
        instance.node.awaitClosed();
    }
}

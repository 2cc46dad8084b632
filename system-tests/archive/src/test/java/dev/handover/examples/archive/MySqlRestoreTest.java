package dev.handover.examples.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.admin.AdminMain;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.harness.Child;
import dev.handover.harness.MySql;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores a disposable instance on MySQL from a real S3 server. */
@Timeout(600)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class MySqlRestoreTest {
    private static final GroupId SHARED = GroupId.of("shared");

    @TempDir
    Path bucket;

    @TempDir
    Path directory;

    private final int port = FreePort.next();
    private String archive;
    private String database = "shop";

    @Test
    void shouldRestoreUndoAndRecover() throws Exception {
        Path setup = Files.writeString(
                directory.resolve("setup.sql"),
                """
                CREATE USER test;
                GRANT ALL ON *.* TO test;
                CREATE DATABASE shop;
                CREATE DATABASE spare;
                """);
        MySql.initialize(directory);
        try (S3Server s3 = S3Server.start(bucket);
                Child server = MySql.server(directory, port)
                        .with("--init-file=" + setup)
                        .start()) {
            server.awaitLine(MySql.READY);
            archive = s3.location("shop");
            replacePrice(null, "3");
            Instant first = Instant.now();
            replacePrice("3", "4");

            admin("archive", "restore", "--store", archive, "--at", first.toString(), "--yes");
            replacePrice("3", "5");
            admin("archive", "restore", "--store", "replaced", "--yes");
            replacePrice("4", "6");
            admin("archive", "verify", "--store", archive);

            database = "spare";
            admin("recover", "--archive", archive, "--yes");
            try (HaNode node = start()) {
                assertThat(prices(node).get("tea")).isEqualTo("6");
                assertThat(Await.get(node.records().read("price-6"))).isPresent();
            }
        }
    }

    private void replacePrice(String expected, String price) throws Exception {
        try (HaNode node = start();
                ArchiveStore store = ArchiveStores.open(archive)) {
            var prices = prices(node);
            assertThat(prices.get("tea")).isEqualTo(expected);
            prices.put("tea", price);
            Await.get(node.records().compareAndSet("price-" + price, -1, new byte[1]));
            long index = node.status(SHARED).orElseThrow().commitIndex();
            Await.until(
                    "the price is archived",
                    () -> node.archiveStatus(SHARED).orElseThrow().archivedIndex() >= index);
            ClusterFolder folder = new ClusterFolder(store, ArchiveKeys.none());
            Await.until("the record is archived", () -> folder.read(warning -> {}).backups().stream()
                    .anyMatch(backup -> backup.records().containsKey("price-" + price)));
        }
    }

    private static SharedMap<String, String> prices(HaNode node) throws Exception {
        SharedState state = SharedState.join(node);
        Await.get(node.log(SHARED).orElseThrow().awaitInSync(Await.LIMIT));
        return state.map("prices");
    }

    private String url() {
        return "jdbc:mysql://127.0.0.1:" + port + "/" + database + "?sslMode=DISABLED&user=test";
    }

    private HaNode start() throws Exception {
        MysqlDataSource source = new MysqlDataSource();
        source.setURL(url());
        return HaNode.builder()
                .temporaryDirectory(directory)
                .database(source, "shop")
                .storeLease(Duration.ofSeconds(10))
                .archive(ArchiveStores.open(archive))
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .start();
    }

    private void admin(String... words) {
        Program.java(AdminMain.class, "-Daws.accessKeyId=anybody", "-Daws.secretAccessKey=anything")
                .with(words)
                .with("--database", url(), "--cluster", "shop")
                .succeed();
    }
}

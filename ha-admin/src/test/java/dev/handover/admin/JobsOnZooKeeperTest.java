package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
class JobsOnZooKeeperTest extends JobsContract {

    private static final AtomicInteger CHROOTS = new AtomicInteger();
    private static EmbeddedZooKeeper server;

    private final String servers = server.connectString() + "/test-" + CHROOTS.incrementAndGet();
    private UnaryOperator<ZooKeeperConfigurationStore.Builder> path = store -> store.cluster("shop");
    private String cluster = "shop";

    @BeforeAll
    static void startServer(@TempDir Path data) throws Exception {
        server = EmbeddedZooKeeper.builder().dataDirectory(data).start();
        server.awaitServing(Await.LIMIT);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    HaNode.Builder withStore(HaNode.Builder builder) {
        return builder.cluster(cluster)
                .configurationStore(
                        path.apply(ZooKeeperConfigurationStore.builder(servers)).build());
    }

    @Override
    String[] storeOptions() {
        return new String[] {"--zookeeper", servers};
    }

    private HaNode leading() {
        HaNode node = start();
        Await.until("it leads", () -> node.leadership("billing").current() instanceof Leadership.Leading);
        return node;
    }

    @Test
    void shouldAdviseNoArchiveAndNoRecoveryForElections() {
        HaNode node = leading();
        assertThat(Await.value(
                        "the risks",
                        () -> admin("risks").out(),
                        text -> text.contains(node.id().value())))
                .doesNotContain("nothing is archived");
        node.close();
        assertThat(admin("status").out()).contains("no instance runs").doesNotContain("DATA_DIRECTORY");
    }

    @Test
    void shouldNameTheClustersIfThereAreSeveral() {
        leading();
        path = store -> store.cluster("team/orders");
        leading();

        assertThat(admin("job list").err()).contains("--cluster is missing", "[shop, team/orders]");
        assertThat(admin("job list --cluster shoq").err()).contains("no job is stored there", "[shop, team/orders]");
        assertThat(admin("job list --cluster shop").err())
                .contains("'status' shows the elections")
                .doesNotContain("--cluster");
    }

    @Test
    void shouldNotElectASecondLeaderUnderTheApplicationsName() {
        path = store -> {
            store.internals().application = List.of("shop"); // Spring's default cluster
            return store;
        };
        cluster = "default";
        HaNode old = leading();

        path = store -> {
            store.internals().isNamedByApplication = true;
            return store.cluster("shop");
        };
        HaNode renamed = start();
        renamed.leadership("billing");
        String refusal = Await.value(
                "the refusal", () -> renamed.storeStatus().refused().toString(), text -> text.contains("billing"));
        assertThat(refusal).contains("handover.cluster=handover");
        assertThat(renamed.leadership("billing").current()).isInstanceOf(Leadership.Unsure.class);

        renamed.close();
        old.close();
        path = store -> store.cluster("handover");
        cluster = "handover";
        leading();
    }
}

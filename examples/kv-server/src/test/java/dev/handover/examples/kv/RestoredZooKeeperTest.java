package dev.handover.examples.kv;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Running nodes while ZooKeeper is stopped, and started again with the data of an old backup. */
@Timeout(240)
@Tag(Tier.SYSTEM)
class RestoredZooKeeperTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<HaEvent> events = new CopyOnWriteArrayList<>();
    private int port;
    private EmbeddedZooKeeper zooKeeper;

    @AfterEach
    void stop() {
        zooKeeper.close();
    }

    @Test
    void shouldNoticeThatZooKeeperIsAwayOrHasOldData() throws Exception {
        port = FreePort.next();
        Path data = directory.resolve("zookeeper");
        start(data);
        try (HaNode a = node("a")) {
            a.events().subscribe(events::add);
            ReplicatedLog log = join(a);
            zooKeeper.close();
            log.submit(new byte[1]).get(20, SECONDS);
            Await.until("it is reported as away", () -> count(HaEvent.Coordination.class) == 1);
            assertThat(a.storeStatus().reachable()).isFalse();
            assertThat(a.storeStatus().detail()).contains("127.0.0.1:" + port);
            copy(data, directory.resolve("old"));

            start(data);
            Await.until("it is back", () -> a.storeStatus().reachable());
            try (HaNode b = node("b")) {
                join(b);
                Await.until(
                        "a knows it",
                        () -> log.status().configuration().inSync().size() == 2);
                zooKeeper.close();
                copy(data, directory.resolve("newest"));

                start(directory.resolve("old"));
                Await.until("both have noticed it", () -> List.of(a, b).stream()
                        .allMatch(node -> node.storeStatus().rolledBack().contains(GROUP)));
                Await.until("a reports it", () -> count(HaEvent.StoreRolledBack.class) == 1);
                log.submit(new byte[1]).get(20, SECONDS);
                assertThat(log.status().configuration().inSync()).hasSize(2);

                zooKeeper.close();
                start(directory.resolve("newest"));
                Await.until("it is over", () -> count(HaEvent.StoreRolledBack.class) == 2);
                log.transferTo(NodeId.of("b")).get(60, SECONDS);
                log.submit(new byte[1]).get(20, SECONDS);
            }
        }
    }

    private long count(Class<? extends HaEvent> kind) {
        return events.stream().filter(kind::isInstance).count();
    }

    private void start(Path data) throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(data)
                .clientAddress("127.0.0.1", port)
                .start();
        zooKeeper.awaitServing(LIMIT);
    }

    private HaNode node(String id) throws IOException {
        return HaNode.builder(NodeId.of(id))
                .configurationStore(ZooKeeperConfigurationStore.builder("127.0.0.1:" + port)
                        .cluster("handover")
                        .sessionTimeout(Duration.ofSeconds(4))
                        .build())
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(directory.resolve(id))
                .start();
    }

    private static ReplicatedLog join(HaNode node) throws Exception {
        ReplicatedLog log = node.join(GROUP, command -> new byte[0]);
        log.awaitInSync(LIMIT).get(60, SECONDS);
        return log;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from).sorted(Comparator.naturalOrder())) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}

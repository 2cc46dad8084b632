package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.NodeScore;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.protocol.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Earlier releases do not know the reports from which nodes notice that they are slow. */
@Timeout(240)
@Tag(Tier.OLD_RELEASES)
class TimingsBesideReleasesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final AtomicInteger reports = new AtomicInteger();

    @ParameterizedTest
    @MethodSource("dev.handover.compatibility.Release#beforeVoters")
    void shouldKeepTheConnectionWithANodeThatDoesNotKnowThem(Release release, @TempDir Path directory)
            throws Exception {
        try (ReleasedLibraries released = new ReleasedLibraries(release);
                EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("zookeeper"))
                        .start()) {
            zooKeeper.awaitServing(LIMIT);
            try (Instance old = released.start("a", "numbers", zooKeeper.connectString(), directory.resolve("a"), 0);
                    HaNode node = HaNode.builder(NodeId.of("b"))
                            .configurationStore(ZooKeeperConfigurationStore.connect(zooKeeper.connectString()))
                            .transport(counting(NettyTransport.listen("127.0.0.1", 0)))
                            .dataDirectory(directory.resolve("b"))
                            .commandTimeout(LIMIT)
                            .start()) {
                old.awaitReady();
                List<HaEvent> events = new CopyOnWriteArrayList<>();
                node.events().subscribe(events::add);
                ReplicatedLog log = node.join(GroupId.of("numbers"), new Numbers());
                log.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);

                for (int i = 0, enough = reports.get() + 3; reports.get() < enough; i++) {
                    log.submit(Numbers.command(i)).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                }

                assertThat(events)
                        .noneMatch(event -> event instanceof HaEvent.PeerConnection peer && peer.lost() != null);
                assertThat(node.score()).isEqualTo(NodeScore.WELL);
            }
        }
    }

    private Transport counting(Transport real) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("send")
                            && ((Envelope) arguments[1]).message() instanceof Message.Timings) {
                        reports.incrementAndGet();
                    }
                    return method.invoke(real, arguments);
                });
    }
}

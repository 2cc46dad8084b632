package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.protocol.internal.Message.AdminReply;
import dev.handover.replication.protocol.internal.Message.AdminRequest;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.TransportListener;
import dev.handover.shared.internal.inspection.Question;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with TLS answer who shows an operator's certificate, and nobody else. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class SecuredCommandsTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private TlsOptions tls(String name) throws IOException {
        return TlsOptions.pem(
                directory.resolve(name + ".crt"), directory.resolve(name + ".key"), directory.resolve("ca.crt"));
    }

    private Ran status(EmbeddedZooKeeper zooKeeper, String name) {
        return status("--zookeeper", zooKeeper.connectString(), name);
    }

    private Ran status(String option, String store, String name) {
        return Ran.command(
                "",
                "status",
                option,
                store,
                "--tls-certificate",
                directory.resolve(name + ".crt").toString(),
                "--tls-key",
                directory.resolve(name + ".key").toString(),
                "--tls-trust",
                directory.resolve("ca.crt").toString());
    }

    @Test
    void shouldAnswerAnOperatorAndNoNodeAndNobodyWithoutACertificate() throws Exception {
        TestNodes.makeCertificates(directory, "a", "b", "ha-admin").succeed();
        try (EmbeddedZooKeeper zooKeeper = TestNodes.startZooKeeper(directory.resolve("zookeeper"))) {
            NettyTransport transport =
                    NettyTransport.builder("127.0.0.1", 0).tls(tls("a")).build();
            try (HaNode a = HaNode.builder(NodeId.of("a"))
                    .configurationStore(ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                            .cluster("handover")
                            .build())
                    .transport(transport)
                    .dataDirectory(directory.resolve("data"))
                    .storage(new StorageOptions(1 << 20, 0))
                    .start()) {
                ReplicatedLog log = a.join(GROUP, command -> command.payload());
                log.awaitInSync(LONG).get(60, TimeUnit.SECONDS);

                Ran asOperator = status(zooKeeper, "ha-admin");
                assertThat(asOperator.err()).isEmpty();
                assertThat(asOperator.out()).containsPattern("a/[0-9a-f-]+ at .*: LEADER in epoch \\d+, in sync");

                Ran asNode = status(zooKeeper, "b");
                assertThat(asNode.code()).isEqualTo(Admin.FAILED);
                assertThat(asNode.err()).contains("certificate CN=b does not name node ha-admin");

                Ran plain = Ran.command("", "status", "--zookeeper", zooKeeper.connectString());
                assertThat(plain.out())
                        .contains("cannot be reached: the process there speaks TLS", "Give --tls-certificate")
                        .doesNotContain("LEADER", " within ");
                assertThat(plain.code()).isEqualTo(Admin.PROBLEMS);

                Ran half = Ran.command(
                        "", "status", "--zookeeper", zooKeeper.connectString(), "--tls-key", "ha-admin.key");
                assertThat(half.err()).contains("--tls-certificate is missing");

                String maps = new Question(Question.Subject.MAPS, "", "", null, 1, 0, true).encode();
                try (NettyTransport b =
                        NettyTransport.builder("127.0.0.1", 0).tls(tls("b")).build()) {
                    assertThat(ask(b, transport, new AdminRequest(1, AdminVerb.TRANSFER, "")))
                            .contains("node b may not ask for this");
                }
                try (NettyTransport b =
                        NettyTransport.builder("127.0.0.1", 0).tls(tls("b")).build()) {
                    assertThat(ask(b, transport, new AdminRequest(1, AdminVerb.STATUS, maps)))
                            .contains("node b may not ask for this");
                }
                assertThat(log.status().role().leads()).isTrue();
            }
        }
    }

    /** The configuration is asked for over the same connections as the nodes. */
    @Test
    @Tag(Tier.EXTENDED)
    void shouldAskVotersWithACertificate() throws Exception {
        TestNodes.makeCertificates(directory, "a", "ha-admin").succeed();
        String voters = TestNodes.voters("a");
        try (HaNode a = TestNodes.voter("a", voters, directory.resolve("data"))
                .transport(NettyTransport.builder("127.0.0.1", TestNodes.port("a", voters))
                        .tls(tls("a"))
                        .build())
                .start()) {
            a.join(GROUP, command -> command.payload()).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
            Ran secured = status("--voters", voters, "ha-admin");
            assertThat(secured.code()).as(secured.err()).isEqualTo(Admin.OK);
            assertThat(secured.out()).contains("a: votes").containsPattern("LEADER in epoch \\d+, in sync");
            Ran plain = Ran.command("", "config", "show", "--group", "g", "--voters", voters);
            assertThat(plain.code()).isEqualTo(Admin.FAILED);
            assertThat(plain.err()).contains("the process there speaks TLS", "Give --tls-certificate");
        }
    }

    @Test
    void shouldSayThatTheNodesHaveNoCertificates() throws Exception {
        TestNodes.makeCertificates(directory, "ha-admin").succeed();
        try (EmbeddedZooKeeper zooKeeper = TestNodes.startZooKeeper(directory.resolve("zookeeper"));
                HaNode a = TestNodes.node("a", zooKeeper.connectString(), directory.resolve("data"))
                        .start()) {
            a.join(GROUP, command -> command.payload()).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
            Ran status = status(zooKeeper, "ha-admin");
            assertThat(status.code()).isEqualTo(Admin.PROBLEMS);
            assertThat(status.out())
                    .contains("cannot be reached", "of no authority", "leave out --tls-certificate")
                    .doesNotContain(" within ");
        }
    }

    @Test
    void shouldSayWhichFileIsWrong() throws Exception {
        TestNodes.makeCertificates(directory, "a").succeed();
        assertThatThrownBy(() -> tls("x")).hasMessageContaining("x.crt cannot be read");
    }

    /** Returns the answer to a node that sends an operator's request. */
    private static String ask(NettyTransport b, NettyTransport a, AdminRequest request) throws Exception {
        NodeId self = NodeId.of("b");
        NodeId other = NodeId.of("a");
        CompletableFuture<Void> connected = new CompletableFuture<>();
        CompletableFuture<String> answer = new CompletableFuture<>();
        b.start(self, new TransportListener() {
            @Override
            public Hello hello() {
                return new Hello("default", self, UUID.randomUUID(), Map.of());
            }

            @Override
            public @Nullable String refusalOf(Hello peer) {
                return null;
            }

            @Override
            public void connected(Hello peer) {
                connected.complete(null);
            }

            @Override
            public void disconnected(NodeId peer, String reason) {
                answer.completeExceptionally(new IOException(reason));
            }

            @Override
            public void refused(NodeId peer) {
                connected.completeExceptionally(new IOException("nobody listens"));
            }

            @Override
            public void rejected(NodeId peer, String reason) {
                connected.completeExceptionally(new IOException(reason));
            }

            @Override
            public void received(Envelope envelope) {
                if (envelope.message() instanceof AdminReply reply) {
                    answer.complete(reply.text());
                }
            }

            @Override
            public void receivedAll() {}
        });
        b.connectTo(Map.of(other, a.address()));
        connected.get(20, TimeUnit.SECONDS);
        b.send(other, new Envelope(GROUP, new ReplicaId(self, UUID.randomUUID()), request));
        return answer.get(20, TimeUnit.SECONDS);
    }
}

package dev.handover.examples.kv;

import static dev.handover.examples.kv.LocalServer.address;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.harness.Program;
import dev.handover.netty.TlsOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two servers that speak TLS with each other, with certificates as docs/operations/security.md has them made. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class SecuredServersTest {
    @TempDir
    Path directory;

    private EmbeddedZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws IOException {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
    }

    private void makeCertificates() {
        Path script = ProjectFiles.ROOT.resolve("examples/kv-server/make-certificates");
        Program.of(script.toString(), directory.toString(), "a=127.0.0.1,localhost", "b")
                .succeed();
    }

    private KvServer server(String id) {
        return new KvServer(Options.parse(LocalServer.options(
                id,
                directory.resolve("data-" + id),
                zooKeeper.connectString(),
                "--failure-timeout",
                "10s", // nobody takes over on a busy machine
                "--timeout",
                "30s",
                "--ops",
                "127.0.0.1:0",
                "--ops-tls",
                "yes",
                "--tls-certificate",
                directory.resolve(id + ".crt").toString(),
                "--tls-key",
                directory.resolve(id + ".key").toString(),
                "--tls-trust",
                directory.resolve("ca.crt").toString())));
    }

    @Test
    void shouldServeTheSameKeysWithTlsBetweenThem() throws Exception {
        makeCertificates();
        try (KvServer a = server("a")) {
            a.start();
            a.awaitServing();
            try (KvServer b = server("b")) {
                b.start();
                b.awaitServing();
                try (RawClient toB = new RawClient(address(b, "resp"));
                        RawClient toA = new RawClient(address(a, "resp"))) {
                    toB.timeout(60_000);
                    Await.despiteExceptions("a write by b", () -> toB.call("SET", "greeting", "hello")
                            .equals("+OK"));
                    assertThat(toA.call("STRLEN", "greeting")).isEqualTo(":5");
                    assertThat(toB.call("INCR", "n")).isEqualTo(":1");
                }
                assertSpeaksTls(address(a, "peer"));
                assertAnswersOverTls(address(a, "ops"));
            }
        }
    }

    /** It shows a certificate, of an authority that Java does not know. */
    private static void assertSpeaksTls(InetSocketAddress peer) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) SSLSocketFactory.getDefault().createSocket(peer.getAddress(), peer.getPort())) {
            socket.setSoTimeout(20_000);
            assertThatThrownBy(socket::startHandshake).hasMessageContaining("PKIX path building failed");
        }
    }

    /** By the rules of HTTPS, for who trusts the authority. */
    private void assertAnswersOverTls(InetSocketAddress ops) throws Exception {
        SSLContext context = TlsOptions.pem(
                        directory.resolve("b.crt"), directory.resolve("b.key"), directory.resolve("ca.crt"))
                .context();
        HttpRequest question = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + ops.getPort() + "/live"))
                .timeout(Duration.ofSeconds(60))
                .build();
        HttpClient client = HttpClient.newBuilder().sslContext(context).build();
        assertThat(client.send(question, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(200);
    }

    @Test
    void shouldNotTakeAnothersKey() throws Exception {
        makeCertificates();
        assertThatThrownBy(() -> Options.parse(LocalServer.options(
                        "b",
                        directory.resolve("data"),
                        zooKeeper.connectString(),
                        "--tls-certificate",
                        directory.resolve("b.crt").toString(),
                        "--tls-key",
                        directory.resolve("a.key").toString(),
                        "--tls-trust",
                        directory.resolve("ca.crt").toString())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a.key is not that of the first certificate in");
    }
}

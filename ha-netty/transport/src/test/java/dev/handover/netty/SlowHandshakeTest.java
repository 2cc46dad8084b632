package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.protocol.internal.Message.Ack;
import io.netty.handler.ssl.util.SimpleTrustManagerFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A handshake that takes long delays no message on another connection. */
@Tag(Tier.SYSTEM)
class SlowHandshakeTest {
    private static Certificates certificates;

    private final CompletableFuture<Void> computes = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @BeforeAll
    static void sign(@TempDir Path directory) throws Exception {
        certificates =
                new Certificates(directory).with("a", "CN=a").with("b", "CN=b").with("slow", "CN=slow");
    }

    private static Node node(String id, TlsOptions tls) throws Exception {
        return Node.start(id, true, 0, settings -> settings.tls(tls));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCarryMessagesDuringAHandshakeAndWhenItIsAbandoned(boolean dials) throws Exception {
        try (Node a = node("a", TlsOptions.of(certificates.key("a"), new SlowTrust()));
                Node b = node("b", certificates.options("b"));
                Node slow = node("slow", certificates.options("slow"))) {
            try {
                a.dial(b);
                b.await("connected", a.id);
                a.await("connected", b.id);
                if (dials) {
                    a.dial(b, slow);
                } else {
                    slow.dial(a);
                }
                Await.get(computes);
                exchange(a, b, 1);

                if (dials) {
                    a.dial(b);
                } else {
                    slow.transport.close();
                }

                exchange(a, b, 2);
                exchange(a, b, 3);
            } finally {
                released.complete(null);
            }
        }
    }

    private static void exchange(Node a, Node b, int number) {
        assertThat(b.send(a, new Ack(1, number, 0))).isTrue();
        a.awaitMessages(number);
        assertThat(a.send(b, new Ack(1, number, 0))).isTrue();
        b.awaitMessages(number);
    }

    @Test
    void shouldWarnWithTheRemedyWhenItTimesOut() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(NettyTransport.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Node a = Node.start("a", true, 0, settings -> settings.handshakeTimeout(Duration.ofMillis(200)))) {
            a.transport.connectTo(Map.of(NodeId.of("b"), (InetSocketAddress) silent.getLocalSocketAddress()));

            Await.value("the warning", () -> List.copyOf(lines.list), logged -> logged.stream()
                    .anyMatch(line -> line.getLevel() == Level.WARN
                            && line.getFormattedMessage()
                                    .matches(".*with b: .*200 ms.*CPU limit.*yourself.*handshakeTimeout.*")));
        } finally {
            log.detachAppender(lines);
        }
    }

    /** Accepts every certificate, but that of the node "slow" only at the end of the test. */
    private final class SlowTrust extends SimpleTrustManagerFactory implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {
            if (chain[0].getSubjectX500Principal().getName().equals("CN=slow")) {
                computes.complete(null);
                released.join();
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }

        @Override
        protected TrustManager[] engineGetTrustManagers() {
            return new TrustManager[] {this};
        }

        @Override
        protected void engineInit(KeyStore store) {}

        @Override
        protected void engineInit(ManagerFactoryParameters parameters) {}
    }
}

package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A process is killed with SIGKILL: the others notice it without a time-out. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class KilledProcessTest {
    private static final Logger LOG = LoggerFactory.getLogger(KilledProcessTest.class);
    /** Generous for a loaded machine; about one millisecond is usual, see the log. */
    private static final long BOUND_MILLIS = 5000;

    @TempDir
    private Path directory;

    /** With TLS, too: what is seen is TCP's. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void shouldReportRefusedRightAfterAPeerProcessWasKilled(boolean epoll, boolean secured) throws Exception {
        TlsOptions tls = null;
        List<String> files = List.of();
        if (secured) {
            Certificates certificates =
                    new Certificates(directory).with("a", "CN=a").with("b", "CN=b");
            tls = certificates.options("a");
            files = List.of(
                    certificates.pem("b", true).toString(),
                    directory.resolve("b.key").toString(),
                    certificates.pem("authority", false).toString());
        }
        TlsOptions own = tls;
        try (Node a = Node.start(
                "a",
                epoll,
                0,
                settings -> own == null ? settings : settings.tls(own).handshakeTimeout(Duration.ofSeconds(20)))) {
            NodeId b = NodeId.of("b");
            for (int round = 1; round <= 3; round++) {
                try (Child process = Program.java(KilledPeer.class, "-Xmx64m")
                        .with(b.value(), String.valueOf(epoll))
                        .with(files)
                        .start()) {
                    int port = Integer.parseInt(process.awaitLine("the port", line -> line.matches("\\d+")));
                    InetSocketAddress address = new InetSocketAddress("127.0.0.1", port);
                    a.transport.connectTo(Map.of(b, address));
                    a.await("connected", b, round);
                    int refusedBefore = refusals(a, b);
                    long killed = System.nanoTime();
                    process.kill();
                    Node.Call lost = a.await("disconnected", b, round);
                    Node.Call refused = a.await("refused", b, refusedBefore + 1);
                    LOG.info(
                            "killed → lost {} µs → refused {} µs",
                            (lost.nanos() - killed) / 1000,
                            (refused.nanos() - lost.nanos()) / 1000);
                    assertThat(refused.nanos() - lost.nanos()).isBetween(0L, BOUND_MILLIS * 1_000_000);
                }
            }
            ConnectionTest.assertAlternating(a.calls());
        }
    }

    private static int refusals(Node node, NodeId peer) {
        return (int) node.calls().stream()
                .filter(c -> c.what().equals("refused") && c.peer().equals(peer))
                .count();
    }
}

package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.internal.Servers;
import dev.handover.election.zookeeper.internal.StatusAnswer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers that accept connections and open no session: each has its own cause and remedy. */
@Timeout(120)
class NoSessionTest {
    @TempDir
    Path directory;

    private static String problemAt(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(500);
            return StatusAnswer.problemOf(socket);
        }
    }

    private EmbeddedZooKeeper zooKeeper(int connections) throws Exception {
        EmbeddedZooKeeper server = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .maxClientConnections(connections)
                .start();
        server.awaitServing(Duration.ofSeconds(60));
        return server;
    }

    private static LeaderElection election(EmbeddedZooKeeper server, String path) throws IOException {
        return LeaderElection.builder(server.connectString(), path)
                .candidate("a")
                .start();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNameTheLimitOfConnections() throws Exception {
        try (EmbeddedZooKeeper server = zooKeeper(2);
                LeaderElection first = election(server, "/jobs/first");
                LeaderElection second = election(server, "/jobs/second")) {
            // ZooKeeper counts a connection some time after it has accepted it, so simultaneous ones exceed its limit.
            Await.until("both connections are in use", () -> first.isLeader() && second.isLeader());
            try (LeaderElection third = election(server, "/jobs/third")) {
                Await.value(
                        "the limit is named",
                        () -> third.current().toString(),
                        state -> state.contains("raise its maxClientCnxns"));
                assertThat(third.isLeader()).isFalse();
            }
        }
    }

    /** A busy client learns only when the connection is over that there was one. */
    @Test
    void shouldKnowAConnectionThatWasClosedBeforeItWasSeen() {
        assertThat(StatusAnswer.isClosedAtOnce(new SocketException("Broken pipe")))
                .isTrue();
        assertThat(StatusAnswer.isClosedAtOnce(new SocketException("Connection reset by peer")))
                .isTrue();
        assertThat(StatusAnswer.isClosedAtOnce(new ConnectException("Connection refused")))
                .isFalse();
        assertThat(StatusAnswer.isClosedAtOnce(new SocketException("Network is unreachable")))
                .isFalse();
        assertThat(StatusAnswer.isClosedAtOnce(new SocketTimeoutException("Connect timed out")))
                .isFalse();
    }

    @Test
    void shouldNotReportAServerAtItsLimitAsUnreachable() {
        assertThat(Servers.problemOf(new SocketException("Broken pipe"))).isEmpty();
        assertThat(Servers.problemOf(new ConnectException("Connection refused")))
                .isEqualTo("cannot be reached (Connection refused)");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldTellOtherPortsFromZooKeeper() throws Exception {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.start();
        try (EmbeddedZooKeeper server = zooKeeper(10);
                ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String address = server.connectString();
            assertThat(problemAt(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1))))
                    .isNull();
            assertThat(problemAt(silent.getLocalPort())).contains("does not answer", "clientPort (2181)");
            assertThat(problemAt(http.getAddress().getPort())).isNotNull().doesNotContain("maxClientCnxns");
        } finally {
            http.stop(0);
        }
    }
}

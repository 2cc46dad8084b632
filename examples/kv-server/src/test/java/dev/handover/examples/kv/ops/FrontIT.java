package dev.handover.examples.kv.ops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.examples.kv.KvCluster;
import dev.handover.examples.kv.KvNode;
import dev.handover.examples.kv.RawClient;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** HAProxy of Debian before two nodes, with the configuration that docs/operations/fixed-hosts.md shows. */
@Timeout(180)
@Tag(Tier.EXTENDED)
class FrontIT {
    private static final Logger LOG = LoggerFactory.getLogger(FrontIT.class);
    private static final int WRITES = 200;

    @TempDir
    private static Path directory;

    private static KvCluster cluster;
    private static Child haproxy;
    /** To the leader. */
    private static InetSocketAddress front;
    /** To a follower, while there is one. */
    private static InetSocketAddress steady;

    @BeforeAll
    static void start() throws IOException {
        cluster = KvCluster.in(directory.resolve("cluster"))
                .nodes(2)
                .opsPorts()
                .serverOptions("--failure-timeout", "2s")
                .start();
        int port = FreePort.next();
        int steadyPort = FreePort.next();
        Matcher block =
                Pattern.compile("(?s)```haproxy\n(.*?)```").matcher(ProjectFiles.page("operations/fixed-hosts.md"));
        assertThat(block.find()).isTrue();
        KvNode a = cluster.node("a");
        KvNode b = cluster.node("b");
        String configuration = block.group(1)
                .replace("127.0.0.1:6379", "127.0.0.1:" + port)
                .replace("127.0.0.1:6380", "127.0.0.1:" + steadyPort)
                .replace("10.0.0.1:7001 check port 9101", "127.0.0.1:" + a.respPort() + " check port " + a.opsPort())
                .replace("10.0.0.2:7001 check port 9101", "127.0.0.1:" + b.respPort() + " check port " + b.opsPort());
        assertThat(configuration).doesNotContain("10.0.0.", "6379", "6380");
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), configuration);
        haproxy = Program.of("haproxy", "-db", "-f", file.toString()).start();
        front = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        steady = new InetSocketAddress(InetAddress.getLoopbackAddress(), steadyPort);
    }

    @AfterAll
    static void stop() {
        if (haproxy != null) {
            haproxy.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** To which node a new connection goes. */
    private static String behind(InetSocketAddress through) throws IOException {
        try (RawClient client = new RawClient(through, 2000)) {
            Matcher node = Pattern.compile("node:(\\w+)").matcher(client.call("INFO", "server"));
            return node.find() ? node.group(1) : "";
        }
    }

    private static void awaitBehind(InetSocketAddress through, KvNode node) {
        Await.despiteExceptions(
                "new connections go to " + node, () -> behind(through).equals(node.id()));
    }

    /** Writes without end, a thousand requests over eight connections and then the same over new ones; ends at the first error reply, and when a connection breaks. */
    private static Child benchmark(InetSocketAddress through) {
        return Program.of("redis-benchmark", "-p", Integer.toString(through.getPort()))
                .with("-t", "set", "-c", "8", "-n", "1000", "-l", "--csv")
                .start();
    }

    private static void awaitWrites(Child benchmark, KvNode leader) throws IOException {
        long commits = Long.parseLong(leader.info().get("commit_index"));
        Await.despiteExceptions("the benchmark writes", () -> {
            assertThat(benchmark.isAlive())
                    .as("it goes on: " + benchmark.output())
                    .isTrue();
            return Long.parseLong(leader.info().get("commit_index")) > commits + WRITES;
        });
    }

    private static KvNode other(KvNode node) {
        return cluster.nodes().stream().filter(each -> each != node).findFirst().orElseThrow();
    }

    @Test
    void shouldNotInterruptABenchmarkByATransfer() throws Exception {
        KvNode leader = cluster.leader();
        awaitBehind(front, leader);
        try (Child benchmark = benchmark(front)) {
            awaitWrites(benchmark, leader);
            KvNode next = other(leader);
            assertThat(leader.call("HANDOVER", "TRANSFER", next.id())).startsWith("+OK");
            awaitBehind(front, next);
            awaitWrites(benchmark, next);
            assertThat(benchmark.output()).doesNotContain("rror");
        }
    }

    /** As clients do: connects again when its connection is gone. */
    private static boolean writes(AtomicReference<RawClient> client, String key) throws IOException {
        if (client.get() == null) {
            client.set(new RawClient(front, 3000));
        }
        try {
            return client.get().call("SET", key, "v").equals("+OK");
        } catch (IOException e) {
            client.get().close();
            client.set(null);
            throw e;
        }
    }

    /**
     * Waits until the leader has only this test's writer and this question as its clients. HAProxy sends others there
     * before its first checks, and for a moment after a pause of a node. They would end with the leader.
     */
    private static void awaitNoBenchmarkAt(KvNode leader) {
        Await.despiteExceptions(
                "the benchmark is connected with the follower only",
                () -> Integer.parseInt(leader.info().get("connected_clients")) <= 2);
    }

    @Test
    void shouldGoOnOverAKill() throws Exception {
        KvNode leader = cluster.leader();
        KvNode next = other(leader);
        awaitBehind(front, leader);
        awaitBehind(steady, next);
        List<String> acknowledged = new ArrayList<>();
        AtomicReference<RawClient> client = new AtomicReference<>();
        try (Child benchmark = benchmark(steady)) {
            awaitWrites(benchmark, leader);
            long killedAt = 0;
            for (int i = 0; i < 200; i++) {
                if (i == 100) {
                    awaitNoBenchmarkAt(leader);
                    killedAt = System.nanoTime();
                    leader.kill();
                }
                String key = "killed-" + i;
                Await.despiteExceptions("it goes on", () -> writes(client, key));
                if (i == 100) {
                    LOG.info(
                            "through HAProxy, the first write after a kill: {} ms",
                            (System.nanoTime() - killedAt) / 1_000_000);
                }
                acknowledged.add(key);
            }
            for (String key : acknowledged) {
                assertThat(client.get().call("GET", key)).as(key).isEqualTo("\"v\"");
            }
            awaitWrites(benchmark, next);
            assertThat(benchmark.output()).doesNotContain("rror");
        } finally {
            if (client.get() != null) {
                client.get().close();
            }
            leader.start();
            leader.awaitReady();
            cluster.awaitInSync(2);
        }
    }

    /** Returns whether HAProxy closes a new connection, as it does while no server passes its check. */
    private static boolean isTurnedAway(InetSocketAddress through) throws IOException {
        try (Socket socket = new Socket(through.getAddress(), through.getPort())) {
            socket.setSoTimeout(100);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false; // the server waits for a command
        }
    }

    /** The checks of each node need the other one, so all fail during a pause of either, as during a failover. */
    @Test
    void shouldKeepANewConnectionWhileNoNodeCanConfirmItsRole() throws Exception {
        KvNode leader = cluster.leader();
        KvNode follower = other(leader);
        awaitBehind(front, leader);
        awaitBehind(steady, follower);
        leader.process().pause();
        follower.process().pause();
        List<RawClient> clients = new ArrayList<>();
        try {
            try {
                Await.despiteExceptions("no leader passes its check", () -> isTurnedAway(front));
                for (int i = 0; i < 10; i++) { // the followers' check fails a moment later
                    assertThat(isTurnedAway(steady)).isFalse();
                    clients.add(new RawClient(steady));
                }
            } finally {
                leader.process().resume();
                follower.process().resume();
            }
            for (RawClient client : clients) {
                assertThat(client.call("PING")).isEqualTo("+PONG");
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
        cluster.awaitInSync(2);
    }

    @Test
    void shouldNotTakeAPausedLeaderForTheLeader() throws Exception {
        KvNode leader = cluster.leader();
        List<Socket> asked = new ArrayList<>();
        try {
            leader.process().pause();
            try {
                cluster.awaitOtherLeader(leader);
                for (int i = 0; i < 5; i++) {
                    Socket socket = new Socket(InetAddress.getLoopbackAddress(), leader.opsPort());
                    socket.setSoTimeout(20_000);
                    socket.getOutputStream()
                            .write("GET /leader?group=kv HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    asked.add(socket);
                }
            } finally {
                leader.process().resume();
            }
            for (Socket socket : asked) {
                String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertThat(answer).startsWith("HTTP/1.1 503 ");
            }
        } finally {
            for (Socket socket : asked) {
                socket.close();
            }
        }
        cluster.awaitInSync(2);
    }
}

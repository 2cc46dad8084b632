package dev.handover.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.TcpProxy;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.leadership.Leadership;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An election that was given a connect string has a client of its own, and closes it. */
class OwnClientTest {
    @TempDir
    Path directory;

    /** The smoke test of the first tier. All other tests that run ZooKeeper are system tests. */
    @Test
    @Timeout(60)
    @Tag(Tier.SYSTEM)
    void shouldLeadAndGiveItsSessionBack() throws Exception {
        try (EmbeddedZooKeeper zooKeeper =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            zooKeeper.awaitServing(Duration.ofSeconds(30));
            LeaderElection first = awaitLeading(zooKeeper.connectString(), "first");
            first.close();
            first.close();
            awaitLeading(zooKeeper.connectString(), "second").close();
        }
        Await.until("the threads of Curator end", () -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().contains("Curator")));
    }

    /** The client's event thread calls {@code reset} when the session expires, also while another thread closes it. */
    @Test
    void shouldOpenNoSessionAfterItsClose() {
        CuratorFramework own =
                OwnClient.create("127.0.0.1:" + FreePort.next(), Duration.ofSeconds(2), null, ZooKeeperAccess.OPEN);
        own.start();
        own.close();
        assertThatThrownBy(own.getZookeeperClient()::reset).hasMessage("the election is closed");
    }

    /** It could not create the chroot of its own connection. */
    @Test
    @Timeout(60)
    @Tag(Tier.SYSTEM)
    void shouldCreateTheChrootOfItsConnectString() throws Exception {
        try (EmbeddedZooKeeper zooKeeper =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            zooKeeper.awaitServing(Duration.ofSeconds(30));
            try (LeaderElection own = LeaderElection.builder(zooKeeper.connectString() + "/shop/eu", "/jobs/x")
                    .candidate("own")
                    .start()) {
                LeaderElectionTest.awaitLeading(own);
                try (CuratorFramework chrooted = client(zooKeeper.connectString() + "/shop/eu");
                        LeaderElection follower = LeaderElection.builder(chrooted, "/jobs/x")
                                .candidate("follower")
                                .start()) {
                    LeaderElectionTest.awaitFollowing(follower, "own");
                }
            }
            try (CuratorFramework chrooted = client(zooKeeper.connectString() + "/depot");
                    LeaderElection given = LeaderElection.builder(chrooted, "/jobs/x")
                            .candidate("given")
                            .start()) {
                LeaderElectionTest.awaitLeading(given);
            }
            try (CuratorFramework chrooted = client(zooKeeper.connectString() + "/not/there");
                    LeaderElection given = LeaderElection.builder(chrooted, "/jobs/x")
                            .candidate("given")
                            .start()) {
                Await.until(
                        "it says why",
                        () -> given.current() instanceof Leadership.Unsure unsure
                                && unsure.reason().contains("the chroot at the end of the client's connect string"));
            }
        }
    }

    private static CuratorFramework client(String connectString) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(connectString, new RetryOneTime(100));
        client.start();
        return client;
    }

    @Test
    @Timeout(60)
    @Tag(Tier.SYSTEM)
    void shouldLeadWhereEveryAnswerTakesLong() throws Exception {
        try (EmbeddedZooKeeper zooKeeper =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            zooKeeper.awaitServing(Duration.ofSeconds(30));
            try (TcpProxy proxy = new TcpProxy(zooKeeper.clientPort())) {
                proxy.slowDown(Duration.ofMillis(40));
                awaitLeading(proxy.connectString(), "own").close();
                try (CuratorFramework notYetConnected = client(proxy.connectString());
                        LeaderElection given = LeaderElection.builder(notYetConnected, "/jobs/own-client")
                                .candidate("given")
                                .start()) {
                    LeaderElectionTest.awaitLeading(given);
                }
            }
        }
    }

    @Test
    @Timeout(60)
    @Tag(Tier.SYSTEM)
    void shouldSayThatZooKeeperIsAwayAndLeadWhenItComes() throws Exception {
        int port = FreePort.next();
        try (LeaderElection early = LeaderElection.builder("127.0.0.1:" + port, "/jobs/x")
                .candidate("early")
                .start()) {
            Await.until(
                    "it says why",
                    () -> early.current() instanceof Leadership.Unsure unsure
                            && unsure.reason().startsWith("there is no connection to ZooKeeper at 127.0.0.1:" + port));
            try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                    .dataDirectory(directory)
                    .clientAddress("127.0.0.1", port)
                    .start()) {
                zooKeeper.awaitServing(Duration.ofSeconds(30));
                LeaderElectionTest.awaitLeading(early);
            }
        }
    }

    @Test
    void shouldRefuseConnectStringsAsTheConfigurationStoreDoes() {
        assertThatThrownBy(() -> LeaderElection.builder("zk1:2181,zk2:port", "/jobs/x"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("connect string 'zk1:2181,zk2:port'")
                .hasMessageContaining("'zk2:port' is not host:port");
    }

    @Test
    void shouldTakeForEverAsATimeoutAndRefuseNone() {
        LeaderElection.Builder builder = LeaderElection.builder("127.0.0.1:1", "/jobs/x");
        for (Duration forEver : List.of(Duration.ofSeconds(Long.MAX_VALUE), ChronoUnit.FOREVER.getDuration())) {
            assertThat(builder.taskTimeout(forEver).operationTimeout(forEver).sessionTimeout(forEver))
                    .isSameAs(builder);
        }
        for (Duration none : List.of(Duration.ZERO, Duration.ofSeconds(-1))) {
            assertThatThrownBy(() -> builder.taskTimeout(none))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("task time-out " + none + " must be above zero");
            assertThatThrownBy(() -> builder.operationTimeout(none)).hasMessageContaining("operation time-out " + none);
            assertThatThrownBy(() -> builder.sessionTimeout(none)).hasMessageContaining("session time-out " + none);
        }
    }

    @Test
    @Timeout(60)
    @Tag(Tier.SYSTEM)
    void shouldWorkWithTimeoutsAndPausesThatLastForEver() throws Exception {
        Duration forEver = ChronoUnit.FOREVER.getDuration();
        try (EmbeddedZooKeeper zooKeeper =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            zooKeeper.awaitServing(Duration.ofSeconds(30));
            try (LeaderElection election = LeaderElection.builder(zooKeeper.connectString(), "/jobs/x")
                    .candidate("a")
                    .taskTimeout(forEver)
                    .operationTimeout(forEver)
                    .sessionTimeout(forEver)
                    .start()) {
                CountDownLatch ended = new CountDownLatch(1);
                election.runWhileLeading(leading -> {
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        ended.countDown();
                    }
                });
                LeaderElectionTest.awaitLeading(election);
                Await.get(election.pause("ops", "for good", Instant.MAX));
                assertThat(ended.getCount()).isZero();
                Await.until("it is known", () -> !election.pauses().isEmpty());
                Await.get(election.resume("ops"));
                LeaderElectionTest.awaitLeading(election);
            }
        }
    }

    /** Within far less than the session time-out of one minute. */
    private static LeaderElection awaitLeading(String connectString, String name) throws Exception {
        CompletableFuture<Void> leads = new CompletableFuture<>();
        LeaderElection election = LeaderElection.builder(connectString, "/jobs/own-client")
                .candidate(name)
                .sessionTimeout(Duration.ofMinutes(1))
                .listener(leadership -> {
                    if (leadership instanceof Leadership.Leading) {
                        leads.complete(null);
                    }
                })
                .start();
        leads.get(20, TimeUnit.SECONDS);
        return election;
    }
}

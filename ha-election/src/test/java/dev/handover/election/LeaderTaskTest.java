package dev.handover.election;

import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.TcpProxy;
import dev.handover.leadership.Leadership;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag(Tier.SYSTEM)
class LeaderTaskTest {
    @TempDir
    Path directory;

    private Ensemble ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = new Ensemble(directory);
    }

    @AfterEach
    void stop() throws Exception {
        ensemble.close();
    }

    @Test
    void shouldInterruptAndAwaitTheTaskBeforeAnotherOneLeads() throws Exception {
        AtomicInteger atWork = new AtomicInteger();
        List<String> story = new CopyOnWriteArrayList<>();
        LeaderElection a = ensemble.candidate(ensemble.client(), "a");
        LeaderElection b = ensemble.candidate(ensemble.client(), "b");
        for (LeaderElection each : List.of(a, b)) {
            each.runWhileLeading(leading -> {
                story.add("begin " + atWork.incrementAndGet());
                try {
                    new CountDownLatch(1).await();
                } finally {
                    Thread.interrupted();
                    Thread.sleep(100); // its clean-up takes a while
                    story.add("end " + atWork.getAndDecrement());
                }
            });
        }
        for (int round = 1; round <= 4; round++) {
            int begun = 2 * round - 1;
            Await.until("somebody is at work", () -> story.size() == begun);
            LeaderElection leader = a.current() instanceof Leadership.Leading ? a : b;
            Await.until("the other one is there", () -> leader.candidates().size() == 2);
            Await.get(leader.yield());
        }
        Await.until("at work again", () -> story.size() == 9);
        assertThat(story)
                .containsExactly(
                        "begin 1", "end 1", "begin 1", "end 1", "begin 1", "end 1", "begin 1", "end 1", "begin 1");
    }

    @Test
    void shouldStartATaskThatThrowsAgainLaterAndLaterAndOneThatReturnsNever() throws Exception {
        LeaderElection a = ensemble.candidate(ensemble.client(), "a");
        List<Long> starts = new CopyOnWriteArrayList<>();
        AtomicInteger returned = new AtomicInteger();
        a.runWhileLeading(leading -> {
            starts.add(System.nanoTime());
            if (starts.size() < 4) {
                throw new IllegalStateException("as the test wants it");
            }
            returned.incrementAndGet();
        });
        Await.until("returned", () -> returned.get() == 1);
        for (int i = 1; i < 4; i++) {
            assertThat(starts.get(i) - starts.get(i - 1))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(100L << (i - 1)).toNanos() * 9 / 10);
        }
        LeaderElection b = ensemble.candidate(ensemble.client(), "b");
        Await.until("the other one is there", () -> a.candidates().size() == 2);
        Await.get(a.yield());
        awaitLeading(b);
        Await.get(b.yield());
        awaitLeading(a);
        Await.until("once more in the new epoch", () -> returned.get() == 2);
        assertThat(starts).hasSize(5);
    }

    /** While its session lives nobody else begins. What it says reaches ZooKeeper and keeps the session; it hears nothing. */
    @Test
    void shouldInterruptTheTaskOfALeaderThatHearsNothingBeforeAnotherOneCanBegin() throws Exception {
        TcpProxy proxy = ensemble.proxy();
        LeaderElection a = ensemble.candidate(ensemble.client(proxy.connectString(), Duration.ofSeconds(10)), "a");
        Leadership.Leading leading = awaitLeading(a);
        CuratorFramework admin = ensemble.client();
        long owner = admin.checkExists().forPath("/jobs/billing/leader").getEphemeralOwner();
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger ended = new AtomicInteger();
        a.runWhileLeading(now -> {
            begun.incrementAndGet();
            try {
                new CountDownLatch(1).await();
            } finally {
                ended.incrementAndGet();
            }
        });
        Await.until("at work", () -> begun.get() == 1);
        proxy.loseAnswers(true);
        Await.until("interrupted", () -> ended.get() == 1);
        assertThat(leading.isValid()).isFalse();
        Stat stat = admin.checkExists().forPath("/jobs/billing/leader");
        assertThat(stat).as("it leads still, as far as ZooKeeper knows").isNotNull();
        assertThat(stat.getEphemeralOwner()).isEqualTo(owner);
        proxy.loseAnswers(false);
        proxy.cut(); // what was lost on the way makes nonsense of the stream
        Await.until("at work again", () -> begun.get() == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheLeadershipUntilATaskThatOutlastsTheCloseReturns(boolean hasOwnClient) throws Exception {
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        InetSocketAddress port = new InetSocketAddress("127.0.0.1", 0);
        LeaderElection.Builder builder = hasOwnClient
                ? LeaderElection.builder(ensemble.connectString(), "/jobs/billing")
                : LeaderElection.builder(ensemble.client(), "/jobs/billing");
        LeaderElection a =
                ensemble.start(builder.candidate("a").fastTakeOver(port).taskTimeout(Duration.ofMillis(200)));
        a.runWhileLeading(leading -> {
            begun.complete(null);
            mayReturn.join();
        });
        Await.get(begun);
        LeaderElection b = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("b")
                .fastTakeOver(port));
        CompletableFuture<Boolean> overlaps = new CompletableFuture<>();
        b.runWhileLeading(leading -> overlaps.complete(!mayReturn.isDone()));

        a.close();
        assertThat(a.isLeader()).isFalse();
        mayReturn.completeOnTimeout(null, 2, TimeUnit.SECONDS);

        assertThat(Await.get(overlaps)).isFalse();
        Await.until("it has left", () -> b.candidates().size() == 1);
    }

    enum Return {
        DURING_THE_CLOSE,
        AFTER_A_YIELD_AND_THE_CLOSE,
        WITHOUT_A_CONNECTION
    }

    /** The session of the application's client lives on, so nothing else would ever end the leadership. */
    @ParameterizedTest
    @EnumSource
    void shouldReleaseTheLeadershipWheneverALateTaskReturns(Return when) throws Exception {
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        CompletableFuture<Thread> begun = new CompletableFuture<>();
        TcpProxy proxy = ensemble.proxy();
        CuratorFramework client = ensemble.client(proxy.connectString(), Duration.ofSeconds(20));
        LeaderElection a = ensemble.start(
                LeaderElection.builder(client, "/jobs/billing").candidate("a").taskTimeout(Duration.ofMillis(200)));
        a.runWhileLeading(leading -> {
            begun.complete(Thread.currentThread());
            mayReturn.join();
        });
        Thread task = Await.get(begun);
        LeaderElection b = ensemble.candidate(ensemble.client(), "b");
        Await.until("the other one is there", () -> a.candidates().size() == 2);

        if (when == Return.DURING_THE_CLOSE) {
            mayReturn.completeOnTimeout(null, 2, TimeUnit.SECONDS);
        } else if (when == Return.AFTER_A_YIELD_AND_THE_CLOSE) {
            a.yield();
        }
        a.close();
        if (when == Return.WITHOUT_A_CONNECTION) {
            proxy.refuse(true);
            proxy.cut();
            Await.until("it is cut off", () -> !client.getZookeeperClient().isConnected());
        }
        mayReturn.complete(null);
        task.join();
        if (when == Return.WITHOUT_A_CONNECTION) {
            for (int attempt = 0; attempt < 2; attempt++) { // each ends with a failed attempt to connect
                assertThatThrownBy(
                                () -> client.getZookeeperClient().getZooKeeper().exists("/", false))
                        .isInstanceOf(KeeperException.ConnectionLossException.class);
            }
            proxy.refuse(false);
        }

        awaitLeading(b);
        Await.until("it has left", () -> b.candidates().size() == 1);
    }

    @Test
    void shouldKeepTheLeadershipOfATaskThatDoesNotReturn() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(1);
        LeaderElection a = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("a")
                .taskTimeout(Duration.ofMillis(200)));
        a.runWhileLeading(leading -> {
            begun.countDown();
            while (end.getCount() > 0) {
                try {
                    end.await();
                } catch (InterruptedException e) {
                    Thread.yield(); // the stubborn task of this test
                }
            }
        });
        assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
        LeaderElection b = ensemble.candidate(ensemble.client(), "b");
        Await.until("the other one is there", () -> a.candidates().size() == 2);
        assertThatThrownBy(() -> Await.get(a.yield())).hasMessageContaining("has not returned within 200 ms");
        assertThat(b.current()).isInstanceOf(Leadership.Following.class);
        end.countDown();
        awaitLeading(a);
        Await.get(a.yield());
        awaitLeading(b);
    }
}

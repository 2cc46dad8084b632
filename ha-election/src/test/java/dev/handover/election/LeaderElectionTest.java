package dev.handover.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.TransferRefusedException;
import dev.handover.election.zookeeper.TcpProxy;
import dev.handover.leadership.Leadership;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag(Tier.SYSTEM)
class LeaderElectionTest {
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

    private LeaderElection candidate(String name) throws Exception {
        return ensemble.candidate(ensemble.client(), name);
    }

    static Leadership.Leading awaitLeading(LeaderElection election) throws Exception {
        return (Leadership.Leading)
                Await.value(election.candidate() + " leads", election::current, Leadership.Leading.class::isInstance);
    }

    static void awaitFollowing(LeaderElection election, String leader) throws Exception {
        Await.until(
                election.candidate() + " follows " + leader,
                () -> election.current() instanceof Leadership.Following following
                        && leader.equals(following.leader()));
    }

    private static void awaitCandidates(LeaderElection election, int count) throws Exception {
        Await.until(count + " candidates", () -> election.candidates().size() == count);
    }

    @Test
    void shouldGiveEveryLeaderAGreaterEpochAndReleaseAtOnceInOrder() throws Exception {
        LeaderElection a = ensemble.candidate(ensemble.client(ensemble.connectString(), Duration.ofSeconds(30)), "a");
        Leadership.Leading first = awaitLeading(a);
        LeaderElection b = candidate("b");
        awaitFollowing(b, "a");
        Await.until("it is confirmed", first::isValid);
        awaitCandidates(a, 2);
        long closing = System.nanoTime();
        a.close();
        assertThat(first.isValid()).isFalse();
        assertThat(a.current()).isEqualTo(new Leadership.Following(null, first.epoch()));
        Leadership.Leading second = awaitLeading(b);
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - closing))
                .isLessThan(15_000); // did not wait for the session's end
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        LastChange change = b.lastChange().orElseThrow();
        assertThat(change.leader()).isEqualTo("b");
        assertThat(change.epoch()).isEqualTo(second.epoch());
        assertThat(change.reason()).isEqualTo("'a' has left");
        assertThat(change.at()).isBetween(Instant.now().minusSeconds(30), Instant.now());
    }

    @Test
    void shouldLeadOnlyWhileItIsEligible() throws Exception {
        LeaderElection green = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("green")
                .priority(9)
                .eligible(false));
        LeaderElection blue = candidate("blue");
        Leadership.Leading first = awaitLeading(blue);
        awaitFollowing(green, "blue");

        blue.setEligible(false);
        awaitCandidates(blue, 0);
        assertThat(first.isValid()).isFalse();
        Await.until("it says why", () -> blue.vacancy().orElse("").contains("'blue' is not eligible"));

        for (int round = 0; round < 6; round++) {
            green.setEligible(round % 2 == 0);
            blue.setEligible(round % 2 == 1);
            awaitLeading(round % 2 == 0 ? green : blue);
            assertThat((round % 2 == 0 ? blue : green).isLeader()).isFalse();
        }
    }

    @Test
    void shouldPreferPriorityThenTheLastLeadersZone() throws Exception {
        LeaderElection a = inTurn("a", "north", 0);
        awaitLeading(a);
        LeaderElection low = inTurn("low", "north", -1);
        awaitCandidates(a, 2);
        LeaderElection south = inTurn("south", "south", 0);
        awaitCandidates(a, 3);
        LeaderElection north = inTurn("north", "north", 0);
        for (LeaderElection each : List.of(a, low, south, north)) {
            awaitCandidates(each, 4);
        }
        a.close();
        awaitLeading(north);
        for (LeaderElection each : List.of(low, south)) {
            awaitCandidates(each, 3);
        }
        north.close();
        awaitLeading(south);
    }

    @Test
    void shouldObserveWithoutEverLeading() throws Exception {
        LeaderElection observer = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("observer")
                .priority(9)
                .observer(true));
        LeaderElection a = candidate("a");
        awaitLeading(a);
        awaitFollowing(observer, "a");
        a.close();
        Await.until(
                "the observer knows that nobody leads",
                () -> observer.current() instanceof Leadership.Following following && following.leader() == null);
        LeaderElection b = inTurn("b", "", -1); // would wait for any candidate before it
        awaitLeading(b);
        awaitFollowing(observer, "b");
        assertThat(observer.candidates()).extracting(Candidate::name).containsExactly("b");
        observer.close();
        assertThat(b.current()).isInstanceOf(Leadership.Leading.class);
    }

    /** A candidate that waits for those before it for longer than a test lasts. */
    private LeaderElection inTurn(String name, String zone, int priority) throws Exception {
        return ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate(name)
                .zone(zone)
                .priority(priority)
                .turn(Duration.ofMinutes(5)));
    }

    @Test
    void shouldGrowTheEpochOverDeletedZnodesAndTheApplicationsFloor() throws Exception {
        CuratorFramework admin = ensemble.client();
        LeaderElection a = candidate("a");
        Leadership.Leading first = awaitLeading(a);
        a.close();
        admin.delete().deletingChildrenIfNeeded().forPath("/jobs");
        Leadership.Leading second = awaitLeading(candidate("b")); // a new process, which remembers nothing
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        LeaderElection c = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/other")
                .candidate("c")
                .epochFloor(() -> 1L << 60));
        assertThat(awaitLeading(c).epoch()).isGreaterThan(1L << 60);
    }

    @Test
    void shouldGrowTheEpochWhenZooKeeperHasAnOldStateAndNoCandidateRemembers() throws Exception {
        CuratorFramework admin = ensemble.client();
        LeaderElection a = candidate("a");
        awaitLeading(a);
        a.close();
        byte[] backup = admin.getData().forPath("/jobs/billing");
        LeaderElection b = candidate("b");
        long lost = awaitLeading(b).epoch();
        b.close();
        admin.setData().forPath("/jobs/billing", backup);
        assertThat(awaitLeading(candidate("c")).epoch()).isGreaterThan(lost);
    }

    private LeaderElection fast(CuratorFramework with, String name, int priority) throws Exception {
        return ensemble.start(LeaderElection.builder(with, "/jobs/billing")
                .candidate(name)
                .priority(priority)
                .fastTakeOver(InetSocketAddress.createUnresolved("127.0.0.1", 0)));
    }

    /** The evidence comes once: it must not be forgotten because nothing could be done about it just then. */
    @Test
    void shouldTakeOverWhenItIsConnectedAgainFromOneWhoseDeathItNoticedBefore() throws Exception {
        Duration session = Duration.ofMinutes(5); // its end is no help
        LeaderElection a = fast(ensemble.client(ensemble.connectString(), session), "a", 0);
        awaitLeading(a);
        TcpProxy proxy = ensemble.proxy();
        LeaderElection b = fast(ensemble.client(proxy.connectString(), session), "b", 0);
        Await.until("b watches", () -> LivenessTest.isConnected("handover-election-b-liveness"));
        proxy.refuse(true);
        proxy.cut();
        Await.until("b is cut off", () -> b.current() instanceof Leadership.Unsure);
        a.liveness().close();
        Await.until("b has noticed", () -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("handover-election-b-liveness")));
        proxy.refuse(false);
        awaitLeading(b);
        awaitFollowing(a, "b");
    }

    /** What a candidate that is to come too late knows, and cannot know yet. */
    private final class Late {
        final CuratorFramework admin = ensemble.client();
        final TcpProxy ofA = ensemble.proxy();
        final LeaderElection a = fast(ensemble.client(ofA.connectString(), Duration.ofSeconds(30)), "a", 0);
        final TcpProxy proxy = ensemble.proxy();
        final CuratorFramework client = ensemble.client(proxy.connectString(), Duration.ofSeconds(30));
        final LeaderElection b;
        final CompletableFuture<Void> answers;

        Late() throws Exception {
            awaitLeading(a);
            b = fast(client, "b", 1);
            awaitFollowing(b, "a");
            awaitCandidates(b, 2);
            Await.until("b watches", () -> LivenessTest.isConnected("handover-election-b-liveness"));
            answers = proxy.holdAnswers();
        }

        private long created() throws Exception {
            return admin.checkExists().forPath("/jobs/billing/leader").getCzxid();
        }

        /** Its evidence is true, but c leads meanwhile, by a znode of the same name. */
        void shouldNotDepose(LeaderElection c) throws Exception {
            Leadership.Leading leading = awaitLeading(c);
            long created = created();
            CompletableFuture<Void> tried = proxy.request("the process of 'a' is gone");
            a.close();
            Await.get(tried);
            answers.complete(null);
            client.checkExists().forPath("/jobs"); // answered after what b has tried
            assertThat(created()).as("the leader's znode is the same").isEqualTo(created);
            awaitFollowing(b, "c");
            Await.until("it is confirmed", leading::isValid);
            assertThat(c.current()).isEqualTo(leading);
        }
    }

    @Test
    void shouldNotDeposeWhoLeadsMeanwhileWithEvidenceAboutTheOneBefore() throws Exception {
        Late late = new Late();
        LeaderElection c = candidate("c");
        awaitCandidates(late.a, 3);
        Await.get(late.a.transferTo("c"));
        late.shouldNotDepose(c);
    }

    @Test
    void shouldNotDeposeWhoLeadsByZnodesThatWereCreatedAnewWithTheVersionsOfThoseBefore() throws Exception {
        Late late = new Late();
        late.ofA.refuse(true); // else it enters the new ones as well
        late.ofA.cut();
        Await.until("a knows nothing", () -> late.a.current() instanceof Leadership.Unsure);
        late.admin.delete().deletingChildrenIfNeeded().forPath("/jobs/billing");
        late.shouldNotDepose(candidate("c"));
    }

    @Test
    void shouldLoseTheLeadershipWhenItsZnodesAreDeletedAndWinItAgain() throws Exception {
        CuratorFramework admin = ensemble.client();
        LeaderElection a = candidate("a");
        Leadership.Leading first = awaitLeading(a);
        admin.delete().deletingChildrenIfNeeded().forPath("/jobs/billing");
        Await.until("the first leadership is over", () -> !first.isValid());
        Await.until(
                "leads again",
                () -> a.current() instanceof Leadership.Leading leading && leading.epoch() > first.epoch());
    }

    @Test
    void shouldTellListenersEveryState() throws Exception {
        List<Leadership> told = new CopyOnWriteArrayList<>();
        LeaderElection a = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("a")
                .listener(told::add));
        Leadership.Leading leading = awaitLeading(a);
        Await.until("told", () -> told.contains(leading));
        a.close();
        Await.until("told the end", () -> told.get(told.size() - 1)
                .equals(new Leadership.Following(null, leading.epoch())));
    }

    @Test
    void shouldTransferToTheOneThatIsNamed() throws Exception {
        LeaderElection a = candidate("a");
        awaitLeading(a);
        LeaderElection b = candidate("b");
        awaitCandidates(a, 2);
        LeaderElection c = candidate("c"); // stands last by itself
        for (LeaderElection each : List.of(a, b, c)) {
            awaitCandidates(each, 3);
        }
        Await.get(a.transferTo("c"));
        awaitLeading(c);
        awaitFollowing(a, "c");
        assertThat(a.lastChange().orElseThrow().reason()).isEqualTo("'a' has transferred it to 'c'");
        Await.get(c.yield());
        Await.until(
                "another one leads",
                () -> a.current() instanceof Leadership.Leading || b.current() instanceof Leadership.Leading);
    }

    @Test
    void shouldRefuseToGiveItToNobodyAndGoOn() throws Exception {
        LeaderElection a = candidate("a");
        Leadership.Leading leading = awaitLeading(a);
        assertThatThrownBy(() -> Await.get(a.transferTo("z")))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(TransferRefusedException.class)
                .hasMessageContaining("there is no candidate 'z'");
        assertThatThrownBy(() -> Await.get(a.yield())).hasMessageContaining("there is no other candidate");
        LeaderElection b = candidate("b");
        awaitFollowing(b, "a");
        assertThatThrownBy(() -> Await.get(b.yield())).hasMessageContaining("does not lead");
        Await.until("it is confirmed", leading::isValid);
    }

    @Test
    void shouldLetNobodyLeadDuringAPause() throws Exception {
        LeaderElection a = candidate("a");
        Leadership.Leading leading = awaitLeading(a);
        LeaderElection b = candidate("b");
        awaitFollowing(b, "a");
        Await.get(b.pause("dba", "index rebuild", Instant.now().plusSeconds(600)));
        assertThat(leading.isValid()).isFalse();
        Await.get(b.pause("ops", "network", Instant.now().plusSeconds(600)));
        assertThat(b.pauses()).extracting(Pause::owner).containsExactlyInAnyOrder("dba", "ops");
        assertThat(b.paused().orElse("")).contains("paused by dba until ", "; paused by ops until ");
        assertThat(b.vacancy().orElseThrow()).contains("paused by dba until ", ": index rebuild; paused by ops until ");
        assertThat(b.toString()).contains("nobody leads: paused by dba");
        Await.get(a.resume("dba"));
        LeaderElection late = candidate("late"); // it must obey what it has not seen begin
        Await.until("all see it", () -> late.pauses().size() == 1 && b.pauses().size() == 1);
        assertThat(List.of(a, b, late)).noneMatch(each -> each.current() instanceof Leadership.Leading);
        assertThat(b.lastChange().orElseThrow().reason()).isEqualTo("'dba' has paused it: index rebuild");
        Await.get(late.resume("ops"));
        Await.until("somebody leads", () -> List.of(a, b, late).stream().anyMatch(LeaderElection::isLeader));
        Await.until("all know", () -> List.of(a, b, late).stream()
                .allMatch(each -> each.vacancy().isEmpty()));
    }

    @Test
    void shouldSayThatNobodyLeadsBecauseTheLastLeaderIsStillAtWork() throws Exception {
        LeaderElection a = candidate("a");
        CountDownLatch working = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        a.runWhileLeading(leading -> {
            working.countDown();
            while (go.getCount() > 0) {
                try {
                    go.await();
                } catch (InterruptedException e) {
                    Thread.yield(); // it does not obey
                }
            }
        });
        assertThat(working.await(20, TimeUnit.SECONDS)).isTrue();
        LeaderElection b = candidate("b");
        awaitCandidates(a, 2);
        CompletableFuture<Void> given = a.yield();
        Await.until(
                "it says why",
                () -> a.vacancy().orElse("").contains("gives the leadership away when its task has returned"));
        go.countDown();
        Await.get(given);
        awaitLeading(b);
        assertThat(b.vacancy()).isEmpty();
    }

    @Test
    void shouldLetMainWaitForTheEnd() throws Exception {
        LeaderElection a = candidate("a");
        CompletableFuture<Void> main = CompletableFuture.runAsync(() -> {
            try {
                a.awaitClosed();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        awaitLeading(a);
        assertThat(main).isNotDone();
        a.close();
        Await.get(main);
        assertThat(a.isLeader()).isFalse();
    }

    @Test
    void shouldEndAPauseAtItsExpiry() throws Exception {
        LeaderElection a = candidate("a");
        awaitLeading(a);
        Instant expiry = Instant.now().plusMillis(700);
        Await.get(a.pause("dba", "short", expiry));
        awaitLeading(a);
        assertThat(Instant.now()).isAfter(expiry);
    }

    @Test
    void shouldNameWhatIsWrongWithItsOptions() {
        CuratorFramework client = ensemble.client();
        assertThatThrownBy(() -> LeaderElection.builder(client, "/")).hasMessageContaining("/jobs/billing");
        assertThatThrownBy(() -> LeaderElection.builder(client, "jobs")).hasMessageContaining("jobs");
        assertThatThrownBy(() -> LeaderElection.builder(client, "/a").start()).hasMessageContaining("candidate(");
        assertThatThrownBy(() -> LeaderElection.builder(client, "/a").candidate("a/b"))
                .hasMessageContaining("'a/b'");
        assertThatThrownBy(() -> LeaderElection.builder(client, "/a").fastTakeOver(new InetSocketAddress(0)))
                .hasMessageContaining("0.0.0.0");
        client.close();
        assertThatThrownBy(() ->
                        LeaderElection.builder(client, "/a").candidate("a").start())
                .hasMessageContaining("STOPPED");
    }

    @Test
    void shouldCloseTwiceAndLeaveNoThread() throws Exception {
        LeaderElection a = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("threads")
                .fastTakeOver(new InetSocketAddress("127.0.0.1", 0)));
        a.runWhileLeading(leading -> Thread.sleep(60_000));
        awaitLeading(a);
        a.close();
        a.close();
        Await.until("no thread is left", () -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("handover-election-threads")));
    }

    @Test
    void shouldLeaveNoThreadForATaskThatIsAddedAfterClose() throws Exception {
        LeaderElection election = candidate("late-task");
        election.close();
        election.runWhileLeading(leading -> {});
        Await.until("no thread is left", () -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("handover-election-late-task")));
    }
}

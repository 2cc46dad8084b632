package dev.handover.replication.internal.releases;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.GroupId;
import dev.handover.RedundancyException;
import dev.handover.Tier;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.typed.TypedLog;
import dev.handover.replication.typed.TypedSession;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes of several releases, on simulated time. Closing the cluster fails if a replica has stopped. */
@Timeout(120)
@Tag(Tier.SLOW)
class CommandChecksTest {
    private static final String OLD = "1 card";
    private static final String NEW = "2 voucher";

    private InMemoryCluster<Till> cluster;
    private final List<Integer> nextReleases = new ArrayList<>();
    private int restartedRelease;

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1112, 4", "2111, 1", "2211, 2", "2221, 2", "12, 2", "21, 1"})
    void shouldRefuseWhatTheOldReleaseCannotReadWhateverTheRoles(String releases, int sender) throws Exception {
        start(releases, builder -> builder.replicas(3));

        assertThatThrownBy(() -> submit(sender, NEW))
                .cause()
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContainingAll("was not applied", "release 1.0 (build ", "on node node-", "unknown method");

        assertThat(millisFor(sender, OLD)).isLessThan(50);
        assertThat(payments()).containsExactly(OLD);
    }

    @ParameterizedTest
    @CsvSource({"12, 2", "21, 1", "3121, 1"})
    void shouldRefuseOnlyThoseCommandsOfABurstWhoseUnknownPartMatters(String releases, int sender) throws Exception {
        start(releases);
        List<String> sent = IntStream.range(0, 600)
                .mapToObj(i -> OLD + i + List.of("", "+0", "+5").get(i % 3))
                .toList();

        List<CompletableFuture<Integer>> answers =
                sent.stream().map(log(sender)::submit).toList();

        for (int i = 0; i < sent.size(); i++) {
            CompletableFuture<Integer> answer = answers.get(i);
            if (sent.get(i).endsWith("+5")) {
                assertThatThrownBy(() -> answer.get(30, SECONDS)).hasMessageContaining("without its unknown fields");
            } else {
                answer.get(30, SECONDS);
            }
        }
        assertThat(payments()).hasSize(400);
        assertThat(millisFor(sender, OLD + "+0")).isLessThan(50);
    }

    @Test
    void shouldHoldACommandWhileItsSenderComparesIt() throws Exception {
        start("221");
        CompletableFuture<Void> decoded = holdChecksOn(3);
        CompletableFuture<Integer> answer = log(2).submit(OLD + "+5");
        CompletableFuture<Void> compared = holdChecksOn(2);
        decoded.complete(null);

        cluster.sleep(Duration.ofSeconds(3)); // longer than the wait for a silent node
        assertThat(answer).isNotDone();
        compared.complete(null);

        assertThatThrownBy(() -> answer.get(30, SECONDS)).hasCauseInstanceOf(CommandRejectedException.class);
        assertThat(payments()).isEmpty();
    }

    @Test
    void shouldAskOneReplicaOfEachOtherBuild() throws Exception {
        start("32211");

        submit(1, OLD);

        assertThat(checksOn(2) + checksOn(3)).isOne();
        assertThat(checksOn(4) + checksOn(5)).isOne();
        assertRefused(1, NEW);
    }

    @Test
    void shouldNeitherAskNorAwaitAnEqualBuild() throws Exception {
        start("222");
        cluster.cut("node-2", "node-3");

        assertThat(millisFor(2, NEW)).isLessThan(50);
        assertThat(checksOn(1) + checksOn(3)).isZero();
    }

    @Test
    void shouldAcceptTheCommandAsSoonAsARollingUpdateEnds() throws Exception {
        start("111");
        for (int node = 1; node <= 2; node++) {
            upgrade(node);
            assertRefused(node, NEW); // its first command, before it knows the group
            cluster.awaitInSync();
        }
        upgrade(3);
        cluster.awaitInSync();

        assertThat(millisFor(1, NEW)).isLessThan(50);
        assertThat(checksOn(3)).isZero();
    }

    @Test
    void shouldNotAwaitANodeThatHasNamedNoBuild() throws Exception {
        start("222");
        GroupId group = GroupId.of("other");
        Till till = new Till(3);
        TypedLog<String, Integer> other = TypedLog.of(cluster.node("node-1").join(group, till), till);
        other.submit(OLD).get(30, SECONDS);
        cluster.log("node-3").close(); // it now announces no build
        cluster.node("node-3")
                .join(group, new Till(1)::apply)
                .awaitInSync(Duration.ofSeconds(20))
                .get();
        // This one announces the build of its other group, and answers that it has no check.
        cluster.node("node-2")
                .join(group, new Till(1)::apply)
                .awaitInSync(Duration.ofSeconds(20))
                .get();
        cluster.sleep(Duration.ofSeconds(1));
        cluster.pause("node-3");

        assertThat(other.submit(OLD).get(50, MILLISECONDS)).isEqualTo(2);
    }

    @Test
    void shouldLearnABuildThatIsNotAnnounced() throws Exception {
        start("12", builder -> {
            for (int i = 0; i < 32; i++) {
                builder.attribute("own" + i, "x");
            }
        });

        assertThat(cluster.node("node-2").members())
                .noneMatch(member -> member.attributes().containsKey(Build.ATTRIBUTE));
        assertRefused(2, NEW);
    }

    @ParameterizedTest
    @CsvSource({
        "122, 1, kill, 200", "122, 1, pause, 1500", "221, 3, kill, 100", "221, 3, stop, 50",
        "221, 3, pause, 1200", "221, 3, isolate, 1200", "2221, 4, pause, 1200", "12, 1, pause, 1500"
    })
    void shouldWaitOnlyOnceAndBrieflyForTheLastOldInstance(String releases, int old, String fault, long maxMillis)
            throws Exception {
        start(releases, builder -> builder.replicas(3));
        submit(2, OLD);
        switch (fault) {
            case "kill" -> cluster.kill("node-" + old);
            case "stop" -> cluster.stop("node-" + old);
            case "pause" -> cluster.pause("node-" + old);
            default -> cluster.isolate("node-" + old);
        }

        assertThat(millisFor(2, OLD)).isLessThan(maxMillis);
        assertThat(millisFor(2, OLD)).isLessThan(50);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldAskAnotherOldInstanceIfOneIsSilent(int silent) throws Exception {
        start("211");
        submit(1, OLD);
        cluster.pause("node-" + silent);

        assertRefused(1, NEW);
        assertThat(millisFor(1, OLD)).isLessThan(50);
    }

    @Test
    void shouldAskAnInstanceAgainAfterItsPause() throws Exception {
        start("221");
        cluster.pause("node-3");
        submit(1, OLD);

        cluster.resume("node-3");
        cluster.awaitInSync();
        assertThat(payments()).containsExactly(OLD);

        assertRefused(1, NEW);
    }

    @Test
    void shouldNotTakeItsOwnPauseForSilence() throws Exception {
        start("221");
        submit(2, OLD);
        CompletableFuture<Void> decoded = holdChecksOn(3);
        CompletableFuture<Integer> answer = log(2).submit(NEW);
        cluster.await("the question has arrived", () -> checksOn(3) == 2);

        cluster.pause("node-2");
        cluster.sleep(Duration.ofSeconds(3));
        cluster.resume("node-2");
        cluster.sleep(Duration.ofMillis(200));
        decoded.complete(null);

        assertThatThrownBy(() -> answer.get(30, SECONDS)).hasCauseInstanceOf(CommandRejectedException.class);
    }

    @Test
    void shouldFailClosedIfTheQuorumCannotBeAsked() throws Exception {
        start("2112", builder -> builder.replicas(3).commandTimeout(Duration.ofSeconds(4)));
        cluster.cut("node-4", "node-2");
        cluster.cut("node-4", "node-3");

        assertThatThrownBy(() -> submit(4, NEW))
                .cause()
                .isInstanceOf(RedundancyException.class)
                .hasMessageContainingAll("was not applied", "[node-2, node-3] run another build");

        cluster.heal();
        assertThat(submit(4, OLD)).isOne();
    }

    @Test
    void shouldContinueWhileTheCheckOfASpareReplicaHangs() throws Exception {
        start("221");
        CompletableFuture<Void> decoded = holdChecksOn(3);

        assertThat(millisFor(1, OLD)).isBetween(2000L, 2200L);
        assertThat(payments()).containsExactly(OLD);
        decoded.complete(null);
    }

    @Test
    void shouldRefuseACommandWhoseCheckThrowsAnError() throws Exception {
        start("12");
        cluster.stateMachine("node-1").beforeCheck = () -> {
            throw new NoClassDefFoundError("Voucher".repeat(20_000));
        };

        assertThatThrownBy(() -> submit(2, OLD)).hasMessageContaining("NoClassDefFoundError: Voucher");
    }

    @Test
    void shouldLetARetiredColourStopInsteadOfBlocking() throws Exception {
        start("211");
        waive(2);
        assertRefused(1, NEW);
        waive(3);
        assertThat(submit(1, OLD)).isOne();
        cluster.node("node-3").internals().vetoes().restore("shop");
        cluster.sleep(Duration.ofMillis(20));
        assertRefused(1, NEW);
        waive(3);

        assertThat(submit(1, NEW)).isEqualTo(2);

        for (String old : List.of("node-2", "node-3")) {
            cluster.await(old + " stops", () -> cluster.log(old).status().fault() != null);
            cluster.node(old).internals().vetoes().restore("shop");
        }
        assertThat(millisFor(1, NEW)).as("a stopped replica has no veto").isLessThan(200);
        cluster.kill("node-2");
        cluster.kill("node-3");
    }

    @ParameterizedTest
    @CsvSource({"12, 1, 2, 1", "21, 2, 1, 2"})
    void shouldIgnoreTheWaiverOfAReplicaThatTheGroupNeeds(String releases, int old, int sender, int minInSync) {
        start(releases, builder -> builder.minInSync(minInSync));
        waive(old);

        assertThatThrownBy(() -> submit(sender, NEW)).hasMessageContaining("neither leads the group nor is needed");
    }

    @Test
    void shouldDecideForEachGroup() throws Exception {
        start("21");
        GroupId group = GroupId.of("other");
        Till till = new Till(2);
        TypedLog<String, Integer> other = TypedLog.of(cluster.node("node-1").join(group, till), till);
        other.submit(OLD).get(30, SECONDS);
        var old = cluster.node("node-2").join(group, new Till(1));
        old.awaitInSync(Duration.ofSeconds(20)).get();
        cluster.node("node-2").internals().vetoes().waive("shop", any -> !any.equals(group));

        assertThatThrownBy(() -> other.submit(NEW).get(30, SECONDS)).hasCauseInstanceOf(CommandRejectedException.class);
        old.close();
        assertThat(other.submit(NEW).get(500, MILLISECONDS)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldApplyASessionInOrderAndOnceThroughFailovers(long seed) throws Exception {
        start(seed, "1112", builder -> {});
        restartedRelease = 1;
        Random random = new Random(seed);
        TypedSession<String, Integer> session = log(4).openSession().get();
        List<String> expected = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            List<CompletableFuture<Boolean>> outcomes = new ArrayList<>();
            for (int i = random.nextInt(400); i >= 0; i--) {
                if (random.nextInt(4) == 0) {
                    outcomes.add(session.submit(NEW)
                            .handle((count, failure) -> failure instanceof CommandRejectedException));
                } else {
                    String payment = OLD + expected.size() + " ".repeat(random.nextInt(100) == 0 ? 100_000 : 0);
                    expected.add(payment);
                    int position = expected.size();
                    outcomes.add(session.submit(payment).thenApply(count -> count == position));
                }
            }
            if (cluster.leader().equals("node-4")) {
                cluster.transfer("node-1");
            } else {
                cluster.failOver();
            }
            for (CompletableFuture<Boolean> outcome : outcomes) {
                assertThat(outcome.get(30, SECONDS)).isTrue();
            }
        }
        assertThat(payments()).isEqualTo(expected);
    }

    private void start(String releases) {
        start(releases, builder -> {});
    }

    private void start(String releases, Consumer<HaNode.Builder> settings) {
        start(0, releases, settings);
    }

    /** Starts one node for each digit, of which the first leads. */
    private void start(long seed, String releases, Consumer<HaNode.Builder> settings) {
        releases.chars().forEach(digit -> nextReleases.add(digit - '0'));
        cluster = InMemoryCluster.simulate(
                seed + Long.getLong("seed", 1),
                releases.length(),
                () -> new Till(nextReleases.isEmpty() ? restartedRelease : nextReleases.remove(0)),
                settings);
        cluster.await(
                "a group of three has a spare replica",
                () -> releases.length() < 3
                        || cluster.log("node-1").status().configuration().commitsWithoutOne());
    }

    private void upgrade(int node) {
        cluster.stop("node-" + node);
        restartedRelease = 2;
        cluster.restart("node-" + node);
    }

    private void waive(int node) {
        cluster.node("node-" + node).internals().vetoes().waive("shop", group -> true);
    }

    private CompletableFuture<Void> holdChecksOn(int node) {
        CompletableFuture<Void> decoded = environment(node).newFuture();
        cluster.stateMachine("node-" + node).beforeCheck = decoded::join;
        return decoded;
    }

    private Environment environment(int node) {
        return cluster.node("node-" + node).internals().environment();
    }

    private TypedLog<String, Integer> log(int node) {
        return TypedLog.of(cluster.log("node-" + node), cluster.stateMachine("node-" + node));
    }

    private int submit(int node, String payment) throws Exception {
        return log(node).submit(payment).get(30, SECONDS);
    }

    private long millisFor(int node, String payment) throws Exception {
        long beganNanos = environment(node).nanoTime();
        submit(node, payment);
        return (environment(node).nanoTime() - beganNanos) / 1_000_000;
    }

    private void assertRefused(int node, String payment) {
        assertThatThrownBy(() -> submit(node, payment))
                .hasCauseInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("release 1.0");
    }

    private int checksOn(int node) {
        return cluster.stateMachine("node-" + node).checks.get();
    }

    private List<String> payments() {
        return cluster.awaitSame(till -> List.copyOf(till.payments));
    }
}

package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.OutcomeUnknownException;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsAction;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsSnapshot;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.State;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every instance shows the whole cluster and takes every action, with the rights that the acting instance requires. */
class ForwardedActionsTest {
    private final WatchedCluster cluster = new WatchedCluster();
    private final AtomicInteger flushes = new AtomicInteger();

    @BeforeEach
    void start() {
        cluster.voters = null;
        cluster.start("a", "b", "c");
        cluster.await("b", verdict -> verdict.state() == State.HEALTHY);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private OpsAccess access(String node, String key) {
        return cluster.model(node).allowActions(key);
    }

    private void offerFlush(String node, List<String> targets, CompletableFuture<String> result) {
        cluster.model(node).action(new OpsAction("flush", "cache", targets, "empties it"), target -> {
            flushes.incrementAndGet();
            return result;
        });
    }

    private static String flush(OpsAccess through, String target) {
        return through.perform("flush", "cache", target, "cache", "ada").join();
    }

    private OpsSnapshot current(String node) {
        return cluster.model(node).currentSnapshot().join();
    }

    @Test
    void shouldOfferAndForwardTheTransferOfTheLeader() {
        access("a", "key");
        OpsAccess follower = access("b", "key");
        cluster.simulator.sleep(Duration.ofSeconds(3));
        assertThat(follower.offering(current("b")).actions())
                .anyMatch(action -> action.name().equals("transfer"));
        assertThatThrownBy(() -> follower.perform("transfer", "orders", "x", "orders", "ada")
                        .join())
                .hasMessageContaining("not one of [b, c]");
        assertThat(follower.perform("transfer", "orders", "c", "orders", "ada").join())
                .startsWith("c leads");
    }

    @Test
    void shouldStayHealthyDuringATransfer() {
        cluster.running.keySet().forEach(node -> cluster.await(node, verdict -> verdict.state() == State.HEALTHY));
        CompletableFuture<String> transfer = access("a", "key").perform("transfer", "orders", "b", "orders", "ada");
        while (!transfer.isDone()) {
            cluster.simulator.sleep(Duration.ofNanos(200_000));
            assertThat(cluster.running.keySet())
                    .extracting(cluster::verdict)
                    .allMatch(verdict -> verdict.state() == State.HEALTHY);
        }
    }

    @Test
    void shouldRequireTheKeyOfTheNodeThatActs() {
        offerFlush("a", List.of(), CompletableFuture.completedFuture("empty"));
        OpsAccess entry = access("b", "key");
        assertThatThrownBy(() -> flush(entry, null)).hasMessageContaining("is not offered");
        access("a", "other");
        access("a", "key").close();
        assertThatThrownBy(() -> flush(entry, null)).hasMessageContaining("has another token");
        access("a", "key");
        assertThatThrownBy(() -> entry.perform("flush", "cache", null, "cash", "ada"))
                .hasMessageContaining("not confirmed");
        assertThat(flushes).hasValue(0);
        assertThat(flush(entry, null)).isEqualTo("empty");
    }

    @Test
    void shouldNotRepeatAnActionThatHangsOnAnotherNode() {
        for (String node : List.of("a", "c")) {
            access(node, "key");
            offerFlush(node, List.of(), new CompletableFuture<>());
        }
        assertThatThrownBy(() -> flush(access("b", "key"), null)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(flushes).hasValue(1);
    }

    @Test
    void shouldServeThePageWhileActionsOfTheApplicationBlock() {
        CompletableFuture<CompletionStage<String>> never =
                cluster.running.get("a").process().newFuture();
        access("a", "key");
        cluster.model("a").action(new OpsAction("flush", "cache", List.of(), "empties it"), target -> never.join());
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> flush(access("b", "key"), null)).hasCauseInstanceOf(OutcomeUnknownException.class);
        }
        CompletableFuture<OpsSnapshot> page = cluster.model("a").currentSnapshot();
        cluster.simulator.sleep(Duration.ofSeconds(3));
        assertThat(page).isCompleted();
    }

    @Test
    void shouldForwardAnActionOnAnInstanceOnlyIfItIsNamed() {
        for (String node : List.of("a", "c")) {
            access(node, "key");
            offerFlush(node, List.of(node), CompletableFuture.completedFuture(node));
        }
        assertThatThrownBy(() -> flush(access("b", "key"), null)).hasMessageContaining("is not offered");
        assertThat(flush(access("a", "key"), "c")).isEqualTo("c");
    }

    @Test
    void shouldKeepAnActionThatWasTakenWithoutTheDatabase() {
        access("a", "key");
        offerFlush("a", List.of(), CompletableFuture.completedFuture("empty"));
        cluster.database.stop();
        flush(access("b", "key"), null);
        assertThat(current("c").overview().get("changes")).anyMatch(row -> "ada".equals(row.get("user")));
        cluster.database.start();
        cluster.simulator.sleep(Duration.ofSeconds(30));
        cluster.kill("a", "b", "c");
        cluster.start("a", "b", "c");
        assertThat(current("c").overview().get("changes"))
                .filteredOn(row -> "ada".equals(row.get("user")))
                .hasSize(1);
    }

    @Test
    void shouldGiveTheSameVerdictAtTheFirstRequest() {
        cluster.simulator.sleep(Duration.ofMinutes(2));
        cluster.model("b").items(() -> List.of(new OpsItem("queues", "mail", OpsLevel.BAD, "full", new TreeMap<>())));
        OpsVerdict first = current("a").verdict();
        assertThat(first.state()).isEqualTo(State.CRITICAL);
        assertThat(List.of(current("b").verdict(), current("c").verdict())).containsOnly(first);
    }

    @Test
    void shouldAddUpGuardsAndShowWhichInstanceDoesNotReport() throws Exception {
        for (String node : List.of("a", "b")) {
            GuardRegistry registry = GuardRegistry.create();
            Guard.named("stock").in(registry).build().call(() -> 7);
            cluster.model(node).guards(registry);
        }
        cluster.model("c").close();
        cluster.simulator.sleep(Duration.ofSeconds(15));
        assertThat(current("a").overview().get("guards").get(0))
                .containsEntry("succeeded", 2L)
                .containsEntry("instances", 2L);
        assertThat(current("a").overview().get("instances"))
                .extracting(row -> row.get("host") + " " + row.get("reports"))
                .containsExactly("vm-a true", "vm-b true", "vm-c false");
        cluster.simulator.sleep(Duration.ofSeconds(90));
        assertThat(current("a").overview().get("guards").get(0)).containsEntry("succeeded", 0L);
    }
}

package dev.handover.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.HandoverException;
import dev.handover.TestEnvironment;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;

/** What the manager beans of several instances do with each other's caches. */
@Timeout(120)
@Simulated
@ExtendWith(OutputCaptureExtension.class)
class CacheUpkeepTest {
    private final List<SharedCacheManager> managers = new ArrayList<>();
    private InMemoryCluster<StateMachine> cluster;

    @BeforeEach
    void start() {
        cluster = SimulatedClusters.start(3, SharedState::stateMachine, node -> {});
    }

    @AfterEach
    void stop() {
        managers.forEach(manager -> manager.internals().close());
        cluster.close();
    }

    private SharedState state(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    /** Returns a manager that records nothing, as those of the last release. */
    private SharedCacheManager manager(String node) {
        SharedCacheManager manager = new SharedCacheManager(
                TestEnvironment.current(),
                state(node),
                new FilteredSerialization(getClass().getClassLoader(), List.of()));
        managers.add(manager);
        return manager;
    }

    private SharedCacheManager bean(String node, String name) {
        SharedCacheManager manager = manager(node);
        manager.internals().start(name, false);
        return manager;
    }

    private void pass(int seconds) throws InterruptedException {
        cluster.sleep(Duration.ofSeconds(seconds));
    }

    @Test
    void shouldListAndClearTheCachesThatTheSameBeanHasFilledElsewhere() throws Exception {
        Cache prices = bean("node-1", "caches").getCache("prices");
        prices.put(1, "value");
        bean("node-1", "others").getCache("stock").put(1, "value");
        state("node-1").cache("pages", EntryFormat.BYTES, 1 << 20).put("home", new byte[1]);
        SharedCacheManager manager = bean("node-2", "caches");
        List<String> measured = new ArrayList<>();
        bean("node-3", "caches").internals().onCache(counts -> measured.add(counts.name()));
        pass(6);

        assertThat(measured).containsExactly("prices");
        assertThat(manager.getCacheNames()).containsExactly("prices");
        manager.getCache("prices").clear();
        assertThat(prices.get(1)).isNull();
        assertThat(bean("node-1", "caches").getCacheNames()).isEmpty();
    }

    @Test
    void shouldLetEntriesExpireThatWereStoredWithoutATimeToLive() throws Exception {
        SharedCacheManager earlier = manager("node-1");
        earlier.setDefaults(1 << 20, null);
        List.of("prices", "kept").forEach(name -> earlier.getCache(name).put(1, "stored"));
        SharedCacheManager manager = manager("node-2");
        manager.setDefaults(1 << 20, Duration.ofSeconds(20));
        manager.configure("kept", 1 << 20, null);
        manager.internals().start("caches", false);
        manager.internals().open(List.of("prices", "kept"));
        Cache prices = manager.getCache("prices");

        pass(15);
        assertThat(prices.get(1)).as("a release begins with warm caches").isNotNull();
        prices.put(2, "newer");
        pass(11);

        assertThat(prices.get(1)).isNull();
        assertThat(prices.get(2)).isNotNull();
        assertThat(manager.getCache("kept").get(1)).isNotNull();
    }

    @Test
    void shouldBeginEmptyIfTheCodeMayHaveChanged() throws Exception {
        SharedCacheManager before = bean("node-2", "caches");
        List.of("early", "late").forEach(name -> before.getCache(name).put(1, "older"));
        SharedCacheManager restarted = manager("node-2");
        restarted.getCache("early");

        restarted.internals().start("caches", true);

        assertThat(restarted.getCache("early").get(1)).isNull();
        assertThat(restarted.getCache("late").get(1)).isNull();
        pass(1);
        assertThat(before.getCache("late").get(1)).isNull();
        restarted.getCache("late").put(1, "newer");
        assertThat(restarted.getCache("late").get(1, String.class)).isEqualTo("newer");
    }

    @Test
    void shouldClearAllCachesOnceForAReasonAlsoAfterAnOutage() throws Exception {
        Cache unrecorded = manager("node-1").getCache("prices");
        unrecorded.put(1, "rejected");
        SharedCacheManager manager = bean("node-2", "caches");
        pass(2);
        cluster.isolate("node-2");

        manager.internals().clearOnce("roll-back", Duration.ZERO);
        pass(20);
        cluster.heal();
        cluster.awaitInSync();
        pass(12);

        assertThat(unrecorded.get(1)).isNull();
        unrecorded.put(1, "later");
        bean("node-3", "caches").internals().clearOnce("roll-back", Duration.ZERO);
        pass(6);
        assertThat(unrecorded.get(1)).as("a later start keeps the caches warm").isNotNull();
    }

    @Test
    void shouldLeaveNoValueOfARejectedVersionButStillEvict() throws Exception {
        Cache blue = bean("node-1", "caches").getCache("prices");
        SharedCacheManager rejected = bean("node-2", "caches");
        Cache green = rejected.getCache("prices");
        green.put(1, "green");

        green.get(2, () -> {
            rejected.internals().setRejected(true);
            return "green";
        });
        pass(1);
        blue.put(3, "blue");
        blue.put(4, "blue");
        green.put(3, "green");
        green.putIfAbsent(5, "green");
        green.get(6, () -> "green");
        rejected.getCache("later").put(1, "green");
        pass(1);

        assertThat(List.of(1, 2, 3, 5, 6)).allMatch(key -> blue.get(key) == null);
        assertThat(rejected.getCache("later").get(1)).isNull();
        assertThat(blue.get(4)).isNotNull();
        rejected.internals().setRejected(false);
        green.put(1, "next trial");
        assertThat(blue.get(1, String.class)).isEqualTo("next trial");
    }

    @Test
    void shouldFinishEvictionsAtItsEndOrNameTheirCaches(CapturedOutput output) throws Exception {
        Cache server = bean("node-1", "caches").getCache("prices");
        server.put(1, "older");
        SharedCacheManager command = bean("node-2", "caches");
        command.getCache("prices").put(2, "older");
        cluster.isolate("node-2");
        assertThatThrownBy(() -> command.getCache("prices").evict(1)).isInstanceOf(HandoverException.class);

        command.internals().close();
        assertThat(output.getAll()).containsOnlyOnce("caches [prices] have not reached");

        cluster.heal();
        cluster.awaitInSync();
        command.internals().close();
        assertThat(output.getAll()).containsOnlyOnce("caches [prices] have not reached");
        assertThat(server.get(1)).isNull();
    }
}

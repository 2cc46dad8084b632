package dev.handover.spring.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.spring.cache.KeyStyles.Entity;
import dev.handover.spring.cache.KeyStyles.Pair;
import dev.handover.spring.internal.cachetypes.DeclaredType;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.scheduler.Schedulers;

/** The caches of two instances in a cluster of three. */
@Timeout(120)
@Simulated
@ExtendWith(OutputCaptureExtension.class)
class SharedCacheTest {
    private final Environment environment = TestEnvironment.current();
    private InMemoryCluster<StateMachine> cluster;
    private Cache cache;
    private Cache other;

    @BeforeEach
    void start() {
        start(builder -> {});
    }

    private void restartWithLeases() {
        cluster.close();
        start(builder -> builder.readLeases(Duration.ofMillis(200)).followerReadLeases(true));
    }

    private void start(Consumer<HaNode.Builder> settings) {
        cluster = SimulatedClusters.start(3, SharedState::stateMachine, settings);
        cache = manager("node-2", "!java.io.File").getCache("c");
        other = manager("node-3").getCache("c");
        cache.clear(); // waits until the instance is in sync
        other.clear();
    }

    private SharedCacheManager manager(String node, String... allowed) {
        return new SharedCacheManager(
                environment,
                SharedState.of(cluster.log(node), cluster.stateMachine(node)),
                new FilteredSerialization(getClass().getClassLoader(), List.of(allowed)));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void settle() throws InterruptedException {
        cluster.sleep(Duration.ofMillis(200));
    }

    private CompletableFuture<Object> onThread(java.util.function.Supplier<Object> call) {
        CompletableFuture<Object> result = environment.newFuture();
        environment.newThread("caller", () -> result.complete(call.get())).start();
        return result;
    }

    @Test
    void shouldSharePutsEvictionsAndNulls() throws Exception {
        cache.put(1, "number");
        cache.put("1", null);
        assertThat(cache.putIfAbsent(1, "later").get()).isEqualTo("number");
        assertThat(cache.putIfAbsent("1", "later").get()).isNull();
        assertThat(cache.putIfAbsent(1L, "long")).isNull();
        settle();
        assertThat(other.get(1, String.class)).isEqualTo("number");
        assertThat(other.get("1").get()).isNull();
        assertThatThrownBy(() -> other.get(1L, Long.class)).hasMessageContaining("not a java.lang.Long");

        assertThat(other.evictIfPresent(1)).isTrue();
        settle();
        assertThat(cache.get(1)).isNull();
        other.clear();
        settle();
        assertThat(cache.get(1L)).isNull();
    }

    @Test
    void shouldApplyTheSizeAndTimeOfEachName() throws Exception {
        SharedCacheManager manager = manager("node-1");
        manager.setDefaults(1 << 20, Duration.ofSeconds(5));
        manager.configure("small", 1500, null);
        for (String name : List.of("small", "brief")) {
            manager.getCache(name).put(1, "x".repeat(1000));
            manager.getCache(name).put(2, "x".repeat(1000));
        }
        assertThat(manager.getCache("small").get(1)).isNull();
        assertThat(manager.getCache("brief").get(1)).isNotNull();
        cluster.sleep(Duration.ofSeconds(6));
        assertThat(manager.getCache("small").get(2)).isNotNull();
        assertThat(manager.getCache("brief").get(2)).isNull();
        assertThatThrownBy(() -> manager.configure("small", 1, null)).hasMessageContaining("[brief, small] exist");
    }

    @Test
    void shouldRemoveTheOlderValueIfAPutFailsAndLogOnceAMinute(CapturedOutput output) throws Exception {
        for (Object refused : List.of(new File("a"), new Object(), new byte[2 << 20])) {
            cache.put(1, "older");
            cache.put(1, refused);
            assertThat(cache.get(1)).isNull();
        }
        assertThat(output.getAll()).containsOnlyOnce("may not have been stored").contains("serialization.allowed");

        cluster.sleep(Duration.ofMinutes(1));
        cache.put(1, new Object());
        assertThat(output.getAll()).contains("(4 so far", "is not Serializable");
    }

    @Test
    void shouldTreatUnreadableValuesAndUnusableKeysAsMisses(CapturedOutput output) throws Exception {
        other.put(1, new File("a"));
        other.put(2, new File("a"));
        settle();
        assertThat(cache.get(1)).isNull();
        assertThat(cache.get(1, () -> "loaded")).isEqualTo("loaded");
        assertThat(cache.putIfAbsent(2, "new")).isNull();
        assertThat(cache.get(1, String.class) + cache.get(2, String.class)).isEqualTo("loadednew");

        Object key = new Object();
        cache.put(key, "value");
        assertThat(cache.get(key)).isNull();
        assertThat(output.getAll()).containsOnlyOnce("cannot be read, which").containsOnlyOnce("bypasses the cache");
    }

    @Test
    void shouldServeRequestsWhileCutOffButThrowIfAnOlderValueStays() throws Exception {
        cache.put(1, "older");
        cache.put(5, "kept");
        cluster.isolate("node-2");

        assertThatThrownBy(() -> cache.put(1, "newer")).isInstanceOf(HandoverException.class);
        assertThatThrownBy(() -> cache.evict(2)).isInstanceOf(HandoverException.class);
        long began = environment.nanoTime();
        assertThat(cache.get(3, () -> "loaded")).isEqualTo("loaded");
        cache.put(4, "does not wait");
        assertThat(Duration.ofNanos(environment.nanoTime() - began)).isLessThan(Duration.ofMillis(100));

        cluster.heal();
        cluster.awaitInSync();
        cluster.sleep(Duration.ofSeconds(2));
        assertThat(other.get(1)).as("the eviction was repeated").isNull();
        assertThat(cache.get(5, String.class)).isEqualTo("kept");
        cache.put(4, "stored");
        assertThat(cache.get(4, String.class)).isEqualTo("stored");
    }

    @Test
    void shouldFindNothingWithoutTheLeaderButAfterAnyIdleTime() throws Exception {
        cache.put(1, "older");
        cluster.sleep(Duration.ofMinutes(1));
        assertThat(cache.get(1, String.class)).isEqualTo("older");
        assertThat(Await.get(cache.retrieve(1))).isNotNull();

        cluster.isolate("node-2");
        assertThat(cache.get(2, () -> "not stored yet")).isNotNull();
        List.of(1, 2).forEach(other::evict);

        long began = environment.nanoTime();
        assertThat(cache.retrieve(1))
                .as("a later miss would call the method on another thread")
                .isNull();
        for (int key : List.of(1, 2, 1, 2)) {
            assertThat(cache.get(key)).isNull();
            assertThat(cache.get(key, () -> "new")).isEqualTo("new");
        }
        assertThat(since(began)).isLessThan(Duration.ofMillis(110));
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(environment.nanoTime() - nanos);
    }

    @Test
    void shouldHitWithoutAMessageWhileALeaseLasts() throws Exception {
        restartWithLeases();
        List<Object> keys = List.of(1, new Pair(1, 2));
        keys.forEach(key -> cache.put(key, "older"));
        cluster.sleep(Duration.ofMinutes(1));
        cluster.isolate("node-2");

        long began = environment.nanoTime();
        assertThat(keys)
                .allMatch(key -> cache.get(key) != null && cache.retrieve(key).isDone());
        assertThat(since(began)).isLessThan(Duration.ofNanos(100_000));
        keys.forEach(other::evict);
        assertThat(keys).allMatch(key -> cache.get(key) == null);
    }

    /** Returns the cache of one call of a {@code @Cacheable} method, after its miss. */
    private Cache afterMiss(Object key) {
        Cache view = ((SharedCache) cache).expecting(DeclaredType.ANY, true);
        assertThat(view.get(key)).isNull();
        return view;
    }

    private static Cache changing(Cache cache) {
        return ((SharedCache) cache).expecting(DeclaredType.ANY, false);
    }

    @Test
    void shouldFillWithoutWaitingAndKeepOtherEntriesIfFillsFail() throws Exception {
        cache.put("kept", "value");
        cluster.isolate("node-2");
        TransactionTemplate transactions = transactions();

        long began = environment.nanoTime();
        afterMiss("plain").put("plain", "loaded");
        assertThat(cache.get("sync", () -> "loaded")).isEqualTo("loaded");
        transactions.executeWithoutResult(transaction -> afterMiss("in").put("in", "loaded"));
        assertThat(since(began)).isLessThan(Duration.ofMillis(1));
        for (int key = 0; key < CacheEvictions.MAX_PENDING * 5 / 2; key++) {
            afterMiss(key).put(key, "loaded");
            if (key % 1000 == 0) {
                cluster.sleep(Duration.ofSeconds(1));
            }
        }
        cluster.heal();
        cluster.awaitInSync();
        cluster.sleep(Duration.ofSeconds(2));

        assertThat(cache.get("kept", String.class)).isEqualTo("value");
        afterMiss("later").put("later", "loaded");
        assertThat(cache.get("later", String.class)).isEqualTo("loaded");
        settle();
        assertThat(other.get("later", String.class)).isEqualTo("loaded");
    }

    @Test
    void shouldNotLetAFillUndoAChangeAfterItsMiss() throws Exception {
        for (Object key : List.of("text", new Pair(1, 2))) {
            for (Cache changer : List.of(cache, other)) {
                List<Runnable> changes = List.of(
                        () -> changer.evict(key),
                        changer::clear,
                        () -> changing(changer).put(key, "newer"),
                        () -> { // as if it had expired
                            changing(changer).put(key, "newer");
                            ((SharedMap<?, ?>) changer.getNativeCache()).clear();
                        });
                for (Runnable change : changes) {
                    cache.evict(key);
                    Cache call = afterMiss(key);
                    change.run();
                    call.put(key, "older");
                    assertThat(cache.get(key, String.class)).isNotEqualTo("older");
                    settle();
                    assertThat(other.get(key, String.class)).isNotEqualTo("older");
                }
            }
        }
    }

    @Test
    void shouldNotWaitForThePutAfterAMissOfAWrappedCache() throws Exception {
        cache.put(1, "older");
        cluster.isolate("node-2");

        long began = environment.nanoTime();
        for (int key : List.of(1, 2)) {
            assertThat(cache.get(key)).isNull();
            cache.put(key, "loaded");
        }
        assertThat(since(began)).isLessThan(Duration.ofMillis(110));

        cluster.heal();
        cluster.awaitInSync();
        cluster.sleep(Duration.ofSeconds(2));
        assertThat(other.get(1, String.class))
                .as("the put may have been a change")
                .isNotEqualTo("older");
    }

    @Test
    void shouldReplaceAValueThatWasStoredAfterTheMissOfAWrappedCache() throws Exception {
        assertThat(cache.get(1)).isNull();
        other.put(1, "older");
        settle();

        cache.put(1, "newer");

        assertThat(other.get(1, String.class)).isEqualTo("newer");
    }

    @Test
    void shouldNotJoinALoadThatBeganBeforeAnEviction() throws Exception {
        CompletableFuture<String> loading = environment.newFuture();
        cache.retrieve(1, () -> loading);
        cluster.isolate("node-2");
        other.evict(1);

        var blocking = onThread(() -> cache.get(1, () -> "newer"));
        var future = cache.retrieve(1, () -> CompletableFuture.completedFuture("newer"));
        settle();
        loading.complete("older");

        assertThat(List.of(Await.get(blocking), Await.get(future))).containsOnly("newer");
    }

    @Test
    void shouldNotFillAfterAnEvictionWhoseStampWasTrimmed() throws Exception {
        cache = manager("node-2").getCache("never cleared");
        other = manager("node-3").getCache("never cleared");
        Cache call = afterMiss(1);
        other.evict(1);
        evictMany(other);
        settle();

        call.put(1, "older");

        assertThat(cache.get(1)).isNull();
        settle();
        assertThat(other.get(1)).isNull();
        assertThat(isCachedDespite(1, () -> {})).isTrue();
    }

    @Test
    void shouldNotReturnTheFillOfATransactionAfterAnEviction() {
        transactions().executeWithoutResult(transaction -> {
            afterMiss(1).put(1, "older");
            assertThat(cache.get(1, String.class)).isEqualTo("older");
            environment.join(onThread(() -> other.evictIfPresent(1)));

            afterMiss(1).put(1, "newer");
            assertThat(cache.get(1, String.class)).isEqualTo("newer");
        });
    }

    @Test
    void shouldHitUnderALeaseWhileAnOvertakenLoadRuns() throws Exception {
        restartWithLeases();
        cache.retrieve(1, CompletableFuture::new);
        other.put(1, "stored");
        cluster.sleep(Duration.ofSeconds(2));

        assertThat(cache.retrieve(1)).isDone();
    }

    @Test
    void shouldNotRewriteAValueThatWasMissedForLackOfAConfirmation() throws Exception {
        cache.put(1, "stored");
        cluster.isolate("node-2");

        afterMiss(1).put(1, "loaded");
        assertThat(cache.get(1, () -> "loaded")).isEqualTo("loaded");

        assertThat(((SharedCache) cache).isIdle()).isTrue();
    }

    @Test
    void shouldRefuseAChangeAfterOneTimeOut() {
        cluster.isolate("node-2");
        long began = environment.nanoTime();
        assertThatThrownBy(() -> cache.evict(1)).isInstanceOf(HandoverException.class);
        Duration timeout = since(began);

        assertThatThrownBy(() -> changing(cache).put(2, "newer")).isInstanceOf(HandoverException.class);

        assertThat(since(began)).isLessThan(timeout.multipliedBy(5).dividedBy(2));
    }

    @Test
    void shouldNotLetADelayedPutOvertakeAnEvictionOfAnotherInstance() throws Exception {
        assertThat(cache.retrieve(1)).isNull();
        cluster.cut("node-2", "node-1");
        cache.put(1, "before the eviction");
        other.evict(1);
        cluster.heal();
        cluster.sleep(Duration.ofSeconds(2));
        assertThat(other.get(1)).isNull();

        assertThat(cache.get(2, () -> {
                    other.clear();
                    return "before the clearing";
                }))
                .isNotNull();
        settle();
        assertThat(other.get(2)).isNull();
    }

    @Test
    void shouldLetTheEqualsOfAKeyDecideAtAHitAndAtAnEviction() throws Exception {
        KeyStyles.STORABLE.forEach(style -> cache.put(style.apply(1, 2), "one"));
        Entity modified = new Entity(7, 0);
        cache.put(modified, "seven");
        modified.id = 8;
        settle();
        assertThat(KeyStyles.STORABLE).allSatisfy(style -> {
            assertThat(other.get(style.apply(1, 2), String.class)).isEqualTo("one");
            assertThat(other.get(style.apply(3, 2))).isNull();
        });
        assertThat(cache.get(modified)).isNull();
        assertThat(other.putIfAbsent(new Pair(2, 1), "later").get()).isEqualTo("one");

        assertThat(other.evictIfPresent(new Pair(2, 1))).isTrue();
        other.evict(new KeyStyles.Proxy(1));
        settle();
        assertThat(cache.get(new Pair(1, 2))).isNull();
        assertThat(cache.get(new Entity(1, 2))).isNull();
        assertThat(cache.get(new Entity(7, 1), String.class)).isEqualTo("seven");
    }

    @Test
    void shouldOrderConcurrentWritesOfEqualKeysWithDifferentBytes() throws Exception {
        var first = onThread(() -> cache.putIfAbsent(new Pair(1, 2), "first") == null);
        var second = onThread(() -> other.putIfAbsent(new Pair(2, 1), "second") == null);
        assertThat(List.of(Await.get(first), Await.get(second))).containsExactlyInAnyOrder(true, false);

        cache.get(new Pair(3, 4), () -> other.evictIfPresent(new Pair(4, 3)));
        cache.get(new Pair(5, 6), () -> {
            other.put(new Pair(6, 5), "newer");
            return "older";
        });
        transactions().executeWithoutResult(transaction -> {
            cache.evict(new Pair(7, 8));
            environment.join(onThread(() -> other.get(new Pair(8, 7), () -> "old row")));
        });
        settle();
        assertThat(other.get(new Pair(3, 4))).isNull();
        assertThat(other.get(new Pair(5, 6), String.class)).isNotEqualTo("older");
        assertThat(other.get(new Pair(8, 7))).isNull();
    }

    /** Ignores its note. */
    record Counted(int id, String note) implements Serializable {
        static final AtomicInteger COMPARISONS = new AtomicInteger();

        @Override
        public boolean equals(Object other) {
            COMPARISONS.incrementAndGet();
            return other instanceof Counted that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    @Test
    void shouldCompareAKeyOnlyWithThoseOfItsHashCode() {
        for (int id = 0; id < 100; id++) {
            (id % 2 == 0 ? cache : other).put(new SimpleKey("page", new Counted(id, "")), "value");
        }
        Counted.COMPARISONS.set(0);

        cache.put(new SimpleKey("page", new Counted(100, "")), "value");
        assertThat(cache.evictIfPresent(new SimpleKey("page", new Counted(1, "other bytes"))))
                .isTrue();

        assertThat(Counted.COMPARISONS).hasValueLessThan(20);
    }

    @Test
    void shouldReplaceAndEvictKeysThatHaveStoredTheHashCodeOfAnotherProcess() throws Exception {
        List<Function<Integer, Object>> styles = List.of(
                process -> new KeyStyles.Prehashed(1, process),
                process -> new KeyStyles.Salted(1, process),
                process -> new SimpleKey("page", List.of(Map.of("a", new KeyStyles.Prehashed(1, process)))));
        for (Function<Integer, Object> style : styles) {
            for (Consumer<Object> change : List.<Consumer<Object>>of(other::evict, key -> other.put(key, "newer"))) {
                cache.put(style.apply(1), "older");
                assertThat(cache.get(style.apply(1))).isNotNull();
                change.accept(style.apply(2));
                settle();
                assertThat(cache.get(style.apply(1))).isNull();
            }
        }
    }

    /** Returns whether a value is cached although this happens while it is loaded, and then another key is evicted. */
    private boolean isCachedDespite(Object key, Runnable meanwhile) {
        cache.get(key, () -> {
            meanwhile.run();
            other.evict(new Pair(0, 0));
            return "loaded";
        });
        return "loaded".equals(cache.get(key, String.class));
    }

    @Test
    void shouldStoreWhatWasLoadedWhileOtherKeysWereEvicted() {
        for (Object key : List.of(new Pair(1, 2), new Pair(3, 4), "text")) {
            assertThat(isCachedDespite(key, () -> cache.evict(new Pair(5, 6))))
                    .as("%s", key)
                    .isTrue();
        }
    }

    @Test
    void shouldNotLetTheEvictionOfAnotherKeyHideOneThatMayBeOfTheLoadedKey() {
        assertThat(isCachedDespite(new Counted(1, ""), () -> {
                    other.evict(new Counted(1, ""));
                    IntStream.range(2, 25).forEach(id -> other.evict(new Counted(id, "x".repeat(100_000))));
                }))
                .as("its record was dropped")
                .isFalse();
        assertThat(isCachedDespite(new Counted(1, ""), () -> other.evict(new Counted(1, "x".repeat(2 << 20)))))
                .isFalse();
        assertThat(isCachedDespite(new Pair(1, 2), () -> other.evict(new Pair(2, 1))))
                .isFalse();
        assertThat(isCachedDespite(new Pair(1, 2), () -> other.evict(new File("unreadable"))))
                .isFalse();
        assertThat(isCachedDespite(new Pair(1, 2), other::clear)).isFalse();
        assertThat(isCachedDespite(new Pair(1, 2), () -> other.put(new Pair(2, 1), "newer")))
                .isFalse();
        assertThat(isCachedDespite(new Entity(1, 0), () -> other.evict(new KeyStyles.Proxy(1))))
                .isFalse();
        assertThat(isCachedDespite("text", () -> other.evict("text"))).isFalse();
        assertThat(isCachedDespite("text", other::clear)).isFalse();
    }

    @Test
    void shouldRecordBothOfTwoConcurrentEvictions() {
        Cache third = manager("node-1").getCache("c");
        for (List<Cache> callers : List.of(List.of(other, third), List.of(third, other))) {
            assertThat(isCachedDespite(new Pair(1, 2), () -> {
                        var concurrent = onThread(() -> callers.get(0).evictIfPresent(new Pair(3, 4)));
                        callers.get(1).evict(new Pair(2, 1));
                        environment.join(concurrent);
                    }))
                    .isFalse();
        }
    }

    @Test
    void shouldEvictEntriesWhoseKeyItCannotRead() throws Exception {
        other.put(new File("a"), "value");
        assertThat(other.get(new File("a"))).isNotNull();
        cache.evict(new File("a"));
        settle();
        assertThat(other.get(new File("a"))).isNull();
    }

    @Test
    void shouldObeyTheEvictionsButNotUseTheGuessedEntriesOfAPreview() throws Exception {
        SharedState preview = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
        var entries = preview.cache("c", EntryFormat.BYTES, 1 << 20);
        var stamps = preview.cache("handover.evictions", EntryFormat.BYTES, 1 << 20);
        Object account = new KeyStyles.Account(1);
        String guessed = account.getClass().getName() + "()";
        Object nowARecord = new KeyStyles.Plain(1, 2);
        entries.put(((Key.Text) CacheKeys.of(nowARecord)).text(), new byte[0]);
        entries.put(guessed, new byte[0]);
        settle();
        assertThat(cache.get(nowARecord)).isNull();
        assertThat(cache.get(account)).isNull();
        cache.evict(account);
        settle();
        assertThat(entries.get(guessed)).isNull();

        Runnable eviction = () -> stamps.put("c/" + guessed, new byte[Long.BYTES]);
        for (Runnable change : List.of(eviction, () -> entries.put(guessed, new byte[0]), stamps::clear)) {
            cache.put(account, "older");
            assertThat(cache.get(account)).isNotNull();
            change.run();
            settle();
            assertThat(cache.get(account)).isNull();
        }
    }

    /** Writes more stamps than their cache holds. */
    private void evictMany(Cache evicting) {
        IntStream.range(0, 9_000).forEach(id -> evicting.evict(id + "x".repeat(180)));
    }

    @Test
    void shouldKeepEntriesWhileAnotherCacheEvictsUnlessAPreviewHasEvictedThem() throws Exception {
        Cache outdated = manager("node-3").getCache("outdated");
        cache.put(new Pair(1, 2), "kept");
        outdated.put(new Pair(1, 2), "evicted");
        SharedState preview = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
        preview.cache("handover.evictions", EntryFormat.BYTES, 2 << 20).put("outdated/guessed", new byte[Long.BYTES]);

        evictMany(manager("node-3").getCache("imports"));
        settle();

        SharedCacheManager restarted = manager("node-1");
        for (Cache reader : List.of(cache, other, restarted.getCache("c"))) {
            assertThat(reader.get(new Pair(1, 2), String.class)).isEqualTo("kept");
        }
        assertThat(outdated.get(new Pair(1, 2))).isNull();
        assertThat(restarted.getCache("outdated").get(new Pair(1, 2))).isNull();
    }

    private static void onEventLoop(Runnable calls) {
        Thread caller = Thread.currentThread();
        Schedulers.registerNonBlockingThreadPredicate(thread -> thread == caller);
        try {
            calls.run();
        } finally {
            Schedulers.resetNonBlockingThreadPredicate();
        }
    }

    @Test
    void shouldWaitOnAnEventLoopForChangesButNotForReadsOrFills() throws Exception {
        restartWithLeases();
        List.of(1, 2, 4).forEach(key -> cache.put(key, "older"));
        settle();
        onEventLoop(() -> {
            long began = environment.nanoTime();
            assertThat(cache.get(3, () -> "loaded")).isEqualTo("loaded");
            assertThat(cache.get(4, String.class)).isEqualTo("older");
            assertThat(cache.retrieve(4)).isDone();
            assertThat(since(began)).isLessThan(Duration.ofNanos(100_000));
            cache.evict(2);
        });
        assertThat(other.get(2)).isNull();
        onEventLoop(() -> changing(cache).put(1, "newer"));
        assertThat(other.get(1, String.class)).isNotEqualTo("older");
        onEventLoop(cache::clear);
        assertThat(other.get(4)).isNull();
    }

    @Test
    void shouldBlockAnEventLoopOnlyOnceInAnOutage() throws Exception {
        List.of(1, 2, 3, 4).forEach(key -> cache.put(key, "older"));
        cluster.isolate("node-2");
        onEventLoop(() -> {
            assertThatThrownBy(() -> cache.evict(1)).isInstanceOf(HandoverException.class);
            long began = environment.nanoTime();
            assertThatThrownBy(() -> cache.evict(2)).hasMessageContaining("continues in the background");
            assertThatThrownBy(() -> changing(cache).put(3, "newer")).isInstanceOf(HandoverException.class);
            assertThat(since(began)).isLessThan(Duration.ofMillis(1));
        });

        cluster.heal();
        cluster.awaitInSync();
        cluster.sleep(Duration.ofSeconds(2));
        assertThat(List.of(1, 2, 3)).allMatch(key -> other.get(key) == null);
        onEventLoop(() -> cache.evict(4));
        assertThat(other.get(4)).isNull();
    }

    private static TransactionTemplate transactions() {
        return new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    }

    private void settleInTransaction() {
        environment.park(Duration.ofMillis(200).toNanos());
    }

    @Test
    void shouldStoreTheValuesOfATransactionOnlyAfterItsCommit() throws Exception {
        cache.put(1, "committed");
        for (boolean commits : new boolean[] {false, true}) {
            transactions().executeWithoutResult(transaction -> {
                cache.put(1, "changed");
                assertThat(cache.get(2, () -> "loaded")).isEqualTo("loaded");
                assertThat(cache.get(1, String.class) + cache.get(2, () -> "again"))
                        .isEqualTo("changedloaded");
                settleInTransaction();
                assertThat(other.get(1)).isNull();
                assertThat(other.get(2)).isNull();
                if (!commits) {
                    transaction.setRollbackOnly();
                }
            });
            settle();
            assertThat(other.get(1, String.class)).isEqualTo(commits ? "changed" : null);
            assertThat(cache.get(2, String.class)).isEqualTo(commits ? "loaded" : null);
        }
    }

    @Test
    void shouldEvictWhatOthersHaveCachedBeforeTheCommit() throws Exception {
        transactions().executeWithoutResult(transaction -> {
            cache.evict(1);
            cache.put(2, "new row");
            environment.join(onThread(() -> {
                List.of(1, 2).forEach(key -> other.put(key, "old row"));
                return true;
            }));
            settleInTransaction();
            assertThat(cache.get(1)).isNull();
        });

        settle();
        assertThat(other.get(1)).isNull();
        assertThat(other.get(2)).isNull();
    }

    @Test
    void shouldKeepInnerTransactionsApart() {
        TransactionTemplate separate = transactions();
        TransactionTemplate outer = new TransactionTemplate(separate.getTransactionManager());
        TransactionTemplate nested = new TransactionTemplate(separate.getTransactionManager());
        separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

        outer.executeWithoutResult(transaction -> {
            cache.put(1, "outer");
            separate.executeWithoutResult(inner -> {
                assertThat(cache.get(1)).isNull();
                cache.put(2, "separate");
            });
            nested.executeWithoutResult(inner -> {
                cache.put(3, "nested");
                inner.setRollbackOnly();
            });
        });

        assertThat(cache.get(2, String.class)).isEqualTo("separate");
        assertThat(cache.get(3)).isNull();
    }

    @Test
    void shouldLoadOnceForConcurrentCallers() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        List<CompletableFuture<Object>> callers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            callers.add(onThread(() -> cache.get(1, () -> {
                environment.sleep(1_000_000_000);
                return runs.incrementAndGet();
            })));
        }
        for (CompletableFuture<Object> caller : callers) {
            assertThat(Await.get(caller)).isEqualTo(1);
        }
        settle();
        assertThat(other.get(1, runs::incrementAndGet)).isOne();

        assertThatThrownBy(() -> cache.get(2, () -> {
                    throw new IOException("down");
                }))
                .isInstanceOf(Cache.ValueRetrievalException.class)
                .hasCauseInstanceOf(IOException.class);
        assertThat(cache.get(2, () -> cache.get(2, () -> "inner"))).isEqualTo("inner");
    }

    @Test
    void shouldNotStoreWhatWasLoadedBeforeAnEviction() throws Exception {
        assertThat(cache.get(1, () -> {
                    cache.evict(1);
                    return "stale";
                }))
                .isEqualTo("stale");
        assertThat(cache.retrieve(2)).isNull();
        cache.put(2, "stale");
        cache.evict(2);
        settle();
        assertThat(cache.get(1)).isNull();
        assertThat(cache.get(2)).isNull();
    }

    @Test
    void shouldServeFuturesWithoutWaitingForTheGroup() throws Exception {
        restartWithLeases();
        settle();
        long began = environment.nanoTime();
        CompletableFuture<String> loading = new CompletableFuture<>();
        CompletableFuture<String> first = cache.retrieve(1, () -> loading);
        CompletableFuture<String> second = cache.retrieve(1, () -> CompletableFuture.completedFuture("twice"));
        loading.complete("loaded");
        cache.put(2, null);

        assertThat(first).isCompletedWithValue("loaded");
        assertThat(cache.retrieve(3, () -> CompletableFuture.failedFuture(new IOException("down"))))
                .isCompletedExceptionally();
        assertThat(cache.retrieve(3, () -> CompletableFuture.completedFuture("again")))
                .isCompletedWithValue("again");
        assertThat(Duration.ofNanos(environment.nanoTime() - began)).isLessThan(Duration.ofMillis(1));
        assertThat(((Cache.ValueWrapper) Await.get(cache.retrieve(2))).get()).isNull();
        assertThat(Await.get(second)).isEqualTo("loaded");
        settle();
        assertThat(other.get(1, String.class)).isEqualTo("loaded");
        assertThat(other.get(2)).isNotNull();
    }

    record Price1(long cents) implements Serializable {}

    record Price2(long netCents, String currency) implements Serializable {}

    static class Tax1 implements Serializable {
        private static final long serialVersionUID = 1;
    }

    static class Tax2 extends Entity {
        private static final long serialVersionUID = 1;

        Tax2() {
            super(1, 1);
        }
    }

    record Lines1(List<Long> lines) implements Serializable {}

    record Lines2(List<String> lines) implements Serializable {}

    @Test
    void shouldMissAValueWhoseClassHasChangedAlthoughASessionReadsIt() throws IOException {
        var ofSessions = new FilteredSerialization(getClass().getClassLoader(), List.of());
        var entries = SharedState.of(cluster.log("node-2"), cluster.stateMachine("node-2"))
                .cache("c", EntryFormat.BYTES, 1 << 20);
        for (Object value : List.of(new Price1(320), List.of(new Price1(320)), new Tax1(), new Lines1(List.of(1L)))) {
            changing(cache).put(1, value);
            assertThat(cache.get(1)).isNotNull();

            byte[] changed = entries.compute("Integer:1:1", stored -> new String(stored, ISO_8859_1)
                    .replaceAll("(Price|Tax|Lines)1", "$12")
                    .getBytes(ISO_8859_1));
            settleInTransaction();

            assertThat(cache.get(1)).isNull();
            assertThat(EntryFormat.decode(changed, ofSessions)).isNotNull();
        }
    }
}

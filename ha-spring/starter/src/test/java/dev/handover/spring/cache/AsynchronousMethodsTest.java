package dev.handover.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.cache.SharedCacheAutoConfiguration;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.reactivestreams.Publisher;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Cached methods with futures and publishers, on a follower that has no read leases. */
@Timeout(60)
class AsynchronousMethodsTest {
    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "no tenant");
    private static final AtomicInteger QUERIES = new AtomicInteger();
    private static final Set<Integer> FAILED = ConcurrentHashMap.newKeySet();
    private static final AtomicInteger KEYS = new AtomicInteger();

    @EnableCaching
    static class Prices {
        @Cacheable("prices")
        public CompletableFuture<String> future(int key) {
            return CompletableFuture.completedFuture(TENANT.get());
        }

        @Cacheable(cacheNames = "prices", sync = true)
        public CompletableFuture<String> futureOnce(int key) {
            return future(key);
        }

        @Cacheable("prices")
        public Mono<String> mono(int key) {
            return Mono.just(TENANT.get()).doOnSubscribe(query -> QUERIES.incrementAndGet());
        }

        @Cacheable(cacheNames = "prices", sync = true)
        public Mono<String> monoOnce(int key) {
            return mono(key);
        }

        @Cacheable("prices")
        public Mono<String> failingOnce(int key) {
            String tenant = TENANT.get();
            return Mono.fromCallable(() -> {
                if (FAILED.add(key)) {
                    throw new IllegalStateException("the first query fails");
                }
                return tenant;
            });
        }

        @CacheEvict("prices")
        public Mono<String> change(int key) {
            return Mono.just("changed");
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public Mono<Void> changeAll(int key) {
            return Mono.empty();
        }

        @CacheEvict(cacheNames = "prices", beforeInvocation = true)
        public Mono<String> changeAfter(int key) {
            return Mono.just("changed");
        }

        @CacheEvict("prices")
        public Flux<String> changeMany(int key) {
            return Flux.just("one", "two");
        }

        @CacheEvict("prices")
        public CompletableFuture<String> changeLater(int key) {
            return CompletableFuture.completedFuture("changed");
        }

        @CachePut("prices")
        public Mono<String> set(int key) {
            return Mono.just("newer");
        }
    }

    private static InMemoryCluster<StateMachine> cluster;
    private static AnnotationConfigApplicationContext context;
    private static Scheduler loop;
    private static Prices prices;
    private static Cache own;
    private static Cache other;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                InMemoryCluster.start(3, SharedState::stateMachine, node -> node.commandTimeout(Duration.ofSeconds(2)));
        context = new AnnotationConfigApplicationContext();
        context.registerBean(SharedCacheManager.class, () -> manager("node-2"));
        context.register(Prices.class, SharedCacheAutoConfiguration.class);
        context.refresh();
        loop = Schedulers.newSingle("loop");
        prices = context.getBean(Prices.class);
        own = context.getBean(SharedCacheManager.class).getCache("prices");
        other = manager("node-1").getCache("prices");
    }

    private static SharedCacheManager manager(String node) {
        return new SharedCacheManager(
                SharedState.of(cluster.log(node), cluster.stateMachine(node)),
                new FilteredSerialization(Prices.class.getClassLoader(), List.of()));
    }

    @AfterEach
    void heal() throws Exception {
        cluster.heal();
        cluster.awaitInSync();
    }

    @AfterAll
    static void stop() {
        loop.dispose();
        context.close();
        cluster.close();
    }

    /** Returns a new key that is a hit on the application's instance. */
    private static int cachedKey() {
        int key = KEYS.incrementAndGet();
        Await.until("a hit", () -> {
            other.put(key, "older");
            return own.get(key) != null;
        });
        return key;
    }

    private static Flux<Object> asTenant(Supplier<Publisher<?>> call) {
        return Flux.defer(() -> {
            TENANT.set("acme");
            try {
                return Flux.<Object>from(call.get());
            } finally {
                TENANT.remove();
            }
        });
    }

    private static List<Function<Integer, Publisher<?>>> changes() {
        return List.of(
                prices::change,
                prices::changeAfter,
                prices::changeMany,
                prices::set,
                key -> Mono.fromFuture(prices.changeLater(key)),
                prices::changeAll);
    }

    @Test
    void shouldCallAMethodWithItsCallersContextAfterALateMiss() throws Exception {
        List<Function<Integer, Publisher<?>>> reads = List.of(
                prices::mono,
                prices::monoOnce,
                key -> Mono.fromFuture(prices.future(key)),
                key -> Mono.fromFuture(prices.futureOnce(key)));
        for (Scheduler caller : List.of(loop, Schedulers.immediate())) {
            for (Function<Integer, Publisher<?>> read : reads) {
                int key = cachedKey();
                cluster.isolate("node-2"); // the confirmation does not come

                assertThat(asTenant(() -> read.apply(key)).subscribeOn(caller).blockLast())
                        .isEqualTo("acme");
                heal();
            }
        }
    }

    @Test
    void shouldRetryWithTheCallersContextAfterALateMiss() {
        int key = cachedKey();
        cluster.isolate("node-2");

        Flux<Object> retried = asTenant(() -> prices.failingOnce(key).retry(1));

        assertThat(retried.subscribeOn(loop).blockLast()).isEqualTo("acme");
    }

    @Test
    void shouldNotAcknowledgeAReplacementOnAnEventLoopBeforeItIsStored() {
        int key = cachedKey();
        CompletableFuture<?> unused = own.retrieve(-1);
        cluster.isolate("node-2");

        Mono<?> put = Mono.fromRunnable(() -> own.put(key, "newer")).subscribeOn(loop);

        assertThatThrownBy(put::block).isInstanceOf(HandoverException.class);
    }

    @Test
    void shouldHitOnAnEventLoopWithoutALease() {
        int key = cachedKey();
        Await.until("a hit without a query", () -> {
            int queries = QUERIES.get();
            return "older"
                            .equals(asTenant(() -> prices.mono(key))
                                    .subscribeOn(loop)
                                    .blockLast())
                    && QUERIES.get() == queries;
        });
    }

    @Test
    void shouldEndAResultAfterItsChange() {
        for (Function<Integer, Publisher<?>> change : changes()) {
            int key = cachedKey();

            asTenant(() -> change.apply(key)).subscribeOn(loop).blockLast();

            assertThat(other.get(key, String.class)).isNotEqualTo("older");
        }
    }

    @Test
    void shouldFailAResultWhoseChangeFailsWhileTheEventLoopRuns() throws Exception {
        int key = cachedKey();
        cluster.isolate("node-2");

        List<CompletableFuture<?>> results = changes().stream()
                .<CompletableFuture<?>>map(change -> asTenant(() -> change.apply(key))
                        .subscribeOn(loop)
                        .collectList()
                        .toFuture())
                .toList();

        assertThat(Mono.fromSupplier(() -> results.stream().noneMatch(CompletableFuture::isDone))
                        .subscribeOn(loop)
                        .block())
                .as("the event loop is free while all wait")
                .isTrue();
        assertThat(results)
                .allSatisfy(result -> assertThatThrownBy(result::join).hasCauseInstanceOf(HandoverException.class));
        heal();
        Await.until("the repeated evictions", () -> {
            other.put(key, "newer");
            return own.get(key) != null;
        });
    }

    @Test
    void shouldEvictAlthoughTheCallerHasCancelled() {
        int key = cachedKey();

        loop.schedule(() -> prices.change(key).subscribe().dispose());

        Await.until("the eviction", () -> other.get(key) == null);
    }
}

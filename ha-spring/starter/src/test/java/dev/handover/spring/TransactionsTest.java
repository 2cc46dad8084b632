package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.replication.typed.Codec;
import dev.handover.shared.LockTimeoutException;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.DatabaseTransactions;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.integration.SharedLockRegistry;
import dev.handover.spring.internal.lifecycle.TemporarySharedState;
import dev.handover.spring.internal.transactions.SpringTransactions;
import dev.handover.spring.shedlock.SharedLockProvider;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** Locks and changes of the shared state within Spring's transactions. */
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
class TransactionsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Codec<Object> TEXT = Codec.text(String::valueOf, text -> text);

    private static TemporarySharedState node;
    private static SharedState shared;

    private final DriverManagerDataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(database));
    private final SharedMap<String, String> map = shared.map(UUID.randomUUID().toString());

    @BeforeAll
    static void start() throws IOException {
        node = new TemporarySharedState();
        shared = node.join();
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    private void commit(Runnable work) {
        transaction.executeWithoutResult(status -> work.run());
    }

    private void rollBack(Runnable work) {
        transaction.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    private static void afterCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    private static boolean isFree(String name) {
        return CompletableFuture.supplyAsync(() -> {
                    try (SharedLock lock = shared.tryLock(name, Duration.ZERO)) {
                        return lock != null;
                    }
                })
                .join();
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("once for each place"))
                .toList();
    }

    @Test
    void shouldLoseNoUpdateUnderALockForTheTransaction(CapturedOutput output) {
        jdbc.execute("CREATE TABLE account (balance INT) AS SELECT 0");
        IntStream.range(0, 40)
                .parallel()
                .forEach(each -> commit(() -> {
                    shared.lockForTransaction("account", LONG);
                    jdbc.update(
                            "UPDATE account SET balance = ?",
                            jdbc.queryForObject("SELECT * FROM account", int.class) + 1);
                }));
        assertThat(jdbc.queryForObject("SELECT * FROM account", int.class)).isEqualTo(40);
        assertThat(warnings(output)).isEmpty();
    }

    @Test
    void shouldHoldTheLockUntilTheTransactionHasCompleted() {
        commit(() -> {
            long token = shared.lockForTransaction("held", LONG);
            commit(() ->
                    assertThat(shared.lockForTransaction("held", Duration.ZERO)).isEqualTo(token));
            afterCommit(() -> assertThat(isFree("held")).isFalse());
        });
        assertThat(isFree("held")).isTrue();

        rollBack(() -> shared.lockForTransaction("held", LONG));
        assertThat(isFree("held")).isTrue();
    }

    @Test
    void shouldGiveAnInnerTransactionItsOwnLocks() {
        TransactionTemplate inner = new TransactionTemplate(transaction.getTransactionManager());
        inner.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
        commit(() -> {
            shared.lockForTransaction("outer", LONG);
            assertThatThrownBy(() -> inner.executeWithoutResult(status -> {
                        shared.lockForTransaction("inner", LONG);
                        shared.lockForTransaction("outer", Duration.ofMillis(20));
                    }))
                    .isInstanceOf(LockTimeoutException.class);
            assertThat(isFree("inner")).isTrue();
            assertThat(isFree("outer")).isFalse();
            afterCommit(() -> shared.lockForTransaction("late", LONG));
        });
        assertThat(isFree("outer")).isTrue();
        assertThat(isFree("late")).isTrue();
    }

    @Test
    void shouldRefuseALockThatIsTakenOrHasNoTransaction() {
        assertThatThrownBy(() -> shared.lockForTransaction("taken", LONG)).hasMessageContaining("@Transactional");
        shared.runWithLock("taken", Duration.ZERO, token -> assertThatThrownBy(
                        () -> commit(() -> shared.lockForTransaction("taken", Duration.ZERO)))
                .isInstanceOf(LockTimeoutException.class));
    }

    @Test
    void shouldRollBackIfTheLockIsLost() throws IOException {
        jdbc.execute("CREATE TABLE bill (amount INT)");
        TemporarySharedState ending = new TemporarySharedState();
        SharedState state = ending.join();
        assertThatThrownBy(() -> commit(() -> {
                    state.lockForTransaction("bills", LONG);
                    jdbc.update("INSERT INTO bill VALUES (1)");
                    assertThatCode(ending::close).doesNotThrowAnyException();
                }))
                .isInstanceOf(ConcurrentModificationException.class);
        assertThat(jdbc.queryForList("SELECT * FROM bill")).isEmpty();
    }

    @Test
    void shouldWarnOnceForEachPlaceThatReleasesALockBeforeTheCommit(CapturedOutput output) {
        Lock plain = shared.asLock("early");
        for (int i = 0; i < 3; i++) {
            commit(() -> {
                shared.runWithLock("early", LONG, token -> {});
                assertThat(isFree("early")).isTrue();
                shared.lock("early", LONG).close();
                plain.lock();
                plain.unlock();
                assertThatCode(() -> new SharedLockRegistry(shared).executeLocked("early", () -> {}))
                        .doesNotThrowAnyException();
            });
        }
        assertThat(warnings(output))
                .hasSize(4)
                .allMatch(line -> line.matches(".*TransactionsTest.java:\\d+.*lockForTransaction.*"));
    }

    @Test
    void shouldWarnOnceForEachPlaceWhoseWriteSurvivesARollback(CapturedOutput output) {
        List<Runnable> writes = List.of(
                () -> map.put("a", "1"),
                () -> map.replace("a", "1", "2"),
                () -> map.remove("a"),
                () -> map.putIfAbsent("a", "1"),
                () -> map.putAll(Map.of("b", "1")),
                () -> map.compute("a", value -> value + "1"),
                () -> map.asMap().put("c", "1"),
                () -> map.async().put("d", "1").join(),
                () -> map.async().compute("d", value -> "2").join(),
                () -> shared.transaction().put(map, "e", "1").commit(),
                () -> shared.transaction()
                        .add(shared.counter("n"), 1)
                        .commitAsync()
                        .join(),
                () -> shared.counter("n").add(1),
                () -> shared.counter("n").set(1),
                () -> map.clear());
        writes.forEach(this::commit);
        assertThat(warnings(output)).isEmpty();

        for (int i = 0; i < 3; i++) {
            writes.forEach(this::rollBack);
        }
        assertThat(warnings(output))
                .hasSameSizeAs(writes)
                .allMatch(line -> line.matches(".*TransactionsTest.java:\\d+.*after the commit.*"));
    }

    @Test
    void shouldFindNoTransactionWithoutSpringTx() throws Exception {
        URL[] path = Stream.of(SpringTransactions.class, SharedState.class, ClassUtils.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            Class<?> service = loader.loadClass(DatabaseTransactions.class.getName());
            Object found = service.getField("FOUND").get(null);
            service.getMethod("onChange").invoke(found);
            service.getMethod("onRelease").invoke(found);
            assertThat(service.getMethod("hold", Object.class, Supplier.class).invoke(found, "key", null))
                    .isNull();
        }
    }

    @Test
    void shouldNotWarnOfCorrectPrograms(CapturedOutput output) {
        map.put("a", "1");
        shared.runWithLock("outside", LONG, token -> commit(() -> {}));
        commit(() -> afterCommit(() -> shared.runWithLock("after", LONG, token -> map.put("b", "1"))));
        commit(() -> {
            SharedLock lock = shared.lock("by hand", LONG);
            afterCommit(lock::close);
        });
        rollBack(() -> {
            map.get("a");
            map.putIfAbsent("a", "2");
            map.replace("a", "2", "3");
            map.remove("absent");
            shared.transaction().ifAbsent(map, "a").put(map, "a", "2").commit();
        });
        transaction.setReadOnly(true);
        commit(() -> shared.lock("reading", LONG).close());
        assertThat(warnings(output)).isEmpty();
    }

    @Test
    void shouldNotWarnOfHandoversOwnWritesAndLocks(CapturedOutput output) {
        SharedCacheManager caches = new SharedCacheManager(shared, TEXT);
        Runnable own = () -> {
            caches.getCache("prices").put("tea", "3");
            caches.getCache("prices").evict("tea");
            caches.getCache("prices").clear();
            shared.transaction() // as a session is saved; these tests run without Spring Session
                    .put(shared.map(SessionKeys.SESSIONS), "id", "session")
                    .put(shared.map(SessionKeys.PRINCIPALS), "anna", "id")
                    .commit();
            shared.limit("calls", 100, Duration.ofSeconds(1)).forKey("anna").tryAcquire();
            new SharedLockProvider(shared)
                    .lock(new LockConfiguration(Instant.now(), "job", LONG, Duration.ZERO))
                    .orElseThrow()
                    .unlock();
        };
        commit(own);
        rollBack(own);
        assertThat(warnings(output)).isEmpty();
    }
}

package dev.handover.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import dev.handover.OutcomeUnknownException;
import dev.handover.OverloadedException;
import dev.handover.Registration;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedStatus;
import dev.handover.shared.SmallStates;
import dev.handover.shared.internal.adapters.RequestThreads;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.session.MapSession;
import org.springframework.session.Session;
import org.springframework.session.events.AbstractSessionEvent;

/** The repository on three nodes. Sessions have a timeout of 20 s, so an access is written after 1 s. */
@Simulated
@Tag(Tier.SYSTEM)
@Timeout(120)
class SharedSessionRepositoryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Consumer<Session> NOTHING = session -> {};
    private static final Consumer<Session> ALICE = session -> session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");

    private final InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(
            3, SharedState::stateMachine, node -> node.recordFailovers(false).commandTimeout(Duration.ofSeconds(5)));
    private final Instance a = instance("node-1");
    private final Instance b = instance("node-2");
    private final Instance c = instance("node-3");

    private Instance instance(String node) {
        Instance instance = new Instance(cluster, node);
        SmallStates.shrink(instance.shared, 1 << 20);
        instance.sessions.setDefaultMaxInactiveInterval(TIMEOUT);
        instance.sessions.deleteById(instance.create(NOTHING)); // the commands of the start are over
        return instance;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void sleep(long millis) throws InterruptedException {
        cluster.sleep(Duration.ofMillis(millis));
    }

    private long commands() {
        return cluster.log(cluster.leader()).status().appliedIndex();
    }

    private Set<String> sessionsOf(String principal) {
        return c.sessions.findByPrincipalName(principal).keySet();
    }

    private long bytes(String map) {
        return a.shared.status().maps().stream()
                .filter(status -> status.name().equals(map))
                .mapToLong(SharedStatus.MapStatus::bytes)
                .sum();
    }

    private void spawn(Instance on, AtomicInteger running, Runnable task) {
        running.incrementAndGet();
        on.process
                .newThread("requests", () -> {
                    task.run();
                    running.decrementAndGet();
                })
                .start();
    }

    @Test
    void shouldShowASessionAndItsDeletionOnEveryInstanceAtOnce() {
        Session created = b.sessions.createSession();
        created.setAttribute("cart", List.of("tea"));
        assertThat(c.sessions.findById(created.getId())).isNull();
        b.sessions.save(created);

        Session found = c.sessions.findById(created.getId());
        assertThat(found.getAttributeNames()).containsExactly("cart");
        assertThat(found.<Object>getAttribute("cart")).isEqualTo(List.of("tea"));
        assertThat(found.getCreationTime()).isEqualTo(created.getCreationTime());
        assertThat(found.getLastAccessedTime()).isEqualTo(created.getLastAccessedTime());
        assertThat(found.getMaxInactiveInterval()).isEqualTo(TIMEOUT);
        assertThat(found.isExpired()).isFalse();

        a.sessions.deleteById(created.getId());
        assertThat(c.sessions.findById(created.getId())).isNull();
    }

    @Test
    void shouldSaveOnACopyThatLacksTheSessionOrItsLastChange() {
        for (int round = 0; round < 50; round++) {
            String id = a.create(NOTHING);
            Session first = a.begin(id);
            Session second = a.begin(id);
            first.setAttribute("first", round);
            second.setAttribute("second", round);

            b.sessions.save(first);
            c.sessions.save(second);

            assertThat(a.sessions.findById(id).getAttributeNames()).containsExactlyInAnyOrder("first", "second");
        }
    }

    @Test
    void shouldKeepWhatConcurrentRequestsHaveChanged() {
        String id = a.create(session -> List.of("kept", "removed", "read").forEach(n -> session.setAttribute(n, 0)));
        Session one = b.begin(id);
        Session other = c.begin(id);

        one.setAttribute("read", 1);
        one.removeAttribute("removed");
        one.setMaxInactiveInterval(Duration.ofMinutes(1));
        b.sessions.save(one);
        other.setAttribute("read", other.getAttribute("read")); // as Spring does with beans of the session's scope
        other.setAttribute("new", 2);
        c.sessions.save(other);
        a.request(id, session -> session.setAttribute("new", 3));
        c.sessions.save(other);

        Session merged = a.sessions.findById(id);
        assertThat(merged.getAttributeNames()).containsExactly("kept", "new", "read");
        assertThat(merged.<Integer>getAttribute("read")).isEqualTo(1);
        assertThat(merged.<Integer>getAttribute("new")).isEqualTo(3);
        assertThat(merged.getMaxInactiveInterval()).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void shouldLoseNoAttributeOfRequestsThatRace() {
        String id = a.create(ALICE);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger names = new AtomicInteger();
        for (Instance on : List.of(a, a, b, b, c, c)) {
            spawn(on, running, () -> {
                for (int i = 0; i < 10; i++) {
                    on.request(id, session -> session.setAttribute("n" + names.incrementAndGet(), true));
                }
            });
        }
        Await.until("all requests are served", () -> running.get() == 0);
        assertThat(a.sessions.findById(id).getAttributeNames()).hasSize(61);
    }

    @Test
    void shouldNeverBringBackADeletedSession() throws InterruptedException {
        String id = a.create(ALICE);
        sleep(2000);
        Session changing = b.sessions.findById(id);
        Session reading = b.sessions.findById(id);
        Session loggingIn = b.sessions.findById(id);
        c.sessions.deleteById(id);

        changing.setAttribute("cart", "tea");
        b.sessions.save(changing);
        reading.setLastAccessedTime(b.process.now());
        b.sessions.save(reading);
        String next = loggingIn.changeSessionId();
        assertThatThrownBy(() -> b.sessions.save(loggingIn)).hasMessageContaining("the session has ended");
        sleep(1000);

        assertThat(a.sessions.findById(id)).isNull();
        assertThat(a.sessions.findById(next)).isNull();
        assertThat(a.shared.status().maps()).isEmpty();
    }

    @Test
    void shouldChangeTheIdInOneCommand() {
        String id = a.create(ALICE);
        Session login = b.begin(id);
        c.request(id, session -> session.setAttribute("cart", "tea"));
        long before = commands();

        login.changeSessionId();
        String next = login.changeSessionId();
        b.sessions.save(login);

        assertThat(commands()).isEqualTo(before + 1);
        assertThat(c.sessions.findById(id)).isNull();
        assertThat(c.attribute(next, "cart")).isEqualTo("tea");
        assertThat(sessionsOf("alice")).containsExactly(next);
    }

    @Test
    void shouldDeleteASessionWhoseNewIdIsNotSavedYet() {
        String id = a.create(ALICE);
        Session session = b.begin(id);
        b.sessions.deleteById(session.changeSessionId());
        assertThat(c.sessions.findById(id)).isNull();
    }

    @Test
    void shouldFindTheSessionsOfAPrincipalWhileTheyLive() throws InterruptedException {
        String idle = a.create(ALICE);
        String used = b.create(ALICE);
        String taken = b.create(ALICE);
        String left = b.create(ALICE);
        a.create(NOTHING);
        c.request(taken, session -> session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "bob"));
        c.request(left, session -> session.removeAttribute(PRINCIPAL_NAME_INDEX_NAME));
        assertThat(sessionsOf("alice")).containsExactlyInAnyOrder(idle, used);
        assertThat(sessionsOf("bob")).containsExactly(taken);
        assertThat(c.sessions.findByIndexNameAndIndexValue("other", "alice")).isEmpty();

        for (int i = 0; i < 3; i++) {
            sleep(15_000);
            a.request(used, NOTHING);
        }
        assertThat(sessionsOf("alice")).containsExactly(used);

        sleep(24_000);
        assertThat(a.shared.status().maps()).isEmpty();
    }

    @Test
    void shouldForgetExpiredSessionsOfAPrincipalThatAlwaysHasOne() throws InterruptedException {
        AtomicInteger numbers = new AtomicInteger();
        a.sessions.setSessionIdGenerator(() -> {
            String id;
            do {
                id = "id-" + numbers.incrementAndGet();
            } while (!SessionKeys.of(id).startsWith("00")); // all in one bucket
            return id;
        });
        String lasting = a.create(ALICE.andThen(session -> session.setMaxInactiveInterval(Duration.ofSeconds(-1))));
        String brief = a.create(ALICE);
        long withTwo = bytes(SessionKeys.PRINCIPALS);
        for (int i = 0; i < 5; i++) {
            a.create(ALICE);
        }
        sleep(23_000);
        assertThat(sessionsOf("alice")).containsExactly(lasting).doesNotContain(brief);

        String next = a.request(a.create(ALICE), Session::changeSessionId);

        assertThat(sessionsOf("alice")).containsExactlyInAnyOrder(lasting, next);
        assertThat(bytes(SessionKeys.PRINCIPALS)).isEqualTo(withTwo);
    }

    @Test
    void shouldWriteAccessesRarelyAndInTheBackground() throws InterruptedException {
        String id = a.create(ALICE);
        long before = commands();
        for (int i = 0; i < 100; i++) {
            sleep(100);
            Instance on = List.of(a, b, c).get(i % 3);
            Session session = on.sessions.findById(id);
            long begun = TestEnvironment.current().nanoTime();
            session.setLastAccessedTime(on.process.now());
            ALICE.accept(session);
            on.sessions.save(session);
            assertThat(TestEnvironment.current().nanoTime() - begun).isLessThan(1000);
        }
        assertThat(commands() - before).isBetween(8L, 11L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 900, 1100})
    void shouldEndAnIdleSessionAfterItsTimeoutAndAtMostATenthLater(int lastAccessMillis) throws InterruptedException {
        String id = a.create(NOTHING);
        sleep(lastAccessMillis);
        b.request(id, NOTHING);

        sleep(20_000);
        assertThat(c.sessions.findById(id)).isNotNull();
        sleep(2050);
        assertThat(c.sessions.findById(id)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, -19, 19, 3600})
    void shouldKeepASessionInUseWhateverTheWallClocksSay(int secondsAhead) throws InterruptedException {
        String id = a.create(NOTHING);
        b.process.shiftWallClock(Duration.ofSeconds(secondsAhead));
        for (Instance on : List.of(b, c, b, a)) {
            sleep(19_500);
            on.request(id, NOTHING);
        }
        sleep(22_100);
        assertThat(b.sessions.findById(id)).isNull();
    }

    @Test
    void shouldKeepASessionDuringARequestThatOutlastsItsOldTimeout() throws InterruptedException {
        String id = a.create(NOTHING);
        sleep(19_000);
        Session upload = b.begin(id);
        sleep(10_000);
        upload.setAttribute("file", "done");
        b.sessions.save(upload);
        assertThat(c.attribute(id, "file")).isEqualTo("done");
    }

    @Test
    void shouldNotProlongASessionThatIsChangedWithoutAnAccess() throws InterruptedException {
        String id = a.create(ALICE);
        sleep(15_000);
        Session found = b.sessions.findByPrincipalName("alice").get(id);
        found.setAttribute("expired", true);
        b.sessions.save(found);
        sleep(7100);
        assertThat(c.sessions.findById(id)).isNull();
    }

    @Test
    void shouldEndASessionWhoseAccessOrTimeoutSaysSo() {
        String aged = a.request(a.create(ALICE), session -> {
            session.setLastAccessedTime(a.process.now().minusSeconds(60));
            assertThat(session.isExpired()).isTrue();
        });
        String zero = a.request(a.create(ALICE), session -> session.setMaxInactiveInterval(Duration.ZERO));

        assertThat(b.sessions.findById(aged)).isNull();
        assertThat(b.sessions.findById(zero)).isNull();
        assertThat(a.shared.status().maps()).isEmpty();
    }

    @Test
    void shouldRepeatAnAccessThatWasNotWritten() throws InterruptedException {
        String id = a.create(NOTHING);
        sleep(2000);
        b.lostCommands = Integer.MAX_VALUE;
        b.request(id, NOTHING);
        sleep(17_000);
        b.lostCommands = 0;
        sleep(3000);
        assertThat(c.sessions.findById(id)).isNotNull();
    }

    @Test
    void shouldWriteTheAccessItselfWhenNoBackgroundWriteIsAccepted() throws InterruptedException {
        String id = a.create(NOTHING);
        b.sessions.close();
        sleep(15_000);
        b.request(id, NOTHING);
        sleep(15_000);
        assertThat(c.sessions.findById(id)).isNotNull();
    }

    @Test
    void shouldNeitherWaitForAnAccessNorEndTheSessionWhileWritesFail() throws InterruptedException {
        String lastMoment = a.create(NOTHING);
        String minute = a.create(session -> session.setMaxInactiveInterval(Duration.ofMinutes(1)));
        sleep(21_500);
        b.lostCommands = Integer.MAX_VALUE;
        b.request(lastMoment, NOTHING);
        sleep(38_000);
        for (int second = 0; second < 30; second++) {
            b.request(minute, NOTHING);
            sleep(1000);
        }
        b.lostCommands = 0;
        sleep(55_000);
        assertThat(c.sessions.findById(minute)).isNotNull();
    }

    @Test
    void shouldNotLetARequestWaitAgainInItsSecondRead() throws InterruptedException {
        String id = a.create(ALICE);
        cluster.isolate("node-3");
        assertThatThrownBy(() -> c.sessions.findById(id)).isInstanceOf(HandoverException.class);
        long began = c.process.nanoTime();

        assertThatThrownBy(() -> c.sessions.findById(id)).isInstanceOf(HandoverException.class);
        assertThat(Duration.ofNanos(c.process.nanoTime() - began)).isLessThan(Duration.ofMillis(10));

        cluster.heal();
        sleep(1000);
        assertThat(c.sessions.findById(id)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCompleteWritesWhoseOutcomeIsUnknown(boolean applied) {
        Consumer<Object> lose = any -> {
            b.lostAnswers = applied ? 1 : 0;
            b.lostCommands = applied ? 0 : 2;
        };
        String id = b.create(ALICE.andThen(lose));
        lose.accept(id);
        b.request(id, session -> session.setAttribute("cart", "tea"));
        String next = b.request(id, session -> lose.accept(session.changeSessionId()));

        assertThat(b.lostAnswers + b.lostCommands).isZero();
        assertThat(c.sessions.findById(id)).isNull();
        assertThat(c.attribute(next, "cart")).isEqualTo("tea");
        assertThat(sessionsOf("alice")).containsExactly(next);

        lose.accept(next);
        b.sessions.deleteById(next);
        assertThat(c.sessions.findById(next)).isNull();
    }

    @Test
    void shouldGiveUpAWriteAndKeepTheSession() {
        String id = a.create(ALICE);
        b.lostCommands = Integer.MAX_VALUE;
        assertThatThrownBy(() -> b.request(id, Session::changeSessionId)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(sessionsOf("alice")).containsExactly(id);
    }

    @Test
    void shouldNotLetARequestWaitAgainInItsSecondSave() throws InterruptedException {
        Session session = c.sessions.createSession();
        cluster.isolate("node-3");
        assertThatThrownBy(() -> c.sessions.save(session)).isInstanceOf(HandoverException.class);
        long began = c.process.nanoTime();

        assertThatThrownBy(() -> c.sessions.save(session)).isInstanceOf(HandoverException.class);
        assertThat(Duration.ofNanos(c.process.nanoTime() - began)).isLessThan(Duration.ofMillis(10));

        cluster.heal();
        sleep(1000);
        c.sessions.save(session);
        assertThat(a.sessions.findById(session.getId())).isNotNull();
    }

    @Test
    void shouldFailRatherThanFindNoSessionWhileCutOff() {
        String id = a.create(ALICE);
        cluster.isolate("node-3");
        assertThatThrownBy(() -> c.sessions.findById(id))
                .isInstanceOf(HandoverException.class)
                .hasMessageNotContaining(id);
    }

    @Test
    void shouldKeepAllLoginsAndMissNoSessionWhileLeadersChange() throws InterruptedException {
        AtomicReference<String> id = new AtomicReference<>(a.create(ALICE));
        AtomicBoolean stop = new AtomicBoolean();
        AtomicInteger running = new AtomicInteger();
        Set<Integer> found = new HashSet<>();
        spawn(c, running, () -> {
            while (!stop.get()) {
                id.set(c.request(id.get(), Session::changeSessionId));
            }
        });
        for (int i = 0; i < 4; i++) {
            spawn(b, running, () -> {
                while (!stop.get()) {
                    found.add(b.sessions.findByPrincipalName("alice").size());
                }
            });
        }
        for (int i = 0; i < 3; i++) {
            sleep(30);
            cluster.kill("node-1");
            sleep(30);
            cluster.restart("node-1");
            cluster.awaitInSync();
            cluster.transfer("node-1");
        }
        stop.set(true);
        Await.until("all requests are served", () -> running.get() == 0);

        assertThat(found).containsExactly(1);
        assertThat(sessionsOf("alice")).containsExactly(id.get());
    }

    @Test
    void shouldTakeAnUnreadableAttributeForAbsentAndKeepItForOtherReleases() {
        String id = a.create(ALICE.andThen(session -> session.setAttribute("cart", new ArrayList<>(List.of("tea")))));
        List<String> without = List.of("!java.util.ArrayList");
        SharedSessionRepository next = new SharedSessionRepository(
                b.shared, new FilteredSerialization(getClass().getClassLoader(), without));

        Session session = next.findById(id);
        assertThat(session.<Object>getAttribute("cart")).isNull();
        assertThat(session.getAttributeNames()).containsExactly(PRINCIPAL_NAME_INDEX_NAME);
        session.setAttribute("other", 1);
        next.save(session);
        assertThat(a.attribute(id, "cart")).isEqualTo(List.of("tea"));

        session.setAttribute("cart", "cup");
        next.save(session);
        assertThat(next.findById(id).<Object>getAttribute("cart")).isEqualTo("cup");
    }

    @Test
    void shouldRefuseNewSessionsAndServeOldOnesWhenTheStateIsFull() throws InterruptedException {
        String id = a.create(ALICE);
        SharedMap<String, String> filler = a.shared.map("filler");
        AtomicInteger keys = new AtomicInteger();
        for (int size : new int[] {100_000, 10_000, 1000, 1}) {
            assertThatThrownBy(() -> {
                        while (true) {
                            filler.put("" + keys.incrementAndGet(), "x".repeat(size));
                        }
                    })
                    .isInstanceOf(OverloadedException.class);
        }

        Session refused = b.sessions.createSession();
        assertThatThrownBy(() -> b.sessions.save(refused))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContainingAll("HTTP session", "is full", "-Xmx")
                .hasMessageNotContaining(refused.getId());
        for (int i = 0; i < 3; i++) {
            sleep(15_000);
            c.request(id, NOTHING);
        }
        b.sessions.deleteById(id);
        assertThat(c.sessions.findById(id)).isNull();
    }

    private static Consumer<Session> holding(int bytes) {
        return session -> session.setAttribute("saved request", new byte[bytes]);
    }

    private String refusal(Instance instance) {
        return instance.shared.internals().refusals().recent();
    }

    @Test
    void shouldEndTheSessionsOfACrawlerFirstAtTenTimesTheBudget() throws InterruptedException {
        long budget = a.shared.internals().roomBytes() / 2;
        String user = a.create(ALICE.andThen(holding(3000)));
        String shopper = a.create(holding(500));
        sleep(1500);
        b.request(shopper, session -> session.setAttribute("cart", "tea"));
        AtomicInteger running = new AtomicInteger();
        long before = commands();
        int visits = (int) (10 * budget / 3000 / 3);
        for (Instance instance : List.of(a, b, c)) {
            spawn(instance, running, () -> {
                for (int i = 0; i < visits; i++) {
                    instance.create(holding(3000));
                    assertThat(bytes(SessionKeys.SESSIONS)).isLessThan(budget + 4 * 3500);
                    if (i % 100 == 0) {
                        instance.request(shopper, session -> session.setAttribute("seen", commands()));
                    }
                }
            });
        }
        cluster.await("the crawler ends", () -> running.get() == 0);

        assertThat(commands() - before).isLessThan(visits * 3L * 14 / 10);
        assertThat(c.attribute(shopper, "cart")).isEqualTo("tea");
        assertThat(sessionsOf("alice")).containsExactly(user);
        assertThat(b.sessions.findById(b.create(ALICE))).isNotNull();
        a.shared.map("prices").put("tea", "x".repeat((int) (budget * 3 / 4)));
        assertThat(List.of(a, b, c)).allMatch(instance -> refusal(instance) == null);
    }

    @Test
    void shouldRefuseSessionsWhileUsersFillTheBudgetAndSaySo() throws InterruptedException {
        b.sessions.setMaxBytes(64 << 10);
        String first = b.create(ALICE.andThen(holding(20_000)));
        b.create(ALICE.andThen(holding(40_000)));

        assertThatThrownBy(() -> b.create(holding(10_000)))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContainingAll("64 KiB", "handover.sessions.max-size");
        assertThat(refusal(b)).contains("64 KiB");
        b.request(first, holding(100));
        b.create(holding(10_000));
        sleep(31_000);
        assertThat(refusal(b)).isNull();
    }

    @Test
    void shouldEndAnonymousSessionsWhenOtherMapsHaveFilledTheState() {
        for (int i = 0; i < 20; i++) {
            a.create(holding(5000));
        }
        a.shared.map("filler").put("all", "x".repeat((int) a.shared.internals().freeBytes() - 1000));

        assertThat(c.sessions.findById(a.create(ALICE.andThen(holding(5000))))).isNotNull();
    }

    @Test
    void shouldRecognizeALoginUnderAnotherKeyAndCountEvictedSessions() {
        var login = new SecurityContextImpl(UsernamePasswordAuthenticationToken.authenticated("ann", null, List.of()));
        String id = a.create(holding(20_000).andThen(session -> session.setAttribute("ADMIN_CONTEXT", login)));
        List<String> anonymous =
                Stream.generate(() -> a.create(holding(20_000))).limit(40).toList();

        assertThat(sessionsOf("ann")).containsExactly(id);
        assertThat(a.shared.internals().refusals().evictedSessions())
                .isPositive()
                .isEqualTo(anonymous.stream()
                        .filter(one -> a.sessions.findById(one) == null)
                        .count());

        b.request(id, session -> session.removeAttribute("ADMIN_CONTEXT"));
        assertThat(sessionsOf("ann")).isEmpty();
    }

    @Test
    void shouldPublishTheEndOfSessionsThatExpireBeforeTheListenersExist() throws InterruptedException {
        String id = a.create(session -> session.setAttribute("seat", 1));
        List<String> nodes = List.of("node-1", "node-2", "node-3");
        nodes.forEach(cluster::kill);
        nodes.forEach(cluster::restart);
        Instance starting = new Instance(cluster, "node-3");
        sleep(40_000);
        assertThat(starting.sessions.findById(id)).isNull();

        List<String> events = eventsOf(starting);
        sleep(100);

        assertThat(events).containsExactly("SessionExpiredEvent[seat]");
    }

    @Test
    void shouldPublishASessionAsExpiredThatEndsWhenPreview12LetsItExpire() throws InterruptedException {
        Consumer<Session> minute = session -> session.setMaxInactiveInterval(Duration.ofMinutes(1));
        List<String> ids = List.of(a.create(minute), a.create(minute));
        sleep(59_000);
        List<String> events = eventsOf(c);

        for (String id : ids) {
            a.sessions.deleteById(id); // the others see only that it is gone
            sleep(7_000);
        }

        assertThat(events).endsWith("SessionDeletedEvent[]", "SessionExpiredEvent[]");
    }

    @Test
    void shouldStoreBothLoginsOfADoubleClick() {
        String id = a.create(session -> session.setAttribute("cart", "tea"));
        List<Session> clicks = List.of(b.begin(id), c.begin(id));
        for (Session click : clicks) {
            click.changeSessionId();
            ALICE.accept(click);
        }
        b.sessions.save(clicks.get(0));
        c.sessions.save(clicks.get(1));

        assertThat(a.attribute(clicks.get(1).getId(), "cart")).isEqualTo("tea");
        assertThat(a.sessions.findById(id)).isNull();
    }

    /** Has the hash code of its identity, so a set of them has another order each time it is read. */
    static final class Article implements Serializable {
        private static final long serialVersionUID = 1;
        final int number;

        Article(int number) {
            this.number = number;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"scopedTarget.cart", "cart"})
    void shouldNotTakeAnAttributeThatIsSetAgainForAChange(String name) {
        Set<Object> articles = new HashSet<>();
        for (int i = 0; i < 9; i++) {
            articles.add(name.equals("cart") ? i : new Article(i));
        }
        String id = a.create(session -> session.setAttribute(name, new HashSet<>(Set.of("tea", articles))));
        Session showing = b.begin(id);
        showing.setAttribute(name, showing.getAttribute(name));

        c.request(id, session -> {
            Set<Object> cart = session.getAttribute(name);
            cart.add("cup");
            session.setAttribute(name, cart);
        });
        b.sessions.save(showing);

        assertThat(a.sessions.findById(id).<Set<Object>>getAttribute(name)).contains("tea", "cup");
    }

    private static List<String> eventsOf(Instance instance) {
        List<String> events = new ArrayList<>();
        instance.sessions.setApplicationEventPublisher(event -> {
            Session session = ((AbstractSessionEvent) event).getSession();
            events.add(event.getClass().getSimpleName() + session.getAttributeNames());
        });
        return events;
    }

    @Test
    void shouldPublishEachBeginningAndEndOnceOnEveryInstance() throws InterruptedException {
        a.create(session -> session.setAttribute("earlier", 1));
        sleep(100);
        List<String> own = eventsOf(a);
        List<String> others = eventsOf(c);

        String id = a.create(session -> assertThat(own).containsExactly("SessionCreatedEvent[]"));
        sleep(100);
        String next = a.request(id, session -> {
            session.changeSessionId();
            session.setAttribute("user", 1);
        });
        sleep(100);
        a.sessions.deleteById(next);
        assertThat(own).hasSize(2);
        sleep(25_000);

        assertThat(own)
                .containsExactly("SessionCreatedEvent[]", "SessionDeletedEvent[user]", "SessionExpiredEvent[earlier]")
                .isEqualTo(others);

        a.sessions.deleteById(a.sessions.createSession().getId());
        assertThat(own).endsWith("SessionCreatedEvent[]", "SessionDeletedEvent[]");
    }

    @Test
    @SuppressWarnings("try") // the mark only has to be closed
    void shouldNotLetARequestWaitForAMinuteBeforeTheInstanceIsInSync() {
        List.of("node-1", "node-2", "node-3").forEach(cluster::kill);
        cluster.restart("node-3");
        Instance starting = new Instance(cluster, "node-3");
        long began = starting.process.nanoTime();

        try (Registration mark = RequestThreads.enter()) {
            assertThatThrownBy(() -> starting.sessions.findById("any")).isInstanceOf(NotLeaderException.class);
        }

        assertThat(Duration.ofNanos(starting.process.nanoTime() - began)).isLessThan(Duration.ofSeconds(6));
    }

    @Test
    void shouldRefuseWhatCannotBeStoredWithoutNamingTheId() {
        String id = a.create(ALICE);
        assertThatThrownBy(() -> b.request(id, session -> session.setAttribute("cart", new Object())))
                .hasMessageContainingAll("'cart'", "not Serializable")
                .hasMessageNotContaining(id);
        assertThatThrownBy(() -> b.request(id, holding(600_000))).hasMessageContaining("handover.sessions.max-size");
        b.sessions.setMaxBytes(8 << 20);
        assertThatThrownBy(() -> b.request(id, session -> session.setAttribute("file", new byte[2 << 20])))
                .hasMessageContainingAll("'file'", "handover.max-command-size", "maxCommandBytes")
                .hasMessageNotContaining(id);
        assertThatThrownBy(() -> b.sessions.save(new MapSession())).hasMessageContaining("createSession");
        assertThatThrownBy(() -> b.sessions.setDefaultMaxInactiveInterval(Duration.ZERO))
                .hasMessageContaining("-1");

        Session kept = c.sessions.findById(id);
        assertThat(kept.getAttributeNames()).containsExactly(PRINCIPAL_NAME_INDEX_NAME);
        assertThat(kept + " " + a.shared.status()
                        + a.shared
                                .map(SessionKeys.SESSIONS, StoredSession.CODEC)
                                .view())
                .doesNotContain(id, "alice");
    }
}

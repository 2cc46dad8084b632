package dev.handover.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.continuity.ErrorBudget;
import dev.handover.coordination.RecordStore;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsSnapshot;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Switched breakers as operators see them. The instance {@code c} has no guards. */
class BreakersShownTest {
    private final WatchedCluster cluster = new WatchedCluster();
    private final Map<String, PartnerClient> clients = new TreeMap<>();

    @BeforeEach
    void start() {
        cluster.voters = null;
        cluster.disposable = true;
        cluster.start("a", "b", "c");
        for (String name : List.of("a", "b")) {
            clients.put(name, new PartnerClient());
            cluster.model(name).guards(clients.get(name).registry);
        }
        sleep(30);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void sleep(int seconds) {
        cluster.simulator.sleep(Duration.ofSeconds(seconds));
    }

    private String perform(String action, String name, String duration) {
        try (OpsAccess access = cluster.model("c").allowActions("key")) {
            String done = access.perform(action, name, duration, name, "ada").join();
            sleep(3);
            return done;
        }
    }

    private OpsSnapshot page() {
        cluster.model("c").snapshot();
        sleep(12);
        return cluster.model("c").currentSnapshot().join();
    }

    private boolean reaches(String name) {
        return clients.get("a").reaches(name, false);
    }

    @Test
    void shouldWarnOnceAndKeepAllInstancesInService() {
        ErrorBudget budget = cluster.running.get("a").node().continuity().budget(clients.get("a").payments, 99);
        assertThat(perform("open-guard", "payments", "45m"))
                .startsWith("the breaker is switched open by ada until 2027");
        assertThat(reaches("payments")).isFalse();

        OpsSnapshot page = page();
        assertThat(page.verdict().state()).isEqualTo(State.WARNING);
        assertThat(newProblems(page)).singleElement().satisfies(problem -> {
            assertThat(problem.title()).isEqualTo("Breaker payments is switched open");
            assertThat(problem.detail()).contains("by ada until 2027-01-04T08:45");
        });
        assertThat(page.overview().get("guards").get(0))
                .containsEntry("name", "payments")
                .containsEntry("obeying", 3L)
                .containsEntry("refused", 1L)
                .containsEntry("switchedBy", "ada");
        assertThat(page.overview().get("changes"))
                .anyMatch(row -> "ada".equals(row.get("user")) && "open-guard payments (45m)".equals(row.get("text")));
        assertThat(cluster.model("a").health().ready(null).join().ok()).isTrue();
        assertThat(cluster.running.get("a").node().continuity().incidents()).isEmpty();
        assertThat(budget.badEvents()).isZero();

        perform("resume-guard", "payments", null);
        assertThat(newProblems(page())).isEmpty();
    }

    /** Leaves out the risks that the guards of this test have anyway. */
    private static Stream<Problem> newProblems(OpsSnapshot page) {
        return page.verdict().problems().stream()
                .filter(problem ->
                        problem.state() != State.NOTICE && !problem.title().contains("without a time limit"));
    }

    @Test
    void shouldNameTheRightNamesAndDurations() {
        assertThatThrownBy(() -> perform("open-guard", "paymnts", "until-resumed"))
                .hasRootCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no breaker 'paymnts'; the breakers are [late, payments, plain, stock, stock.x,");
        assertThatThrownBy(() -> perform("open-guard", "payments", "soon"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'soon'", "s, m, h or d");
        for (String action : List.of("open-guard", "disable-guard")) {
            assertThatThrownBy(() -> perform(action, "payments", null))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll(action, "'target'", "30m", "until-resumed");
        }
        assertThatThrownBy(() -> perform("resume-guard", "payments", "1m")).hasMessageContaining("takes no duration");
        sleep(3);
        assertThat(reaches("payments")).isTrue();
    }

    @Test
    void shouldMeasureTheAgeOfASwitchWithoutAnEnd() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (HandoverMetrics metrics =
                new HandoverMetrics(cluster.running.get("a").node())) {
            metrics.bindTo(meters);
            perform("disable-guard", "plain", "until-resumed");
            perform("open-guard", "stock", "2d");
            sleep(100);
            Gauge age = meters.get("handover.breaker.switch.age").gauge();
            assertThat(age.value()).isBetween(105.0, 110.0);
            perform("resume-guard", "plain", null);
            assertThat(age.value()).as("a switch with an end").isZero();
        }
    }

    @Test
    void shouldKeepTheLastStateWhileTheRecordIsDamaged() {
        perform("open-guard", "payments", "until-resumed");
        RecordStore records = cluster.running.get("a").node().records();
        int version = cluster.simulator
                .world()
                .join(records.read("breaker-switches"))
                .orElseThrow()
                .version();
        cluster.simulator.world().join(records.compareAndSet("breaker-switches", version, "?".getBytes(UTF_8)));
        sleep(10);
        assertThat(reaches("payments")).isFalse();

        perform("open-guard", "plain", "until-resumed");
        assertThat(reaches("payments")).isFalse();
        assertThat(reaches("plain")).isFalse();
    }

    @Test
    void shouldEndASwitchByTheMonotonicClock() {
        perform("open-guard", "payments", "1m");
        cluster.running.get("a").process().shiftWallClock(Duration.ofHours(2));
        cluster.running.get("b").process().shiftWallClock(Duration.ofHours(-2));
        perform("disable-guard", "plain", "until-resumed"); // makes all read the record again
        sleep(50);
        assertThat(clients.values()).noneMatch(client -> client.reaches("payments", false));
        sleep(6);
        assertThat(clients.values()).allMatch(client -> client.reaches("payments", false));
    }

    @Test
    void shouldObeyFromTheFirstCallWithASlowStore() {
        perform("open-guard", "payments", "until-resumed");
        cluster.database.latency(Duration.ofMillis(300), Duration.ofMillis(500));
        PartnerClient client = new PartnerClient();
        cluster.launch("d").model().guards(client.registry);
        assertThat(client.reaches("payments", false)).isFalse();
    }

    @Test
    void shouldKeepTheStateWhenTheNodeCloses() {
        perform("open-guard", "plain", "until-resumed");
        cluster.running.get("a").node().close();
        sleep(5);
        assertThat(reaches("plain")).isFalse();
        cluster.launch("d").model().guards(clients.get("a").registry);
        perform("resume-guard", "plain", null);
        assertThat(reaches("plain"))
                .as("a successor in the same process ends the switch")
                .isTrue();
    }

    @Test
    void shouldEndTimedSwitchesAfterTheNodeHasClosed() {
        perform("open-guard", "plain", "1m");
        perform("open-guard", "payments", "2m");
        perform("open-guard", "stock", "until-resumed");
        cluster.running.get("a").node().close();
        sleep(40);
        assertThat(PartnerClient.NAMES).filteredOn(this::reaches).containsOnly("late");
        sleep(20);
        assertThat(PartnerClient.NAMES).filteredOn(this::reaches).containsOnly("late", "plain");
        sleep(60);
        assertThat(PartnerClient.NAMES).filteredOn(this::reaches).containsOnly("late", "plain", "payments");
    }

    @Test
    void shouldNotEndASwitchThatASuccessorHasProlonged() {
        perform("open-guard", "plain", "1m");
        cluster.running.get("a").node().close();
        cluster.launch("d").model().guards(clients.get("a").registry);
        perform("open-guard", "plain", "1h");
        List<Object> transitions = new ArrayList<>();
        clients.get("a").breakers.circuitBreaker("plain").getEventPublisher().onStateTransition(transitions::add);
        sleep(70);
        assertThat(transitions).isEmpty();
        assertThat(reaches("plain")).isFalse();
    }

    private WeakReference<GuardRegistry> registerAndClose(GuardRegistry registry) {
        Guard.named("mail").in(registry).build();
        cluster.model("a").guards(registry).close();
        return new WeakReference<>(registry);
    }

    @Test
    void shouldKeepTheRegistryOfAClosedRegistrationOnlyWhileItsBreakersAreInUse() {
        CircuitBreakerRegistry inUse = CircuitBreakerRegistry.ofDefaults();
        registerAndClose(GuardRegistry.sharing(inUse, null, null, null));
        WeakReference<GuardRegistry> unused = registerAndClose(GuardRegistry.create());
        sleep(30);
        System.gc();
        assertThat(unused.get()).isNull();

        perform("open-guard", "plain", "until-resumed");
        assertThat(inUse.circuitBreaker("plain").getState()).isEqualTo(CircuitBreaker.State.FORCED_OPEN);
    }

    /** This is the case with Resilience4j 1. */
    @Test
    void shouldNotWaitForSwitchesThatNoRegistryObeys() {
        HaNode lone = cluster.builder("d", cluster.simulator.newProcess("d")).start();
        long before = cluster.simulator.nowNanos();
        BreakerSwitches.of(lone).awaitFirstRead();
        assertThat(cluster.simulator.nowNanos()).isEqualTo(before);
    }

    @Test
    void shouldCauseNoFurtherPolls() {
        perform("open-guard", "payments", "until-resumed");
        cluster.kill("a", "b", "c");
        HaNode lone = cluster.builder("d", cluster.simulator.newProcess("d")).start();
        sleep(120);
        long withoutWatch = statementsInTenMinutes();

        PartnerClient client = new PartnerClient();
        BreakerSwitches.of(lone).follow(client.registry);
        sleep(30);
        assertThat(client.reaches("payments", false)).isFalse();
        assertThat(statementsInTenMinutes()).isLessThanOrEqualTo(withoutWatch + 2);
    }

    private long statementsInTenMinutes() {
        long before = cluster.database.statements();
        sleep(600);
        return cluster.database.statements() - before;
    }
}

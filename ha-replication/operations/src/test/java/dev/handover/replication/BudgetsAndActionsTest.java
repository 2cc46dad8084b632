package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.continuity.ActionReport.Outcome;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.ErrorBudget;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.event.HaEvent;
import dev.handover.guard.Guard;
import dev.handover.internal.Environment;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsModel;
import dev.handover.replication.TestCluster.Running;
import dev.handover.testkit.internal.memory.TestNodes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The program of the manual's page, on nodes whose wall clock is moved by hand. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Simulated
class BudgetsAndActionsTest {
    private final Environment environment = TestEnvironment.current();
    private static Method install;

    private final TestCluster cluster = new TestCluster();
    private final AtomicLong millis = new AtomicLong(environment.currentTimeMillis());
    private final Guard database = Guard.named("db").build();
    private final List<String> done = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void compileThePage(@TempDir Path classes) throws Exception {
        String page = ProjectFiles.section("operations/prevention.md", "Error budgets");
        int from = page.indexOf("```java\n") + "```java\n".length();
        Path source =
                Files.writeString(classes.resolve("Safeguards.java"), page.substring(from, page.indexOf("```", from)));
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
                .isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            install = loader.loadClass("Safeguards")
                    .getMethod("install", HaNode.class, Guard.class, Runnable.class, Consumer.class);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Running start(String id, int priority) throws Exception {
        cluster.settings = builder -> TestNodes.clock(builder, millis::get)
                .priority(priority)
                .continuityTargets(Targets.NONE.withAvailability(99));
        return cluster.startInSync(id).get(0);
    }

    private ErrorBudget install(Running node) throws Exception {
        Runnable recycle = () -> done.add("recycled on " + node.node().id());
        Consumer<String> pager = done::add;
        return (ErrorBudget) install.invoke(null, node.node(), database, recycle, pager);
    }

    @Test
    void shouldHoldTheClusterBackAndPageOnceWhileABudgetBurns() throws Exception {
        Running a = start("a", 0);
        Running b = start("b", 0);
        install(a);
        ErrorBudget checkout = install(b);
        Continuity ofA = Continuity.of(a.node());
        for (int i = 0; i < 100; i++) {
            checkout.record(false);
        }
        millis.addAndGet(60_000);

        Await.until("a is held back", () -> ofA.automaticActionsStopped().isPresent());
        String burns = "error budget 'checkout' (99.9 %) burns: 100 of 100 were bad in the last 1 h";
        assertThat(Continuity.read(a.node().records()).get(20, TimeUnit.SECONDS).automaticActionsStopped())
                .isEqualTo(ofA.automaticActionsStopped())
                .hasValueSatisfying(held -> assertThat(held).startsWith("held back by node b, whose " + burns));
        assertThatThrownBy(() -> ofA.drill(DrillKind.HAND_OVER, GROUP).get(20, TimeUnit.SECONDS))
                .hasMessageContaining("drills are held back by node b");
        Running c = start("c", 5);
        Await.until("the notification has run", () -> ofA.actionReports().stream()
                .anyMatch(run -> run.outcome() == Outcome.TOLD));
        assertThat(done).singleElement().asString().startsWith(burns);
        assertShown(b);
        assertThat(a.events()).noneMatch(event -> event instanceof HaEvent.Transfer);

        millis.addAndGet(TimeUnit.MINUTES.toMillis(31));
        Await.until("the preferred node leads", () -> c.log().status().role() == Role.LEADER);
        Await.until("the incident is over", () -> !ofA.incidents().get(0).isOpen());
        assertThat(ofA.budgets().get(0))
                .extracting(ErrorBudget::name, ErrorBudget::badEvents)
                .containsExactly("good-minutes", 0L);
        Await.until("a minute counts", () -> ofA.budgets().get(0).goodEvents() > 0);
    }

    private static void assertShown(Running node) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (OpsModel page = OpsModel.of(node.node());
                HandoverMetrics metrics = new HandoverMetrics(node.node())) {
            metrics.bindTo(registry);
            assertThat(registry.get("handover.budget.events")
                            .tags("budget", "checkout", "outcome", "bad")
                            .functionCounter()
                            .count())
                    .isEqualTo(100);
            assertThat(page.snapshot().items())
                    .extracting(OpsItem::state)
                    .contains("burning", "held back", "none is blocked");
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void shouldRunARemedyWhereTheBreakerIsOpen() throws Exception {
        Running a = start("a", 0);
        Running b = start("b", 0);
        install(b);
        Continuity ofB = Continuity.of(b.node());
        database.circuitBreaker().orElseThrow().transitionToForcedOpenState();
        Await.until("the pool is recycled", () -> done.contains("recycled on b"));
        database.circuitBreaker().orElseThrow().transitionToClosedState();
        Await.until("it has helped", () -> ofB.actionReports().get(0).outcome() == Outcome.HELPED);

        // an action that is added now also runs for a trouble that is open
        ofB.on(Trouble.Kind.BREAKER, trouble -> done.add("late " + trouble.subject()));
        ofB.breaker("mail", true, "refuses calls");
        Await.until("the late action has run", () -> done.contains("late mail"));
        assertThat(done).containsExactly("recycled on b", "late mail");
        assertThatThrownBy(() -> Continuity.of(a.node())
                        .drills()
                        .acknowledge("operator", "nothing")
                        .get(20, TimeUnit.SECONDS))
                .hasMessageContaining("no drill waits to be acknowledged, and no action");
    }
}

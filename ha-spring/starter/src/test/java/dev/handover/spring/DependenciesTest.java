package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.continuity.Dependencies;
import dev.handover.continuity.Dependency;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Risk;
import dev.handover.fencing.JdbcFence;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.HandoverDependenciesAutoConfiguration;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.transaction.annotation.Transactional;

/** The dependencies of a Spring application come from its beans and annotations, and its readiness follows them. */
@Timeout(180)
class DependenciesTest {
    private final ApplicationContextRunner withoutNode = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    ApplicationAvailabilityAutoConfiguration.class,
                    HandoverGuardsAutoConfiguration.class,
                    HandoverDependenciesAutoConfiguration.class));

    private int port;

    static class Shop {
        @Guarded("payments")
        public int pay(Downstream service) {
            return service.pingAsync().join();
        }

        @Guarded("ratings")
        public int stars(Downstream service) {
            return service.pingAsync().join();
        }

        @Fenced
        @Transactional
        public void bill(@Epoch long epoch) {}

        @LeaderOnly("nightly")
        public void report() {}
    }

    @EnableAutoConfiguration
    @Import(Shop.class)
    static class Application {
        @Bean
        JdbcFence fence(DataSource source) {
            return new JdbcFence(source, "billing").critical();
        }
    }

    private ConfigurableApplicationContext start(Path directory, DatabaseServer database) throws Exception {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .properties(DependenciesPageTest.block("properties").split("\n", -1))
                .properties(
                        "handover.voters=self",
                        "handover.data-directory=" + directory,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.endpoints.web.exposure.include=health,handover")
                .initializers(
                        (GenericApplicationContext made) -> made.registerBean(DataSource.class, database::dataSource))
                .run();
        port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        return context;
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldDeriveWhatStopsAndLeaveTheServiceOnlyForWhatIsCritical(@TempDir Path directory) throws Exception {
        try (Downstream service = new Downstream();
                DatabaseServer database = new DatabaseServer(directory.resolve("database"));
                ConfigurableApplicationContext context = start(directory.resolve("node"), database)) {
            Shop shop = context.getBean(Shop.class);
            Dependencies dependencies = context.getBean(Dependencies.class);
            Await.until("ready", () -> readiness() == 200);
            assertThat(dependencies.list())
                    .filteredOn(one -> one.kind() != Kind.COORDINATION_STORE)
                    .extracting(Dependency::kind, Dependency::name, Dependency::critical, Dependency::stops)
                    .containsExactly(
                            tuple(Kind.GUARD, "payments", true, List.of("Shop.pay", "checkout", "refunds")),
                            tuple(Kind.GUARD, "ratings", false, List.of("Shop.stars")),
                            tuple(Kind.DATABASE, "billing", true, List.of("Shop.bill")),
                            tuple(Kind.LOG, "nightly", true, List.of("Shop.report", "commands and reads of nightly")));
            assertThat(get("handover/dependencies.mmd").body()).startsWith("flowchart LR");
            shop.bill(1);

            service.stop();
            Await.until("ratings are down", () -> {
                assertThatThrownBy(() -> shop.stars(service));
                return get("handover/dependencies.json").body().contains("\"critical\":false,\"state\":\"down\"");
            });
            assertThat(dependencies.outage()).isEmpty();
            assertThat(readiness()).isEqualTo(200);

            Await.until("out of service", () -> catchThrowable(() -> shop.pay(service)) != null && readiness() == 503);
            service.start();
            Await.until("back in service without a call or a probe", () -> readiness() == 200);
            Await.until("it pays again", () -> catchThrowable(() -> shop.pay(service)) == null);
            Await.until("it stays in service", () -> dependencies.outage().isEmpty() && readiness() == 200);

            database.stop();
            Await.until("out of service without a call", () -> readiness() == 503);
            assertThat(get("health/liveness").statusCode()).isEqualTo(200);
            assertThatThrownBy(() -> shop.bill(1));
            database.start();
            Await.until("back in service", () -> readiness() == 200);
            shop.bill(1);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFollowACriticalGuardWithoutANode() {
        withoutNode.withPropertyValues("handover.guards.payments.critical=true").run(context -> {
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            Guard payments =
                    context.getBean(GuardRegistry.class).find("payments").orElseThrow();
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);

            payments.circuitBreaker().orElseThrow().transitionToForcedOpenState();
            Await.until("out of service", () -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);

            payments.circuitBreaker().orElseThrow().transitionToClosedState();
            Await.until("in service", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
        });
    }

    @Test
    void shouldRefuseACriticalPropertyThatWouldHaveNoEffect() {
        ApplicationContextRunner critical = withoutNode.withPropertyValues("handover.guards.payments.critical=true");

        critical.withBean("payments", Guard.class, () -> Guard.named("payments").build())
                .run(context -> assertThat(context).getFailure().hasMessageContaining("payments.critical"));
        critical.withPropertyValues("handover.guards.payments.circuit-breaker.enabled=false")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("has no circuit breaker"));
    }

    /** The remedy is taken from the risk, and applied as it stands there. */
    @Test
    void shouldReportACriticalGuardWithoutATimeLimitUntilItsRemedyIsApplied(@TempDir Path directory) {
        List<String> properties = new ArrayList<>(List.of(
                "handover.guards.payments.critical=true",
                "handover.guards.payments.time-limit=0",
                "handover.guards.ratings.time-limit=0"));

        List<Risk> risks = risksOfGuards(directory.resolve("before"), properties);

        assertThat(risks).extracting(Risk::subject).containsExactly("node a, guard payments");
        properties.add(risks.get(0).remedy().replaceFirst(".* set ", ""));
        assertThat(risksOfGuards(directory.resolve("after"), properties)).isEmpty();
    }

    private static List<Risk> risksOfGuards(Path directory, List<String> properties) {
        List<Risk> risks = new ArrayList<>();
        try (Memory memory = new Memory(directory)) {
            memory.runner("a")
                    .withConfiguration(AutoConfigurations.of(
                            HandoverGuardsAutoConfiguration.class, HandoverDependenciesAutoConfiguration.class))
                    .withPropertyValues(properties.toArray(String[]::new))
                    .run(context -> risks.addAll(
                            context.getBean(HaNode.class).continuity().risks()));
        }
        risks.removeIf(risk -> risk.kind() != Risk.Kind.GUARD_WITHOUT_TIME_LIMIT);
        return risks;
    }

    private int readiness() {
        return get("health/readiness").statusCode();
    }

    private HttpResponse<String> get(String path) {
        return Downstream.ask(port, "/actuator/" + path).join();
    }
}

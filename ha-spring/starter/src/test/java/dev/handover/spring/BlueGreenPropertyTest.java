package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.SwitchResult;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Blue-green without code, between a servlet application and a reactive one. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class BlueGreenPropertyTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String TRAFFIC = "/actuator/health/traffic";

    @TempDir
    Path directory;

    @EnableAutoConfiguration
    @RestController
    static class Shop implements HealthIndicator {
        volatile boolean ready = true;
        volatile boolean fails;

        @Override
        public Health health() {
            return (ready ? Health.up() : Health.down()).build();
        }

        @GetMapping("/orders")
        CompletableFuture<String> order() {
            return fails
                    ? CompletableFuture.failedFuture(new ResponseStatusException(HttpStatus.BAD_GATEWAY))
                    : CompletableFuture.completedFuture("done");
        }
    }

    @SuppressWarnings("try") // blue is replaced
    @Test
    void shouldJudgeVersionsByTheirRequestsAndTellTheBalancer() throws Exception {
        try (Memory memory = new Memory(directory);
                ConfigurableApplicationContext blue = run(memory, "blue", "servlet");
                ConfigurableApplicationContext green = run(memory, "green", "reactive")) {
            Await.until("blue gets traffic", () -> get(blue, TRAFFIC).statusCode() == 200);
            assertThat(get(green, TRAFFIC).statusCode()).isEqualTo(503);
            assertThat(get(green, "/actuator/health").statusCode()).isEqualTo(200);
            assertThat(get(blue, "/orders").headers().firstValue("Connection")).isEmpty();
            assertThat(get(green, "/orders").headers().firstValue("Connection")).hasValue("close");

            assertThat(blue.getBean(BlueGreen.class).plan("green").errorTimeout())
                    .hasMinutes(15);
            assertThat(switchTo(green, true).reason()).contains("more errors in GET /orders");
            checkSwitchedBreaker(blue, green);
            assertThat(get(green, TRAFFIC).statusCode()).isEqualTo(200);
            assertThat(get(blue, TRAFFIC).statusCode()).isEqualTo(503);
            assertThat(get(blue, "/orders").headers().firstValue("Connection")).hasValue("close");
            checkReadinessGroup(blue, green);
            blue.close();
            checkNextRelease(memory, green);
        }
    }

    @EnableCaching
    static class Caching {}

    @Test
    void shouldKeepCachesWarmInAReleaseButDropTheValuesOfARejectedVersion() throws Exception {
        try (Memory memory = new Memory(directory);
                ConfigurableApplicationContext blue = run(memory, "blue", "servlet", Caching.class);
                ConfigurableApplicationContext green = run(memory, "green", "servlet", Caching.class)) {
            Cache ofBlue = blue.getBean(CacheManager.class).getCache("quotes");
            Cache ofGreen = green.getBean(CacheManager.class).getCache("quotes");
            ofBlue.put("tea", "blue");

            assertThat(switchTo(green, false).outcome()).isEqualTo(SwitchStep.COMMITTED);
            Await.until("a hit", () -> ofGreen.get("tea") != null);
            ofGreen.put("cup", "green");
            SharedMap<String, String> entries =
                    blue.getBean(SharedState.class).cache("pages", Codec.text(String::valueOf, text -> text), 1 << 20);
            entries.put("home", "green");

            Await.get(blue.getBean(BlueGreen.class).rollBack());

            Await.until("all caches are empty", () -> entries.size() == 0);
            Await.until("green stores nothing", () -> {
                ofGreen.put("pot", "green");
                return ((SharedMap<?, ?>) ofBlue.getNativeCache()).size() == 0;
            });
        }
    }

    /** The gate passes, failed requests still roll back, and both results name the operator's switch. */
    private static void checkSwitchedBreaker(ConfigurableApplicationContext blue, ConfigurableApplicationContext green)
            throws Exception {
        Guard.named("payments").in(blue.getBean(GuardRegistry.class)).critical().build();
        Guard fresh = Guard.named("payments")
                .in(green.getBean(GuardRegistry.class))
                .critical()
                .build();
        Await.get(blue.getBean(OpsModel.class).perform("open-guard", "payments", "until-resumed", "payments"));
        Await.until("green obeys", () -> fresh.status().breaker().equals("switched open"));

        String named = "; breaker payments was switched open by an operator until it is resumed";
        assertThat(switchTo(green, true).reason())
                .contains("more errors in GET /orders")
                .containsOnlyOnce(named);
        assertThat(switchTo(green, false).reason()).isEqualTo("drained" + named);
        Await.get(blue.getBean(OpsModel.class).perform("resume-guard", "payments", null, "payments"));
    }

    private void checkNextRelease(Memory memory, ConfigurableApplicationContext green) throws Exception {
        try (ConfigurableApplicationContext blue = run(memory, "blue", "servlet")) {
            Await.until(
                    "the new process is known",
                    () -> blue.getBean(BlueGreen.class).status().wayBack().isOpen());

            assertThat(switchTo(blue, true).reason()).contains("more errors in GET /orders");
            checkBreakerAndOwnPlan(blue);
            green.getBean(HaNode.class).close();
            Await.until(
                    "blue, which was rejected, says that nothing is live",
                    () -> blue.getBean(MeterRegistry.class)
                                    .get("handover.switch.nothing.live")
                                    .gauge()
                                    .value()
                            == 1);
            assertThat(get(blue, "/actuator/health").statusCode()).isEqualTo(503);
            assertThat(get(blue, "/actuator/health/readiness").statusCode()).isEqualTo(200);
            Await.until(
                    "the page says so",
                    () -> get(blue, "/actuator/handover").body().contains("The live colour of service orders is gone"));
        }
    }

    private static void checkReadinessGroup(ConfigurableApplicationContext idle, ConfigurableApplicationContext live)
            throws Exception {
        live.getBean(Shop.class).ready = false;
        assertThat(get(live, TRAFFIC).statusCode()).isEqualTo(503);
        live.getBean(Shop.class).ready = true;
        idle.getBean(Shop.class).ready = false;
        Await.until("the way back closes", () -> live.getBean(BlueGreen.class)
                .status()
                .wayBack()
                .obstacle()
                .contains("the health group readiness is DOWN"));
    }

    private static void checkBreakerAndOwnPlan(ConfigurableApplicationContext blue) throws Exception {
        BlueGreen service = blue.getBean(BlueGreen.class);
        OpsModel page = blue.getBean(OpsModel.class);
        blue.getBean(GuardRegistry.class)
                .circuitBreakers()
                .circuitBreaker("prices")
                .transitionToOpenState();
        blue.getBean(GuardRegistry.class)
                .circuitBreakers()
                .circuitBreaker("recovered", CircuitBreakerConfig.ofDefaults())
                .transitionToOpenStateFor(Duration.ZERO);
        page.blueGreen(
                service, colour -> SwitchPlan.to(colour).withApprovalBefore(Duration.ofHours(1), SwitchStep.COMMIT));
        page.blueGreen(service); // as the starter does when the application is ready

        Await.get(page.perform("switch", "orders", "blue", "orders"));

        Await.until("the gate is closed", () -> service.status().reason().contains("1 circuit breakers are open"));
        assertThat(service.status().approvals()).containsExactly(SwitchStep.COMMIT);
        assertThat(Await.get(page.currentSnapshot()).items())
                .filteredOn(item -> item.kind().equals("services"))
                .as("a switch is no warning")
                .singleElement()
                .matches(item -> item.state().contains("GATE") && item.level() == OpsLevel.OK);
        Await.get(service.abort("seen"));
    }

    @ParameterizedTest
    @CsvSource({"colour,light blue", "bake-time,60", "approve-before,bake", "auto-switch-instances,0"})
    void shouldNameAPropertyWithAWrongValue(String key, String value) {
        try (Memory memory = new Memory(directory)) {
            memory.runner("a")
                    .withPropertyValues("handover.blue-green." + key + "=" + value)
                    .run(context ->
                            assertThat(context).getFailure().hasStackTraceContaining("handover.blue-green." + key));
        }
    }

    private static SwitchResult switchTo(ConfigurableApplicationContext next, boolean fails) throws Exception {
        next.getBean(Shop.class).fails = fails;
        BlueGreen service = next.getBean(BlueGreen.class);
        SwitchPlan plan = service.plan(service.status().colour());
        assertThat(plan.bakeTime()).hasMillis(300);
        CompletableFuture<SwitchResult> result =
                service.switchTo(plan.withTimeout(SwitchStep.BAKE, Duration.ofMinutes(1)));
        Await.until("the switch ends", () -> {
            if (service.status().step() == SwitchStep.BAKE) {
                get(next, "/orders");
            }
            return result.isDone();
        });
        return result.get();
    }

    private ConfigurableApplicationContext run(Memory memory, String colour, String web, Class<?>... more) {
        SpringApplication application = new SpringApplication(Shop.class);
        application.addPrimarySources(List.of(more));
        application.addInitializers((GenericApplicationContext context) -> {
            context.registerBean("store", ConfigurationStore.class, memory.store::connect);
            context.registerBean("transport", Transport.class, memory.network::transport);
        });
        return application.run(
                "--spring.application.name=orders",
                "--spring.main.web-application-type=" + web,
                "--handover.blue-green.colour=" + colour,
                "--handover.cache.enabled=" + (more.length > 0),
                "--handover.blue-green.bake-time=300ms",
                "--handover.blue-green.min-requests=20",
                "--handover.blue-green.latency-slack=10s",
                "--handover.blue-green.balancer-delay=100ms",
                "--handover.failure-timeout=10s",
                "--handover.node-id=" + colour,
                "--handover.data-directory=" + directory.resolve(colour),
                "--server.port=0",
                "--management.endpoint.health.group.readiness.include=*",
                "--server.address=127.0.0.1",
                "--server.shutdown=immediate",
                "--management.endpoints.web.exposure.include=health,handover");
    }

    private static HttpResponse<String> get(ConfigurableApplicationContext context, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}

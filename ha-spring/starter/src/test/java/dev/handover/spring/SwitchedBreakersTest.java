package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardOpenException;
import dev.handover.guard.NoEndpointException;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.HandoverActuatorAutoConfiguration;
import dev.handover.spring.internal.HandoverDependenciesAutoConfiguration;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

/** The operators' switches in an application without the actuator. */
@Timeout(120)
class SwitchedBreakersTest {
    private static final AutoConfigurations GUARDS = AutoConfigurations.of(
            HandoverGuardsAutoConfiguration.class,
            HandoverMethodsAutoConfiguration.class,
            HandoverDependenciesAutoConfiguration.class);

    @TempDir
    Path directory;

    static class Prices {
        @Guarded(value = "prices", fallbackMethod = "listPrice")
        public String price() {
            return "4.50";
        }

        String listPrice(GuardOpenException refusal) {
            return "list price";
        }
    }

    /** The guard and the group are in registries of their own. */
    private static ApplicationContextRunner shop(Memory memory, String node) {
        return memory.runner(node)
                .withConfiguration(GUARDS)
                .withBean(Prices.class, Prices::new, definition -> definition.setLazyInit(true))
                .withBean(CircuitBreakerRegistry.class, CircuitBreakerRegistry::ofDefaults)
                .withBean(Guard.class, () -> Guard.named("mail").build())
                .withBean(EndpointGroup.class, () -> EndpointGroup.<String>named("stock")
                        .endpoint("a", "a")
                        .build());
    }

    private static CircuitBreaker plain(ApplicationContext context) {
        return context.getBean(CircuitBreakerRegistry.class).circuitBreaker("plain");
    }

    @Test
    @Tag(Tier.SLOW)
    void shouldLetEachKindOfBreakerObeyFromItsFirstCall() {
        List<String> names = List.of("prices", "mail", "stock", "plain");
        try (Memory memory = new Memory(directory)) {
            shop(memory, "old").run(context -> {
                plain(context);
                OpsModel model = OpsModel.of(context.getBean(HaNode.class));
                for (String name : names) {
                    Await.get(model.perform("open-guard", name, "1h", name));
                }
            });
            shop(memory, "new").run(context -> {
                EndpointGroup<?> group = context.getBean(EndpointGroup.class);
                assertThat(context.getBean(Prices.class).price()).isEqualTo("list price");
                assertThatThrownBy(() -> context.getBean(Guard.class).run(() -> {}))
                        .isInstanceOf(GuardOpenException.class);
                assertThatThrownBy(() -> group.call(endpoint -> endpoint)).isInstanceOf(NoEndpointException.class);
                assertThat(plain(context).tryAcquirePermission()).isFalse();

                OpsModel model = OpsModel.of(context.getBean(HaNode.class));
                for (String name : names) {
                    Await.get(model.perform("resume-guard", name, null, name));
                }
                Await.until("the last resume", plain(context)::tryAcquirePermission);
                assertThat(context.getBean(Prices.class).price()).isEqualTo("4.50");
            });
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWaitForAnAbsentStoreOnlyWithBreakers(CapturedOutput output) {
        String warning = "has not answered within 5 s. Until it does";
        ApplicationContextRunner lone = new ApplicationContextRunner()
                .withConfiguration(GUARDS)
                .withConfiguration(AutoConfigurations.of(
                        ApplicationAvailabilityAutoConfiguration.class,
                        HandoverAutoConfiguration.class,
                        HandoverActuatorAutoConfiguration.class))
                .withPropertyValues(
                        "handover.node-id=a",
                        "handover.data-directory=" + directory,
                        "handover.voters=a=127.0.0.1:%d,b=127.0.0.1:%d,c=127.0.0.1:%d"
                                .formatted(FreePort.next(), FreePort.next(), FreePort.next()));
        lone.run(context -> assertThat(context).hasSingleBean(OpsModel.class));
        assertThat(output).doesNotContain(warning);

        lone.withBean(Prices.class)
                .run(context ->
                        assertThat(context.getBean(Prices.class).price()).isEqualTo("4.50"));
        assertThat(output).containsOnlyOnce(warning);
    }
}

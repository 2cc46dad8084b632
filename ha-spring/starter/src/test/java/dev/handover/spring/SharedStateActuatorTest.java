package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsModel;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.HandoverActuatorAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;

/** The actuator shows shared state, although state machines are wrapped before they join. */
@Timeout(120)
class SharedStateActuatorTest {
    @Test
    @Tag(Tier.SYSTEM)
    void shouldShowSharedStateWithoutFurtherSettings(@TempDir Path directory) {
        try (Memory memory = new Memory(directory)) {
            memory.runner("a")
                    .withConfiguration(AutoConfigurations.of(HandoverActuatorAutoConfiguration.class))
                    .withBean("carts", StateMachine.class, SharedState::stateMachine)
                    .withPropertyValues("handover.groups.carts=carts")
                    .run(context -> {
                        MeterRegistry registry = new SimpleMeterRegistry();
                        context.getBean(HandoverMetrics.class).bindTo(registry);
                        SharedState.of(
                                        context.getBean(ReplicatedLog.class),
                                        context.getBean("carts", StateMachine.class))
                                .map("prices")
                                .put("tea", "3.20");

                        assertThat(context.getBean(OpsModel.class).snapshot().toJson())
                                .contains("carts: maps", "prices: 1 entry");
                        Await.until(
                                "the map has a meter",
                                () -> registry.find("handover.shared.map.entries")
                                                .tags("group", "carts", "map", "prices")
                                                .gauge()
                                        != null);
                    });
        }
    }
}

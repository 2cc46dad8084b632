package dev.handover.takeover.bluegreen;

import static dev.handover.takeover.bluegreen.TestService.plan;
import static dev.handover.takeover.bluegreen.TestService.result;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.Simulated;
import dev.handover.replication.internal.colours.ColourClaims.Rejection;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An instance publishes each switch that rejects a version, and no other. */
@Timeout(120)
@Simulated
class RejectionTest {
    private final TestService service = new TestService();

    @BeforeEach
    void start() throws Exception {
        service.colourSettings = builder -> builder.tick(Duration.ofMillis(200)).takeOver(false);
        service.startAll("b1", "g1");
    }

    @AfterEach
    void end() {
        service.close();
    }

    private BlueGreen on(String name) {
        return service.instances.get(name).blueGreen;
    }

    private Rejection rejection(String name) {
        return service.instances
                .get(name)
                .node
                .internals()
                .colours()
                .rejections()
                .get(0);
    }

    private void release() throws Exception {
        assertThat(result(service.switchTo("b1", plan("green"))).outcome()).isEqualTo(SwitchStep.COMMITTED);
        Await.until("green knows", () -> on("g1").status().step() == SwitchStep.COMMITTED);
        assertThat(rejection("g1").switchId()).isNull();
        assertThat(rejection("g1").ofThisInstance()).isFalse();
    }

    @Test
    void shouldNameEachRollBackOfTheSameVersion() throws Exception {
        for (int trial = 0; trial < 2; trial++) {
            service.switchTo("b1", plan("green").withBakeTime(Duration.ofMinutes(1)));
            Await.until("the bake", () -> on("b1").status().step() == SwitchStep.BAKE);
            assertThat(rejection("b1").switchId()).isNull();

            UUID id = result(on("b1").rollBack()).id();

            Await.until("green knows", () -> id.equals(rejection("g1").switchId()));
            assertThat(rejection("g1").ofThisInstance()).isTrue();
            assertThat(rejection("b1").ofThisInstance()).isFalse();
        }
        release();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameTheWayBack(boolean isGreenGone) throws Exception {
        release();
        if (isGreenGone) {
            service.kill("g1");
            Await.until("green is gone", () -> on("b1").outage().isPresent());
        }

        UUID id = result(on("b1").rollBack()).id();

        assertThat(rejection("b1").switchId()).isEqualTo(id);
    }
}

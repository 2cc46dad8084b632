package dev.handover.takeover.bluegreen;

import static dev.handover.event.HaEvent.SwitchStep.BAKE;
import static dev.handover.event.HaEvent.SwitchStep.COMMIT;
import static dev.handover.event.HaEvent.SwitchStep.COMMITTED;
import static dev.handover.event.HaEvent.SwitchStep.DRAIN;
import static dev.handover.event.HaEvent.SwitchStep.GATE;
import static dev.handover.event.HaEvent.SwitchStep.PREPARE;
import static dev.handover.event.HaEvent.SwitchStep.ROLLED_BACK;
import static dev.handover.event.HaEvent.SwitchStep.ROLL_BACK;
import static dev.handover.event.HaEvent.SwitchStep.SWITCH;
import static dev.handover.event.HaEvent.SwitchStep.WARM;
import static dev.handover.takeover.bluegreen.TestService.plan;
import static dev.handover.takeover.bluegreen.TestService.result;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.TestService.One;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Switches while many real threads make requests. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class BlueGreenLoadTest {
    private final TestService service = new TestService();
    private final TestClients clients = new TestClients(service);

    @AfterEach
    void end() throws Exception {
        clients.stop();
        service.close();
    }

    @Test
    void shouldSwitchAndSwitchBackUnderLoadWithoutAFailedRequest() throws Exception {
        service.analysis = ThresholdAnalysis.defaults().withSlack(Duration.ofMillis(200)); // of a busy machine
        service.startAll("b1", "b2", "g1", "g2");
        clients.start(32, Duration.ZERO, false);
        long undisturbed = longestOf(Duration.ofMillis(700));
        clients.longestNanos.set(0);
        SwitchResult there = result(service.switchTo("b2", plan("green")));
        assertThat(there.outcome()).as(there.reason()).isEqualTo(COMMITTED);
        assertThat(there.live()).isEqualTo("green");
        service.awaitLedBy("green");
        long switched = clients.longestNanos.getAndSet(0);

        // back by an order, and from the next trial by a roll-back
        assertThat(result(service.switchTo("g1", plan("blue"))).live()).isEqualTo("blue");
        One blue = service.instances.get("b1");
        CompletableFuture<SwitchResult> back =
                service.switchTo("g1", plan("green").withApprovalBefore(Duration.ofSeconds(20), COMMIT));
        Await.until("green bakes", () -> blue.blueGreen.status().step() == BAKE);
        blue.blueGreen.abort("enough seen").get(20, TimeUnit.SECONDS);
        SwitchResult rolledBack = result(back);
        assertThat(rolledBack.outcome()).isEqualTo(ROLLED_BACK);
        assertThat(rolledBack.live()).isEqualTo("blue");
        assertThat(rolledBack.generation()).isEqualTo(5);
        service.awaitLedBy("blue");
        long before = clients.served.get();
        Await.until("it goes on", () -> clients.served.get() > before + 200);
        clients.stop();
        System.out.printf(
                "blue-green under 32 clients: %d requests; longest request %.1f ms undisturbed, %.1f ms around a switch, %.1f ms around a switch that was rolled back%n",
                clients.served.get(), undisturbed / 1e6, switched / 1e6, clients.longestNanos.get() / 1e6);
        assertThat(clients.failures).isEmpty();
        assertThat(service.instances.get("b1").drains.get()).isEqualTo(1);
        assertThat(steps("g2"))
                .containsExactly(
                        PREPARE,
                        WARM,
                        GATE,
                        SWITCH,
                        BAKE,
                        COMMIT,
                        DRAIN,
                        COMMITTED,
                        SWITCH,
                        COMMIT,
                        COMMITTED,
                        PREPARE,
                        WARM,
                        GATE,
                        SWITCH,
                        BAKE,
                        ROLL_BACK,
                        ROLLED_BACK);
    }

    private List<SwitchStep> steps(String name) {
        return service.instances.get(name).steps.stream()
                .map(HaEvent.ColourSwitch::step)
                .toList();
    }

    private long longestOf(Duration time) throws Exception {
        long until = System.nanoTime() + time.toNanos();
        clients.longestNanos.set(0);
        Await.until("time passes under load", () -> System.nanoTime() - until > 0);
        return clients.longestNanos.get();
    }
}

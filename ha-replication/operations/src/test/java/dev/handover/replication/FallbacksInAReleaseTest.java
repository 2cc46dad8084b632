package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.guard.Guard;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partner refuses payments in a way that opens no breaker, and a fallback defers them. */
@Tag(Tier.SLOW)
class FallbacksInAReleaseTest {
    private final WatchedCluster cluster = new WatchedCluster();
    private Colour blue;
    private Colour green;
    private boolean blueKeepsPaying;

    private final class Colour {
        final Guard partner = Guard.named("partner")
                .circuitBreaker(breaker -> breaker.ignoreExceptions(SecurityException.class))
                .withoutTimeLimit()
                .build();
        final BlueGreen service;
        boolean isRefused;

        Colour(String node, String colour) {
            cluster.model(node).guards(partner.registry());
            service = BlueGreen.builder(cluster.running.get(node).node(), "shop")
                    .colour(colour)
                    .version(colour)
                    .initiallyLive("blue")
                    .start();
        }

        void pay() throws InterruptedException {
            partner.callOrElse(
                    () -> {
                        if (isRefused) {
                            throw new SecurityException("who are you");
                        }
                        return "charged";
                    },
                    failure -> "deferred");
        }
    }

    @BeforeEach
    void start() throws InterruptedException {
        cluster.voters = null;
        cluster.disposable = true;
        cluster.start("a", "b");
        blue = new Colour("a", "blue");
        green = new Colour("b", "green");
        payFor(30, () -> false);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void payFor(int seconds, BooleanSupplier until) throws InterruptedException {
        for (int call = 0; call < 5 * seconds && !until.getAsBoolean(); call++) {
            (green.service.isLive() ? green : blue).pay();
            if (blueKeepsPaying && green.service.isLive()) {
                blue.isRefused = green.isRefused;
                blue.pay();
            }
            cluster.simulator.sleep(Duration.ofMillis(200));
        }
    }

    private SwitchResult release() throws InterruptedException {
        CompletableFuture<SwitchResult> result =
                blue.service.switchTo(SwitchPlan.to("green").withBakeTime(Duration.ofSeconds(20)));
        payFor(200, result::isDone);
        assertThat(result).isDone();
        return result.join();
    }

    @Test
    void shouldRollBackAVersionWithAWrongKeyAndShowItsFallbacks() throws InterruptedException {
        green.isRefused = true;

        SwitchResult result = release();

        assertThat(result.outcome()).isEqualTo(SwitchStep.ROLLED_BACK);
        assertThat(result.reason()).contains("fallbacks answer most calls of guard partner; before: 0 of ");
        assertThat(cluster.model("a")
                        .currentSnapshot()
                        .join()
                        .overview()
                        .get("signals")
                        .get(0))
                .containsEntry("name", "guard partner")
                .containsEntry("worse", true)
                .containsEntry("oldFallbacks", 0L)
                .satisfies(row -> assertThat(row.get("newFallbacks")).isEqualTo(row.get("newAll")));
    }

    @Test
    void shouldCommitInAnOutageThatHasJustBegun() throws InterruptedException {
        blue.isRefused = true;
        green.isRefused = true;
        payFor(1, () -> false);

        assertThat(release().outcome()).isEqualTo(SwitchStep.COMMITTED);
    }

    @Test
    void shouldCommitInAnOutageThatBeginsWithTheBakeAndHitsBothVersions() throws InterruptedException {
        green.isRefused = true;
        blueKeepsPaying = true;

        assertThat(release().outcome()).isEqualTo(SwitchStep.COMMITTED);
    }

    @Test
    void shouldCommitWhileAnOperatorHasOpenedTheBreaker() throws InterruptedException {
        cluster.model("a").perform("open-guard", "partner", "1h", "partner").join();

        assertThat(release().outcome()).isEqualTo(SwitchStep.COMMITTED);
    }
}

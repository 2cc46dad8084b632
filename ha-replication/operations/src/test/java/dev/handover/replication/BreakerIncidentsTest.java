package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.Tier;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.guard.BreakerSettings;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRefusedException;
import dev.handover.guard.GuardRegistry;
import dev.handover.ops.OpsModel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Open circuit breakers in incidents. In real time, because guards use the system's clock. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class BreakerIncidentsTest {
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldNameBothCausesOfABreakerThatOpensBesideAKilledLeader() throws Exception {
        HaNode c = cluster.startInSync("a", "b", "c").get(2).node();
        GuardRegistry guards = GuardRegistry.create();
        Guard stock = Guard.named("stock")
                .in(guards)
                .circuitBreaker(new BreakerSettings(50, 100, null, 4, 2, 1, Duration.ofMillis(200)))
                .build();
        Runnable call = () -> {
            throw new IllegalStateException("no connection");
        };
        try (OpsModel model = OpsModel.of(c)) {
            Registration shown = model.guards(guards);
            Await.until("the breaker opens", () -> {
                fails(stock, call);
                return stock.status().breaker().equals("open");
            });
            cluster.crash("a");

            ContinuityTest.assertCauses(c, Clue.Cause.PROCESS_ENDED, Clue.Cause.SERVICE);
            shown.close();
        }
    }

    @Test
    void shouldTakeAnOpenBreakerForAnIncidentUntilItIsClosed() throws Exception {
        HaNode a = cluster.startInSync("a").get(0).node();
        AtomicBoolean works = new AtomicBoolean();
        GuardRegistry guards = GuardRegistry.create();
        Guard stock = Guard.named("stock")
                .in(guards)
                .circuitBreaker(new BreakerSettings(50, 100, null, 4, 2, 1, Duration.ofMillis(200)))
                .build();
        Runnable call = () -> {
            if (!works.get()) {
                throw new IllegalStateException("no connection");
            }
        };
        try (OpsModel model = OpsModel.of(a)) {
            Registration shown = model.guards(guards);
            Await.until("the breaker opens", () -> {
                fails(stock, call);
                return stock.status().breaker().equals("open");
            });
            Await.until("an incident", () -> {
                fails(stock, call); // also the probes, so that it stays open
                return !Continuity.of(a).incidents().isEmpty();
            });
            Incident open = Continuity.of(a).incidents().get(0);
            assertThat(open.isOpen()).isTrue();
            assertThat(open.troubles()).singleElement().satisfies(trouble -> {
                assertThat(trouble.kind()).isEqualTo(Trouble.Kind.BREAKER);
                assertThat(trouble.subject()).isEqualTo("stock");
            });

            works.set(true);
            Await.until(
                    "the breaker closes",
                    () -> !fails(stock, call) && stock.status().breaker().equals("closed"));
            Await.until("the incident is over", () -> Continuity.of(a).incidents().stream()
                    .noneMatch(Incident::isOpen));
            assertThat(Continuity.of(a).incidents()).hasSize(1);
            shown.close();
        }
    }

    private static boolean fails(Guard guard, Runnable call) {
        try {
            guard.run(call);
            return false;
        } catch (IllegalStateException | GuardRefusedException e) {
            return true;
        }
    }
}

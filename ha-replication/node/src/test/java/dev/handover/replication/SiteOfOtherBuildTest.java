package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.event.HaEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A following site of another build applies a command only with its record, and cannot report that to the leader. */
@Simulated
@Timeout(120)
class SiteOfOtherBuildTest {
    @Test
    void shouldReportASiteOfTheSameBuildThatGivesOtherAnswers() throws Exception {
        try (TwoSites sites = new TwoSites(SimulatedTests.directory(), 1)) {
            sites.startBoth();
            GroupId fees = GroupId.of("fees");
            List<HaEvent> events = new CopyOnWriteArrayList<>();
            HaNode following = sites.running.get("b1").node();
            following.events().subscribe(events::add);
            following.join(fees, command -> new byte[] {2});
            ReplicatedLog log = sites.running.get("a1").node().join(fees, command -> new byte[] {1});
            sites.awaitReady(sites.home);

            log.submit(new byte[1]).get();

            Await.until("the difference is reported", () -> events.stream()
                    .anyMatch(HaEvent.ReplicasDiffer.class::isInstance));
        }
    }

    @Test
    void shouldReadAWriteWithoutWaitingForThePeriodicRecord() throws Exception {
        try (TwoSites sites = new TwoSites(SimulatedTests.directory(), 1)) {
            sites.settings = builder -> builder.attribute("version", "2");
            sites.start(sites.second);
            sites.settings = builder -> builder.attribute("version", "1");
            sites.start(sites.home);
            sites.awaitReady(sites.home);
            sites.awaitReady(sites.second);

            for (int i = 1; i <= 10; i++) {
                sites.write("a1", "command " + i);
                long begunNanos = InSimulation.nanoTime();
                assertThat(sites.read("b1")).hasSize(i);
                assertThat(InSimulation.since(begunNanos)).isLessThan(Duration.ofMillis(60));
            }
        }
    }
}

package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A following site of another build applies a command only with its record, and cannot report that to the leader. */
@Simulated
@Timeout(120)
class SiteOfOtherBuildTest {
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

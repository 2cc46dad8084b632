package dev.handover.admin;

import static dev.handover.continuity.Risk.Kind.STORE_FRAGILE;
import static dev.handover.continuity.Risk.Kind.STORE_SHARES_HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.continuity.Risk;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The risks of voters are provoked, and are gone when their remedies were applied. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class StoreRisksTest {
    private final Path directory = SimulatedTests.directory();

    private final AdminCluster nodes = RiskWatch.cluster(directory);
    private final RiskWatch watch = new RiskWatch(nodes);

    @AfterEach
    void stop() {
        nodes.close();
    }

    private HaNode voter(String name, String voters, String host, String zone) {
        return nodes.run(name, () -> TestNodes.voter(name, voters, directory.resolve(name))
                .attribute("host", host)
                .zone(zone));
    }

    private void awaitAllVoters(int count) {
        Await.value(
                count + " voters answer",
                () -> nodes.node("a").voterStatus().orElseThrow(),
                status -> status.voters().size() == count && status.missing().isEmpty());
    }

    private void restart(String name, String voters, String host, String zone) throws Exception {
        nodes.join(voter(name, voters, host, zone));
    }

    @Test
    void shouldLeadFromOneVoterToFive() throws Exception {
        String five = TestNodes.voters("a", "b", "c", "d", "e");
        String three = five.substring(0, five.indexOf(",d="));
        restart("a", five.substring(0, five.indexOf(",b=")), "one", "north");
        assertThat(watch.await("a", STORE_FRAGILE, "it has only voter a").remedy())
                .startsWith("name three voters on three hosts, on all nodes: handover.voters=a=");

        voter("b", three, "one", "north");
        voter("c", three, "three", "south");
        restart("a", three, "one", "north");
        awaitAllVoters(3);
        nodes.join(nodes.node("b"));
        nodes.join(nodes.node("c"));
        assertThat(watch.await("a", STORE_FRAGILE, "voters a and b are on host one")
                        .remedy())
                .isEqualTo("move voter b so that no host has more than 1 of the 3 voters");

        restart("b", three, "two", "north");
        assertThat(watch.await("a", STORE_FRAGILE, "voters a and b are in zone north")
                        .severity())
                .isEqualTo(Risk.Severity.WARNING);

        nodes.stop("b");
        assertThat(watch.await("a", STORE_FRAGILE, "there is no answer from voter b")
                        .remedy())
                .startsWith("start voter b")
                .endsWith("ha-admin status --voters " + three);

        restart("b", three, "two", "west");
        watch.awaitSafe("a", STORE_FRAGILE);
        assertThat(watch.await("a", STORE_SHARES_HOSTS, "all voters are on hosts of the replicas of group orders")
                        .remedy())
                .startsWith("start two witnesses on other hosts");
        assertThat(Ran.command("", "risks", "--voters", three).out())
                .contains(STORE_SHARES_HOSTS.title(), "from the profiles of the nodes [a, b, c]")
                .doesNotContain(STORE_FRAGILE.title());

        voter("d", five, "four", "east");
        voter("e", five, "five", "far");
        restart("c", five, "three", "south");
        awaitAllVoters(3);
        restart("b", five, "two", "west");
        restart("a", five, "one", "north");
        awaitAllVoters(5);
        watch.awaitSafe("a", STORE_FRAGILE, STORE_SHARES_HOSTS);
    }
}

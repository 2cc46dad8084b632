package dev.handover.continuity.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.clock.ClockComparison;
import dev.handover.coordination.Member;
import dev.handover.coordination.VoterStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which risks follow from where nodes run, and what they run. */
class RiskRulesTest {
    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");
    private static final GroupId GROUP = GroupId.of("g");

    private final Map<NodeId, Member> members = new TreeMap<>();
    private final Map<NodeId, Profile> profiles = new TreeMap<>();
    private final SortedMap<String, String> servers = new TreeMap<>();
    private final List<Risk> local = new ArrayList<>();
    private final List<Proof> proofs = new ArrayList<>();
    private @Nullable VoterStatus voters;
    private String options = "--voters LIST";
    private String storeProblem = "";
    private int spare = 1;
    private String version = "1";
    private String colour = "blue";
    private Instant written = NOW;

    private void node(String name, String host, String zone) {
        NodeId id = NodeId.of(name);
        members.put(id, new Member(id, host, 7101, 2, 1, Map.of(GROUP, new UUID(0, 0)), Map.of("colour", colour)));
        SortedMap<String, String> parts = new TreeMap<>(Map.of(VersionRisks.SINCE, "2026-11-01T00:00:00Z"));
        profiles.put(
                id,
                new Profile(
                        id,
                        false,
                        NOW,
                        written,
                        "",
                        version,
                        host,
                        "id of " + host,
                        zone,
                        host + ":7101",
                        "/data",
                        List.of(GROUP),
                        1,
                        "file:/backup",
                        false,
                        "",
                        local,
                        parts));
    }

    private void three() {
        List.of("a", "b", "c").forEach(name -> node(name, "host-" + name, "zone-" + name));
    }

    private void voters(String names, String... missing) {
        SortedMap<NodeId, String> away = new TreeMap<>();
        List.of(missing).forEach(name -> away.put(NodeId.of(name), "not connected"));
        List<NodeId> all = Stream.of(names.split(" ", -1)).map(NodeId::of).toList();
        voters = new VoterStatus(all, away, List.of(), false);
    }

    private List<String> risks() {
        List<ReplicaId> inSync = members.keySet().stream()
                .map(node -> new ReplicaId(node, new UUID(0, 0)))
                .toList();
        Configuration configuration = new Configuration(
                        new UUID(0, 0), 1, inSync.get(0), inSync, 1, 1, new UUID(0, 0), "", 0, List.of(), 0)
                .withSpare(spare);
        ClusterFacts.Stored stored =
                new ClusterFacts.Stored(profiles, Map.of(GROUP, configuration), servers, ClockComparison.GOOD);
        return RiskRules.of(
                        ClusterFacts.of(NOW, List.copyOf(members.values()), stored, voters, options, storeProblem),
                        proofs)
                .stream()
                .map(risk -> risk.severity().id() + " " + risk.kind().id())
                .toList();
    }

    @Test
    void shouldFindTwoOfThreeTogetherOnlyIfAWriteNeedsNoMore() {
        three();
        assertThat(risks()).isEmpty();
        node("b", "host-b", "zone-a");
        assertThat(risks()).containsExactly("warning one-zone");
        node("b", "host-a", "zone-a");
        assertThat(risks()).containsExactly("critical one-host");
        spare = 0;
        assertThat(risks()).isEmpty();
    }

    @Test
    void shouldOnlyWarnOfOneHostIfNodesListenOnLoopback() {
        node("a", "127.0.0.1", "");
        assertThat(risks()).containsExactly("warning one-copy");
        node("b", "127.0.0.1", "");
        assertThat(risks()).containsExactly("warning one-host");
        servers.put("zookeeper", "127.0.0.1");
        assertThat(risks()).containsExactly("warning one-host", "warning store-fragile");
        storeProblem = "no answer";
        assertThat(risks()).startsWith("critical store-fragile");
    }

    @Test
    void shouldOnlyWarnOfALaptopThatAlsoHasTheDatabase() {
        options = "--database JDBC_URL --cluster orders";
        node("a", "192.168.1.7", "");
        node("b", "192.168.1.7", "");
        assertThat(risks()).as("embedded").containsExactly("warning one-host");
        servers.put("database", "localhost");
        assertThat(risks()).contains("warning one-host").noneMatch(risk -> risk.startsWith("critical"));
        servers.put("database", "db");
        assertThat(risks()).containsExactly("critical one-host");
    }

    @Test
    void shouldFindADatabaseOnlyIfItIsAwayOrBesideAReplica() {
        three();
        options = "--database JDBC_URL --cluster orders";
        servers.put("database", "host-d");
        assertThat(risks()).isEmpty();
        storeProblem = "no answer";
        assertThat(risks()).containsExactly("critical store-fragile");
        storeProblem = "";
        servers.put("database", "host-b");
        assertThat(risks()).containsExactly("critical store-fragile");
    }

    @Test
    void shouldFindAForgottenZone() {
        three();
        node("b", "host-b", "");
        assertThat(risks()).containsExactly("warning one-zone");
        node("a", "host-a", "");
        node("c", "host-c", "");
        assertThat(risks()).isEmpty();
    }

    @Test
    void shouldJudgeVotersByTheirNumberAndPlaces() {
        three();
        voters("a");
        assertThat(risks()).containsExactly("critical store-fragile");
        voters("a b c");
        assertThat(risks()).containsExactly("notice store-shares-hosts");
        voters("a b w");
        assertThat(risks()).isEmpty();
        servers.put("w", "HOST-A");
        assertThat(risks()).as("the witness is on the host of a").containsExactly("critical store-fragile");
        voters("a b c", "c");
        assertThat(risks()).containsExactly("critical store-fragile");
        voters("a b c x y", "y");
        assertThat(risks()).isEmpty();
    }

    @Test
    void shouldJudgeTheServersOfZooKeeperAlike() {
        three();
        servers.putAll(Map.of("1", "host-a", "2", "host-b", "3", "host-c"));
        assertThat(risks()).containsExactly("notice store-shares-hosts");
        servers.putAll(Map.of("2", "zk", "3", "zk"));
        assertThat(risks()).containsExactly("critical store-fragile");
        servers.put("3", "other");
        assertThat(risks()).isEmpty();
    }

    @Test
    void shouldIgnoreTheProfileOfANodeThatRunsAnOlderReleaseNow() {
        three();
        local.add(new Risk(Risk.Kind.EXPIRY, Risk.Severity.CRITICAL, "node c", "p", "r"));
        node("c", "host-c", "zone-c");
        assertThat(risks()).containsExactly("critical expiry");

        written = NOW.minus(Duration.ofDays(2));
        node("c", "host-a", "zone-a");
        assertThat(risks()).containsExactly("warning mixed-versions");
    }

    @Test
    void shouldLetColoursRunDifferentVersions() {
        three();
        version = "2";
        node("c", "host-c", "zone-c");
        assertThat(risks()).containsExactly("warning mixed-versions");

        colour = "green";
        node("c", "host-c", "zone-c");
        assertThat(risks()).isEmpty();
    }

    @Test
    void shouldAskAgainForProofsThatAreTooOld() {
        three();
        for (Failure failure : List.of(Failure.KILLED, Failure.RESTORED, Failure.STOPPED)) {
            proofs.add(new Proof(failure, null, NOW, GROUP, Duration.ofMillis(5), 0L, false, Proof.State.TOO_OLD));
        }
        assertThat(risks()).containsExactly("notice not-rehearsed", "notice not-survived");
    }
}

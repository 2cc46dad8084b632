package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.admin.Nodes.Status;
import dev.handover.coordination.Member;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SiteProblemsTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final UUID ID = new UUID(1, 1);
    private static final Configuration LEADS = configuration(NodeId.of("a"), 1);
    private static final Configuration FOLLOWS = configuration(NodeId.OTHER_SITE, Configuration.EPOCHS_PER_TURN);

    private static Configuration configuration(NodeId leader, long epoch) {
        ReplicaId replica = new ReplicaId(leader, ID);
        return new Configuration(ID, epoch, replica, List.of(replica), 1, 1, ID, "test", 0, List.of(), 0);
    }

    private static Status status(String node, Map<String, String> fields) {
        return new Status(
                new Member(NodeId.of(node), "127.0.0.1", 1, 1, 1, Map.of(GROUP, ID), Map.of()),
                GROUP,
                fields,
                null,
                false);
    }

    @Test
    void shouldNameEachCauseOnce() {
        Map<String, String> cut = Map.of("site", "leads", "siteProblem", "no answer");
        Map<String, String> stopped = Map.of("site", "unknown", "siteProblem", "disk", "fault", "disk");

        assertThat(SiteProblems.of(LEADS, List.of(status("a", cut), status("b", cut), status("c", stopped))))
                .containsExactly("the other site's copy is at risk, on nodes [a, b]: no answer");
    }

    @Test
    void shouldFindANodeThatKnowsNoOtherSiteOnlyIfOthersDo() {
        Status without = status("b", Map.of());

        assertThat(SiteProblems.of(LEADS, List.of(without))).isEmpty();
        assertThat(SiteProblems.of(LEADS, List.of(status("a", Map.of("site", "leads", "siteProblem", "")), without)))
                .singleElement()
                .asString()
                .contains("[b]: otherSite is not set");
    }

    @Test
    void shouldJudgeNodesThatReportNoProblem() {
        Status copies = status("a", Map.of("site", "follows", "otherLeader", "x"));
        List<Status> replicas = List.of(copies, status("b", Map.of("site", "blocked", "otherLeader", "x")));

        assertThat(SiteProblems.of(FOLLOWS, replicas))
                .singleElement()
                .asString()
                .contains("on nodes [b]");
        assertThat(SiteProblems.current(replicas)).containsExactly(NodeId.of("a"));
        assertThat(SiteProblems.of(LEADS, List.of(status("a", Map.of("site", "leads")))))
                .isEmpty();
    }
}

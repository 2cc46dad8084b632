package dev.handover.replication.internal.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.site.internal.Report;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What each site says about a group. */
class SiteStatusesTest {
    private static final UUID HOME = new UUID(1, 1);
    private static final long TURN = Configuration.EPOCHS_PER_TURN;

    private static Report.Copy copy(long ageMillis, long silentMillis) {
        return new Report.Copy(new UUID(9, 9), 10, 1, 0, 10, true, true, true, 1, ageMillis, silentMillis);
    }

    private static Report leading(long epoch, int level, boolean serves) {
        return new Report(
                new Report.Site(false, epoch, HOME, level, null, null),
                copy(-1, 0),
                serves,
                -1,
                false,
                FeatureLevels.SKIPPED_ENTRIES);
    }

    private static Report following(long ageMillis, long silentMillis, boolean blocked) {
        Report.Site site = new Report.Site(true, TURN, new UUID(2, 2), 1, HOME, null);
        return new Report(site, copy(ageMillis, silentMillis), false, -1, blocked, 3);
    }

    private static SiteStatus status(Report own, Report... others) {
        Map<NodeId, Report> reports = new TreeMap<>();
        for (Report other : others) {
            reports.put(NodeId.of("n" + (reports.size() + 1)), other);
        }
        return SiteStatuses.of(own, reports, "");
    }

    private static void assertProblem(SiteStatus status, State state, String words) {
        assertThat(status.isCurrent()).as(status.toString()).isFalse();
        assertThat(status.state()).isEqualTo(state);
        assertThat(status.detail()).contains(words);
    }

    @Test
    void shouldShowABlockedCopyOnTheLeadingSiteHoweverYoungItIs() {
        SiteStatus status = status(leading(1, 1, true), following(300, 0, true));

        assertProblem(status, State.BLOCKED, "blocked on nodes [n1] of the other site: they have entries");
        assertThat(status.age()).isNull();
        assertProblem(
                status(leading(1, 1, true), following(300, 0, false), following(300, 0, true)),
                State.BLOCKED,
                "nodes [n2]");
        assertProblem(status(leading(1, 2, true), following(300, 0, true)), State.BLOCKED, "feature level 2");
    }

    @Test
    void shouldCountOnlyCurrentCopies() {
        SiteStatus status = status(leading(1, 1, true), following(10_000, 0, false), following(10_001, 0, false));

        assertThat(status.isCurrent()).isTrue();
        assertThat(status.detail()).isEqualTo("1 of the other site's replicas follow");
    }

    @Test
    void shouldTellWhyTheLeadingSiteKnowsNoCurrentCopy() {
        Report own = leading(1, 1, false);

        assertProblem(status(own), State.LEADS, "does not answer");
        assertProblem(status(own, following(-1, 0, false)), State.LEADS, "no complete copy yet");
        assertProblem(status(own, following(20_000, 100, false)), State.LEADS, "more bandwidth");
        assertProblem(status(own, following(20_000, 20_000, false)), State.LEADS, "hears no leader of this one");
        assertProblem(status(own, leading(TURN + 1_000_000, 1, true)), State.LEADS, "this site serves nothing");
    }

    @Test
    void shouldTellWhyTheFollowingSiteIsNotCurrent() {
        Report leader = leading(1, 1, true);
        assertThat(status(following(300, 0, false), leader).isCurrent()).isTrue();

        assertProblem(status(following(-1, 0, false), leader), State.FOLLOWS, "no complete copy yet");
        assertProblem(status(following(20_000, 0, false), leader), State.FOLLOWS, "falls behind");
        assertProblem(status(following(300, 2000, false)), State.FOLLOWS, "check the link");
        assertProblem(
                status(following(300, 2000, false), leading(1, 1, false)), State.FOLLOWS, "answer, but no leader");
    }
}

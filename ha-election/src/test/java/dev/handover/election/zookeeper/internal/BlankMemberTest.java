package dev.handover.election.zookeeper.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.election.zookeeper.internal.BlankMember.Advice;
import java.util.Map;
import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;
import org.junit.jupiter.api.Test;

class BlankMemberTest {
    private static final EnsembleVote BLANK = new EnsembleVote(ServerState.LOOKING, 9, 0, 1, 0);
    private static final EnsembleVote WITH_DATA = new EnsembleVote(ServerState.LOOKING, 9, 0x100000007L, 1, 1);
    private static final EnsembleVote LED =
            new EnsembleVote(ServerState.LOOKING, 9, 0, 1, 1); // its last vote was for the first leader

    private final BlankMember member = new BlankMember(2, 3);

    @Test
    void shouldVoteWhenAnEnsembleStartsForTheFirstTime() {
        assertThat(member.advise(Map.of(), false)).isEqualTo(Advice.WAIT);
        assertThat(member.advise(Map.of(1, BLANK), true))
                .as("the third one may have data")
                .isEqualTo(Advice.WAIT);
        assertThat(member.advise(Map.of(1, BLANK), false)).as("one is late").isEqualTo(Advice.VOTE);
        assertThat(member.advise(Map.of(1, BLANK, 3, BLANK), true)).isEqualTo(Advice.VOTE);
        assertThat(new BlankMember(1, 1).advise(Map.of(), true)).isEqualTo(Advice.VOTE);
    }

    @Test
    void shouldNotVoteWhileTheOnlyMemberThatKnowsMayBeAway() {
        assertThat(member.advise(Map.of(3, WITH_DATA), false)).isEqualTo(Advice.WAIT);
        assertThat(member.advise(Map.of(3, LED), false)).isEqualTo(Advice.WAIT);
        assertThat(member.advise(Map.of(1, BLANK), false))
                .as("data was seen before")
                .isEqualTo(Advice.WAIT);
        assertThat(member.advise(Map.of(1, WITH_DATA, 3, WITH_DATA), false))
                .as("they elect a leader")
                .isEqualTo(Advice.WAIT);
    }

    @Test
    void shouldMakeUpTheMajorityWhenAllAreThereAndTooFewHaveData() {
        assertThat(member.advise(Map.of(1, WITH_DATA, 3, BLANK), true)).isEqualTo(Advice.VOTE);
        assertThat(new BlankMember(3, 3).advise(Map.of(1, WITH_DATA, 2, BLANK), true))
                .as("one is enough, and both without the first would be a majority")
                .isEqualTo(Advice.WAIT);
        Map<Integer, EnsembleVote> twoOfFive = Map.of(1, BLANK, 3, WITH_DATA, 4, WITH_DATA, 5, BLANK);
        assertThat(new BlankMember(2, 5).advise(twoOfFive, true)).isEqualTo(Advice.WAIT);
    }

    @Test
    void shouldFollowOnlyALeaderOfTheMajority() {
        EnsembleVote leading = new EnsembleVote(ServerState.LEADING, 1, 7, 1, 1);
        EnsembleVote following = new EnsembleVote(ServerState.FOLLOWING, 1, 7, 1, 1);
        assertThat(member.advise(Map.of(1, leading), false)).isEqualTo(Advice.WAIT);
        assertThat(member.advise(Map.of(1, leading, 3, following), false)).isEqualTo(Advice.FOLLOW);
        assertThat(member.leader(Map.of(1, leading, 3, following).values())).isNotNull();
    }
}

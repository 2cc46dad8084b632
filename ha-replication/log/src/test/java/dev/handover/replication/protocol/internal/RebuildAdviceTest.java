package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RebuildAdviceTest {
    private static final ReplicaId A = new ReplicaId(NodeId.of("a"), new UUID(1, 1));
    private static final ReplicaId B = new ReplicaId(NodeId.of("b"), new UUID(2, 2));

    private static Configuration inSync(ReplicaId... replicas) {
        return new Configuration(
                new UUID(7, 7), 3, replicas[0], List.of(replicas), 1, 1, new UUID(8, 8), "test", 0, List.of(), 0);
    }

    @Test
    void shouldGiveUpOnlyTheGroupsDirectoryAndOnlyWhileAnotherReplicaLeads() {
        for (Configuration configuration : List.of(inSync(B), inSync(A, B))) {
            assertThat(RebuildAdvice.of(configuration, A))
                    .startsWith("When another node leads the group")
                    .contains("move the group's directory", "above all _voter", "(in sync: [b])")
                    .contains("If none can lead", "keep the directory");
        }
    }

    @Test
    void shouldKeepTheCopyOfAFollowingSiteUnlessTheOtherSiteServes() {
        ReplicaId other = new ReplicaId(NodeId.OTHER_SITE, new UUID(3, 3));
        Configuration following = new Configuration(
                new UUID(7, 7),
                Configuration.EPOCHS_PER_TURN,
                other,
                List.of(other),
                1,
                1,
                new UUID(8, 8),
                "test",
                0,
                List.of(),
                0);
        assertThat(RebuildAdvice.of(following, A))
                .startsWith("If the other site serves the group")
                .contains("If not, keep this directory");
    }

    @Test
    void shouldKeepTheOnlyCopy() {
        assertThat(RebuildAdvice.of(inSync(A), A)).startsWith("Keep the data directory: no other replica is in sync");
        ReplicaId otherLog = new ReplicaId(A.node(), new UUID(9, 9));
        assertThat(RebuildAdvice.of(inSync(otherLog), A)).startsWith("Keep the data directory");
    }

    @Test
    void shouldNameTheConditionWhereNobodyKnows() {
        assertThat(RebuildAdvice.of(null, A))
                .startsWith("If another replica is in sync")
                .contains("keep this directory", RebuildAdvice.RECOVER);
    }
}

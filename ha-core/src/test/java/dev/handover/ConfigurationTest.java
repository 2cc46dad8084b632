package dev.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many in-sync replicas a commit needs. */
class ConfigurationTest {
    private static Configuration configuration(int members, int minInSync) {
        List<ReplicaId> inSync = IntStream.range(0, members)
                .mapToObj(i -> new ReplicaId(NodeId.of("n" + i), new UUID(1, i)))
                .toList();
        return new Configuration(
                new UUID(7, 7), 1, inSync.get(0), inSync, minInSync, 1, new UUID(8, 8), "test", 0, List.of(), 0);
    }

    @ParameterizedTest(name = "{2} of {0} with minInSync {1}")
    @CsvSource({"1,1,1", "2,1,2", "3,1,2", "4,1,3", "5,1,4", "3,2,2", "3,3,3", "4,3,3", "5,5,5", "1,2,1", "3,4,3"})
    void shouldDoWithoutOneAsLongAsTwoAndMinInSyncRemain(int members, int minInSync, int quorum) {
        Configuration spared = configuration(members, minInSync).withSpare(1);

        assertThat(spared.commitQuorum()).isEqualTo(quorum);
        assertThat(spared.commitsWithoutOne()).isEqualTo(quorum < members);
        assertThat(configuration(1, minInSync).commitQuorum(members, 1)).isEqualTo(quorum);
    }

    @Test
    void shouldNeedAllUnlessASpareIsSet() {
        for (int members = 1; members <= 5; members++) {
            assertThat(configuration(members, 1).commitQuorum()).isEqualTo(members);
            assertThat(configuration(members, 1).commitsWithoutOne()).isFalse();
        }
    }

    @Test
    void shouldKeepTheSpareThroughOtherChanges() {
        Configuration changed =
                configuration(3, 1).withSpare(1).withLeaseNanos(5).withRemoved(List.of(NodeId.of("x")));

        assertThat(changed.spare()).isOne();
    }

    @Test
    void shouldRefuseOtherNumbersOfSpares() {
        assertThatThrownBy(() -> configuration(5, 1).withSpare(2)).hasMessage("spare 2 is neither 0 nor 1");
        assertThatThrownBy(() -> configuration(5, 1).withSpare(-1)).hasMessage("spare -1 is neither 0 nor 1");
    }
}

package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.leaderAlone;
import static dev.handover.replication.protocol.internal.CoreBench.leaderOfTwo;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a leader without another copy does after its process has stood still (R25): events in, effects out. */
class LongPauseTest {
    private static final ProtocolOptions LEASED =
            ProtocolOptions.defaults().withLeases(new LeaseOptions(1000 * CoreBench.MILLIS, 0.25, false));

    private static long commandOnDisk(CoreBench bench) {
        bench.propose("command");
        bench.persist();
        return bench.core.status().lastIndex();
    }

    private static void answer(CoreBench bench) {
        bench.step(new Event.ConfigurationRead(stored(bench.core.status().configuration())));
    }

    @Test
    void shouldCommitNothingBeforeTheStoreHasConfirmedTheConfiguration() { // R25
        CoreBench bench = leaderAlone(ProtocolOptions.defaults());
        long before = bench.core.status().commitIndex();
        bench.forget();
        bench.step(new Event.StoodStill());
        assertThat(bench.all(Effect.ReadConfiguration.class)).hasSize(1);
        long written = commandOnDisk(bench);
        bench.tick(100);
        assertThat(bench.core.status().commitIndex()).isEqualTo(before);
        answer(bench);
        assertThat(bench.core.status().commitIndex()).isEqualTo(written);
    }

    @Test
    void shouldNotTakeAnAnswerFromBeforeThePause() { // R25
        CoreBench bench = leaderAlone(ProtocolOptions.defaults());
        bench.step(new Event.StoodStill());
        bench.step(new Event.StoodStill()); // the first question may have been answered before the second pause
        long written = commandOnDisk(bench);
        answer(bench);
        assertThat(bench.core.status().commitIndex()).isLessThan(written);
        answer(bench);
        assertThat(bench.core.status().commitIndex()).isEqualTo(written);
    }

    @Test
    void shouldAskAgainWhileTheStoreDoesNotAnswer() { // R25
        CoreBench bench = leaderAlone(ProtocolOptions.defaults());
        bench.step(new Event.StoodStill());
        bench.step(new Event.ConfigurationUnavailable());
        long written = commandOnDisk(bench);
        assertThat(bench.core.status().commitIndex()).isLessThan(written);
        bench.forget();
        bench.tick(5_000);
        assertThat(bench.all(Effect.ReadConfiguration.class)).hasSize(1);
        answer(bench);
        assertThat(bench.core.status().commitIndex()).isEqualTo(written);
    }

    @Test
    void shouldAnswerNoReadBefore() { // R16, R25
        CoreBench bench = leaderAlone(LEASED);
        bench.step(new Event.StoodStill());
        bench.forget();
        bench.step(new Event.Read(List.of(1L)));
        bench.step(new Event.ReadLeased(List.of(2L)));
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        assertThat(bench.all(Effect.ReadLeased.class)).isEmpty();
        answer(bench);
        assertThat(bench.all(Effect.ReadReady.class))
                .extracting(Effect.ReadReady::readId)
                .containsExactly(1L, 2L);
    }

    @Test
    void shouldStopItselfWhenTheGroupWasRestoredMeanwhile() { // R25
        CoreBench bench = leaderAlone(ProtocolOptions.defaults());
        long before = bench.core.status().commitIndex();
        bench.step(new Event.StoodStill());
        commandOnDisk(bench);
        bench.step(new Event.ConfigurationRead(stored(new Configuration(
                new UUID(5, 5),
                9,
                CoreBench.B,
                List.of(CoreBench.B),
                1,
                1,
                new UUID(9, 9),
                "restored",
                0,
                List.of(),
                0))));
        assertThat(bench.last(Effect.Faulted.class).reason()).contains("history was replaced");
        assertThat(bench.core.status().commitIndex()).isEqualTo(before);
    }

    /** The follower would refuse a leader whose time is over. */
    @Test
    void shouldNotNeedTheStoreWhileAnotherReplicaIsInSync() { // R14, R25
        CoreBench bench = leaderOfTwo(ProtocolOptions.defaults());
        bench.step(new Event.StoodStill());
        long written = commandOnDisk(bench);
        bench.acknowledge(CoreBench.B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(written);
        assertThat(bench.self).isEqualTo(A);
    }
}

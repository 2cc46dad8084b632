package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** R5: a leader brings the {@code minInSync} of an existing group up to its setting. */
class MinInSyncTest {
    /** Returns B after it has taken the group over from A, and has made the changes that it wants. */
    private static CoreBench leader(int setting, Configuration stored) {
        CoreBench bench = new CoreBench(
                B,
                new RecoveredReplica(CoreBench.LINEAGE, 1, 2, 3, List.of(new RecoveredReplica.EpochStart(1, 1)), 0),
                ProtocolOptions.defaults().withMinInSync(setting));
        bench.boot(CoreBench.stored(stored));
        bench.connect(C);
        bench.step(new Event.PeerRefused(A.node()));
        int granted = 0;
        for (int i = 0; i < 5; i++) {
            if (bench.all(Effect.CompareAndSet.class).size() > granted) {
                granted++;
                bench.grantCas();
            }
            bench.persist();
            if (stored.isInSync(C)) {
                bench.acknowledge(C);
            }
            bench.tick(1);
        }
        return bench;
    }

    private static Configuration of(int minInSync, ReplicaId... inSync) {
        return CoreBench.configuration(1, A, inSync).withMinInSync(minInSync);
    }

    @Test
    void shouldRaiseIt() {
        CoreBench bench = leader(2, of(1, A, B, C));
        assertThat(bench.core.status().configuration().minInSync()).isEqualTo(2);
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void shouldRaiseItOnALeaderThatIsAlone() {
        assertThat(leader(2, of(1, A, B)).core.status().configuration().minInSync())
                .isEqualTo(2);
    }

    @Test
    void shouldNeverLowerIt() {
        CoreBench bench = leader(1, of(2, A, B, C));
        assertThat(bench.core.status().configuration().minInSync()).isEqualTo(2);
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
    }
}

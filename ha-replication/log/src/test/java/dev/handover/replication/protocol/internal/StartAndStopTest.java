package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.leaderOfTwo;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When a replica refuses to start, and how it ends (R12, R15). */
class StartAndStopTest {
    private static final ProtocolOptions OPTIONS = ProtocolOptions.defaults();

    @Test
    void shouldRefuseToStartOnDataThatTheStoreDoesNotKnow() { // R12
        CoreBench bench = new CoreBench(A, recovered(LINEAGE, 3, 5), OPTIONS);
        bench.boot(null);
        assertThat(bench.last(Effect.Faulted.class).reason()).contains("knows no such group", LINEAGE.toString());
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldRefuseToStartOnAnotherLineageAnOlderStoreOrARolledBackVolume() { // R12
        CoreBench lineage = new CoreBench(A, recovered(new UUID(1, 1), 3, 5), OPTIONS);
        lineage.boot(stored(configuration(3, A, A)));
        assertThat(lineage.last(Effect.Faulted.class).reason()).contains("lineage");

        CoreBench store = new CoreBench(A, recovered(LINEAGE, 9, 5), OPTIONS);
        store.boot(stored(configuration(3, A, A)));
        assertThat(store.last(Effect.Faulted.class).reason()).contains("epoch 3", "epoch 9");

        CoreBench volume = new CoreBench(A, recovered(LINEAGE, 3, 5), OPTIONS);
        volume.step(new Event.BootRecorded(2));
        assertThat(volume.last(Effect.Faulted.class).reason()).contains("rolled back or copied", "start 2");

        CoreBench again = new CoreBench(A, recovered(LINEAGE, 3, 5), OPTIONS);
        again.step(new Event.BootRecorded(ConfigurationStore.CONDEMNED));
        assertThat(again.last(Effect.Faulted.class).reason()).contains("rolled back or copied", "earlier start");
    }

    @Test
    void shouldNotLeadWithAnEmptyDiskBesideAnExistingGroup() { // R12
        CoreBench bench = new CoreBench(new ReplicaId(A.node(), new UUID(8, 8)), RecoveredReplica.empty(), OPTIONS);
        bench.boot(stored(configuration(3, A, A)));
        for (int i = 0; i < 10; i++) {
            bench.tick(200);
        }
        assertThat(bench.core.status().role()).isEqualTo(Role.LEARNER);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldStopForGoodAtTheFirstDiskFailure() { // R15
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.forget();
        bench.step(new Event.DiskFailed("Input/output error"));
        assertThat(bench.core.status().role()).isEqualTo(Role.FAULTED);
        assertThat(bench.last(Effect.Faulted.class).reason()).contains("Input/output error", "restart");
        assertThat(bench.sent(Message.Goodbye.class))
                .as("the others take over at once")
                .hasSize(1);
        bench.forget();
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), 0));
        bench.tick(100);
        assertThat(bench.all(Effect.class)).isEmpty();
    }

    @Test
    void shouldSayGoodbyeOnlyAfterEverythingIsCommitted() {
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.forget();
        bench.step(new Event.Stop());
        assertThat(bench.sent(Message.Goodbye.class)).isEmpty();
        bench.persist();
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), 0));
        bench.step(new Event.Applied(bench.core.status().lastIndex()));
        assertThat(bench.sent(Message.Goodbye.class)).hasSize(1);
        assertThat(bench.all(Effect.Stopped.class)).hasSize(1);
    }

    private static RecoveredReplica recovered(UUID lineage, long highestEpoch, long lastIndex) {
        return new RecoveredReplica(
                lineage, highestEpoch, 2, lastIndex, List.of(new RecoveredReplica.EpochStart(1, 1)), 0);
    }
}

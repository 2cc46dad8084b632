package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.replica;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import dev.handover.replication.protocol.internal.SpareSetting.Wish;
import java.util.ArrayList;
import java.util.List;

/** Creates cores of groups with a spare member (R26 to R28). A log is given by the epochs of its entries. */
final class SpareBench {
    static final ReplicaId D = replica("d");
    static final ReplicaId E = replica("e");
    /** A leads epoch 5 of each of these groups. */
    static final Configuration THREE = spared(5, A, A, B, C);

    static final Configuration FOUR = spared(5, A, A, B, C, D);
    static final Configuration FIVE = spared(5, A, A, B, C, D, E);

    private SpareBench() {}

    static Configuration spared(long epoch, ReplicaId leader, ReplicaId... inSync) {
        return configuration(epoch, leader, inSync).withSpare(1);
    }

    /** Returns a restarted member that is connected to all others, and uses the group's leases. */
    static CoreBench member(ReplicaId self, Configuration configuration, long... log) {
        List<EpochStart> starts = new ArrayList<>();
        for (int i = 0; i < log.length; i++) {
            if (i == 0 || log[i] != log[i - 1]) {
                starts.add(new EpochStart(i + 1L, log[i]));
            }
        }
        ProtocolOptions options = configuration.leaseNanos() == 0
                ? ProtocolOptions.defaults()
                : ProtocolOptions.defaults().withLeases(new LeaseOptions(configuration.leaseNanos(), 0.1, false));
        return member(
                self,
                configuration,
                new RecoveredReplica(LINEAGE, configuration.epoch(), 2, log.length, starts, 0),
                options);
    }

    static CoreBench member(
            ReplicaId self, Configuration configuration, RecoveredReplica recovered, ProtocolOptions options) {
        CoreBench bench = new CoreBench(self, recovered, options);
        new CoreSettings(bench.core).spare().set(Wish.ALWAYS);
        bench.boot(stored(configuration));
        configuration.inSync().stream().filter(other -> !other.equals(self)).forEach(bench::connect);
        return bench;
    }

    /** Returns B, which has replaced the dead A in epoch 6 and has no promise yet. */
    static CoreBench elected(Configuration configuration, long... log) {
        return elected(member(B, configuration, log));
    }

    static CoreBench elected(CoreBench follower) {
        lose(follower, A);
        follower.grantCas();
        follower.persist();
        return follower;
    }

    /** Returns A, which serves in epoch 6. All members hold its log, which ends with its barrier at index 2. */
    static CoreBench leader(Configuration configuration) {
        return leader(member(A, configuration, 1));
    }

    static CoreBench leader(CoreBench restarted) {
        Configuration configuration = restarted.grantCas();
        restarted.receive(B, promise(6, 1, 1));
        restarted.persist();
        restarted.tick(configuration.leaseNanos() / MILLIS);
        configuration.inSync().stream().filter(other -> !other.equals(A)).forEach(restarted::acknowledge);
        assertThat(restarted.core.status().commitIndex()).isEqualTo(2);
        restarted.forget();
        return restarted;
    }

    /** The process of that replica ends. */
    static void lose(CoreBench bench, ReplicaId other) {
        bench.step(new Event.PeerDisconnected(other.node()));
        bench.step(new Event.PeerRefused(other.node()));
    }

    static void acknowledge(CoreBench leader, ReplicaId from, long index) {
        leader.receive(from, new Message.Ack(leader.core.status().epoch(), index, 0));
    }

    /** The leader appends a command, which its disk and these replicas then hold. */
    static void commit(CoreBench leader, ReplicaId... holders) {
        leader.propose("k");
        leader.persist();
        for (ReplicaId holder : holders) {
            leader.acknowledge(holder);
        }
    }

    /** Returns a promise without entries and grants. */
    static Message.Promise promise(long epoch, long lastIndex, long lastEpoch) {
        return new Message.Promise(epoch, lastIndex, lastEpoch, 0, lastIndex, lastEpoch, List.of());
    }

    static List<Configuration> proposals(CoreBench bench) {
        return bench.all(Effect.CompareAndSet.class).stream()
                .map(Effect.CompareAndSet::next)
                .toList();
    }
}

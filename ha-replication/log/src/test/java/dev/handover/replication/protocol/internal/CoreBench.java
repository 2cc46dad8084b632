package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** One core under test: events go in by hand, effects are kept until a test looks at them. */
final class CoreBench {
    static final UUID LINEAGE = new UUID(7, 7);
    static final ReplicaId A = replica("a");
    static final ReplicaId B = replica("b");
    static final ReplicaId C = replica("c");
    static final long MILLIS = 1_000_000;

    final ReplicaProtocol core;
    final ReplicaId self;
    private final List<Effect> effects = new ArrayList<>();
    private long nowNanos;
    private long lastWriteId;
    private long nextId;

    CoreBench(ReplicaId self, RecoveredReplica recovered, ProtocolOptions options) {
        this(self, recovered, options, ReplicaSetup.plain());
    }

    CoreBench(ReplicaId self, RecoveredReplica recovered, ProtocolOptions options, ReplicaSetup setup) {
        this.self = self;
        core = new ReplicaProtocol(options, setup, self, recovered, () -> new UUID(self.hashCode(), ++nextId));
        tick(0);
        step(new Event.Start());
    }

    /** A replica that has an empty disk and finds no configuration: it makes the group and leads it alone. */
    static CoreBench leaderAlone(ProtocolOptions options) {
        CoreBench bench = new CoreBench(A, RecoveredReplica.empty(), options);
        bench.boot(null);
        bench.grantCas();
        bench.persist();
        return bench;
    }

    /** A leads, and B is in sync; everything is committed and applied. */
    static CoreBench leaderOfTwo(ProtocolOptions options) {
        CoreBench bench = leaderAlone(options);
        bench.admit(B);
        bench.step(new Event.Applied(bench.core.status().commitIndex()));
        return bench;
    }

    /** B of {A, B}, whose leader A is gone; the proposal is on its way. */
    static CoreBench suspecting() {
        CoreBench bench = member(B, configuration(1, A, A, B), 3);
        bench.step(new Event.PeerRefused(A.node()));
        return bench;
    }

    /** A leads epoch 2 with B and C in sync, everything up to 1 is committed. */
    static CoreBench leaderOfThree(ProtocolOptions options) {
        CoreBench bench = leaderAlone(options);
        bench.connect(B);
        bench.connect(C);
        bench.receive(B, new Message.Join(1, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, false));
        bench.receive(B, new Message.Ack(1, 1, 0));
        bench.grantCas();
        bench.persist();
        bench.receive(B, new Message.Ack(2, 1, 0));
        bench.receive(C, new Message.Join(2, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, false));
        bench.receive(C, new Message.Ack(2, 1, 0));
        bench.grantCas();
        bench.persist();
        bench.receive(B, new Message.Ack(3, 1, 0));
        bench.receive(C, new Message.Ack(3, 1, 0));
        assertThat(bench.core.status().configuration().inSync()).containsExactly(A, B, C);
        bench.forget();
        return bench;
    }

    /** A restarted member of an in-sync set whose log holds the epoch's first {@code lastIndex} entries. */
    static CoreBench member(ReplicaId self, Configuration configuration, long lastIndex) {
        CoreBench bench = new CoreBench(
                self,
                new RecoveredReplica(
                        LINEAGE,
                        configuration.epoch(),
                        2,
                        lastIndex,
                        lastIndex == 0 ? List.of() : List.of(new RecoveredReplica.EpochStart(1, 1)),
                        0),
                ProtocolOptions.defaults());
        bench.boot(stored(configuration));
        return bench;
    }

    static ReplicaId replica(String node) {
        return new ReplicaId(NodeId.of(node), new UUID(node.charAt(0), 1));
    }

    static Configuration configuration(long epoch, ReplicaId leader, ReplicaId... inSync) {
        return new Configuration(
                LINEAGE, epoch, leader, List.of(inSync), 1, 1, new UUID(9, epoch), "test", 0, List.of(), 0);
    }

    static VersionedConfiguration stored(Configuration configuration) {
        return new VersionedConfiguration(configuration, (int) configuration.epoch());
    }

    void boot(VersionedConfiguration configuration) {
        step(new Event.BootRecorded(0));
        step(new Event.ConfigurationRead(configuration));
    }

    void step(Event event) {
        effects.addAll(core.step(event));
    }

    void tick(long millis) {
        nowNanos += millis * MILLIS;
        step(new Event.Tick(nowNanos, 1000 + nowNanos / MILLIS));
    }

    void receive(ReplicaId from, Message.OfCore message) {
        step(new Event.Received(from, message));
    }

    void connect(ReplicaId peer) {
        step(new Event.PeerConnected(peer.node()));
    }

    /** A learner with an empty log connects, and has the leader's log up to that index a moment later. */
    void join(ReplicaId learner, long durableIndex) {
        connect(learner);
        receive(learner, new Message.Join(0, new UUID(0, 0), 0, 0, FeatureLevels.NEWEST, false));
        receive(learner, new Message.Ack(core.status().epoch(), durableIndex, 0));
    }

    /** A replica joins this leader and gets into the in-sync set. */
    void admit(ReplicaId learner) {
        join(learner, core.status().lastIndex());
        acknowledge(learner);
        grantCas();
        persist();
        acknowledge(learner);
    }

    /** A replica has all that this leader has. */
    void acknowledge(ReplicaId from) {
        receive(from, new Message.Ack(core.status().epoch(), core.status().lastIndex(), 0));
    }

    /** The disk has done everything that was asked for so far. */
    void persist() {
        for (Effect.Write write : all(Effect.Write.class)) {
            lastWriteId = Math.max(lastWriteId, write.writeId());
        }
        step(new Event.Persisted(lastWriteId));
    }

    /** The store accepts the newest proposal. */
    Configuration grantCas() {
        Effect.CompareAndSet cas = last(Effect.CompareAndSet.class);
        step(new Event.CasCompleted(cas.next().nonce(), new CasOutcome.Applied(stored(cas.next()))));
        return cas.next();
    }

    void propose(String... commands) {
        step(new Event.Propose(Stream.of(commands)
                .map(c ->
                        new Proposal(c.hashCode(), LogEntry.Kind.COMMAND, 0, 0, 0, c.getBytes(StandardCharsets.UTF_8)))
                .toList()));
    }

    /** All since the last time they were forgotten, in their order. */
    List<Effect> effects() {
        return List.copyOf(effects);
    }

    <T extends Effect> List<T> all(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    <T extends Effect> T last(Class<T> type) {
        List<T> all = all(type);
        if (all.isEmpty()) {
            throw new AssertionError("no " + type.getSimpleName() + " among " + effects);
        }
        return all.get(all.size() - 1);
    }

    <T extends Message> List<T> sent(Class<T> type) {
        return all(Effect.Send.class).stream()
                .map(Effect.Send::message)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** Forgets the effects so far; the disk keeps its count. */
    void forget() {
        for (Effect.Write write : all(Effect.Write.class)) {
            lastWriteId = Math.max(lastWriteId, write.writeId());
        }
        effects.clear();
    }

    static Message.Append append(long epoch, long prevIndex, long prevEpoch, long commit, LogEntry... entries) {
        return new Message.Append(epoch, prevIndex, prevEpoch, List.of(entries), commit, 0);
    }

    static LogEntry entry(long index, long epoch) {
        return new LogEntry(index, epoch, 1, LogEntry.Kind.COMMAND, 0, 0, 0, new byte[] {(byte) index});
    }
}

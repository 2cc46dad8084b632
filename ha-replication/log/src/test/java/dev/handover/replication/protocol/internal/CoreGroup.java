package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.entry;
import static dev.handover.replication.protocol.internal.CoreBench.replica;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static dev.handover.replication.protocol.internal.SpareBench.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;

/**
 * Several real cores whose disks, store and network complete everything at once. For tests that try all cases of one
 * situation. A read of the log returns one entry, so that copies take many steps.
 */
final class CoreGroup {
    /** A message between two cores. */
    record Sent(ReplicaId from, ReplicaId to, Message.OfCore message) {}

    /** All messages that were delivered. */
    final List<Sent> delivered = new ArrayList<>();

    private final Map<ReplicaId, CoreBench> cores = new TreeMap<>();
    private final Map<ReplicaId, List<Long>> logs = new TreeMap<>();
    private Configuration stored;
    private BiPredicate<ReplicaId, ReplicaId> network = (from, to) -> true;
    private Set<ReplicaId> withoutStore = Set.of();

    CoreGroup(Configuration configuration) {
        stored = configuration;
    }

    /** Starts a member with this log, given by the epochs of its entries. */
    void start(ReplicaId id, long... log) {
        cores.put(id, member(id, stored, log));
        logs.put(id, new ArrayList<>(LongStream.of(log).boxed().toList()));
    }

    void restart(ReplicaId id) {
        start(id, log(id).stream().mapToLong(Long::longValue).toArray());
    }

    CoreBench get(ReplicaId id) {
        return cores.get(id);
    }

    List<Long> log(ReplicaId id) {
        return logs.get(id);
    }

    Configuration newest() {
        return stored;
    }

    /** From now on, only messages between these senders and receivers arrive. */
    void carry(BiPredicate<ReplicaId, ReplicaId> links) {
        network = links;
    }

    /** From now on, the store does not answer these replicas. */
    void cutFromStore(Set<ReplicaId> ids) {
        withoutStore = ids;
    }

    void tick(long millis) {
        cores.values().forEach(bench -> bench.tick(millis));
        settle();
    }

    void settle() {
        for (int rounds = 0; round(); rounds++) {
            assertThat(rounds).as("rounds without an end").isLessThan(1000);
        }
    }

    /** Executes the effects that each core has requested so far. Returns whether there were any. */
    boolean round() {
        boolean any = false;
        for (CoreBench bench : cores.values()) {
            List<Effect> effects = bench.effects();
            bench.forget();
            if (effects.stream().anyMatch(Effect.Write.class::isInstance)) {
                bench.persist();
            }
            effects.forEach(effect -> execute(bench, effect));
            any |= !effects.isEmpty();
        }
        return any;
    }

    private void execute(CoreBench bench, Effect effect) {
        List<Long> log = log(bench.self);
        boolean hasStore = !withoutStore.contains(bench.self);
        assertThat(effect).isNotInstanceOf(Effect.Faulted.class);
        if (effect instanceof Effect.Send send) {
            ReplicaId to = replica(send.to().value());
            if (cores.containsKey(to) && network.test(bench.self, to)) {
                delivered.add(new Sent(bench.self, to, send.message()));
                get(to).receive(bench.self, send.message());
            }
        } else if (effect instanceof Effect.WriteEntries write) {
            write.entries().forEach(written -> log.add(written.epoch()));
        } else if (effect instanceof Effect.TruncateLog cut) {
            log.subList((int) cut.fromIndex() - 1, log.size()).clear();
        } else if (effect instanceof Effect.Fetch fetch) {
            long index = fetch.fromIndex();
            bench.step(new Event.Fetched(fetch.fetchId(), List.of(entry(index, log.get((int) index - 1)))));
        } else if (effect instanceof Effect.ReadConfiguration && hasStore) {
            bench.step(new Event.ConfigurationRead(stored(stored)));
        } else if (effect instanceof Effect.CompareAndSet cas && hasStore) {
            boolean fits = cas.expectedVersion() == stored.epoch();
            stored = fits ? cas.next() : stored;
            bench.step(new Event.CasCompleted(
                    cas.next().nonce(),
                    fits ? new CasOutcome.Applied(stored(stored)) : new CasOutcome.Conflict(stored(stored))));
        }
    }
}

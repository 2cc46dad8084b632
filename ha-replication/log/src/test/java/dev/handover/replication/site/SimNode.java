package dev.handover.replication.site;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.Effect;
import dev.handover.replication.protocol.Event;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.protocol.Message;
import dev.handover.replication.protocol.Proposal;
import dev.handover.replication.protocol.ProtocolOptions;
import dev.handover.replication.protocol.RecoveredReplica;
import dev.handover.replication.protocol.RecoveredReplica.EpochStart;
import dev.handover.replication.protocol.ReplicaProtocol;
import dev.handover.replication.protocol.SnapshotPosition;
import dev.handover.replication.protocol.SpareSetting;
import dev.handover.replication.storage.SnapshotInfo;
import dev.handover.replication.storage.SnapshotSource;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** One simulated node: a real core and a real link, on a disk that loses what is not synced. It takes no snapshots. */
final class SimNode implements SiteHost, Excerpts.Files {
    final NodeId id;
    final SimSite site;
    /** The durable log. */
    final List<LogEntry> log = new ArrayList<>();

    ReplicaProtocol core;
    SiteLink link;
    ReplicaId self;
    String fault;

    private final SiteWorld world;
    private final Deque<Effect> effects = new ArrayDeque<>();
    private final Set<Long> awaited = new HashSet<>();
    private final Map<Long, CompletableFuture<Long>> reads = new HashMap<>();
    private UUID lineage;
    private long highestEpoch;
    private long boots;
    private int process;
    private long applied;
    private long diskFreeMillis;

    SimNode(SiteWorld world, SimSite site, NodeId id) {
        this.world = world;
        this.site = site;
        this.id = id;
        self = new ReplicaId(id, newId());
    }

    boolean runs() {
        return core != null;
    }

    void start() {
        if (lineage != null && !lineage.equals(site.stored.configuration().lineage())) {
            world.left(log);
            log.clear();
            lineage = null;
            highestEpoch = 0;
            self = new ReplicaId(id, newId());
        }
        List<EpochStart> epochs = new ArrayList<>();
        for (LogEntry entry : log) {
            if (epochs.isEmpty() || epochs.get(epochs.size() - 1).epoch() != entry.epoch()) {
                epochs.add(new EpochStart(entry.index(), entry.epoch()));
            }
        }
        long timestamp = log.isEmpty() ? 0 : log.get(log.size() - 1).timestamp();
        RecoveredReplica recovered = new RecoveredReplica(
                lineage, highestEpoch, ++boots, 1, log.size(), epochs, timestamp, SnapshotPosition.NONE);
        core = new ReplicaProtocol(ProtocolOptions.defaults(), self, recovered, this::newId);
        core.spare().set(world.hasSpare ? SpareSetting.Wish.ALWAYS : SpareSetting.Wish.NEVER);
        List<NodeId> others =
                world.other(site).nodes.stream().map(node -> node.id).toList();
        link = new SiteLink(this, core, self, ProtocolOptions.defaults(), others, site.second);
        step(new Event.Tick(nanos(), wallMillis()));
        step(new Event.Start());
        world.reconnect();
        tick();
    }

    void crash() {
        core = null;
        link = null;
        fault = null;
        process++;
        applied = 0;
        effects.clear();
        awaited.clear();
        reads.clear();
        world.reconnect();
    }

    private void tick() {
        step(new Event.Tick(nanos(), wallMillis()));
        if (fault == null) {
            link.tick();
        }
        later(SiteWorld.TICK_MILLIS, this::tick);
    }

    /** Runs a task in this process, and then the effects that it has caused. */
    void later(long millis, Runnable task) {
        int now = process;
        if (runs()) {
            world.after(millis, () -> {
                if (process == now) {
                    task.run();
                    while (!effects.isEmpty()) {
                        execute(effects.poll());
                    }
                }
            });
        }
    }

    private <T> CompletableFuture<T> here(CompletableFuture<T> answer) {
        CompletableFuture<T> result = new CompletableFuture<>();
        int now = process;
        answer.whenComplete((value, failure) -> {
            if (process == now) {
                later(0, () -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        });
        return result;
    }

    // ---- callers

    void write(long command) {
        if (core.role() == Role.LEADER
                && link.gate() != SiteLink.Gate.DRAINING
                && world.obeys(link.gate() == SiteLink.Gate.OPEN)) {
            awaited.add(command);
            byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(command).array();
            step(new Event.Propose(List.of(new Proposal(command, LogEntry.Kind.COMMAND, 1, command, 0, payload))));
        }
    }

    /** Completes with the read index of a linearizable read, or never. */
    CompletableFuture<Long> readIndex() {
        CompletableFuture<Long> index = new CompletableFuture<>();
        if (world.obeys(link.gate() != SiteLink.Gate.SEALED)) {
            long readId = world.random.nextLong();
            reads.put(readId, index);
            step(new Event.Read(List.of(readId)));
        }
        return index;
    }

    void received(ReplicaId from, Message.OfCore message) {
        boolean isSealed = message instanceof Message.ReadIndexRequest && link.gate() == SiteLink.Gate.SEALED;
        if (link.admits(message) && world.obeys(!isSealed)) {
            step(new Event.Received(from, message));
        }
    }

    // ---- the shell

    private void execute(Effect effect) {
        if (effect instanceof Effect.Send send) {
            if (send.to().equals(NodeId.OTHER_SITE)) {
                link.sentToLeader(send.message());
            } else {
                sendToMate(send.to(), send.message());
            }
        } else if (effect instanceof Effect.Write || effect instanceof Effect.Fetch) {
            diskFreeMillis = Math.max(diskFreeMillis, world.now) + (world.random.nextInt(200) == 0 ? 40 : 1);
            later(diskFreeMillis - world.now, () -> onDisk(effect));
        } else if (effect instanceof Effect.Apply apply) {
            for (LogEntry entry : apply.entries()) {
                applied = entry.index();
                if (entry.kind() == LogEntry.Kind.COMMAND && awaited.remove(entry.sequence())) {
                    world.acknowledged(entry);
                }
            }
            step(new Event.Applied(applied));
        } else if (effect instanceof Effect.ReadReady ready) {
            reads.remove(ready.readId()).complete(ready.index());
        } else if (effect instanceof Effect.ReadFailed failed) {
            reads.remove(failed.readId());
        } else if (effect instanceof Effect.Faulted faulted) {
            fault = faulted.reason();
            world.faulted(this);
        } else {
            askStore(effect);
        }
    }

    private void askStore(Effect effect) {
        if (effect instanceof Effect.ReadConfiguration) {
            read().whenComplete((found, failure) -> step(
                    found == null
                            ? new Event.ConfigurationUnavailable()
                            : new Event.ConfigurationRead(found.orElse(null))));
        } else if (effect instanceof Effect.CompareAndSet cas) {
            compareAndSet(cas.expectedVersion(), cas.next())
                    .thenAccept(
                            outcome -> step(new Event.CasCompleted(cas.next().nonce(), outcome)));
        } else if (effect instanceof Effect.RecordBoot) {
            here(site.request(() -> 0L))
                    .whenComplete((before, failure) ->
                            step(before == null ? new Event.BootUnavailable() : new Event.BootRecorded(before)));
        }
    }

    private void onDisk(Effect effect) {
        if (effect instanceof Effect.Fetch fetch) {
            step(new Event.Fetched(fetch.fetchId(), between(fetch.fromIndex(), fetch.toIndex(), 100)));
        } else if (effect instanceof Effect.WriteEntries write) {
            write.entries().forEach(world::written);
            log.addAll(write.entries());
            step(new Event.Persisted(write.writeId()));
        } else if (effect instanceof Effect.TruncateLog truncate) {
            log.subList((int) truncate.fromIndex() - 1, log.size()).clear();
            step(new Event.Persisted(truncate.writeId()));
        } else if (effect instanceof Effect.WriteState state) {
            lineage = state.lineage();
            highestEpoch = state.highestEpoch();
            step(new Event.Persisted(state.writeId()));
        }
    }

    private List<LogEntry> between(long from, long to, int most) {
        return List.copyOf(log.subList((int) from - 1, (int) Math.min(Math.min(to, log.size()), from - 1 + most)));
    }

    // ---- what the link needs

    @Override
    public long nanos() {
        return world.now * 1_000_000;
    }

    @Override
    public long wallMillis() {
        return SiteWorld.FIRST_MILLIS + world.now;
    }

    @Override
    public UUID newId() {
        return new UUID(world.random.nextLong(), world.random.nextLong());
    }

    @Override
    public void step(Event event) {
        effects.addAll(core.step(event));
    }

    @Override
    public void install(Message message) {
        throw new AssertionError("no log is compacted here");
    }

    @Override
    public void send(NodeId to, SiteMessage message) {
        SiteMessage decoded = SiteCodec.decode(SiteCodec.encode(message));
        world.send(this, to, node -> node.link.received(id, decoded));
    }

    @Override
    public void sendToMate(NodeId to, Message message) {
        ReplicaId from = self;
        world.send(this, to, node -> node.received(from, (Message.OfCore) message));
    }

    @Override
    public List<NodeId> mates() {
        return site.nodes.stream()
                .filter(node -> world.isConnected(this, node))
                .map(node -> node.id)
                .toList();
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    @Override
    public boolean storeAnswers() {
        return true; // an outage is not noticed before it matters
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read() {
        return here(site.read());
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(int expectedVersion, Configuration next) {
        return here(site.compareAndSet(expectedVersion, next));
    }

    @Override
    public CompletableFuture<String> record(String prefix) {
        return here(site.request(() -> site.records.getOrDefault(prefix, "")));
    }

    @Override
    public CompletableFuture<?> record(String prefix, String content) {
        return here(site.request(() -> site.records.put(prefix, content)));
    }

    @Override
    public List<String> skipped() {
        return List.of();
    }

    @Override
    public CompletableFuture<?> confirm() {
        return here(readIndex());
    }

    @Override
    public CompletableFuture<SiteMessage> excerpt(NodeId asker, SiteMessage question, Report report) {
        return here(
                CompletableFuture.completedFuture(new Excerpts(this, 40).answer(asker, question, report, List.of())));
    }

    @Override
    public void note(boolean isProblem, String text) {
        world.trace(id + ": " + text);
    }

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public List<LogEntry> read(long fromIndex, int maxEntries) {
        return between(fromIndex, core.commitIndex(), maxEntries);
    }

    @Override
    public List<SnapshotInfo> snapshots() {
        return List.of();
    }

    @Override
    public SnapshotSource open(SnapshotInfo snapshot) {
        throw new AssertionError("there is no snapshot");
    }
}

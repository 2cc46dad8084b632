package dev.handover.replication.site.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.CoreSettings;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.ReplicaProtocol;
import dev.handover.replication.protocol.internal.SpareSetting;
import dev.handover.replication.protocol.internal.TestOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** One simulated node: a real core and a real link, on a disk that loses what is not synced. */
final class SimNode implements SiteHost {
    private static final ProtocolOptions OPTIONS =
            TestOptions.withSnapshotMarginEntries(ProtocolOptions.defaults(), 10);

    final NodeId id;
    final SimSite site;

    SimDisk disk = new SimDisk();
    SimState state;
    SimSnapshots snapshots;
    ReplicaProtocol core;
    SiteLink link;
    ReplicaId self;
    String fault;

    private final SiteWorld world;
    private final Deque<Effect> effects = new ArrayDeque<>();
    private final Set<Long> awaited = new HashSet<>();
    private final Map<Long, CompletableFuture<Long>> reads = new HashMap<>();
    private Excerpts excerpts;
    private long boots;
    private int process;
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
        if (disk.lineage != null
                && !disk.lineage.equals(site.stored.configuration().lineage())) {
            setDiskAside();
        }
        RecoveredReplica recovered = disk.recover(++boots);
        state = world.empty.at(recovered.snapshot());
        snapshots = new SimSnapshots(world, this);
        excerpts = new Excerpts(snapshots, 40);
        core = new ReplicaProtocol(OPTIONS, self, recovered, this::newId);
        new CoreSettings(core).spare().set(world.hasSpare ? SpareSetting.Wish.ALWAYS : SpareSetting.Wish.NEVER);
        List<NodeId> others =
                world.other(site).nodes.stream().map(node -> node.id).toList();
        link = new SiteLink(this, core, self, OPTIONS, others, site.second);
        step(new Event.Tick(nanos(), wallMillis()));
        step(new Event.Start());
        world.reconnect();
        tick();
    }

    void setDiskAside() {
        world.left(disk);
        disk = new SimDisk();
        self = new ReplicaId(id, newId());
    }

    void crash() {
        if (runs() && snapshots.isCopying()) {
            world.count("copies ended by a crash");
        }
        core = null;
        link = null;
        fault = null;
        process++;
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
        if (core.status().role() == Role.LEADER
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
            afterWrites(() -> onDisk(effect));
            if (effect instanceof Effect.InstallSnapshot install) {
                state = state.at(install.position());
                step(new Event.Applied(appliedIndex()));
            }
        } else if (effect instanceof Effect.SendSnapshot send) {
            snapshots.send(send.to());
        } else if (effect instanceof Effect.Apply apply) {
            for (LogEntry entry : apply.entries()) {
                state = state.apply(entry);
                if (entry.kind() == LogEntry.Kind.COMMAND && awaited.remove(entry.sequence())) {
                    world.acknowledged(entry);
                }
            }
            step(new Event.Applied(appliedIndex()));
            snapshots.applied(state);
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

    /** Runs a task when all earlier writes are durable. */
    void afterWrites(Runnable task) {
        diskFreeMillis = Math.max(diskFreeMillis, world.now) + (world.random.nextInt(200) == 0 ? 40 : 1);
        later(diskFreeMillis - world.now, task);
    }

    private void onDisk(Effect effect) {
        if (effect instanceof Effect.Fetch fetch) {
            step(new Event.Fetched(fetch.fetchId(), disk.read(fetch.fromIndex(), fetch.toIndex(), 100)));
        } else if (effect instanceof Effect.Write write) {
            if (write instanceof Effect.WriteEntries entries) {
                entries.entries().forEach(world::written);
            }
            if (write instanceof Effect.CompactLog compact) {
                disk.compact(keptFrom(compact.firstIndex()));
            } else {
                disk.write(write);
            }
            step(new Event.Persisted(write.writeId()));
        }
    }

    /** Keeps the log that the other site needs, within the limit of the backlog. */
    private long keptFrom(long wanted) {
        long needed = link.otherSite().values().stream()
                .filter(report -> report.copy() != null)
                .mapToLong(report -> report.copy().commitIndex())
                .min()
                .orElse(1);
        return site.leads() ? Math.min(wanted, Math.max(needed, wanted - world.backlogEntries())) : wanted;
    }

    /** Handles that the connection with a node of the other site was made or lost. */
    void connectionChanged(NodeId peer) {
        link.connectionChanged(peer);
        try {
            excerpts.release(peer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void received(NodeId from, SiteMessage message) {
        if (message instanceof SiteMessage.Snapshot) {
            snapshots.supplier = from;
        }
        link.received(from, message);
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
        snapshots.install(message);
    }

    @Override
    public void send(NodeId to, SiteMessage message) {
        SiteMessage decoded = SiteCodec.decode(SiteCodec.encode(message));
        world.send(this, to, node -> node.received(id, decoded));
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
        return state.last.index();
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
        CompletableFuture<SiteMessage> answer = new CompletableFuture<>();
        later(
                world.between(0, 3),
                () -> answer.complete(excerpts.answer(asker, question, report, List.of(), Integer.MAX_VALUE)));
        return answer;
    }

    @Override
    public void note(boolean isProblem, String text) {
        world.trace(id + ": " + text);
    }
}

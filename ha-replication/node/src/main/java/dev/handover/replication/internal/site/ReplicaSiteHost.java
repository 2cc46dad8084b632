package dev.handover.replication.internal.site;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.site.internal.Excerpts;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.SiteHost;
import dev.handover.replication.site.internal.SiteMessage;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Gives the link to the other site access to its replica and node. On the event loop, except where noted. */
public final class ReplicaSiteHost implements SiteHost {
    /** The replica of the link. */
    public interface Owner {
        /** Handles a message as if the replica {@code other-site} had sent it. */
        void fromOtherSite(Message message);

        /** Handles a message of a node of this site that had to wait. */
        void release(NodeId from, Message.Forward forward);

        long appliedIndex();

        /** Returns the state machine if it is one of the library. */
        @Nullable
        HostedStateMachine hosted();

        /** Confirms a read index. */
        CompletableFuture<?> confirm();

        /** Returns committed entries. Blocks, so not on the event loop. */
        List<LogEntry> readCommitted(long fromIndex, int maxBytes) throws IOException;
    }

    private static final Logger LOG = Loggers.of(ReplicaSiteHost.class);

    private final ReplicaContext replica;
    private final Owner owner;
    private final SitePeers peers;
    private final ConfigurationStore store;
    /** Used on the thread of {@code SitePeers.reader}. */
    private final Excerpts excerpts;

    private final Map<NodeId, AnswerSize> sizes = new HashMap<>();
    private volatile List<String> skipped = List.of();

    ReplicaSiteHost(
            ReplicaContext replica, Owner owner, SitePeers peers, ConfigurationStore store, int maxMessageBytes) {
        this.replica = replica;
        this.owner = owner;
        this.peers = peers;
        this.store = store;
        excerpts = new Excerpts(new OwnFiles(), Math.min(AnswerSize.MAX_BYTES, maxMessageBytes / 2));
    }

    private final class OwnFiles implements Excerpts.Files {
        @Override
        public long firstIndex() {
            return replica.store().firstIndex();
        }

        @Override
        public List<LogEntry> read(long fromIndex, int maxBytes) throws IOException {
            return owner.readCommitted(fromIndex, maxBytes);
        }

        @Override
        public List<SnapshotInfo> snapshots() {
            return replica.store().snapshots().list();
        }

        @Override
        public SnapshotSource open(SnapshotInfo snapshot) throws IOException {
            return replica.store().snapshots().open(snapshot);
        }
    }

    /** Begins a request, and completes the result in a later task of the event loop. */
    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((value, failure) -> replica.node().loop().run(() -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        LOG.debug("{} a request for the other site has failed", replica.label(), failure);
                        result.completeExceptionally(failure);
                    }
                    replica.touch();
                }));
        return result;
    }

    @Override
    public long nanos() {
        return replica.environment().nanoTime();
    }

    @Override
    public long wallMillis() {
        return replica.node().wallClockMillis();
    }

    @Override
    public UUID newId() {
        return replica.environment().randomUuid();
    }

    @Override
    public void step(Event event) {
        replica.step(event);
    }

    @Override
    public void install(Message message) {
        owner.fromOtherSite(message);
    }

    @Override
    public void send(NodeId to, SiteMessage message) {
        if (message instanceof SiteMessage.Entries || message instanceof SiteMessage.Chunk) {
            AnswerSize size = sizes.computeIfAbsent(to, node -> new AnswerSize());
            onReader(
                    () -> size.sent(peers.send(to, replica.group(), message), nanos())); // encoding would delay commits
        } else {
            peers.send(to, replica.group(), message);
        }
    }

    @Override
    public void sendToMate(NodeId to, Message message) {
        replica.send(to, message);
    }

    @Override
    public List<NodeId> mates() {
        return replica.node().members().stream()
                .filter(member -> member.logs().containsKey(replica.group()))
                .map(member -> member.node())
                .filter(replica.node().connected()::contains)
                .distinct()
                .toList();
    }

    @Override
    public long appliedIndex() {
        return owner.appliedIndex();
    }

    @Override
    public long room() {
        HostedStateMachine hosted = owner.hosted();
        return hosted == null ? Report.NO_LIMIT : hosted.room();
    }

    @Override
    public boolean storeAnswers() {
        return replica.storeProblem() == null;
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read() {
        return onLoop(() -> store.read(replica.group()));
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(int expectedVersion, Configuration next) {
        return onLoop(() -> store.compareAndSet(replica.group(), expectedVersion, next));
    }

    @Override
    public CompletableFuture<String> record(String prefix) {
        return onLoop(() -> store.records().read(prefix + ":" + replica.group()).thenApply(found -> found.map(
                        record -> new String(record.content(), StandardCharsets.US_ASCII))
                .orElse("")));
    }

    @Override
    public CompletableFuture<?> record(String prefix, String content) {
        String name = prefix + ":" + replica.group();
        return onLoop(() -> store.records()
                .read(name)
                .thenCompose(found -> store.records()
                        .compareAndSet(
                                name,
                                found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING),
                                content.getBytes(StandardCharsets.US_ASCII)))
                .thenApply(outcome -> {
                    if (!(outcome instanceof RecordOutcome.Applied)) {
                        throw new IllegalStateException("the record " + name + " was not stored: " + outcome);
                    }
                    return outcome;
                }));
    }

    /** Notes the entries that the replica skips. Any thread. */
    void skips(List<String> entries) {
        Configuration now = replica.standing().configuration();
        // Answers of the store may arrive out of order. Only the list of a following site gets shorter, and the link
        // stores that one again if it lacks an entry.
        if (entries.size() >= skipped.size() || now != null && now.followsOtherSite()) {
            skipped = List.copyOf(entries);
        }
    }

    @Override
    public List<String> skipped() {
        return skipped;
    }

    @Override
    public CompletableFuture<?> confirm() {
        return onLoop(owner::confirm);
    }

    @Override
    public CompletableFuture<SiteMessage> excerpt(NodeId asker, SiteMessage question, Report report) {
        int maxBytes = sizes.computeIfAbsent(asker, node -> new AnswerSize()).next(nanos());
        return onLoop(() -> CompletableFuture.supplyAsync(
                () -> excerpts.answer(asker, question, report, skipped, maxBytes), peers.reader()));
    }

    /** Closes the snapshot that a node was copying. Any thread. */
    void release(NodeId asker) {
        onReader(() -> {
            try {
                excerpts.release(asker);
            } catch (IOException e) {
                LOG.warn("{} closing a snapshot that was being copied failed", replica.label(), e);
            }
        });
    }

    private void onReader(Runnable task) {
        try {
            peers.reader().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("{} the node is closed", replica.label(), e);
        }
    }

    @Override
    public void note(boolean isProblem, String text) {
        if (isProblem) {
            LOG.warn("{} {}", replica.label(), text);
        } else {
            LOG.info("{} {}", replica.label(), text);
        }
    }
}

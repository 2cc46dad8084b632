package dev.handover.election.zookeeper;

import dev.handover.Registration;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Stores records as persistent znodes, on the session of the configuration store. */
final class ZooKeeperRecords implements RecordStore {
    private final ZooKeeperSession session;
    private final Paths paths;
    private final KnownRecords known;

    ZooKeeperRecords(ZooKeeperSession session, Paths paths) {
        this.session = session;
        this.paths = paths;
        known = new KnownRecords(session, paths.records());
        // The gate of a read writes the record back. After a failure, the next use or refresh does so.
        session.onRefresh(() -> known.doubted().forEach(path -> session.submit(reading(path))));
    }

    /** Returns a decoder that remembers each record, and adds the time at which it was stored. */
    private <T> Decoder<T> decoder(Function<VersionedRecord, T> result) {
        return new Decoder<>() {
            @Override
            public T decode(String path, byte @Nullable [] data, int version) {
                return result.apply(ZooKeeperRequests.record(path, data, version));
            }

            @Override
            public T decode(String path, byte @Nullable [] data, Stat stat) {
                byte[] content = data == null ? new byte[0] : data;
                known.seen(path, content, stat);
                return result.apply(new VersionedRecord(content, stat.getVersion(), stat.getMtime()));
            }

            @Override
            public void missing(String path) {
                known.forget(path);
            }
        };
    }

    private ZooKeeperOperation<Optional<VersionedRecord>> reading(String path) {
        return new ReadContent<>(session, path, decoder(record -> record)).behind(known.gate(path));
    }

    @Override
    public CompletableFuture<Optional<VersionedRecord>> read(String name) {
        String path = paths.record(RecordStore.checkName(name));
        return theirs(reading(path));
    }

    @Override
    public CompletableFuture<RecordOutcome> compareAndSet(String name, int expectedVersion, byte[] content) {
        RecordStore.checkProposal(name, expectedVersion, content);
        String path = paths.record(name);
        return theirs(new RecordCompareAndSet(session, known, path, expectedVersion, content.clone())
                .behind(known.gate(path)));
    }

    @Override
    public CompletableFuture<RecordOutcome> delete(String name, int expectedVersion) {
        RecordStore.checkDeletion(name, expectedVersion);
        String path = paths.record(name);
        return theirs(new DeleteRecord(session, known, path, expectedVersion).behind(known.gate(path)));
    }

    @Override
    public CompletableFuture<SortedSet<String>> names() {
        return theirs(new ListChildren(session, paths.records())).thenApply(TreeSet::new);
    }

    private <T> CompletableFuture<T> theirs(ZooKeeperOperation<T> operation) {
        return session.callbacks().handOver(session.submit(operation));
    }

    @Override
    public Registration watch(String name, Consumer<Optional<VersionedRecord>> listener) {
        String path = paths.record(RecordStore.checkName(name));
        return new ContentWatcher<>(
                session, path, decoder(Optional::of), Optional.empty(), listener, 0, known.gate(path));
    }
}

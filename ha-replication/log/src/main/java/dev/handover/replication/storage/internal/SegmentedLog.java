package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The log of one replica in a directory of its own. Segments are allocated in advance, each record has a checksum, and
 * one sync covers everything that waits.
 *
 * <p>{@link LogDirectory}, {@link LogIdentity}, {@link StateFile}, {@link Segment} and {@link RecordHeader} show the
 * parts of the format. {@code docs/internals/formats.md} describes the whole.
 *
 * <p><b>Opening</b> verifies everything. Data that was not synced may be torn, and this torn end is cut off. If data
 * that was synced is missing or wrong, the log is damaged. It is renamed to {@code damaged-n} in the same directory, an
 * empty log with a new identity takes its place, and {@link #damage()} says what was found and where.
 *
 * <p><b>Threads</b>: only one thread at a time may call {@link #append}, {@link #truncate}, {@link #saveState},
 * {@link #force} and {@link #close}. It must not be interrupted: an interrupt closes the log's files, after which the
 * log fails as after any disk error. Any thread may call {@link #read}, and interrupts do no harm there. While entries
 * are held back ({@link JournalPart}), only the thread that writes may read.
 */
public final class SegmentedLog implements LogStore, JournalPart {
    private static final Logger LOG = Loggers.of(SegmentedLog.class);
    private static final int MAX_PAYLOAD = 1 << 30;

    private final LogDirectory home;
    private final Path directory;
    private final Path log;
    private final Resources resources;
    private final DirectoryLock lock;
    private final Disk disk;
    private final LogIdentity identity;
    private final StateFile state;
    private final SegmentFiles files;
    private final SnapshotFiles snapshots;
    private final SegmentAllocator allocator;
    private final LogWriter writer;
    private final SparseIndex index;
    private final Epochs epochs;
    private final LogReader reader;
    private final RecoveredReplica recovered;
    private final LogPresence presence;
    private final LogPlace place;
    private final @Nullable String damage;
    private long lastIndex;
    private volatile @Nullable Throwable failure;
    private volatile boolean closed;

    private SegmentedLog(LoadedLog loaded) throws IOException {
        LogRecovery recovery = loaded.recovery();
        SnapshotChoice choice = loaded.choice();
        home = loaded.home();
        directory = home.directory();
        log = home.log();
        disk = home.disk();
        resources = loaded.resources();
        lock = loaded.lock();
        identity = loaded.identity();
        state = loaded.state();
        presence = loaded.presence();
        damage = loaded.damage();
        snapshots = choice.snapshots();
        index = recovery.index;
        epochs = recovery.epochs;
        lastIndex = recovery.lastIndex();
        files = recovery.files;
        reader = new LogReader(files, index, identity.salt());
        Segment current = recovery.current();
        allocator = resources.add(new SegmentAllocator(disk, log, identity.logId(), loaded.options()));
        writer = resources.add(
                new LogWriter(disk, files, allocator, index, identity.salt(), current, recovery.position()));
        StateFile.State found = state.state();
        saveIndependent(found.opened(writer.durable()));
        if (recovery.spare().isEmpty()) {
            allocator.prepare(current);
        } else {
            allocator.adopt(recovery.spare().get(0));
        }
        if (choice.resets()) {
            startAnew(choice.position());
        }
        place = LogPlace.open(log, found.bootCounter() + 1);
        recovered = new RecoveredReplica(
                found.lineage(),
                found.highestEpoch(),
                found.bootCounter() + 1,
                state.state().start().firstIndex(),
                lastIndex,
                epochs.starts(),
                lastIndex < state.state().start().firstIndex()
                        ? state.state().start().timestampBefore()
                        : timestampAt(lastIndex),
                choice.position());
    }

    /**
     * Opens the log in a directory, or creates one if there is none. Blocks while it reads the whole log.
     *
     * @param directory directory for this group on this node only; created if missing
     * @throws IOException if the directory is in use, belongs to another group or node, was written by a later
     *     release, or cannot be read or written; the message says which, and what to do. A damaged log causes no
     *     exception, see {@link #damage()}
     */
    public static SegmentedLog open(Path directory, GroupId group, NodeId node, StorageOptions options)
            throws IOException {
        return open(directory, group, node, options, new JournalReader(), OpeningListener.NONE);
    }

    /**
     * Opens a log like {@link #open(Path, GroupId, NodeId, StorageOptions)}, and reports the progress to
     * {@code listener}. All groups of a node can share one {@code journals}.
     */
    public static SegmentedLog open(
            Path directory,
            GroupId group,
            NodeId node,
            StorageOptions options,
            JournalReader journals,
            OpeningListener listener)
            throws IOException {
        return open(directory, group, node, options, Disk.REAL, journals, listener);
    }

    /** Opens a log that is never synced, because no later process will open it. */
    public static SegmentedLog openTemporary(
            Path directory,
            GroupId group,
            NodeId node,
            StorageOptions options,
            JournalReader journals,
            OpeningListener listener)
            throws IOException {
        return open(directory, group, node, options, TemporaryDisk.INSTANCE, journals, listener);
    }

    static SegmentedLog open(
            Path directory, GroupId group, NodeId node, StorageOptions options, Disk disk, OpeningListener listener)
            throws IOException {
        return open(directory, group, node, options, disk, new JournalReader(), listener);
    }

    private static SegmentedLog open(
            Path directory,
            GroupId group,
            NodeId node,
            StorageOptions options,
            Disk disk,
            JournalReader journals,
            OpeningListener listener)
            throws IOException {
        return LoadedLog.open(directory, group, node, options, disk, journals, listener, SegmentedLog::new);
    }

    /**
     * Saves the state of a log that depends on no journal. If it has depended on one, the state is saved twice, so that
     * no page in the format for dependent logs is left. Older releases would refuse such a page.
     */
    private void saveIndependent(StateFile.State next) throws IOException {
        boolean depended = state.state().journal() != null;
        state.save(next);
        if (depended) {
            state.save(next.on(null, next.mark()));
        }
    }

    /** Returns what was wrong when the log was opened, and where it was set aside; empty if nothing was. */
    public Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    /**
     * Returns why the segment after the current one could not be made, for instance because the disk is nearly full;
     * normally empty. The log still accepts what fits into the current segment, so new commands should be refused from
     * now on (R15). Any thread.
     */
    @Override
    public Optional<String> spaceProblem() {
        return allocator.problem();
    }

    @Override
    public Optional<String> absence() {
        return closed ? Optional.empty() : presence.problem(writer.segment());
    }

    @Override
    public Optional<String> copyFinding() {
        return place.finding();
    }

    @Override
    public void acceptCopy() {
        if (!closed) {
            place.accept();
        }
    }

    @Override
    public void endInOrder() {
        if (!closed) {
            place.endInOrder();
        }
    }

    @Override
    public boolean discardIfEmpty() {
        if (closed || lastIndex > 0 || !snapshots.list().isEmpty()) {
            return false;
        }
        boolean closesFiles = !disk.renamesDirectoriesInUse();
        try {
            if (closesFiles) {
                resources.closeAllBut(lock);
            }
            home.discardLog();
            return true;
        } catch (IOException e) {
            if (closesFiles) {
                failure = e; // R15: after a failed write, the log accepts nothing more
            }
            LOG.debug("{} stays, though it holds nothing", log, e);
            return false;
        }
    }

    @Override
    public boolean isSparse() {
        return writer.isSparse();
    }

    @Override
    public UUID logId() {
        return identity.logId();
    }

    @Override
    public RecoveredReplica recovered() {
        return recovered;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the entries do not follow the end of the log, their epochs decrease, or a
     *     payload is larger than 1 GiB; nothing was written
     */
    @Override
    public void append(List<LogEntry> entries) throws IOException {
        checkUsable();
        if (entries.isEmpty()) {
            return;
        }
        check(entries);
        try {
            writer.write(entries, state.state().sequence());
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
        appended(entries);
    }

    private void appended(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            epochs.append(entry.index(), entry.epoch());
        }
        lastIndex += entries.size();
        index.publish(lastIndex);
    }

    @Override
    public JournalPart journalPart() {
        return this;
    }

    @Override
    public void dependOn(UUID journal) throws IOException {
        checkUsable();
        try {
            writer.force();
            state.save(state.state().on(journal, writer.durable()));
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
    }

    @Override
    public boolean holdBack(List<LogEntry> entries, int most) throws IOException {
        checkUsable();
        if (state.state().journal() == null) {
            return false;
        }
        check(entries);
        try {
            if (!writer.holdBack(entries, most, state.state().sequence())) {
                return false;
            }
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
        appended(entries);
        return true;
    }

    @Override
    public void sparse(boolean value) {
        writer.sparse(value);
    }

    @Override
    public int onlyHeldBack() {
        return state.state().journal() == null ? -1 : writer.onlyHeldBack();
    }

    @Override
    public long durable() {
        return writer.durable();
    }

    @Override
    public void copyHeldBack(ByteBuffer target) {
        writer.copyHeldBack(target);
    }

    @Override
    public void durableElsewhere(long end) {
        writer.durableElsewhere(end);
    }

    private void check(List<LogEntry> entries) {
        long next = lastIndex + 1;
        long epoch = epochs.last();
        for (LogEntry entry : entries) {
            if (entry.index() != next || entry.epoch() < epoch) {
                throw new IllegalArgumentException(
                        "entry " + entry + " cannot follow index " + (next - 1) + " of epoch " + epoch);
            }
            if (entry.payloadLength() > MAX_PAYLOAD) {
                throw new IllegalArgumentException(
                        "entry " + entry + " is larger than " + MAX_PAYLOAD + " bytes; split the command");
            }
            next++;
            epoch = entry.epoch();
        }
    }

    @Override
    public void truncate(long fromIndex) throws IOException {
        checkUsable();
        if (fromIndex < firstIndex()) {
            throw new IllegalArgumentException(
                    "index " + fromIndex + " is below " + firstIndex() + ", where the log begins");
        }
        if (fromIndex > lastIndex) {
            return;
        }
        try {
            writer.writeCut(fromIndex, lastIndex, state.state().sequence());
            writer.force();
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
        index.cut(fromIndex);
        epochs.cut(fromIndex);
        lastIndex = fromIndex - 1;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the epoch is below the one saved before (R2)
     */
    @Override
    public void saveState(UUID lineage, long highestEpoch) throws IOException {
        checkUsable();
        StateFile.State old = state.state();
        if (highestEpoch < old.highestEpoch()) {
            // R2: the highest epoch never falls
            throw new IllegalArgumentException(
                    "epoch " + highestEpoch + " is below " + old.highestEpoch() + ", which was saved before");
        }
        try {
            state.save(old.next(lineage, highestEpoch, writer.durable()));
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
    }

    @Override
    public void force() throws IOException {
        checkUsable();
        try {
            writer.force();
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
    }

    @Override
    public void seal() throws IOException {
        checkUsable();
        StateFile.State old = state.state();
        if (old.mark() == writer.durable() && old.journal() == null) {
            return;
        }
        try {
            if (old.journal() != null) {
                writer.force();
                writer.holdBackNoLonger();
                writer.sparse(false);
            }
            saveIndependent(old.on(null, writer.durable()));
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the range is empty or begins outside the log
     */
    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        checkUsable();
        if (writer.holdsBack()) {
            try {
                writer.writeHeldBack();
            } catch (IOException | RuntimeException | Error e) {
                throw poisoned(e);
            }
        }
        return reader.read(fromIndex, toIndex, maxBytes);
    }

    /** Writes snapshots as fast as the disk allows from now on. Call this only while no caller waits for commits. */
    public void writeSnapshotsAtFullSpeed() {
        snapshots.spares(false);
    }

    @Override
    public List<LogEntry> readWritten(long fromIndex, long toIndex, int maxBytes) throws IOException {
        checkUsable();
        return reader.read(fromIndex, toIndex, maxBytes);
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public long firstIndex() {
        return index.extent().firstIndex();
    }

    @Override
    public long firstWithin(long toIndex, long bytes) {
        return index.firstWithin(toIndex, bytes);
    }

    @Override
    public void compact(long beforeIndex) throws IOException {
        checkUsable();
        if (snapshots.list().stream().noneMatch(one -> one.position().index() >= beforeIndex - 1)) {
            throw new IllegalArgumentException(
                    "no snapshot holds everything before index " + beforeIndex + "; there are " + snapshots.list());
        }
        LogStart start = laterStart(beforeIndex);
        if (start == null) {
            return;
        }
        try {
            writer.force();
            state.save(state.state().next(start, writer.durable())); // from here on, a crash does not undo it
            epochs.restart(start);
            index.startAt(start);
            List<Segment> old = files.before(start.offset());
            for (Segment segment : old) {
                files.remove(segment);
            }
            allocator.release(old);
            disk.forceDirectory(log);
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
    }

    /**
     * Returns the latest beginning of the log, at the start of a segment, with which {@code beforeIndex} and everything
     * after it stay. Returns null if the log cannot begin later than now.
     */
    private @Nullable LogStart laterStart(long beforeIndex) throws IOException {
        Segment first = null;
        for (Segment segment : files.possibleStarts(writer.segment().start())) {
            if (index.firstAtOrBehind(segment.start()) > beforeIndex) {
                break;
            }
            first = segment;
        }
        if (first == null) {
            return null;
        }
        long firstIndex = index.firstAtOrBehind(first.start());
        LogStart old = state.state().start();
        return firstIndex == old.firstIndex()
                ? new LogStart(
                        first.start(), files.lastBefore(first), firstIndex, old.epochBefore(), old.timestampBefore())
                : new LogStart(
                        first.start(),
                        files.lastBefore(first),
                        firstIndex,
                        epochs.at(firstIndex - 1),
                        timestampAt(firstIndex - 1));
    }

    private long timestampAt(long entry) throws IOException {
        return reader.read(entry, entry, 0).get(0).timestamp();
    }

    @Override
    public void reset(SnapshotInfo installed) throws IOException {
        checkUsable();
        if (!snapshots.list().contains(installed)) {
            throw new IllegalArgumentException(
                    "snapshot " + installed + " is not complete here; there are " + snapshots.list());
        }
        try {
            startAnew(installed.position());
        } catch (IOException | RuntimeException | Error e) {
            throw poisoned(e);
        }
    }

    private void startAnew(SnapshotPosition position) throws IOException {
        Segment next = writer.startAnew();
        LogStart start = new LogStart(
                next.start(), position.index(), position.index() + 1, position.epoch(), position.timestamp());
        state.save(state.state().next(start, writer.durable())); // from here on, a crash does not undo it
        epochs.cut(0);
        epochs.restart(start);
        index.clear(start);
        lastIndex = position.index();
        List<Segment> old = files.before(next.start());
        writer.begin(start);
        drop(old);
    }

    private void drop(List<Segment> old) throws IOException {
        for (Segment segment : old) {
            files.remove(segment);
            disk.delete(segment.path());
        }
        disk.forceDirectory(log);
    }

    private void checkUsable() throws IOException {
        if (closed) {
            throw new IOException("the log of group " + identity.group() + " in " + directory + " is closed");
        }
        Throwable first = failure;
        if (first != null) {
            throw new IOException(
                    "the log of group " + identity.group() + " in " + directory
                            + " has failed and stays so until it is opened again (R15); the first failure was: "
                            + first,
                    first);
        }
    }

    /** R15: remembers the failure, after which nothing is tried again. */
    private IOException poisoned(Throwable cause) {
        failure = cause;
        return cause instanceof IOException io
                ? io
                : new IOException("the log in " + directory + " has failed: " + cause, cause);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            resources.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

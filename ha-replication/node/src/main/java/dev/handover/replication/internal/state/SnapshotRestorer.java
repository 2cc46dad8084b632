package dev.handover.replication.internal.state;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.comparison.RecordsAhead;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Restores a state machine from a snapshot, and logs the progress at level INFO. On the applier thread. */
public final class SnapshotRestorer {
    private static final Logger LOG = Loggers.of(SnapshotRestorer.class);
    private static final long SAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int READ_BYTES = 1 << 20;

    /** Logs the progress of a long operation, at most once a second. */
    static final class Progress {
        private final Environment environment;
        private final String what;
        private final long from;
        private final long target;
        private final long beganNanos;
        private long saidNanos;

        /** @param what beginning of the log line */
        Progress(Environment environment, String what, long from, long target) {
            this.environment = environment;
            beganNanos = environment.nanoTime();
            saidNanos = beganNanos;
            this.what = what;
            this.from = from;
            this.target = target;
        }

        void at(long position) {
            long now = environment.nanoTime();
            if (now - saidNanos >= SAY_NANOS) {
                saidNanos = now;
                LOG.info(
                        "{} {} of {} ({}%), {} per second",
                        what,
                        position,
                        target,
                        target <= from ? 100 : (position - from) * 100 / (target - from),
                        (position - from) * SAY_NANOS / Math.max(1, now - beganNanos));
            }
        }

        long target() {
            return target;
        }

        long millis() {
            return TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - beganNanos);
        }
    }

    private final ReplicaContext replica;
    private final LogStore store;
    private final StateMachine machine;
    private final GroupOutbox outbox;

    private final RecordsAhead ahead;

    SnapshotRestorer(ReplicaContext replica, StateMachine machine, GroupOutbox outbox, RecordsAhead ahead) {
        this.ahead = ahead;
        this.replica = replica;
        this.machine = machine;
        this.outbox = outbox;
        store = replica.store();
    }

    /**
     * Restores the state machine, and returns the sessions of the snapshot.
     *
     * @param newer whether the snapshot is newer than the present state
     */
    Sessions restore(SnapshotInfo info, boolean newer) throws IOException {
        Progress progress = new Progress(
                replica.environment(),
                replica.label() + " restores the snapshot at index "
                        + info.position().index() + ": byte",
                0,
                info.bytes());
        Applier applier = replica.node().applier();
        applier.mayTakeLong(true);
        try (SnapshotSource source = store.snapshots().open(info)) {
            Sessions sessions = SnapshotContent.restore(source, machine, outbox, newer, position -> {
                applier.restoreAdvanced();
                progress.at(position);
            });
            LOG.info(
                    "{} restored the snapshot at index {}, {} bytes, in {} ms",
                    replica.label(),
                    info.position().index(),
                    info.bytes(),
                    progress.millis());
            return sessions;
        } finally {
            applier.mayTakeLong(false);
        }
    }

    /**
     * Restores the newest snapshot at the start. If it cannot be read, this restores the previous one and applies the
     * log between them.
     *
     * @param begin receives the sessions of the restored snapshot, and its position
     * @param replay applies an entry without answering a caller
     */
    void atStart(SnapshotPosition newest, Begin begin, Consumer<LogEntry> replay) throws IOException {
        IOException first = null;
        for (SnapshotInfo info : store.snapshots().list()) {
            SnapshotPosition position = info.position();
            if (position.index() > newest.index() || position.index() < store.firstIndex() - 1) {
                continue;
            }
            try {
                begin.at(restore(info, false), position);
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "{} the snapshot at index {} cannot be restored, an older one is tried: {}",
                        replica.label(),
                        position.index(),
                        String.valueOf(e));
                IOException failure = e instanceof IOException io ? io : new IOException(e);
                if (first == null) {
                    first = failure;
                } else {
                    first.addSuppressed(failure);
                }
                continue;
            }
            replayLog(position.index(), newest.index(), replay);
            return;
        }
        throw first != null ? first : new IOException("the snapshot at index " + newest.index() + " is gone");
    }

    /** Returns a further sentence for the operator if the log alone can rebuild the state, and otherwise nothing. */
    String replayAdvice() {
        return store.firstIndex() > 1 || replica.node().options().isDisposable()
                ? ""
                : " The log is complete, so you can also stop this node, move the folder log/snapshots out of the"
                        + " group's directory, and start it again.";
    }

    private void replayLog(long after, long upTo, Consumer<LogEntry> replay) throws IOException {
        Progress progress =
                new Progress(replica.environment(), replica.label() + " applies the log again: index", after, upTo);
        long next = after + 1;
        Applier applier = replica.node().applier();
        applier.mayTakeLong(true);
        try {
            while (next <= upTo) {
                List<LogEntry> entries = store.read(next, upTo, READ_BYTES);
                next += entries.size();
                ahead.read(entries);
                long last = store.recovered().lastIndex();
                while (ahead.decidedIndex() < next - 1 && ahead.readIndex() < last) { // O3: also beyond the snapshot
                    ahead.read(store.read(ahead.readIndex() + 1, last, READ_BYTES));
                }
                entries.forEach(replay);
                applier.restoreAdvanced();
                progress.at(next - 1);
            }
        } finally {
            applier.mayTakeLong(false);
        }
    }

    /** Receives the content of a snapshot. */
    interface Begin {
        void at(Sessions sessions, SnapshotPosition position);
    }

    /** Returns the snapshot at exactly this position. */
    SnapshotInfo find(SnapshotPosition position) throws IOException {
        for (SnapshotInfo info : store.snapshots().list()) {
            if (info.position().equals(position)) {
                return info;
            }
        }
        throw new IOException("the snapshot at index " + position.index() + " is gone");
    }
}

package dev.handover.replication.internal.disk;

import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.internal.Journal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the logs that depend on the {@link NodeJournal}. Decides which of them are synced together in its next frame
 * and which separately, and how many bytes each may keep in memory until then. Runs on the disk thread, or on another
 * one while the disk thread waits.
 */
public final class JournaledLogs {
    private static final Logger LOG = Loggers.of(JournaledLogs.class);

    /**
     * Number of logs from which commands are batched while their log is synced, because the processor is the bottleneck
     * then.
     */
    public static final int MANY = 8;

    /** Part of a lap after which the segments of all logs should have everything from the previous lap. */
    private static final double SETTLED_AT = 0.9;

    /** Number of logs that are synced in parallel with a frame, because the device completes their flushes together. */
    private static final int AT_ONCE = ParallelSync.AT_ONCE - 1;

    /** Maximal number of bytes that all logs of the journal keep in memory, unless each of them has the minimum. */
    static final int HELD_BACK_BY_ALL = 64 << 20;

    private static final int MIN_HELD_BACK = 64 << 10;
    private static final int MAX_HELD_BACK = 256 << 10;

    /** Time without writes after which the journal is sealed. */
    private static final long SEAL_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Environment environment;
    private final NodeJournal journal;

    /**
     * Maximal number of bytes that one log keeps in memory. It changes only between rounds, because other threads read
     * it during one.
     */
    private int maxHeldBack = MAX_HELD_BACK;

    /** Logs that depend on the present journal. */
    private final List<LogWrites> dependents = new ArrayList<>();
    /** Logs in the journal's next frame. */
    private final List<LogWrites> inFrame = new ArrayList<>();
    /** Logs whose segments may lack entries of the previous lap, and their number when the present lap began. */
    private final Deque<LogWrites> unsettled = new ArrayDeque<>();

    private int unsettledAtFirst;

    private long journalForcedAtNanos;

    JournaledLogs(Environment environment, NodeJournal journal) {
        this.environment = environment;
        this.journal = journal;
    }

    /** Returns the journal that is being written; null if there is none. */
    @Nullable
    Journal current() {
        return journal.current();
    }

    /** Returns the logs that depend on the journal. */
    List<LogWrites> dependents() {
        return List.copyOf(dependents);
    }

    /**
     * Removes the log in its present state. If it still depends on the journal, the journal must be kept unchanged,
     * too.
     */
    void leave(LogWrites volume) {
        if (volume.journal != null && volume.journal == journal.current()) {
            journal.retire();
        }
        dependents.remove(volume);
        unsettled.remove(volume); // otherwise, the list would keep the application's state in memory
    }

    /** Notes that the segments of the log have all of its entries. */
    void settled(LogWrites volume) {
        volume.journal = null;
        dependents.remove(volume);
    }

    /** Notes that the segment of the log was synced. */
    void segmentSynced(LogWrites volume) throws IOException {
        volume.needsSegmentSync = false;
        Journal present = journal.current();
        if (present != null) {
            volume.settledInLap = present.lap();
            if (volume.joinsJournal && volume.part != null) {
                volume.journal = present; // so that a later failure of the log finds the journal
                volume.part.dependOn(present.id());
            }
        }
    }

    /** Adds the log to the journal's logs if it was to join the journal and has done so. */
    void join(LogWrites volume) {
        if (volume.joinsJournal) {
            volume.joinsJournal = false;
            dependents.remove(volume);
            if (volume.journal != null && volume.journal == journal.current()) {
                dependents.add(volume);
            }
        }
    }

    /**
     * Keeps the appended entries in memory for the next frame of the journal, if possible. Returns whether it has done
     * so.
     */
    boolean holdBack(LogWrites volume) throws IOException {
        if (volume.journal == null || volume.part == null || !volume.part.holdBack(volume.appends, maxHeldBack)) {
            return false;
        }
        volume.written();
        return true;
    }

    /** Returns whether the journal is full and must begin its next lap. */
    boolean isLapOver() {
        Journal now = journal.current();
        return now != null && now.lapIsOver();
    }

    /** Returns the logs whose segments must be synced before the next lap begins. */
    List<LogWrites> leftInLap() {
        Journal now = journal.current();
        List<LogWrites> left = new ArrayList<>();
        for (LogWrites volume : dependents) {
            if (now != null && volume.settledInLap < now.lap()) {
                volume.needsSegmentSync = true;
                left.add(volume);
            }
        }
        return left;
    }

    /** Begins the next lap, after the segments were synced. Does nothing if the journal was given up meanwhile. */
    void beginLap() {
        Journal now = journal.current();
        if (now != null) {
            try {
                now.beginLap();
                unsettled.clear();
                unsettled.addAll(dependents);
                unsettledAtFirst = dependents.size();
            } catch (IOException e) {
                giveUpJournal(e);
            }
        }
    }

    /**
     * Divides the waiting logs into portions that are synced with one call each: all logs in the journal's next frame,
     * and every other log separately.
     */
    List<List<LogWrites>> portions(@Nullable Journal taken, List<LogWrites> waiting, boolean many) {
        maxHeldBack = maxHeldBack(dependents.size());
        List<List<LogWrites>> portions = new ArrayList<>();
        if (taken != null) {
            settleSome(taken, portions);
        }
        int busy = 0;
        for (LogWrites volume : waiting) {
            if (taken != null && volume.journal == taken && !volume.needsSegmentSync && putIntoFrame(volume, taken)) {
                inFrame.add(volume);
                continue;
            }
            volume.joinsJournal = false;
            if (many && volume.part != null && volume.unsealed && volume.hasUnforced()) {
                busy++;
                volume.joinsJournal = volume.journal != taken;
            }
            portions.add(List.of(volume));
        }
        if (!inFrame.isEmpty()) {
            portions.add(0, inFrame);
        }
        if (busy >= MANY) {
            journal.want();
        }
        return portions;
    }

    /**
     * Syncs the segments of some logs while the frame of the others is synced, so that no log has to wait at the end of
     * a lap.
     */
    private void settleSome(Journal present, List<List<LogWrites>> portions) {
        double mayBeLeft = unsettledAtFirst * (1 - present.lapDone() / SETTLED_AT);
        if (unsettled.size() - mayBeLeft < Math.min(unsettled.size(), AT_ONCE)) {
            return;
        }
        for (int i = 0; i < AT_ONCE && !unsettled.isEmpty(); i++) {
            LogWrites volume = unsettled.remove();
            if (!volume.dead && volume.journal == present && volume.settledInLap < present.lap()) {
                volume.needsSegmentSync = true;
                if (!volume.queued) {
                    portions.add(List.of(volume));
                }
            }
        }
    }

    /** Returns how many bytes each of this number of logs may keep in memory. */
    public static int maxHeldBack(int logs) {
        return Math.max(MIN_HELD_BACK, Math.min(MAX_HELD_BACK, HELD_BACK_BY_ALL / Math.max(1, logs)));
    }

    /** Adds the unsynced entries of the log to the next frame. Returns false if that is not possible. */
    private boolean putIntoFrame(LogWrites volume, Journal journal) {
        if (volume.dead || volume.part == null) {
            return false;
        }
        try {
            if (!volume.appends.isEmpty() && !holdBack(volume)) {
                return false; // a segment must be written, or even created, which can be done while the frame is synced
            }
            return volume.unforced && journal.add(volume.part);
        } catch (IOException | RuntimeException | Error e) {
            volume.failure = e;
            return false;
        }
    }

    /** Returns whether these are the logs in the next frame. */
    boolean isFrame(List<LogWrites> volumes) {
        return volumes == inFrame;
    }

    /** Syncs the next frame. Runs on the disk thread, or on another one while the disk thread waits. */
    void force() {
        try {
            Objects.requireNonNull(journal.current(), "the journal").force();
            long now = environment.nanoTime();
            for (LogWrites volume : inFrame) {
                volume.unforced = false;
                volume.forcedAtNanos = now;
            }
            journalForcedAtNanos = now;
        } catch (IOException | RuntimeException | Error e) {
            for (LogWrites volume : inFrame) {
                volume.failure = e;
            }
        }
    }

    /** Clears the frame after everything in it was reported. */
    void endFrame() {
        inFrame.clear();
    }

    /**
     * Seals the journal if nothing was written to it for a moment. Returns the time in nanoseconds until there is
     * something to seal.
     */
    long seal() {
        Journal present = journal.current();
        if (present == null || present.isSealed()) {
            return Long.MAX_VALUE;
        }
        long left = journalForcedAtNanos + SEAL_AFTER_NANOS - environment.nanoTime();
        if (left > 0) {
            return left;
        }
        try {
            present.seal();
        } catch (IOException e) {
            giveUpJournal(e);
        }
        return Long.MAX_VALUE;
    }

    /** Stops using the journal. What was synced in it is kept. */
    private void giveUpJournal(IOException cause) {
        LOG.warn(
                "the journal {} is given up, so each log needs its own fsync until there is a new journal: {}",
                journal.current(),
                IoErrors.reason(cause));
        journal.retire();
    }

    /**
     * Allows the segments of these logs to be sparse while they are synced in the journal and the disk has plenty of
     * space.
     */
    void sparse(boolean plenty, long nowNanos, long maxQuietNanos) {
        boolean sparse = plenty && journal.current() != null && nowNanos - journalForcedAtNanos < maxQuietNanos;
        for (LogWrites volume : dependents) {
            Objects.requireNonNull(volume.part, "part").sparse(sparse);
        }
    }

    /** Stops writing to the journal. */
    void retire() {
        journal.retire();
    }

    /** Ends the journal, and deletes it if no log needs it. */
    void end(boolean killed) {
        if (dependents.isEmpty() && !killed) {
            journal.delete();
        } else {
            journal.retire();
        }
        journal.close();
    }
}

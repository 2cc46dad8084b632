package dev.handover.replication.internal.calls;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.PayloadMemory;
import dev.handover.replication.protocol.internal.Proposed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Holds the memory of commands ({@link PayloadPool}) while this replica leads, for everything that may read them
 * through the log. Belongs to the event loop.
 *
 * <p>A command has three kinds of holders. Its {@link Submission} holds it until it is answered, because it may have to
 * be sent again. Its entry holds it from before the core gets it until it is on disk, applied here, and no longer used
 * by the core; this is one hold for all commands that were proposed together. Each message with its entry holds it
 * until the transport reports that it has copied it. If in doubt, a hold is never released, and the garbage collector
 * frees the memory. This applies to all entries when the leadership ends, and always to a transport that does not
 * report copies.
 */
public final class PayloadHolds {
    public record Run(long lastIndex, PayloadBlock[] blocks) {}

    /** Releases the blocks once, even if the copy is reported several times. */
    public static final class Copied extends AtomicReference<PayloadBlock @Nullable []> implements Runnable {
        private static final long serialVersionUID = 1;

        Copied(PayloadBlock[] blocks) {
            super(blocks);
        }

        @Override
        public void run() {
            PayloadBlock[] blocks = getAndSet(null);
            if (blocks != null) {
                release(blocks);
            }
        }
    }

    private static final PayloadBlock[] NONE = {};

    private final Deque<Run> runs = new ArrayDeque<>();
    private final List<PayloadBlock> proposed = new ArrayList<>();
    private final List<PayloadBlock> sent = new ArrayList<>();
    private long epoch;

    /** Holds the commands, which are about to be passed to the core. */
    public void proposing(List<? extends Proposed> proposals) {
        proposed.clear(); // the core has not answered these, so they are never released
        PayloadBlock last = null;
        for (Proposed proposal : proposals) {
            last = hold(proposal.memory(), last, proposed);
        }
    }

    /** Notes that the core has created entries from the commands. */
    public void accepted(int count, long firstIndex, long inEpoch) {
        if (inEpoch != epoch || !runs.isEmpty() && runs.getLast().lastIndex >= firstIndex) {
            runs.clear(); // in doubt, so they are never released
            epoch = inEpoch;
        }
        if (!proposed.isEmpty()) {
            runs.add(new Run(firstIndex + count - 1, proposed.toArray(NONE)));
            proposed.clear();
        }
    }

    /** Releases the commands, because the core has refused them. */
    public void rejected() {
        release(proposed.toArray(NONE));
        proposed.clear();
    }

    /**
     * Releases the entries up to this one. The core no longer returns them, and the disk and the state machine have
     * finished with them.
     */
    public void settled(long index) {
        while (!runs.isEmpty() && runs.getFirst().lastIndex <= index) {
            release(runs.removeFirst().blocks);
        }
    }

    /**
     * Drops all holds without releasing them, because the leadership has ended: the entries may be truncated, replaced,
     * and sent by other nodes.
     */
    public void lost() {
        runs.clear();
        proposed.clear();
    }

    /**
     * Called when entries are about to be sent. Returns what to run when they have been copied, or null if nothing has
     * to be run.
     */
    public @Nullable Runnable sending(List<LogEntry> entries) {
        PayloadBlock last = null;
        for (int i = 0; i < entries.size(); i++) {
            last = hold(entries.get(i).memory(), last, sent);
        }
        if (sent.isEmpty()) {
            return null;
        }
        Copied copied = new Copied(sent.toArray(NONE));
        sent.clear();
        return copied;
    }

    /**
     * Holds the memory, unless it is the same block as that of the previous command. Neighbouring commands are mostly
     * in one block, which is held once for them.
     */
    private static @Nullable PayloadBlock hold(
            @Nullable PayloadMemory memory, @Nullable PayloadBlock last, List<PayloadBlock> held) {
        if (memory == last || !(memory instanceof PayloadBlock block)) {
            return last;
        }
        block.retain();
        held.add(block);
        return block;
    }

    private static void release(PayloadBlock[] blocks) {
        for (PayloadBlock block : blocks) {
            block.release();
        }
    }
}

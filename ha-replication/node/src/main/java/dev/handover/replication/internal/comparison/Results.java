package dev.handover.replication.internal.comparison;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.BitSet;
import java.util.Objects;
import java.util.OptionalLong;
import org.slf4j.Logger;

/** Records what one replica has made of the entries since its last restore. On the applier thread. */
public final class Results {
    /** Largest number of entries between two checkpoints. */
    public static final int WINDOW = 256;

    private static final Logger LOG = Loggers.of(Results.class);

    /** Rejections are remembered for at least this many entries, with one bit for each. */
    private static final int REMEMBERED = 1 << 23;

    /** With few commands, checkpoints follow the log's time, which all replicas see at the same entries. */
    private static final int PERIOD_MILLIS = 256;

    /** Rejections often come in a series, so this many commands after the first one are all checked. */
    private static final int SAMPLES = 16;

    private final ReplicaContext replica;
    private final StateMachine machine;
    private final AnswerDigest digest = new AnswerDigest();
    private Checkpoints checkpoints = new Checkpoints();
    private BitSet rejections = new BitSet();
    private long firstRemembered = 1;
    private long restoredIndex;
    private long index;
    private long answers;
    private long period = -1;
    private boolean digestFailed;

    /** The state at the last checkpoint, until a command is accepted or a rejection is compared with it. */
    private OptionalLong unchanged = OptionalLong.empty();

    /** Number of commands before which the state is still to be taken; negative before the first rejection. */
    private int samples = -1;

    private boolean hasWarnedOfRejection;

    Results(ReplicaContext replica, StateMachine machine) {
        this.replica = replica;
        this.machine = machine;
    }

    /** Begins again, because the entries up to this index were not applied here. */
    public void restored(long at) {
        checkpoints = new Checkpoints();
        rejections.clear();
        firstRemembered = at + 1;
        restoredIndex = at;
        index = at;
    }

    /** Called before each entry is applied. */
    public void before(LogEntry entry) {
        long next = entry.timestamp() / PERIOD_MILLIS;
        if (entry.index() % WINDOW == 0 || index == restoredIndex || next != period && !isReplaying()) {
            checkpoint();
        }
        if (samples > 0 && unchanged.isEmpty()) {
            samples--;
            unchanged = state();
        }
        period = next;
        answers += digest.value();
        digest.begin();
        index = entry.index();
        digest.add(index);
        if (index - firstRemembered >= 2 * REMEMBERED) {
            rejections = rejections.get(REMEMBERED, 2 * REMEMBERED);
            firstRemembered += REMEMBERED;
        }
    }

    /** Adds the answer of the present command. */
    public void answered(byte[] answer) {
        digest.add(answer);
        unchanged = OptionalLong.empty();
    }

    /**
     * Warns if the state machine has changed its state before it rejected the present command. The application's digest
     * may be expensive, so only the first command after each checkpoint is checked, and some after the first rejection.
     */
    public void checkUnchanged() {
        samples = samples < 0 ? SAMPLES : samples;
        OptionalLong before = unchanged;
        unchanged = OptionalLong.empty();
        if (before.isPresent() && !hasWarnedOfRejection && state().orElse(before.getAsLong()) != before.getAsLong()) {
            hasWarnedOfRejection = true;
            LOG.warn(
                    "{} {} has changed its stateDigest() and then rejected the command at index {}. That change is lost"
                            + " at a restart, because a replay leaves rejected commands out. Throw CommandRejectedException"
                            + " before you change anything, or return the refusal as an answer. This is logged once",
                    replica.label(),
                    machine.unwrap().getClass().getName(),
                    index);
        }
    }

    /** Adds a message that the present command has added to the outbox. */
    public void added(Outbox.Message message) {
        digest.add(message.id());
        digest.add(message.payload());
    }

    /** Adds a rejection of the present command, without the reason, whose wording may differ between replicas. */
    void rejected() {
        if (!hasRejected(index)) {
            digest.addRejection();
            rejections.set((int) (index - firstRemembered));
        }
    }

    boolean hasRejected(long at) {
        return rejections.get((int) (at - firstRemembered));
    }

    /** Returns the digest of the answer to the last applied entry. */
    int lastAnswer() {
        return Long.hashCode(digest.value());
    }

    /** A replay takes few checkpoints, because the application's digest may be expensive. */
    boolean isReplaying() {
        return replica.status().commitIndex() - index > WINDOW;
    }

    /** Records the digests after the last applied entry. */
    void checkpoint() {
        if (!checkpoints.has(index)) {
            unchanged = state();
            checkpoints.add(new Checkpoints.Checkpoint(index, answers + digest.value(), unchanged));
        }
    }

    private OptionalLong state() {
        try {
            return digestFailed || index == 0 ? OptionalLong.empty() : Objects.requireNonNull(machine.stateDigest());
        } catch (RuntimeException e) {
            digestFailed = true;
            LOG.warn(
                    "{} StateMachine.stateDigest failed, and is not asked again before the next start",
                    replica.label(),
                    e);
            return OptionalLong.empty();
        }
    }

    /** Returns a bit for each entry of this range, which must not begin before {@link #firstRemembered}. */
    BitSet rejections(long first, long last) {
        return rejections.get((int) (first - firstRemembered), (int) (last + 1 - firstRemembered));
    }

    long firstRemembered() {
        return firstRemembered;
    }

    long restoredIndex() {
        return restoredIndex;
    }

    public long index() {
        return index;
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }
}

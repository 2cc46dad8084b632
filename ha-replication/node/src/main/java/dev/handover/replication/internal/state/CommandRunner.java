package dev.handover.replication.internal.state;

import dev.handover.CommandRejectedException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Command;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.UndecodableCommand;
import dev.handover.replication.internal.calls.Copies;
import dev.handover.replication.internal.calls.MarkedAnswer;
import dev.handover.replication.internal.comparison.AnswerComparison;
import dev.handover.replication.internal.context.AnswerObserver;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.PayloadMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Passes one command at a time to the state machine, and returns its answer. On the applier thread. */
final class CommandRunner implements Function<LogEntry, byte[]> {
    private static final Logger LOG = Loggers.of(CommandRunner.class);

    private final ReplicaContext replica;
    private final StateMachine stateMachine;
    private final GroupOutbox outbox;
    private final AnswerComparison comparison;

    /** Whether the state machine is the library's, which neither changes a command nor reuses an answer's array. */
    private final boolean isOwn;

    /** The memory from which a command was last read in place, and the buffer for it. */
    private @Nullable PayloadMemory viewed;

    private @Nullable ByteBuffer view;
    private boolean warnedOfUnchecked;

    CommandRunner(ReplicaContext replica, StateMachine stateMachine, GroupOutbox outbox, AnswerComparison comparison) {
        this.replica = replica;
        this.stateMachine = stateMachine;
        this.outbox = outbox;
        this.comparison = comparison;
        isOwn = stateMachine instanceof HostedStateMachine;
    }

    /**
     * Applies a command to the state machine. A rejection is returned as an answer; all other exceptions are thrown.
     */
    @Override
    public byte[] apply(LogEntry entry) {
        // O3: its session keeps this answer, so a repetition is not applied
        String recorded = comparison.outcomes().recordedRejection(entry.index());
        if (recorded != null) {
            observe(entry, null);
            return MarkedAnswer.of(new CommandRejectedException(recorded));
        }
        outbox.applies(entry);
        byte[] result;
        try {
            result = stateMachine instanceof InPlaceStateMachine inPlace
                    ? inPlace.apply(entry.index(), entry.epoch(), entry.timestamp(), view(entry))
                    : stateMachine.apply(new Command(
                            entry.index(),
                            entry.epoch(),
                            entry.timestamp(),
                            isOwn ? entry.payload() : Copies.payloadOf(entry)));
        } catch (CommandRejectedException rejection) {
            if (rejection.getCause() instanceof UndecodableCommand) {
                if (entry.sequence() >= UndecodableCommand.FIRST_CHECKED_SEQUENCE) {
                    throw rejection;
                }
                warnOfUnchecked(entry);
            }
            comparison.outcomes().rejected(MarkedAnswer.reasonOf(rejection));
            if (comparison.mark() != 0) {
                comparison.results().checkUnchanged();
            }
            outbox.takeBack();
            observe(entry, null);
            return MarkedAnswer.of(rejection);
        } finally {
            replica.node().applier().step();
        }
        if (result == null) { // possible: applications need not check for null
            throw new IllegalStateException("StateMachine.apply returned null; return an empty array for nothing");
        }
        comparison.results().answered(result);
        outbox.keep(comparison.results());
        byte[] own = isOwn ? result : Copies.of(result); // kept for repeated commands
        observe(entry, own);
        return MarkedAnswer.of(own);
    }

    /** Returns why the replica stops at this entry, with the remedy. */
    String describeFailure(LogEntry entry, Throwable e) {
        String skip = "ha-admin log skip --group " + replica.group() + " --index " + entry.index() + " "
                + replica.node().toolOptions();
        if (e.getCause() instanceof UndecodableCommand) {
            return "the entry at index " + entry.index() + " of epoch " + entry.epoch()
                    + " is a command of another release: " + e.getMessage()
                    + ". Start a release that can decode it. Only if no replica has applied it: " + skip;
        }
        return "the state machine threw " + e + " on the entry at index " + entry.index() + " of epoch "
                + entry.epoch() + ". This replica's state is no longer known to be that of the others;"
                + " correct the state machine and restart the process: the log is applied again, from the "
                + "newest snapshot on."
                + " A command that cannot be carried out is refused with a CommandRejectedException, "
                + "which stops nothing."
                + " If every replica stops at this entry and the state machine cannot be corrected soon, "
                + "have the group skip it: " + skip;
    }

    private void warnOfUnchecked(LogEntry entry) {
        if (!warnedOfUnchecked) {
            warnedOfUnchecked = true;
            LOG.warn(
                    "{} cannot decode the command at index {}, and rejects it, because its sender did not check it. If"
                            + " another release of the application has applied it, give up this copy. This is logged once",
                    replica.label(),
                    entry.index());
        }
    }

    private void observe(LogEntry command, byte @Nullable [] answer) {
        AnswerObserver observer = replica.node().answerObserver();
        if (observer != null) {
            observer.applied(replica.group(), command, answer, stateMachine);
        }
    }

    /** Returns the payload as a read-only buffer, from position to limit. It is valid until the next call. */
    private ByteBuffer view(LogEntry entry) {
        PayloadMemory memory = entry.memory();
        if (memory == null) {
            return ByteBuffer.wrap(entry.payload()).asReadOnlyBuffer();
        }
        byte[] array = memory.bytes(); // throws an exception if the memory was released
        ByteBuffer whole = view;
        if (whole == null || viewed != memory) {
            whole = ByteBuffer.wrap(array).asReadOnlyBuffer();
            view = whole;
            viewed = memory;
        }
        int begin = entry.payloadOffset();
        return whole.clear()
                .order(ByteOrder.BIG_ENDIAN)
                .limit(begin + entry.payloadLength())
                .position(begin);
    }
}

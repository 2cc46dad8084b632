package dev.handover.replication;

import java.nio.ByteBuffer;

/**
 * A state machine that reads commands directly from the log's memory, without an object or a copy for each. Use it if
 * the state machine extracts what it needs and keeps nothing else of a command; otherwise use {@link
 * StateMachine#apply(Command)}, whose payload may be kept.
 */
public interface InPlaceStateMachine extends StateMachine {
    /**
     * Applies a committed command. It is called instead of {@link StateMachine#apply(Command)}, for every command.
     *
     * @param index index of its entry in the log
     * @param epoch epoch in which it was appended
     * @param timestampMillis wall clock of the leader that appended it, see {@link Command}
     * @param command read-only and big-endian, from its position, which may not be 0, to its limit. It is valid only
     *     until the method returns, because its memory is reused, so neither it nor a part of it may be kept
     * @throws dev.handover.CommandRejectedException if the command is rejected and has changed nothing, see {@link
     *     StateMachine}
     */
    byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command);

    @Override
    default byte[] apply(Command command) {
        return apply(
                command.index(),
                command.epoch(),
                command.timestampMillis(),
                ByteBuffer.wrap(command.payload()).asReadOnlyBuffer());
    }
}

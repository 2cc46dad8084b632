package dev.handover.replication.internal.node;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.VoterStore;

/** Relates the sizes of messages to the largest frame of a transport. */
final class FrameLimits {
    /** Maximal number of bytes that a message with one command has besides the command. */
    private static final int FRAME_MARGIN = 4096;

    private FrameLimits() {}

    /** Returns the maximal length of a payload in one message. */
    static int maxMessageBytes(Transport transport) {
        return transport.maxFrameBytes() - FRAME_MARGIN;
    }

    /** Refuses a transport whose frames are too small for commands, or for the messages between voters. */
    static void check(NodeOptions options, Transport transport, ConfigurationStore configurationStore) {
        if (options.commands().maxBytes() > maxMessageBytes(transport)) {
            throw new IllegalArgumentException("maxCommandBytes "
                    + options.commands().maxBytes()
                    + " does not fit into the transport's frames of at most " + transport.maxFrameBytes()
                    + " bytes with "
                    + FRAME_MARGIN + " to spare; lower it, or raise maxFrameBytes of the transport on every node");
        }
        if (configurationStore.voterStatus().isPresent()
                && transport.maxFrameBytes() < VoterStore.MAX_MESSAGE_BYTES + FRAME_MARGIN) {
            throw new IllegalArgumentException("maxFrameBytes " + transport.maxFrameBytes()
                    + " of the transport is too small for the messages between voters; use at least "
                    + (VoterStore.MAX_MESSAGE_BYTES + FRAME_MARGIN) + " on every node");
        }
    }
}

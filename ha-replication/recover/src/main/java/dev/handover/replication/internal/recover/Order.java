package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.register.internal.VoterRecord;
import java.util.List;
import java.util.UUID;

/**
 * One step of a command, for all hosts.
 *
 * @param round identifies one run of the deciding process
 * @param number counts the orders of the round
 * @param hosts the processes whose surveys the order rests on. No other one carries it out
 * @param registers for {@link Step#FOUND}: the content of each new voter's file
 */
record Order(
        UUID round,
        int number,
        Step step,
        List<UUID> hosts,
        List<Item> items,
        List<VoterRecord> registers,
        String text) {
    enum Step {
        /** Describes the directories, if the text is the purpose of this host's command, too. */
        CHECK,
        /** Restores the history of each item from the archive in the text, beside the node's logs. */
        RESTORE,
        /** Sets the voters' files aside. */
        FENCE,
        /** Gives the log of each item its lineage and epoch. */
        ADOPT,
        /** Writes the new voters' files. */
        FOUND,
        /** Sets the log of each item aside, for the reason in the text. */
        LEAVE,
        /** Ends the command with the text as its result. */
        DONE,
        /** Ends the command with the text as its error. */
        FAILED;

        boolean ends() {
            return this == DONE || this == FAILED;
        }
    }

    /** One log. Steps that need no lineage or epoch ignore them. */
    record Item(NodeId node, GroupId group, UUID lineage, long epoch) {}
}

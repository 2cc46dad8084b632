package dev.handover.coordination;

import dev.handover.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of the voters, the nodes that keep the configuration of groups. Most of them must answer for a
 * failover and for a change of the in-sync replicas.
 *
 * @param voters the nodes that vote, sorted
 * @param missing the voters that do not answer, each with the reason, for people
 * @param disconnected those of the missing voters with which there is no connection
 * @param recoveryInterrupted whether a voter is missing because a recovery has not ended
 */
public record VoterStatus(
        List<NodeId> voters,
        SortedMap<NodeId, String> missing,
        List<NodeId> disconnected,
        boolean recoveryInterrupted) {
    /** Copies the collections. */
    public VoterStatus {
        voters = List.copyOf(voters);
        missing = Collections.unmodifiableSortedMap(new TreeMap<>(missing));
        disconnected = List.copyOf(disconnected);
    }

    /** Returns whether most voters answer. */
    public boolean canDecide() {
        return answering() > voters.size() / 2;
    }

    /** Returns whether most voters would still answer after the loss of one more. */
    public boolean canLoseAnother() {
        return answering() - 1 > voters.size() / 2;
    }

    private int answering() {
        return voters.size() - missing.size();
    }

    /** Returns what is wrong and how to mend it; empty if no voter is missing. */
    public String problem() {
        if (missing.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        missing.forEach((node, reason) -> text.append(text.isEmpty() ? "voter " : "; voter ")
                .append(node)
                .append(": ")
                .append(reason));
        text.append(
                !canDecide()
                        ? ". Most voters are missing: failovers wait"
                        : canLoseAnother() ? "" : ". If another voter fails, failovers wait until one is back");
        if (!canDecide() && text.indexOf("run 'ha-admin recover") >= 0) {
            return text.toString(); // a reason has the remedy
        }
        return text.append(
                        canDecide()
                                ? ". Start the missing voters, or name other nodes in their place"
                                : ". Start the missing voters. If they run, compare their node ids and"
                                        + " addresses with the voters"
                                        + " setting. If their data is lost, see docs/operations/runbook.md")
                .toString();
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VoterStatus that
                && voters.equals(that.voters)
                && missing.equals(that.missing)
                && disconnected.equals(that.disconnected)
                && recoveryInterrupted == that.recoveryInterrupted;
    }

    @Override
    public int hashCode() {
        return 31 * voters.hashCode() + missing.hashCode();
    }
}

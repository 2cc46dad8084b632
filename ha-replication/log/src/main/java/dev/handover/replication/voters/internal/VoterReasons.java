package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.VoterList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Explains why a voter is missing, with the remedy. */
final class VoterReasons {
    static final String NOT_CONNECTED = "not connected";
    static final String FOUNDING = "waits until all voters run, which is necessary only the first time";

    /** For a tool, which connects only to the addresses that it was given. */
    static final String NOT_GIVEN = "is not in the list that was given (--voters), so it was not asked";

    static final String OTHER_CLUSTER = "belongs to a cluster that was founded separately. If the address is wrong,"
            + " correct the setting. After 'ha-admin recover', restart the nodes that it has not seen. Otherwise see"
            + " \"Two clusters with one list\" in docs/operations/runbook.md";

    static final String INTERRUPTED = "does not vote, because " + RecoverLine.INTERRUPTED + ": " + RecoverLine.ADVICE;

    private VoterReasons() {}

    static String impostor(String address) {
        return "a process with this id has connected, but does not answer at " + address
                + ". It belongs to another cluster, or that address is wrong or cannot be reached";
    }

    static String possibleRival(VoterList list) {
        return "has not confirmed that it belongs to this cluster, whose voters are still "
                + list.seats().stream().map(VoterList.Seat::node).toList()
                + ". Groups wait for that. If it runs, see \"Two clusters with one list\" in"
                + " docs/operations/runbook.md";
    }

    /**
     * Returns why a connected voter does not vote.
     *
     * @param heard what the connected voters have reported, including this one
     * @param list the voters that decide; null if unknown
     * @param setting the voters in the setting of this node; empty for a tool, whose list says nothing about nodes
     * @param orphans the nodes that prevent a founding
     */
    static String ofSilent(
            NodeId voter,
            Here here,
            Map<NodeId, Here> heard,
            @Nullable VoterList list,
            List<NodeId> setting,
            List<NodeId> orphans) {
        if (list != null && lost(list, heard).size() > list.seats().size() - list.majority()) {
            return lost(list, heard).contains(voter)
                    ? "has lost its voter's file, and too few voters still have theirs to give it a vote again."
                            + " Put its directory _voter back. If that is lost, or a recovery did not end, "
                            + RecoverLine.ADVICE
                    : "cannot vote, because " + lost(list, heard) + " have lost their files";
        }
        String wanted = String.join(",", setting.stream().map(NodeId::value).toList());
        if (!setting.isEmpty() && !here.setting().equals(wanted)) {
            return "its setting names the voters " + here.setting() + ", and that of this node " + wanted;
        }
        if (list != null && lost(list, heard).contains(voter)) {
            return "has lost its voter's file. It gets a vote again when all voters run with the same setting";
        }
        if (here.list() != null) {
            return "has just started and waits for most voters, or its file cannot be written (see its log)";
        }
        if (!orphans.isEmpty()) {
            return "has no voter's file. New voters are not founded, because the nodes " + orphans
                    + " have the history of earlier ones: put the directories _voter back. If they are lost, "
                    + RecoverLine.ADVICE
                    + ". To begin without that history, stop these nodes, and then restart the voters";
        }
        return here.fresh()
                ? FOUNDING
                : "has data of groups, but no voter's file, or is connected with a node that has such data. New"
                        + " voters are not founded with it, because they know nothing of these groups: give it its"
                        + " directory _voter back. If that is lost, or a recovery did not end, " + RecoverLine.ADVICE
                        + ". To come from ZooKeeper or a database, use 'ha-admin store move'";
    }

    /** Returns the voters of the list whose nodes run with another file. */
    private static List<NodeId> lost(VoterList list, Map<NodeId, Here> heard) {
        return list.seats().stream()
                .filter(seat -> {
                    Here here = heard.get(seat.node());
                    return here != null && !here.voter().equals(seat.voter());
                })
                .map(VoterList.Seat::node)
                .toList();
    }
}

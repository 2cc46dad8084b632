package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a simulation knows of its voters: whether it may take more from them without breaking its own rules. */
public final class RegisterCluster {
    private final Map<NodeId, RegisterNode> nodes = new TreeMap<>();
    private final ChosenValues chosen = new ChosenValues();
    private List<NodeId> setting = List.of();

    public void add(RegisterNode node) {
        nodes.put(node.id(), node);
    }

    public RegisterNode node(NodeId id) {
        return nodes.get(id);
    }

    public Collection<RegisterNode> nodes() {
        return nodes.values();
    }

    public ChosenValues chosen() {
        return chosen;
    }

    /** Returns the nodes that should vote. */
    public List<NodeId> setting() {
        return setting;
    }

    /** From now on these nodes should vote. Processes learn it when they start. */
    public void set(List<NodeId> voters) {
        setting = voters.stream().sorted().toList();
    }

    /** Returns the newest list that is on a disk; null if there is none. */
    public VoterList newestList() {
        return nodes.values().stream()
                .map(node -> node.disk().newest())
                .filter(list -> list != null)
                .max(Comparator.comparing(VoterList::number))
                .orElse(null);
    }

    /**
     * Whether these nodes can be the next setting. It needs a node of the present list, because new nodes alone would
     * found registers of their own, and a single voter must have all registers before it is alone. The first list must
     * be complete: otherwise others could be founded beside it.
     */
    public boolean canBecome(List<NodeId> next) {
        VoterList list = newestList();
        return list != null
                && (list.number() > 1 && next.size() > 1 || isComplete())
                && (next.size() > 1 || setting.containsAll(next))
                && list.seats().stream().anyMatch(seat -> next.contains(seat.node()) && knowsAList(seat.node()));
    }

    /** A node that has lost its file gets a seat before it learns of it, and is a new node until then. */
    private boolean knowsAList(NodeId node) {
        return nodes.get(node).disk().newest() != null;
    }

    /** Whether the voters of the setting have all that was stored, and no other list can come. */
    public boolean isComplete() {
        VoterList list = newestList();
        byte[] content = chosen.newest(RegisterChange.LIST).content();
        return list != null
                && (content == null || VoterList.of(content).number() <= list.number())
                && list.seats().stream().map(VoterList.Seat::node).toList().equals(setting)
                && nodes.values().stream()
                        .allMatch(node -> !node.isRunning() || node.setting().equals(setting))
                && list.seats().stream().allMatch(seat -> {
                    RegisterNode node = nodes.get(seat.node());
                    return node.disk().voter().equals(seat.voter()) && list.equals(node.votesIn());
                });
    }

    /** Whether a voter may lose its file: the others have everything, and are enough to replace it (V11). */
    public boolean canLoseFile() {
        return setting.size() > 1 && isComplete();
    }

    /**
     * Whether the file of a node may become this old copy: all others know a later start (V13). A single voter has
     * nobody to ask.
     */
    public boolean canRestore(RegisterNode node, VoterState copy) {
        return copy.voter().equals(node.disk().voter())
                && copy.joined() != null
                && copy.joined().seats().size() > 1
                && canLoseFile()
                && nodes.values().stream().allMatch(other -> other == node || other.knowsLaterStart(copy));
    }

    /** Whether the nodes of the setting vote, and no others. */
    public boolean isSettled() {
        return setting.stream().map(nodes::get).allMatch(node -> {
            VoterList list = node.votesIn();
            return node.votes()
                    && list != null
                    && list.has(node.disk().voter())
                    && list.seats().stream().map(VoterList.Seat::node).toList().equals(setting);
        });
    }

    @Override
    public String toString() {
        return "the setting is " + setting + ", nodes " + nodes.values();
    }
}

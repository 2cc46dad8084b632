package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.Restore;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Carries out orders on the data directories that this process is shown. Not thread-safe. */
final class Host implements Closeable {
    private final UUID id;
    private final String purpose;
    private final RecoverySettings settings;
    private final Operator operator;
    private final Map<NodeId, NodeDirectory> directories = new TreeMap<>();
    /** Whether an order has changed something since the directories were read. */
    private boolean isChanged;

    /** @param command its name, with the options that must be the same on all hosts */
    Host(RecoverySettings settings, Operator operator, String command) {
        purpose = command
                + (settings.voters() == null
                        ? ""
                        : " with the voters " + settings.voters().addresses().keySet());
        this.settings = settings;
        this.operator = operator;
        id = settings.environment().randomUuid();
        settings.directories().forEach((node, path) -> directories.put(node, new NodeDirectory(node, path)));
    }

    UUID id() {
        return id;
    }

    /** Returns what this process was started for, in words. */
    String purpose() {
        return purpose;
    }

    List<NodeId> nodes() {
        return List.copyOf(directories.keySet());
    }

    /**
     * Locks and reads the directories.
     *
     * @throws RefusalException if a node runs with one of them
     */
    void open() throws IOException {
        isChanged = false;
        for (Map.Entry<NodeId, NodeDirectory> one : directories.entrySet()) {
            if (!one.getValue().open(settings.voters() != null)) {
                throw new RunningNodes(settings, operator)
                        .refusal("node " + one.getKey() + " runs, with the directory "
                                + settings.directories().get(one.getKey()));
            }
        }
    }

    /** Returns the surveys that the order asks for. */
    List<DirectoryInventory> carryOut(Order order) throws IOException {
        if (order.step() == Order.Step.CHECK && !order.text().equals(purpose)) {
            throw new RefusalException("it runs " + purpose + ", and the first host " + order.text()
                    + ". Run the same command on all hosts");
        } else if (order.step() == Order.Step.CHECK && isChanged) {
            open();
        }
        isChanged |= order.step() != Order.Step.CHECK;
        List<DirectoryInventory> surveys = new ArrayList<>();
        for (NodeDirectory directory : directories.values()) {
            switch (order.step()) {
                case CHECK -> surveys.add(directory.survey());
                case FENCE -> directory.fence();
                case FOUND -> directory.found(order.registers());
                default -> {}
            }
        }
        for (Order.Item item : order.items()) {
            NodeDirectory directory = directories.get(item.node());
            if (directory != null) {
                switch (order.step()) {
                    case RESTORE -> surveys.add(restore(directory, item, order.text()));
                    case ADOPT -> directory.adopt(item.group(), item.lineage(), item.epoch());
                    case LEAVE -> directory.leave(item.group(), order.text());
                    default -> throw new IOException("the order " + order.step() + " cannot name a log");
                }
            }
        }
        return surveys;
    }

    private DirectoryInventory restore(NodeDirectory directory, Order.Item item, String place) throws IOException {
        operator.say("Restoring group " + item.group() + " from the archive on node " + item.node() + ".");
        try (ArchiveStore archive = operator.archive(place)) {
            Restore restore =
                    Restore.from(archive, item.group()).keys(operator.keys()).history(item.lineage());
            return directory.restore(restore, item.group(), operator);
        }
    }

    @Override
    public void close() throws IOException {
        for (NodeDirectory directory : directories.values()) {
            directory.close();
        }
    }
}

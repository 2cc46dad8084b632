package dev.handover.replication.internal.context;

import dev.handover.replication.recovery.internal.RecoverLine;
import java.util.Objects;

/** Writes the command {@code ha-admin recover} for one node, as an operator can type it. */
public final class RecoverAdvice {
    private RecoverAdvice() {}

    /** Returns the remedy after a disaster, as the end of a sentence. */
    public static String of(ReplicaContext replica) {
        return complete(RecoverLine.ADVICE, replica);
    }

    /** Adds this node's arguments where the text advises to run the command. */
    public static String complete(String text, ReplicaContext replica) {
        if (!text.contains(RecoverLine.ADVICE)) {
            return text;
        }
        NodeContext node = replica.node();
        String store = node.configurationStore().adminOptions();
        String cluster = node.options().cluster();
        String location = node.options().archiveLocation();
        String place = location.startsWith("(") ? "ARCHIVE" : location; // a store of the application has no address
        if (node.options().isDisposable()) {
            String archive = node.options().persistence().outside() == null ? "database" : RecoverLine.quoted(place);
            return text.replace(
                    RecoverLine.ADVICE,
                    "stop all instances, and run 'ha-admin recover " + store + " --archive " + archive + "'");
        }
        return RecoverLine.complete(
                text,
                replica.self().node(),
                Objects.requireNonNull(node.directoryOf(replica.group()).getParent(), "data directory"),
                store
                        + (cluster.equals("default") || store.endsWith(" --cluster " + cluster)
                                ? ""
                                : " --node-cluster " + cluster)
                        + (place.isEmpty() ? "" : " --archive " + RecoverLine.quoted(place)));
    }
}

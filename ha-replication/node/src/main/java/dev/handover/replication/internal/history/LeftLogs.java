package dev.handover.replication.internal.history;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.Turns;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * W8: decides whether a log belongs to a history that its site has given up. Each answer is the text for {@code
 * why.txt}, or null if the log is kept.
 */
public final class LeftLogs {
    /** File beside the log: the lineage that was given up, and the last entry that both sites had, or -1. */
    private static final String NOTE = "gave-way";

    private LeftLogs() {}

    /**
     * Decides by the configuration of the own site.
     *
     * @param other null if the other site has not answered
     */
    static @Nullable String why(RecoveredReplica log, Configuration now, @Nullable Report other) {
        if (other != null && Turns.mustGiveWay(now, other)) {
            return text(log, parting(now.epoch(), other));
        }
        boolean isLeft = !now.lineage().equals(log.lineage())
                && (now.followsOtherSite() || Turns.of(now.epoch()) > Turns.of(log.highestEpoch()));
        return isLeft ? text(log, Turns.parting(now)) : null;
    }

    /**
     * Decides by a report of the other site alone. A node that missed a switch cannot tell it from a take-over, and
     * copies again without need. A copy with entries that the other site lacks is kept, as it may be the better one.
     */
    static @Nullable String why(RecoveredReplica log, Report other) {
        long epoch = log.highestEpoch();
        UUID followed = other.site().followed();
        if (followed != null) { // it names the lineage with which this site has led since
            return other.turn() - 1 > Turns.of(epoch) && !followed.equals(log.lineage()) ? text(log, -1) : null;
        }
        boolean isLeft = other.serves()
                && other.turn() > Turns.of(epoch)
                && (!Turns.isFollowing(epoch) || log.lastIndex() <= other.parting());
        return isLeft ? text(log, parting(epoch, other)) : null;
    }

    private static long parting(long epoch, Report other) {
        return other.turn() == Turns.of(epoch) + 1 ? other.parting() : -1;
    }

    /**
     * Notes that a running replica has seen its site give up this lineage. The note is not synced: without it, the node
     * at worst needs another restart.
     */
    public static void note(Path directory, UUID lineage, Configuration now) throws IOException {
        Files.writeString(directory.resolve(NOTE), lineage + " " + Turns.parting(now) + "\n");
    }

    /** Decides by the note of an earlier process. A note about another lineage means nothing. */
    static @Nullable String noted(Path directory, RecoveredReplica log) throws IOException {
        Path file = directory.resolve(NOTE);
        String note = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        return note.matches(log.lineage() + " (-1|[0-9]{1,18})\n")
                ? text(log, Long.parseLong(note.substring(note.indexOf(' ')).strip()))
                : null;
    }

    /** {@code ha-admin log lost} reads the range of lost entries from this text. */
    private static String text(RecoveredReplica log, long parting) {
        String only = parting < 0
                ? "Its last entries may exist only here; 'ha-admin log lost DIRECTORY' shows them"
                : parting >= log.lastIndex()
                        ? "The other site had all its entries"
                        : "The entries " + (parting + 1) + " to " + log.lastIndex() + " exist only here, and may have"
                                + " been acknowledged; 'ha-admin log lost DIRECTORY' shows them, with the"
                                + " node's data directory";
        return "This site gave way to the other one. This log of lineage " + log.lineage() + " ends at entry "
                + log.lastIndex() + ". " + only;
    }
}

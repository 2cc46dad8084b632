package dev.handover.admin;

import static dev.handover.admin.CommandOption.flag;
import static dev.handover.admin.CommandOption.of;

import dev.handover.replication.internal.recover.RestoreRequest;
import java.util.List;

/** The options of {@code recover} and {@code store move}. */
final class RecoverOptions {
    static final String YES = "--yes";
    private static final String IDS = "ID,...";
    static final long WAIT_SECONDS = 900;

    static final CommandOption COPY =
            flag(RestoreRequest.COPY, "for disposable instances: the archive is that of another cluster");

    /** The options of both commands. */
    static final List<CommandOption> HOSTS = List.of(
            CommandOption.word(
                    "DIRECTORY...",
                    "data directory of each stopped node that this host can read; NODE=DIRECTORY for an empty one"),
            of("--lost", IDS, "nodes whose directories are lost or empty, so that the command does not wait for them"),
            of("--stopped", "ADDRESSES", "HOST:PORT,... where a node listened, if another program does so by now"),
            of("--wait", "SECONDS", "how long to wait for the command on the other hosts; default: " + WAIT_SECONDS));

    /** The further options of {@code recover}. */
    static final List<CommandOption> SOURCES = List.of(
            of("--archive", "STORE", "as in the setting of the nodes, or none; default: the one that the store knows"),
            of("--archive-keys", "FILE", "for an encrypted archive: one line NAME:KEY for each key"),
            of("--nodes", IDS, "all nodes that have data directories; default: those that the store knows"),
            of("--node", "NODE", "the node that gets what is restored from the archive; not a witness"),
            of("--other-site", "LIST", "as in the setting of the nodes; default: the one that the store knows"),
            flag(SiteCommands.OTHER_SITE_WAS_LOST, "the other site is lost for good: epochs continue above its own"),
            of("--lineage", IDS, "the history to use, if the command has found several of a group"),
            flag("--rolled-back", "the volumes or the store are snapshots: recover even if they fit together"),
            flag("--begin-empty", "groups of which no copy is left begin without data"),
            COPY,
            flag("--dry-run", "compares the sources, and changes nothing"),
            flag(YES, "does not ask"));

    private RecoverOptions() {}
}

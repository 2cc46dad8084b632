package dev.handover.replication.internal.releases;

import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;

/** Logs each finding about another node once, however many groups and commands it concerns. On the event loop. */
public final class CheckLog {
    private static final Logger LOG = Loggers.of(CheckLog.class);
    private static final int MAX_REMEMBERED = 1024;

    private final Set<String> logged = new HashSet<>();

    /** Leaves out the codec's reason, which may quote the command. */
    void refused(String label, NodeId peer, Build build) {
        if (isNew("refused " + build.fingerprint())) {
            LOG.warn(
                    "{} refuses commands that {} on node {} cannot read. They are accepted when that release has"
                            + " been replaced, or its colour is retired",
                    label,
                    build.release(),
                    peer);
        }
    }

    void silent(String label, NodeId peer) {
        if (isNew("silent " + peer)) {
            LOG.warn(
                    "{} node {} runs another build and does not answer, so commands are no longer checked there."
                            + " Its replica stops if it cannot read one of them",
                    label,
                    peer);
        }
    }

    private boolean isNew(String finding) {
        if (logged.size() == MAX_REMEMBERED) {
            logged.clear();
        }
        return logged.add(finding);
    }
}

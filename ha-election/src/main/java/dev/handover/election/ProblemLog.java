package dev.handover.election;

import dev.handover.logging.internal.Loggers;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs a warning for each lasting problem once, and a message when it is over. May be used by any thread. */
final class ProblemLog {
    private static final Logger LOG = Loggers.of(ProblemLog.class);

    private final String name;
    private final Map<String, String> open = new HashMap<>();

    /** Creates an object whose log lines begin with this name. */
    ProblemLog(String name) {
        this.name = name;
    }

    /**
     * Logs a warning, unless the same problem was logged already.
     *
     * @param subject what does not work, such as {@code reading}
     * @param problem cause and remedy
     */
    void warn(String subject, String problem, @Nullable Throwable cause) {
        synchronized (open) {
            if (problem.equals(open.put(subject, problem))) {
                return;
            }
        }
        LOG.warn("{}: {}", name, problem, cause);
    }

    void warn(String subject, String problem) {
        warn(subject, problem, null);
    }

    /** Records that the subject works, and logs this if it did not work before. */
    void resolved(String subject) {
        synchronized (open) {
            if (open.remove(subject) == null) {
                return;
            }
        }
        LOG.info("{}: {} works again", name, subject);
    }
}

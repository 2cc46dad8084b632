package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.logging.internal.Passwords;
import java.util.stream.Stream;

/**
 * Something wrong that one node has seen.
 *
 * @param subject the group or service; for {@link Kind#CRITICAL} and {@link Kind#WARNING}, the title of the problem
 * @param epoch the group's epoch at that time, if the next one outdates the finding; otherwise 0
 * @param untilMillis for {@link Kind#LEASE_ENDS}, the time of that end; otherwise 0
 */
public record Finding(
        Kind kind, NodeId node, String subject, String text, String remedy, long epoch, long untilMillis) {
    /** Masks passwords, because a finding is stored in its node's profile. */
    public Finding {
        subject = Passwords.masked(subject);
        text = Passwords.masked(text);
    }

    /** Creates a finding without a remedy of its own, which no epoch outdates. */
    public Finding(Kind kind, NodeId node, String subject, String text) {
        this(kind, node, subject, text, "", 0, 0);
    }

    /** Creates a finding that no epoch outdates. */
    public Finding(Kind kind, NodeId node, String subject, String text, String remedy) {
        this(kind, node, subject, text, remedy, 0, 0);
    }

    /** Returns the finding that another cluster uses the archive. The text has the remedy. */
    public static Finding sharedArchive(NodeId node, String text) {
        return new Finding(Kind.WARNING, node, "Another cluster writes to the same archive", "", text);
    }

    /** Returns the finding that a node obeys an operator's switch of a breaker. */
    public static Finding switched(NodeId node, BreakerSwitch one) {
        String title = "Breaker " + one.name() + " is " + one.state();
        String remedy = "When that is no longer needed, resume it on the page or with 'ha-admin guard resume'.";
        return new Finding(Kind.WARNING, node, title, "It was " + one.describe(), remedy);
    }

    /** The kinds, the worst first. Their names are stored in profiles. */
    public enum Kind {
        /** No instance has taken the service's traffic for some time. The remedy is the colour that could. */
        NO_TRAFFIC,
        /** No instance is known to take the service's traffic at this moment. */
        TRAFFIC_UNSURE,
        /** An idle colour leads in place of the live one, so the group's jobs do not run. */
        JOBS_WAIT,
        /** The replica leads and answers reads, but writes fail. */
        NO_WRITES,
        /** The replica leads, and cannot renew its store lease. */
        LEASE_ENDS,
        /** The replica has stopped itself. */
        FAULT,
        /** The replica leads, and can commit nothing. */
        STALLED,
        /** The configuration store has an older state of the group than the node. */
        STORE_BEHIND,
        /** Two processes have one node id. There is no subject. */
        DUPLICATE,
        /** A part of the application or of the node has failed. */
        CRITICAL,
        /** Copying between two sites waits for a person. */
        SITE_BLOCKED,
        /** The site follows, and hears no leader of the other one. */
        SITE_SILENT,
        /** The replica reaches no leader that serves. */
        LEADERLESS,
        /** The copy on the following site is not current. */
        SITE_BEHIND,
        /** A part of the application or of the node needs attention. */
        WARNING,
        /** The node that the text names should be in sync. */
        MISSING,
        /** A disposable instance was lost and is not replaced. */
        REDUCED,
        /** The group is new, and waits before it begins. */
        WAITS;

        /** Returns whether it limits callers now. That is neither stored nor sent to earlier releases. */
        public boolean isLive() {
            return compareTo(FAULT) < 0;
        }

        /** Returns the kind of this name. One that only a later release knows is a warning. */
        public static Kind of(String name) {
            return Stream.of(values())
                    .filter(kind -> kind.name().equals(name))
                    .findAny()
                    .orElse(WARNING);
        }
    }
}

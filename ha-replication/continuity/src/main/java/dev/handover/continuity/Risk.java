package dev.handover.continuity;

import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that would hurt if a failure happened now, or that will soon become a failure. {@link Kind} has the
 * thresholds; see also {@code docs/operations/prevention.md}. Later releases may add components.
 *
 * @param subject what is concerned, such as {@code group orders} or {@code node a}
 * @param problem what would hurt, in words
 * @param remedy what ends the risk: a command or a setting, with the names of this cluster
 * @param since when the node that reports it first saw it; null for risks that follow from the present state of the
 *     cluster
 */
public record Risk(
        Kind kind, Severity severity, String subject, String problem, String remedy, @Nullable Instant since) {

    /** Checks that nothing is missing. */
    public Risk {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(severity, "severity");
        Objects.requireNonNull(subject, "subject");
        Objects.requireNonNull(problem, "problem");
        Objects.requireNonNull(remedy, "remedy");
    }

    /** Creates a risk without the time at which it was first seen. */
    public Risk(Kind kind, Severity severity, String subject, String problem, String remedy) {
        this(kind, severity, subject, problem, remedy, null);
    }

    /** How much a risk would hurt, the worst first. */
    public enum Severity {
        /** One failure loses data or stops the service, or that will happen by itself within a week. */
        CRITICAL,
        /** A larger failure would do that, or something will fail later. */
        WARNING,
        /** Something was never tested, or could be better. */
        NOTICE;

        /** Returns the name in lower case, as in JSON and metrics. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The kinds of risks, the worst first. Later releases may add constants.
     *
     * <p>For trends, a node samples its free disk space, its heap and the lags every ten seconds, and keeps the lowest
     * use of each period. So a log that grows and is compacted is no trend. Growth is <i>steady</i> if it continues
     * from each period to the next with at least a third of its median rate. A predicted time comes from the median
     * rate, and its range from the quartiles. Only the history of the disk outlasts a restart.
     */
    public enum Kind {
        /** A group has one running in-sync replica. Critical, unless its only node listens on loopback. */
        ONE_COPY("one copy"),
        /**
         * All copies of a write can be on one host. These are all in-sync replicas, or two of three while writes do not
         * wait for the slowest. Critical.
         *
         * <p>Nodes on one running Linux kernel count as one host, also in different containers. On other systems, the
         * host name decides. The attribute {@code host} names it explicitly. If the nodes listen on loopback, as in
         * development, it is only a warning.
         */
        ONE_HOST("replicas on one host"),
        /**
         * The voters or ZooKeeper's servers would not survive the loss of one of them, or of one host or zone. Also
         * reported if there are fewer than three, if the database is on the host of a replica or can lose commits, and
         * if the store does not answer. Critical, but a warning for a zone. If all nodes listen on loopback, only a
         * missing answer is critical.
         *
         * <p>ZooKeeper's servers are taken from {@code /zookeeper/config}; a single one that is down is not noticed. A
         * server or witness is on a node's host if it has that node's host name or address. Names are not resolved. For
         * a database, only the host in its URL is known, so a missing standby is not reported.
         */
        STORE_FRAGILE("configuration store would not survive a loss"),
        /**
         * The disk of a data directory has reached its reserve, or will within 30 days. A warning, and critical within
         * 7 days.
         *
         * <p>Steady growth over 7 periods of 5 minutes is projected 2 hours ahead. Growth in all but one of 7 hours is
         * projected a day ahead, steady growth over 8 periods of 4 hours 7 days, and growth on most of the last 5 to 8
         * days 30 days. A disk that fills within 40 minutes is reported only when it is full.
         */
        DISK_FILLS("disk fills"),
        /**
         * A certificate or credential ends within 30 days, and is in the last quarter of its life. A warning, and
         * critical within 7 days and in the last tenth.
         *
         * <p>A node watches the certificate of its transport, its client certificate for ZooKeeper, and their
         * authorities. If the transport's certificates do not come from files, as with Spring's bundles, it watches
         * only its own.
         */
        EXPIRY("certificate or credential ends"),
        /**
         * The heap for long-lived objects is full, or only grows and is full within 7 days. A warning, and critical
         * within a day.
         *
         * <p>With 75 % in use, growth in all but one of 7 periods of 10 minutes is projected 3 hours ahead, and with
         * periods of an hour 9 hours. Steady growth over 10 periods of 3 hours is projected 7 days ahead.
         *
         * <p>A node never causes a garbage collection. Until three collections have confirmed the growth, the risk is a
         * notice. The Serial and Parallel collectors may wait until the heap is full, so that the notice is the only
         * early sign of a leak.
         */
        HEAP_GROWS("heap grows"),
        /**
         * A follower's log or a state machine has fallen steadily behind over 6 periods of 3 minutes, by 1,000 entries
         * or more. A warning.
         */
        LAG_GROWS("lag grows"),
        /** All copies of a write can be in one zone, or only some nodes have a zone. A warning. */
        ONE_ZONE("replicas in one zone"),
        /**
         * For a minute, the copy on a second site has been missing, blocked or older than ten seconds. Both sites
         * report it as a warning.
         */
        SITE_BEHIND("second site is behind"),
        /** A node with groups has no archive, or archiving has never worked, or not for a minute. A warning. */
        NO_ARCHIVE("no archive"),
        /** The clocks of nodes differ by more than a second. A warning. */
        CLOCKS_DIFFER("clocks differ"),
        /** Calls through a critical guard can wait for ever. Calls that hang never open its breaker. A warning. */
        GUARD_WITHOUT_TIME_LIMIT("critical guard without a time limit"),
        /**
         * Nodes of a group have run different versions of Handover or of the application for more than a day. The
         * colours of a blue-green service may differ. A node without a profile counts as another version. A warning.
         */
        MIXED_VERSIONS("mixed versions"),
        /**
         * All voters or ZooKeeper's servers are on the hosts of a group's replicas. With three of them, the last
         * replica stops after a second failure. A notice.
         */
        STORE_SHARES_HOSTS("configuration store on the hosts of the replicas"),
        /**
         * No restore was rehearsed with the live configuration store within {@code Targets.maxAge}. Not reported for
         * the archive in the database. A notice.
         */
        NOT_REHEARSED("archive not rehearsed"),
        /**
         * A hand-over, a killed leader or a lost machine has no proof, or one that is too old. Reported only for groups
         * with two replicas or more. A notice.
         */
        NOT_SURVIVED("failure not tested"),
        /** A risk of the application, or of a kind that only a later release knows. */
        OTHER("other risk");

        private final String title;

        Kind(String title) {
            this.title = title;
        }

        /** Returns the short name, as in JSON: {@code one-copy}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns the kind in words, for tables. */
        public String title() {
            return title;
        }
    }

    /** Returns the risk in one line. */
    @Override
    public String toString() {
        return severity.id() + ": " + kind.title() + ", " + subject + ": " + problem + ". Remedy: " + remedy;
    }
}

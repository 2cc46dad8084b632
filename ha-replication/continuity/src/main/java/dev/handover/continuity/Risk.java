package dev.handover.continuity;

import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that would hurt if a failure happened now, or that will soon become a failure. {@code docs/risks.md} lists
 * the risks with their thresholds. Later releases may add components.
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

    /** The kinds of risks, the worst first. Later releases may add constants. */
    public enum Kind {
        /** A group has one running in-sync replica. */
        ONE_COPY("one copy"),
        /** All copies of a write can be on one host. */
        ONE_HOST("replicas on one host"),
        /** The voters or ZooKeeper's servers would not survive the loss of one of them, or of one host or zone. */
        STORE_FRAGILE("configuration store would not survive a loss"),
        /** The disk of a data directory is full, or will be. */
        DISK_FILLS("disk fills"),
        /** A certificate or credential ends within 30 days. */
        EXPIRY("certificate or credential ends"),
        /** The heap that is used after garbage collections only grows. */
        HEAP_GROWS("heap grows"),
        /** A replica falls further and further behind. */
        LAG_GROWS("lag grows"),
        /** All copies of a write can be in one zone. */
        ONE_ZONE("replicas in one zone"),
        /** The copy on a second site is old, or nothing is copied. */
        SITE_BEHIND("second site is behind"),
        /** Nodes archive nothing. */
        NO_ARCHIVE("no archive"),
        /** The clocks of nodes differ. */
        CLOCKS_DIFFER("clocks differ"),
        /** Calls through a critical guard can wait for ever. */
        GUARD_WITHOUT_TIME_LIMIT("critical guard without a time limit"),
        /** Nodes have run different versions for more than a day. */
        MIXED_VERSIONS("mixed versions"),
        /** All voters or ZooKeeper's servers are on the hosts of a group's replicas. */
        STORE_SHARES_HOSTS("configuration store on the hosts of the replicas"),
        /** No restore from the archive was rehearsed, or not recently. */
        NOT_REHEARSED("archive not rehearsed"),
        /** A failure was never survived or drilled, or not recently. */
        NOT_SURVIVED("failure not survived"),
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

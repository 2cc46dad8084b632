package dev.handover.continuity;

import dev.handover.logging.internal.Passwords;
import java.util.List;
import java.util.Locale;

/**
 * Something that an instance depends on, at one moment. Later releases may add components.
 *
 * @param critical whether its loss takes the instance out of service
 * @param detail the reason for the state, in words
 * @param stops what stops working without it, sorted; empty if that is not known
 */
public record Dependency(Kind kind, String name, boolean critical, State state, String detail, List<String> stops) {

    /** Sorts what stops, removes duplicates, and masks passwords in the detail. */
    public Dependency {
        detail = Passwords.masked(detail);
        stops = stops.stream().sorted().distinct().toList();
    }

    /** The kinds of dependencies. Later releases may add constants. */
    public enum Kind {
        /**
         * A service behind a guard. It is down while its circuit breaker is open, and degraded if half of the recent
         * calls failed.
         */
        GUARD,
        /**
         * A service with several endpoints. It is down if all are ejected or have an open breaker, and degraded if some
         * are.
         */
        ENDPOINT_GROUP,
        /**
         * A database behind a fence, by the name of the fence's resource. All instances check it, and transactions of
         * the fence count as checks. A pool that has no free connection for 5 s counts as down, unless such a
         * transaction begins.
         */
        DATABASE,
        /**
         * The replicated log of a group. It is always critical. It is degraded while a replica is missing, and down if
         * no leader is known, the replica has stopped itself, or it leads and can commit nothing.
         */
        LOG,
        /** A leadership without a log. It is never critical, and down if no leader is known. */
        ELECTION,
        /**
         * The configuration store: the database, the voters or ZooKeeper. It is never critical, because groups continue
         * without it. It is degraded while a voter is missing, and down if it does not answer, refuses the node or has
         * an older state.
         */
        COORDINATION_STORE;

        /** Returns the kind in words. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** The states, from good to bad. */
    public enum State {
        /** It works. */
        UP,
        /** It was not used yet, or only further calls can tell. */
        UNKNOWN,
        /** It works in part, or with less reserve. */
        DEGRADED,
        /** It does not work. */
        DOWN;

        /** Returns the state in words. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}

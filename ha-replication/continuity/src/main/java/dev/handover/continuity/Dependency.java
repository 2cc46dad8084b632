package dev.handover.continuity;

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

    /** Sorts what stops, and removes duplicates. */
    public Dependency {
        stops = stops.stream().sorted().distinct().toList();
    }

    /** The kinds of dependencies. Later releases may add constants. */
    public enum Kind {
        /** A service behind a guard. */
        GUARD,
        /** A service with several endpoints. */
        ENDPOINT_GROUP,
        /** A database behind a fence, by the name of the fence's resource. */
        DATABASE,
        /** The replicated log of a group. */
        LOG,
        /** A leadership without a log. */
        ELECTION,
        /** The voters, or ZooKeeper. */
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

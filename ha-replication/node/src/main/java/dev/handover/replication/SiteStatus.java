package dev.handover.replication;

import dev.handover.NodeId;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group between two sites, as one node sees it; see {@code docs/second-site.md}. Later releases may add
 * components.
 *
 * @param age on a following site, this replica holds everything that the other site had acknowledged this long ago. On
 *     a leading site, the age of the best copy on the other one. Null if it is not known
 * @param otherLeader the node of the other site that serves; null if none was heard in the last seconds
 * @param detail the state in words, with the remedy if something is wrong
 */
public record SiteStatus(State state, @Nullable Duration age, @Nullable NodeId otherLeader, String detail) {
    /** What this site does with the group. Later releases may add constants. */
    public enum State {
        /** The replica has not started, or has stopped. */
        UNKNOWN,
        /** This site leads the group. */
        LEADS,
        /** This site copies from the other one, or waits for it. */
        FOLLOWS,
        /** The group was given to one of the sites, which does not serve yet. */
        GIVEN,
        /** Nothing is copied until a person acts. */
        BLOCKED,
        /** This site has given way to the other one. The node follows after a restart. */
        LEFT;

        /** Returns the name in lower case, as in the output of {@code ha-admin}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}

package dev.handover.continuity;

import dev.handover.NodeId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is or was wrong, as one node has seen it. Later releases may add components.
 *
 * @param node node that has seen it
 * @param subject the first group, service, guard, error budget or node concerned
 * @param subjects how many were concerned
 * @param from when it began, by the clock of that node
 * @param to when it was over for all of them; null while it is not
 * @param about the node that caused it, if that is known
 * @param detail what was seen, in words
 */
public record Trouble(
        Kind kind,
        NodeId node,
        String subject,
        int subjects,
        Instant from,
        @Nullable Instant to,
        @Nullable NodeId about,
        String detail) {
    /** The kinds of troubles. Later releases may add constants. */
    public enum Kind {
        /** A group has no leader that answers. It begins with the last sign of life of the old one. */
        LEADER_LOST("leader-lost", "leader lost"),
        /** A replica is missing for more than a minute, or while something else is wrong. */
        REDUNDANCY("redundancy", "replica missing"),
        /** A node cannot reach the configuration store, or the store has returned to an older state. */
        STORE("store", "configuration store away"),
        /** A replica has stopped itself. */
        REPLICA_STOPPED("replica-stopped", "replica stopped itself"),
        /** The circuit breaker of a guard rejects calls. */
        BREAKER("breaker", "circuit breaker open"),
        /** A new version of the application was live, and had to be rolled back. */
        ROLLED_BACK("rolled-back", "new version rolled back"),
        /** The disk of a node is nearly full. */
        DISK_FULL("disk-full", "disk nearly full"),
        /** An {@link ErrorBudget} is used up quickly. */
        BUDGET("budget", "error budget burns"),
        /** A disposable group has continued from its most recent copy, and later changes may be lost. */
        RESTARTED("restarted", "restarted, changes may be lost"),
        /** The live colour of a blue-green service has no instance, so a load balancer finds none. */
        COLOUR_LOST("colour-lost", "live colour lost");

        private final String id;
        private final String title;

        Kind(String id, String title) {
            this.id = id;
            this.title = title;
        }

        /** Returns the short name, as in stored records and JSON. */
        public String id() {
            return id;
        }

        /** Returns the kind in words, for tables. */
        public String title() {
            return title;
        }
    }
}

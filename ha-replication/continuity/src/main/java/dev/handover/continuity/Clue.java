package dev.handover.continuity;

import dev.handover.NodeId;
import java.time.Instant;

/**
 * Something that a node noticed shortly before or during an incident, and that may have caused it. Later releases may
 * add components.
 *
 * @param node node that noticed it
 * @param at time by the clock of that node
 * @param about node to which it happened
 * @param evidence what was noticed, in words
 */
public record Clue(Cause cause, NodeId node, Instant at, NodeId about, String evidence) {
    /** Kinds of causes, the likeliest first. Later releases may add constants. */
    public enum Cause {
        /** A disk completed no writes, was full, or lost data. */
        DISK("disk", "disk"),
        /** A process was paused by garbage collection, a suspended machine, or a lack of processor time. */
        PAUSE("pause", "pause of the process"),
        /** A replica stopped itself because of a fault. */
        FAULT("fault", "fault of a replica"),
        /** A process ended without an orderly shutdown. */
        PROCESS_ENDED("process-ended", "end of the process"),
        /** A node was stopped or started, or another version became live. */
        DEPLOYMENT("deployment", "deployment"),
        /** No messages arrived from a node, or the connection to it broke. */
        CONNECTION("connection", "lost connection"),
        /** The configuration store did not answer, or returned an older state. */
        STORE("store", "configuration store"),
        /** A service that the application calls did not answer correctly. */
        SERVICE("service", "called service");

        private final String id;
        private final String title;

        Cause(String id, String title) {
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

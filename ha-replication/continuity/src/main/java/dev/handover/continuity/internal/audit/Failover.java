package dev.handover.continuity.internal.audit;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Failure;
import dev.handover.evidence.internal.FlatJson;
import dev.handover.internal.ChangeKind;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A failure that a group has survived, usually a change of its leader. A component that was not observed or measured is
 * null. A change of the leader is identified by group, epoch and time. These are in the group's log, so every node has
 * the same values.
 *
 * @param drill whether it was caused to test the group
 * @param from the previous leader
 * @param to the new leader
 * @param epoch epoch that the new leader began
 * @param at when the new leader had won, by its clock, in whole milliseconds; it served later. For failures that do not
 *     change the leader, when the failure was over
 * @param measured the measurements; null if no surviving node has observed the failure
 * @param detail what was observed, in words
 * @param observer the node that recorded it
 */
public record Failover(
        Failure failure,
        boolean drill,
        GroupId group,
        NodeId from,
        @Nullable NodeId to,
        long epoch,
        Instant at,
        @Nullable Measured measured,
        String detail,
        NodeId observer) {
    /**
     * Records with the same epoch that are further apart are different changes, because a group that was forgotten and
     * created again may reach the same epoch.
     */
    private static final Duration SAME_EPOCH = Duration.ofHours(1);
    /**
     * Records within this time are about the same outage. Nodes notice at different times that the store answers again,
     * and their clocks differ.
     */
    private static final Duration SAME_OUTAGE = Duration.ofMinutes(1);

    /** Begins a stored detail, so it must not be reworded. */
    private static final String FROM_UNSAFE_DATABASE = "continued from a database that can lose commits, because of ";

    /**
     * The observer's measurements with its monotonic clock. Times are in microseconds since the observer noticed that
     * the old leader was lost, or had given up the leadership.
     *
     * @param suspectedMicros when the observer suspected the leader; null in a hand-over
     * @param wonMicros when the new leader was stored; null if the observer is not the new leader
     * @param servingMicros when the new leader served: the recovery time
     * @param knownIndex index up to which the observer had applied the log before the new leader's first entry
     * @param lostEntries how many of these entries the new leader's log does not have
     * @param readMicros when callers were served again: a read of the observer was answered, and the live colour had an
     *     instance. Null if it had sent no read, and the live colour was not lost
     */
    public record Measured(
            @Nullable Long suspectedMicros,
            @Nullable Long wonMicros,
            long servingMicros,
            long knownIndex,
            long lostEntries,
            @Nullable Long readMicros) {
        /** Creates measurements without reads. */
        public Measured(
                @Nullable Long suspectedMicros,
                @Nullable Long wonMicros,
                long servingMicros,
                long knownIndex,
                long lostEntries) {
            this(suspectedMicros, wonMicros, servingMicros, knownIndex, lostEntries, null);
        }

        /** Returns how long callers were not served, as far as it was measured. */
        public long recoveryMicros() {
            return readMicros == null ? servingMicros : readMicros;
        }
    }

    /** Identifies a change of the leader. */
    public record Identity(GroupId group, long epoch, long atMillis) {}

    /** Returns whether the group has continued from a copy that may lack an unknown number of writes. */
    public boolean mayHaveLostWrites() {
        return detail.startsWith("restarted with the state of") || detail.startsWith(FROM_UNSAFE_DATABASE);
    }

    /** Returns this failover as it is recorded if the database can lose commits with this setting; null for none. */
    public Failover withUnsafeSetting(@Nullable String setting) {
        boolean isOutage = failure == Failure.STORE_AWAY; // the database may have crashed
        if (setting == null || !(isOutage || detail.equals(ChangeKind.FROM_DATABASE))) {
            return this;
        }
        String marked = FROM_UNSAFE_DATABASE + setting + (isOutage ? "; " + detail : "");
        return new Failover(failure, drill, group, from, to, epoch, at, measured, marked, observer);
    }

    /** Returns the loss of a measured failover in words, such as {@code 0 lost}. */
    public String loss() {
        return (measured == null || mayHaveLostWrites() ? "writes may be" : measured.lostEntries) + " lost";
    }

    /** Returns this failover, after whose new leader the callers have waited for another time. */
    public Failover prolonged(long nanos) {
        if (measured == null || nanos == 0) {
            return this;
        }
        Measured longer = new Measured(
                measured.suspectedMicros,
                measured.wonMicros,
                measured.servingMicros,
                measured.knownIndex,
                measured.lostEntries,
                Math.max(measured.recoveryMicros(), measured.servingMicros + nanos / 1000));
        return new Failover(failure, drill, group, from, to, epoch, at, longer, detail, observer);
    }

    Identity identity() {
        return new Identity(group, epoch, at.toEpochMilli());
    }

    /**
     * Returns whether this record already includes what another node has observed, so that the other observation need
     * not be recorded.
     */
    public boolean covers(Failover other) {
        if (failure != other.failure) {
            return false;
        } else if (identity().equals(other.identity())) {
            return true;
        }
        Duration apart = Duration.between(at, other.at).abs();
        if (failure == Failure.REBUILT) {
            return group.equals(other.group) && epoch == other.epoch && apart.compareTo(SAME_EPOCH) < 0;
        }
        return failure == Failure.STORE_AWAY
                && apart.compareTo(SAME_OUTAGE) < 0
                && measured != null
                && (other.measured == null || measured.recoveryMicros() >= other.measured.recoveryMicros());
    }

    /** Returns the fields of a record. The chain adds its own fields. */
    Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("failure", failure.id());
        fields.put("drill", drill);
        fields.put("group", group.value());
        fields.put("from", from.value());
        fields.put("to", to == null ? null : to.value());
        fields.put("epoch", epoch);
        fields.put("at", at.toString());
        fields.put("suspectedMicros", measured == null ? null : measured.suspectedMicros);
        fields.put("wonMicros", measured == null ? null : measured.wonMicros);
        fields.put("recoveryMicros", measured == null ? null : measured.servingMicros);
        if (measured != null && measured.readMicros != null) {
            fields.put("readMicros", measured.readMicros);
        }
        fields.put("knownIndex", measured == null ? null : measured.knownIndex);
        fields.put("lostEntries", measured == null ? null : measured.lostEntries);
        fields.put("detail", detail);
        fields.put("observer", observer.value());
        return fields;
    }

    /**
     * Reads the fields that {@link #fields} has returned. Unknown fields are ignored.
     *
     * @return null if the record is of a kind that this release does not know
     * @throws IllegalArgumentException if a field is missing or has another type
     */
    static @Nullable Failover read(Map<String, @Nullable Object> fields) {
        Failure failure = null;
        for (Failure known : Failure.values()) {
            failure = known.id().equals(fields.get("failure")) ? known : failure;
        }
        if (failure == null) {
            return null;
        }
        String to = FlatJson.optional(fields, "to", String.class);
        Long recovery = FlatJson.optional(fields, "recoveryMicros", Long.class);
        return new Failover(
                failure,
                FlatJson.required(fields, "drill", Boolean.class),
                GroupId.of(FlatJson.required(fields, "group", String.class)),
                NodeId.of(FlatJson.required(fields, "from", String.class)),
                to == null ? null : NodeId.of(to),
                FlatJson.required(fields, "epoch", Long.class),
                Instant.parse(FlatJson.required(fields, "at", String.class)),
                recovery == null
                        ? null
                        : new Measured(
                                FlatJson.optional(fields, "suspectedMicros", Long.class),
                                FlatJson.optional(fields, "wonMicros", Long.class),
                                recovery,
                                FlatJson.required(fields, "knownIndex", Long.class),
                                FlatJson.required(fields, "lostEntries", Long.class),
                                FlatJson.optional(fields, "readMicros", Long.class)),
                FlatJson.required(fields, "detail", String.class),
                NodeId.of(FlatJson.required(fields, "observer", String.class)));
    }
}

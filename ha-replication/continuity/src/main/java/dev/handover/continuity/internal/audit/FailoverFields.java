package dev.handover.continuity.internal.audit;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.audit.Failover.Measured;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a record what an auditor needs, as far as the node knows it without the application: scope, releases,
 * settings, state before and after, result, and what was not tested. Any thread.
 */
public final class FailoverFields {
    private static final int MAX_KEPT = 64;

    private final EvidenceScope scope;
    private final Map<GroupId, NavigableMap<Long, String>> inSync = new ConcurrentHashMap<>();

    public FailoverFields(EvidenceScope scope) {
        this.scope = scope;
    }

    public EvidenceScope scope() {
        return scope;
    }

    /** Records the current configuration of a group. */
    public void changed(GroupId group, Configuration configuration) {
        String nodes = configuration.inSync().stream()
                .map(ReplicaId::node)
                .map(Object::toString)
                .collect(Collectors.joining(" "));
        inSync.compute(group, (id, known) -> {
            NavigableMap<Long, String> epochs = known == null ? new TreeMap<>() : new TreeMap<>(known);
            epochs.put(configuration.epoch(), nodes);
            if (epochs.size() > MAX_KEPT) {
                epochs.pollFirstEntry();
            }
            return epochs;
        });
    }

    public void left(GroupId group) {
        inSync.remove(group);
    }

    /**
     * Returns the fields of a failover's record. They include the drill in this trail that has caused it, if there is
     * one.
     */
    public Map<String, @Nullable Object> fields(Failover failover, AuditTrail trail) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(failover.fields());
        fields.put("kind", failover.failure() == Failure.HAND_OVER ? "planned" : "real");
        Duration target = scope.targets().recovery().get(failover.failure());
        fields.put("targetMicros", target == null ? null : TimeUnit.NANOSECONDS.toMicros(target.toNanos()));
        fields.put("result", result(failover, target));
        NavigableMap<Long, String> epochs = inSync.getOrDefault(failover.group(), new TreeMap<>());
        fields.put("inSyncBefore", value(epochs.lowerEntry(failover.epoch())));
        fields.put("inSyncAfter", epochs.get(failover.epoch()));
        fields.put("untested", untested(failover.failure()));
        ScopeFields.add(scope, fields, failover.group());
        DrillRecords.Begun drill = DrillRecords.cause(trail, failover);
        if (drill != null) {
            fields.put("drill", true);
            fields.put("kind", "drill");
            fields.put(DrillRecords.NUMBER, drill.number());
            fields.put(DrillRecords.ASKED_BY, drill.askedBy());
        }
        return fields;
    }

    private static @Nullable String value(Map.@Nullable Entry<Long, String> entry) {
        return entry == null ? null : entry.getValue();
    }

    private static String result(Failover failover, @Nullable Duration target) {
        Measured measured = failover.measured();
        if (measured == null) {
            return "not measured";
        } else if (measured.lostEntries() > 0) {
            return "entries lost";
        } else if (failover.mayHaveLostWrites()) {
            return failover.loss();
        }
        boolean isLate = target != null && measured.recoveryMicros() > TimeUnit.NANOSECONDS.toMicros(target.toNanos());
        return isLate ? "target missed" : "survived";
    }

    /** Returns the failures that were not tested, because surviving one failure says nothing about the others. */
    static String untested(Failure tested) {
        return Arrays.stream(Failure.values())
                .filter(failure -> failure != tested && FailureKinds.isExpected(failure))
                .map(Failure::id)
                .collect(Collectors.joining(" "));
    }
}

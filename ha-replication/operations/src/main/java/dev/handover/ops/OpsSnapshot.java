package dev.handover.ops;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of the operations page at one moment, as this node knows it.
 *
 * @param at wall clock of this node
 * @param version grows with every change and every sample
 * @param timeline at most {@value OpsModel#MAX_EVENTS} lines, newest last
 * @param pausedMillis how long this process was suspended until a moment ago, and therefore how old the other values
 *     may be; otherwise 0
 * @param verdict the verdict on the whole cluster; null in a snapshot that was created without one
 * @param overview the tables of the first screen by name, such as {@code jobs}, each as a list of rows. Times and
 *     durations are in milliseconds. Later releases may add tables and fields
 */
public record OpsSnapshot(
        Instant at,
        String node,
        long version,
        List<OpsGroup> groups,
        List<OpsElection> elections,
        List<OpsEvent> timeline,
        List<OpsItem> items,
        List<OpsAction> actions,
        long pausedMillis,
        @Nullable OpsVerdict verdict,
        Map<String, List<Map<String, Object>>> overview) {

    /** Returns the same without actions, for a read-only page. */
    public OpsSnapshot withoutActions() {
        return withActions(List.of());
    }

    /** Returns the same without actions. The page shows the reason, which should say how to get them. */
    public OpsSnapshot withoutActions(String reason) {
        Map<String, List<Map<String, Object>>> tables = new TreeMap<>(overview);
        tables.put("readOnly", List.of(Map.of("reason", reason)));
        return new OpsSnapshot(
                at, node, version, groups, elections, timeline, items, List.of(), pausedMillis, verdict, tables);
    }

    OpsSnapshot withActions(List<OpsAction> offered) {
        return new OpsSnapshot(
                at, node, version, groups, elections, timeline, items, offered, pausedMillis, verdict, overview);
    }

    /** Returns the snapshot as JSON for the operations page. Characters that are special in HTML are escaped. */
    public String toJson() {
        return OpsJson.write(this);
    }
}

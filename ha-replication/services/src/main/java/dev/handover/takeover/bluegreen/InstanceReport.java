package dev.handover.takeover.bluegreen;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.logging.internal.Passwords;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What an instance reports about itself, in a record that only it writes.
 *
 * @param process random id that differs with every start
 * @param version with the build, see {@link Release}
 * @param featureLevel highest level that it supports
 * @param switchId the switch in which it takes part; null if none. The following values are about that switch
 * @param applied what it has applied of each group, while the switch is prepared
 * @param warm result of its warm-up
 * @param gate whether it is ready. If it is, the detail says how its state machines differ from another release
 * @param drain result of its drain
 * @param before its traffic before the switch
 * @param since its traffic since the beginning of the bake time
 */
record InstanceReport(
        NodeId node,
        UUID process,
        String colour,
        String version,
        int featureLevel,
        @Nullable UUID switchId,
        SortedMap<GroupId, Long> applied,
        Task warm,
        Task gate,
        Task drain,
        @Nullable TrafficSample before,
        @Nullable TrafficSample since,
        Vitals vitals) {
    private static final int FORMAT = 1;

    /** Progress of a task. */
    enum State {
        /** Not begun, or in progress. */
        PENDING,
        DONE,
        FAILED
    }

    /** The state of a task, with the reason in words. */
    record Task(State state, String detail) {
        static final Task NONE = new Task(State.PENDING, "");

        static Task done() {
            return new Task(State.DONE, "");
        }

        static Task failed(String why) {
            return new Task(State.FAILED, Passwords.masked(why));
        }

        boolean isDone() {
            return state == State.DONE;
        }

        boolean isFailed() {
            return state == State.FAILED;
        }

        String encode() {
            return state + ":" + detail;
        }

        static Task decode(String text) {
            int colon = text.indexOf(':');
            return new Task(State.valueOf(text.substring(0, colon)), text.substring(colon + 1));
        }
    }

    /**
     * Whether the instance serves.
     *
     * @param unfit why one of its replicas cannot serve; empty if all can
     * @param ready whether a switch may begin by itself because of this instance
     * @param bakedMillis how much of the bake time {@code since} covers
     * @param refuses whether the application takes no requests
     * @param overdue operations that hang in the new version, or that were slow in the old one before the switch
     * @param breakers the lengths of the {@link BreakerEpisodes}: in the new version now, in the old one at the switch
     * @param guards the calls of each guard; null unless the instance takes part in a comparison
     */
    record Vitals(
            String unfit,
            boolean ready,
            long bakedMillis,
            boolean refuses,
            List<String> overdue,
            Standby standby,
            Signals signals,
            FinishingRuns finishing,
            Map<String, Long> breakers,
            GuardCalls.@Nullable Report guards) {
        static final Vitals NONE = new Vitals(
                "", false, 0, false, List.of(), Standby.UNKNOWN, Signals.NONE, FinishingRuns.NONE, Map.of(), null);
    }

    /**
     * Whether an operator can go back to the instance.
     *
     * @param notReady the reason; empty if it is ready
     * @param drained whether it needs a warm-up first
     * @param wasLive whether this process has been live
     */
    record Standby(String notReady, boolean drained, boolean wasLive) {
        static final String NOT_ASKED = "its readiness is not known yet";

        static final Standby UNKNOWN = new Standby(NOT_ASKED, false, false);

        static Standby decode(Fields from) {
            return new Standby(from.text("notReady", NOT_ASKED), from.isTrue("drained"), from.isTrue("wasLive"));
        }
    }

    /** Creates a report whose vitals are added {@linkplain #with later}. */
    InstanceReport(
            NodeId node,
            UUID process,
            String colour,
            String version,
            int featureLevel,
            @Nullable UUID switchId,
            SortedMap<GroupId, Long> applied,
            Task warm,
            Task gate,
            Task drain,
            @Nullable TrafficSample before,
            @Nullable TrafficSample since) {
        this(
                node,
                process,
                colour,
                version,
                featureLevel,
                switchId,
                applied,
                warm,
                gate,
                drain,
                before,
                since,
                Vitals.NONE);
    }

    InstanceReport {
        applied = Collections.unmodifiableSortedMap(new TreeMap<>(applied));
    }

    static String name(String service, NodeId node) {
        return SwitchRecord.name(service) + ":" + node;
    }

    /** Returns the report of an instance that takes part in no switch. */
    static InstanceReport of(NodeId node, UUID process, String colour, String version, int featureLevel) {
        return new InstanceReport(
                node,
                process,
                colour,
                version,
                featureLevel,
                null,
                new TreeMap<>(),
                Task.NONE,
                Task.NONE,
                Task.NONE,
                null,
                null);
    }

    InstanceReport with(Vitals now) {
        return new InstanceReport(
                node, process, colour, version, featureLevel, switchId, applied, warm, gate, drain, before, since, now);
    }

    /** Returns why the instance cannot serve; empty if it reports no reason. */
    String unfit() {
        return vitals.unfit();
    }

    FinishingRuns finishing() {
        return vitals.finishing();
    }

    Signals signals() {
        return vitals.signals();
    }

    /** Returns whether the instance could become live without an operator. */
    boolean isAvailable() {
        return vitals.ready();
    }

    Standby standby() {
        return vitals.standby();
    }

    List<String> overdue() {
        return vitals.overdue();
    }

    Map<String, Long> breakers() {
        return vitals.breakers();
    }

    boolean takesPartIn(Switching current) {
        return current.id().equals(switchId);
    }

    byte[] encode() {
        Fields fields = Fields.ofFormat(FORMAT)
                .put("node", node)
                .put("process", process)
                .put("colour", colour)
                .put("version", version)
                .put("featureLevel", featureLevel)
                .put("switch", switchId)
                .put("warm", warm.encode())
                .put("gate", gate.encode())
                .put("drain", drain.encode())
                .put("before", before == null ? null : before.encode())
                .put("since", since == null ? null : since.encode());
        fields.put("unfit", unfit()).put("ready", isAvailable()).put("bakedMillis", vitals.bakedMillis());
        fields.put("refuses", vitals.refuses()).putAll("overdue", overdue());
        fields.put("notReady", standby().notReady())
                .put("drained", standby().drained())
                .put("wasLive", standby().wasLive());
        if (!signals().equals(Signals.NONE)) {
            signals().encode(fields);
        }
        finishing().encode(fields);
        GuardCalls.encode(vitals.guards(), fields);
        breakers().forEach((name, millis) -> fields.put("breaker." + URLEncoder.encode(name, UTF_8), millis));
        applied.forEach((group, index) -> fields.put("applied." + group, index));
        return fields.encode();
    }

    /** Decodes a report. It can outlive its instance, and those of previews 1 to 7 lack some or all vitals. No stored
     * sample has one without vitals; see {@code SwitchCoreTest}.
     *
     * @throws IllegalArgumentException if it is invalid; the message contains the content
     */
    static InstanceReport decode(byte[] content) {
        Fields fields = Fields.decode(content, FORMAT);
        SortedMap<GroupId, Long> applied = new TreeMap<>();
        for (String group : fields.keys("applied.")) {
            applied.put(GroupId.of(group), fields.number("applied." + group));
        }
        Map<String, Long> breakers = new TreeMap<>();
        for (String name : fields.keys("breaker.")) {
            breakers.put(URLDecoder.decode(name, UTF_8), fields.number("breaker." + name));
        }
        return new InstanceReport(
                NodeId.of(fields.text("node")),
                fields.uuid("process"),
                fields.text("colour"),
                fields.text("version"),
                Math.toIntExact(fields.number("featureLevel")),
                fields.has("switch") ? fields.uuid("switch") : null,
                applied,
                Task.decode(fields.text("warm")),
                Task.decode(fields.text("gate")),
                Task.decode(fields.text("drain")),
                fields.has("before") ? TrafficSample.decode(fields.text("before")) : null,
                fields.has("since") ? TrafficSample.decode(fields.text("since")) : null,
                new Vitals(
                        fields.text("unfit", ""),
                        fields.isTrue("ready"),
                        Long.parseLong(fields.text("bakedMillis", "0")),
                        fields.isTrue("refuses"),
                        fields.parts("overdue"),
                        Standby.decode(fields),
                        Signals.decode(fields),
                        FinishingRuns.decode(fields),
                        breakers,
                        GuardCalls.decode(fields)));
    }
}

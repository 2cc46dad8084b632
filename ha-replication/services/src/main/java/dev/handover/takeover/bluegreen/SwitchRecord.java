package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.event.HaEvent.SwitchStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state on which the instances of a service agree. It is one record, changed only by compare-and-set, in readable
 * text:
 *
 * <pre>
 * [zk] get /handover/records/blue-green:orders
 * by=b1
 * format=1
 * generation=2
 * groups=orders
 * history.5=1732622400123|SWITCH|blue|green|green|2|b1: all instances are ready
 * live=green
 * nonce=c0de4f10-...
 * switch.from=blue
 * switch.step=SWITCH
 * ...
 * </pre>
 *
 * @param groups groups of the service, sorted
 * @param live colour whose instances lead the groups
 * @param generation grows by one whenever {@code live} changes
 * @param last last switch; null before the first
 * @param history latest steps of all switches, newest last
 * @param by instance that wrote this record
 * @param nonce distinguishes this proposal from all others
 * @param versions which version is wanted, whichever colour is live
 */
record SwitchRecord(
        List<GroupId> groups,
        String live,
        long generation,
        @Nullable Switching last,
        List<HistoryLine> history,
        NodeId by,
        UUID nonce,
        Versions versions) {
    private static final int FORMAT = 1;
    private static final int KEPT = 24;

    SwitchRecord {
        groups = groups.stream().sorted().toList();
        history = List.copyOf(history);
    }

    /** Returns the record's name in the store. */
    static String name(String service) {
        return "blue-green:" + service;
    }

    static SwitchRecord first(List<GroupId> groups, String live, NodeId by, UUID nonce) {
        return new SwitchRecord(groups, live, 1, null, List.of(), by, nonce, Versions.first(live));
    }

    SwitchRecord with(Versions next) {
        return new SwitchRecord(groups, live, generation, last, history, by, nonce, next);
    }

    /** Returns the open switch; null if there is none. */
    @Nullable
    Switching open() {
        Switching current = last;
        return current != null && current.isOpen() ? current : null;
    }

    /**
     * Returns the id of the last switch if it has left a rejected version; otherwise null. An order to the wanted
     * version counts if the colour that it left had no instance, because its version is then unknown.
     */
    @Nullable
    UUID rejection() {
        Switching current = last;
        if (current == null) {
            return null;
        }
        boolean hasFailed = current.step() == SwitchStep.ROLL_BACK
                || current.step() == SwitchStep.ROLLED_BACK
                || current.step() == SwitchStep.ABORTED;
        Release left = hasFailed ? current.target() : current.source();
        boolean isUnknown = left.versions().isEmpty()
                && !current.trial()
                && versions.wanted().colour().equals(current.to());
        return isUnknown || versions.isRejected(left) ? current.id() : null;
    }

    /** Returns the first roll-back of the open switch; null if none has begun. */
    @Nullable
    HistoryLine begunRollBack() {
        HistoryLine first = null;
        for (HistoryLine line : history) {
            if (line.step().isLast()) {
                first = null;
            } else if (first == null && line.step() == SwitchStep.ROLL_BACK) {
                first = line;
            }
        }
        return first;
    }

    /** Returns the record with the switch at its next step. Some steps also change the live colour. */
    SwitchRecord with(Switching next, Evidence evidence) {
        NodeId author = evidence.self();
        String nextLive =
                switch (next.step()) {
                    case SWITCH -> next.to();
                    case ROLL_BACK -> next.from();
                    default -> live;
                };
        long nextGeneration = nextLive.equals(live) ? generation : generation + 1;
        List<HistoryLine> lines = new ArrayList<>(history);
        long number = lines.isEmpty() ? 1 : lines.get(lines.size() - 1).number() + 1;
        lines.add(new HistoryLine(
                number,
                evidence.at(),
                next.step(),
                next.from(),
                next.to(),
                nextLive,
                nextGeneration,
                author + ": " + next.reason(),
                next.fromVersion(),
                next.toVersion()));
        List<HistoryLine> kept = lines.subList(Math.max(0, lines.size() - KEPT), lines.size());
        return new SwitchRecord(
                groups,
                nextLive,
                nextGeneration,
                next,
                kept,
                author,
                evidence.ids().get(),
                next.trial() ? versions.after(next) : versions);
    }

    /** Returns the record with an approval. No step begins. */
    SwitchRecord approved(SwitchStep step, NodeId author, UUID newNonce) {
        Switching current = open();
        if (current == null) {
            throw new IllegalStateException("no switch is open");
        }
        return new SwitchRecord(
                groups, live, generation, current.withApproval(step), history, author, newNonce, versions);
    }

    /** Returns the record with the context in which its switch has just been begun. */
    SwitchRecord begunIn(Map<String, String> context) {
        Switching current = last;
        return current == null
                ? this
                : new SwitchRecord(groups, live, generation, current.in(context), history, by, nonce, versions);
    }

    byte[] encode() {
        Fields fields = Fields.ofFormat(FORMAT)
                .putAll("groups", groups)
                .put("live", live)
                .put("generation", generation)
                .put("by", by)
                .put("nonce", nonce);
        versions.encode(fields);
        history.forEach(line -> fields.put("history." + line.number(), line.encode())
                .put("from." + line.number(), line.fromVersion())
                .put("to." + line.number(), line.toVersion()));
        if (last != null) {
            last.encode(fields);
        }
        return fields.encode();
    }

    /**
     * Decodes a record.
     *
     * @throws IllegalArgumentException if it is invalid; the message contains the content
     */
    static SwitchRecord decode(byte[] content) {
        Fields fields = Fields.decode(content, FORMAT);
        List<HistoryLine> history = new ArrayList<>();
        String prefix = "history.";
        fields.keys(prefix).stream().map(Long::parseLong).sorted().forEach(number -> {
            history.add(HistoryLine.decode(
                    number,
                    fields.text(prefix + number),
                    fields.text("from." + number, ""),
                    fields.text("to." + number, "")));
        });
        Switching last = fields.has("switch.id") ? Switching.decode(fields) : null;
        return new SwitchRecord(
                fields.parts("groups").stream().map(GroupId::of).toList(),
                fields.text("live"),
                fields.number("generation"),
                last,
                history,
                NodeId.of(fields.text("by")),
                fields.uuid("nonce"),
                Versions.decode(fields, last, history));
    }
}

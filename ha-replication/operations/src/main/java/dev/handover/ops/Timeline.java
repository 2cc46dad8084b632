package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.coordination.StoreDescription;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.event.HaEvent.BalanceStep;
import dev.handover.event.HaEvent.StorageFinding;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.event.HaEvent.TransferStep;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns events into lines for the operations page. The steps of a failover become one line. Thread-safe. */
final class Timeline {
    private static final String TAKE_OVER = "take-over";
    private static final Pattern LOG_ID = Pattern.compile("/[0-9a-f]{8}\\b");

    private final int capacity;
    private final StoreDescription store;
    private final Predicate<GroupId> isHeldBack;
    private final Deque<OpsEvent> lines = new ArrayDeque<>();
    private final Map<GroupId, Long> suspectedNanos = new HashMap<>();
    private final Map<GroupId, Long> transferredNanos = new HashMap<>();
    private final Map<GroupId, NodeId> leaders = new HashMap<>();
    private final Map<GroupId, Boolean> storeReachable = new HashMap<>();
    private final Map<GroupId, Boolean> leaderReached = new HashMap<>();
    private long sequence;

    /** @param isHeldBack whether this node would not do the work of a group's leader, because of its colour */
    Timeline(int capacity, StoreDescription store, Predicate<GroupId> isHeldBack) {
        this.store = store;
        this.isHeldBack = isHeldBack;
        this.capacity = capacity;
    }

    synchronized List<OpsEvent> lines() {
        return List.copyOf(lines);
    }

    synchronized boolean storeReachable(GroupId group) {
        return storeReachable.getOrDefault(group, true);
    }

    synchronized void add(
            Instant at, OpsLevel level, String kind, String subject, String text, @Nullable Double millis) {
        lines.addLast(new OpsEvent(++sequence, at, level, kind, subject, text, millis));
        if (lines.size() > capacity) {
            dropOne();
        }
    }

    /** Drops the oldest line of the most frequent kind, so that a burst from many groups does not hide its cause. */
    private void dropOne() {
        Map<String, Long> counts =
                lines.stream().collect(Collectors.groupingBy(OpsEvent::kind, TreeMap::new, Collectors.counting()));
        String kind =
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        lines.stream().filter(line -> line.kind().equals(kind)).findFirst().ifPresent(lines::remove);
    }

    /** Takes a sample of whether the node reaches the leader of a group. No event reports that it does not. */
    synchronized void reachesLeader(Instant at, GroupId group, boolean reaches) {
        Boolean before = reaches ? leaderReached.put(group, true) : leaderReached.replace(group, false);
        if (before != null && before != reaches) {
            String text = reaches ? "this node reaches a leader again" : "this node reaches no leader";
            add(at, reaches ? OpsLevel.OK : OpsLevel.BAD, "leader", group.value(), text, null);
        }
    }

    synchronized void accept(HaEvent event) {
        if (event instanceof HaEvent.TakeOver step) {
            takeOver(step);
        } else if (event instanceof HaEvent.Transfer step) {
            transfer(step);
        } else if (event instanceof HaEvent.ConfigurationChanged changed) {
            configuration(changed);
        } else if (event instanceof HaEvent.RedundancyChanged changed) {
            redundancy(changed);
        } else if (event instanceof HaEvent.Paced paced) {
            add(event, OpsLevel.WARN, "redundancy", paced.explained());
        } else if (event instanceof HaEvent.Stalled stalled) {
            add(event, stalled.over() ? OpsLevel.OK : OpsLevel.BAD, "redundancy", stalled.detail());
        } else if (event instanceof HaEvent.EntrySkipped skipped) {
            add(event, OpsLevel.WARN, "state", skipped.explained());
        } else if (event instanceof HaEvent.ReplicasDiffer differ) {
            add(event, OpsLevel.BAD, "state", differ.explained());
        } else if (event instanceof HaEvent.ReplicaFaulted faulted) {
            add(event, OpsLevel.BAD, "fault", faulted.reason());
        } else if (event instanceof HaEvent.Coordination coordination) {
            storeReachable.put(event.group(), coordination.reachable());
            add(event, coordination.reachable() ? OpsLevel.OK : OpsLevel.WARN, "store", described(coordination));
        } else if (event instanceof HaEvent.HistoryRestarted restart) {
            add(event, OpsLevel.BAD, "fault", restart.explained());
        } else if (event instanceof HaEvent.StoreRolledBack back) {
            add(event, back.over() ? OpsLevel.OK : OpsLevel.BAD, "store", back.explained());
        } else if (event instanceof HaEvent.ColourSwitch step) {
            colourSwitch(step);
        } else if (event instanceof HaEvent.PartitionBalance balance
                && balance.step() != BalanceStep.MOVED
                && balance.step() != BalanceStep.NOT_MOVED) { // each of these is a transfer, and there may be very many
            add(
                    balance.at(),
                    balance.step() == BalanceStep.TO_AND_FRO ? OpsLevel.WARN : OpsLevel.OK,
                    "partitions",
                    balance.partitions(),
                    balance.step() + ": " + balance.detail(),
                    null);
        } else if (event instanceof HaEvent.Storage storage) {
            StorageFinding finding = storage.finding();
            add(event, finding.isAlarm() ? OpsLevel.WARN : OpsLevel.OK, "storage", storage.detail());
        } else if (event instanceof HaEvent.Archive archive && archive.step() != ArchiveStep.SNAPSHOT) {
            add(event, archive.step().isAlarm() ? OpsLevel.WARN : OpsLevel.OK, "archive", archive.detail());
        }
    }

    private void configuration(HaEvent.ConfigurationChanged changed) {
        NodeId leader = changed.configuration().leader().node();
        if (!leader.equals(leaders.put(changed.group(), leader)) && !leader.equals(changed.node())) {
            // Other replicas have not measured the failover, but show it under the same name.
            String reason = changed.configuration().reason();
            boolean isFailover = reason.startsWith(TAKE_OVER);
            add(
                    changed,
                    isFailover ? OpsLevel.WARN : OpsLevel.OK,
                    isFailover ? TAKE_OVER : "leader",
                    changed.configuration().followsOtherSite()
                            ? "the other site leads"
                            : leader + " leads epoch " + changed.configuration().epoch() + ": "
                                    + LOG_ID.matcher(reason).replaceAll("").replace(TAKE_OVER, "failover"));
        }
    }

    private void redundancy(HaEvent.RedundancyChanged changed) {
        Redundancy.Level level = changed.redundancy().level();
        add(
                changed,
                level == Redundancy.Level.FULL
                        ? OpsLevel.OK
                        : level == Redundancy.Level.REFUSING ? OpsLevel.BAD : OpsLevel.WARN,
                "redundancy",
                "in sync: " + names(changed.redundancy().inSync())
                        + (changed.redundancy().missing().isEmpty()
                                ? ""
                                : "; missing: " + names(changed.redundancy().missing())));
    }

    private static String names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }

    private void colourSwitch(HaEvent.ColourSwitch step) {
        boolean bad = step.step() == SwitchStep.ROLL_BACK
                || step.step() == SwitchStep.ROLLED_BACK
                || step.step() == SwitchStep.ABORTED;
        add(
                step.at(),
                bad ? OpsLevel.WARN : OpsLevel.OK,
                "switch",
                step.service(),
                step.step() + " to " + step.to() + ", " + step.live() + " is live: " + step.detail(),
                null);
    }

    private void takeOver(HaEvent.TakeOver step) {
        if (step.step() == TakeOverStep.SUSPECTED) {
            suspectedNanos.put(step.group(), step.nanos() - step.silence().toNanos());
        } else if (step.step() == TakeOverStep.LOST) {
            suspectedNanos.remove(step.group());
        } else if (step.step() == TakeOverStep.SERVING) {
            Long from = suspectedNanos.remove(step.group());
            leaders.put(step.group(), step.node());
            if (from == null) {
                add(step, OpsLevel.OK, "leader", step.node() + " leads epoch " + step.epoch());
            } else if (isHeldBack.test(step.group())) { // callers still wait, so the duration is not known
                String text = step.node() + " took over, epoch " + step.epoch() + ", but its colour is not live";
                add(step, OpsLevel.WARN, TAKE_OVER, text);
            } else {
                add(
                        step.at(),
                        OpsLevel.WARN,
                        TAKE_OVER,
                        step.group().value(),
                        step.node() + " took over, epoch " + step.epoch(),
                        (step.nanos() - from) / 1e6);
            }
        }
    }

    private void transfer(HaEvent.Transfer step) {
        if (step.step() == TransferStep.TRANSFERRED) {
            transferredNanos.put(step.group(), step.nanos());
        } else if (step.step() == TransferStep.SERVING) {
            Long from = transferredNanos.remove(step.group());
            add(
                    step.at(),
                    OpsLevel.OK,
                    "transfer",
                    step.group().value(),
                    step.node() + " handed over to " + Objects.toString(step.target(), "an unknown node") + ", epoch "
                            + step.epoch(),
                    from == null ? null : (step.nanos() - from) / 1e6);
        } else if (step.step().isLast()) {
            transferredNanos.remove(step.group());
            add(
                    step,
                    OpsLevel.WARN,
                    "transfer",
                    "to " + Objects.toString(step.target(), "the best") + ", "
                            + step.step().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": "
                            + step.detail());
        }
    }

    private void add(HaEvent event, OpsLevel level, String kind, String text) {
        add(event.at(), level, kind, event.group().value(), text, null);
    }

    private String described(HaEvent.Coordination change) {
        return store.does("is", "are")
                + (change.reachable() ? " available again: " : " not available: ")
                + change.detail().replaceFirst("^the configuration store", "it");
    }
}

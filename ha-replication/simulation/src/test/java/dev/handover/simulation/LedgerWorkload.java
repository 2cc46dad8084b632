package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.NotLeaderException;
import dev.handover.replication.Consistency;
import dev.handover.simulation.Instance.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Writes numbers to every group, so that a procedure can check how much of them a loss has cost. */
final class LedgerWorkload implements Workload {

    private static final String MAP = "ledger";

    /** An acknowledged write. */
    record Entry(GroupId group, long number, Site site, long beganNanos, long acknowledgedNanos) {}

    private final World world;
    private final List<Entry> entries = new ArrayList<>();

    private final Map<GroupId, Long> lastBeganNanos = new TreeMap<>();
    private final Map<Machine, Map<GroupId, Long>> lastBeganOn = new HashMap<>();
    /** Counts down, because the numbers of other mails count up. */
    private long lastNumber;

    private long failedNanos = -1;

    LedgerWorkload(World world) {
        this.world = world;
    }

    @Override
    public GroupId group() {
        return world.groups.first();
    }

    @Override
    public void startOn(Instance instance) {
        for (GroupId group : world.groups) {
            instance.repeat("ledger", 400, () -> write(instance, group));
        }
    }

    private void write(Instance instance, GroupId group) {
        long number = --lastNumber;
        Outcome<Object> write = instance.call(
                "ledger " + number,
                () -> group.equals(Instance.MAILS)
                        ? instance.mailLog.submit(MailMachine.encode(number)).join()
                        : instance.shared.map(MAP).putIfAbsent(String.valueOf(number), ""));
        Site site = instance.machine.site;
        if (write.succeeded()) {
            entries.add(new Entry(group, number, site, write.beganNanos(), write.endedNanos()));
            lastBeganNanos.merge(group, write.beganNanos(), Math::max);
            lastBeganOn
                    .computeIfAbsent(instance.machine, first -> new TreeMap<>())
                    .put(group, write.beganNanos());
        } else if (!site.follows) {
            failedNanos = Math.max(failedNanos, write.beganNanos());
        }
        if (site.hasFollowedSince(write.beganNanos())) {
            checkRefused(instance, write);
        }
    }

    private void checkRefused(Instance instance, Outcome<Object> write) {
        world.counts.add("write on a following site");
        world.check(!write.succeeded(), () -> instance + " has written, although its site follows");
        boolean atOnce =
                write.endedNanos() - write.beganNanos() < Duration.ofMillis(100).toNanos();
        world.check(
                !world.isCalmSince(write.beganNanos()) || atOnce && write.failure() instanceof NotLeaderException,
                () -> instance + " follows, and does not refuse a write at once: " + write);
    }

    /** Returns whether a write has failed on the leading site that began at this time or later. */
    boolean hasFailedSince(long nanos) {
        return failedNanos >= nanos;
    }

    /** Returns whether a write was acknowledged that began at this time or later. */
    boolean hasWrittenSince(GroupId group, long nanos) {
        return lastBeganNanos.getOrDefault(group, -1L) >= nanos;
    }

    /** Returns whether each group has acknowledged a write that began on this machine at this time or later. */
    boolean hasWrittenAllSince(Machine machine, long nanos) {
        Map<GroupId, Long> last = lastBeganOn.getOrDefault(machine, Map.of());
        return world.groups.stream().allMatch(group -> last.getOrDefault(group, -1L) >= nanos);
    }

    /** Checks that nothing is lost beyond what new histories have announced. */
    void checkLoss() {
        checkLoss(entry -> true);
    }

    /** Checks that the lost writes were announced, and fulfil this condition. */
    void checkLoss(Predicate<Entry> mayBeLost) {
        checkLoss(
                mayBeLost.and(entry -> world.platform != null && world.platform.histories.excusesLoss(entry)),
                entry -> false);
    }

    /** Checks the state of the leading site, and forgets the writes that it has lost. */
    void checkLoss(Predicate<Entry> mayBeLost, Predicate<Entry> mustBeLost) {
        for (GroupId group : world.groups) {
            List<Entry> written =
                    entries.stream().filter(entry -> entry.group.equals(group)).toList();
            Set<Long> kept = numbers(Plan.pick(world.random, world.leadingSite().running()), group);
            for (Entry entry : written) {
                if (kept.contains(entry.number)) {
                    world.check(!mustBeLost.test(entry), () -> entry + " is later than the state that was asked for");
                } else {
                    world.check(mayBeLost.test(entry), () -> entry + " is lost, which is more than was shown");
                    world.counts.add("write lost as shown");
                    entries.remove(entry);
                }
            }
        }
    }

    /** Reads the numbers of a group linearizably. */
    static Set<Long> numbers(Instance instance, GroupId group) {
        return group.equals(Instance.MAILS)
                ? instance.mailLog
                        .read(Consistency.LINEARIZABLE, () -> Set.copyOf(instance.mails.numbers))
                        .join()
                : instance.shared.map(MAP).view().keySet().stream()
                        .map(Long::valueOf)
                        .collect(Collectors.toSet());
    }

    @Override
    public void checkAtEnd() {
        checkLoss();
    }
}

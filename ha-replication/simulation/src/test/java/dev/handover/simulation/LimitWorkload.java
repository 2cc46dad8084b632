package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.shared.SharedLimit;
import dev.handover.simulation.Disturbances.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** A strict limit holds in every state of every instance. An ordinary one gives at most twice as much during faults. */
final class LimitWorkload implements Workload {

    private static final int PERMITS = 20;
    private static final int WINDOW_SECONDS = 10;
    private static final long WINDOW_NANOS = Duration.ofSeconds(WINDOW_SECONDS).toNanos();

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private record Permit(long nanos, Site site) {}

    private final World world;
    private final boolean strict;
    private final Deque<Permit> window = new ArrayDeque<>();
    private boolean givenAtEnd;

    LimitWorkload(World world) {
        this.world = world;
        strict = world.random.nextBoolean();
    }

    @Override
    public GroupId group() {
        return Instance.SHARED;
    }

    @Override
    public boolean needsExactClocks() {
        return true;
    }

    @Override
    public void startOn(Instance instance) {
        instance.spawn("limit", () -> {
            SharedLimit ordinary = instance.shared.limit("calls", PERMITS, Duration.ofSeconds(1));
            SharedLimit limit = strict ? ordinary.strict() : ordinary;
            instance.repeat("limit", 40, () -> {
                if (!rests(instance) && limit.tryAcquire()) {
                    given(instance);
                }
            });
        });
    }

    /**
     * In every other second, an instance makes no calls just after it was cut off. It then has no report that waits for
     * an answer, and must notice the cut in another way.
     */
    private boolean rests(Instance instance) {
        long now = world.now();
        return strict
                && now / SECOND_NANOS % 2 == 0
                && world.disturbances.since(Kind.ISOLATION, instance.machine, now)
                && !world.disturbances.since(Kind.ISOLATION, instance.machine, now - SECOND_NANOS * 3 / 10);
    }

    private void given(Instance instance) {
        long now = world.now();
        window.add(new Permit(now, instance.machine.site));
        world.counts.add(strict ? "strict permit" : "permit");
        world.transcript.note("permit");
        givenAtEnd |= world.mustServe(instance, now);
        checkKnowledge(instance);
        while (window.getFirst().nanos <= now - WINDOW_NANOS) {
            window.removeFirst();
        }
        Site site = instance.machine.site;
        world.check(
                !strict || !site.hasFollowedSince(now),
                () -> instance + " gives a strict permit, although its site follows");
        boolean disturbed = world.disturbances.anyBetween(now - 2 * WINDOW_NANOS, now);
        checkSum("site", window.stream().filter(permit -> permit.site == site).count(), disturbed);
        // Sites that do not hear each other each give the whole limit, a strict one only after a take-over.
        if (!disturbed || strict && !world.disturbances.lossSince(now - WINDOW_NANOS)) {
            checkSum("world", window.size(), disturbed);
        }
    }

    private void checkSum(String place, long given, boolean disturbed) {
        // Each instance can have given the only permit, and those of the 200 ms until it notices a fault.
        int instances = world.machines().size();
        int whole = PERMITS * WINDOW_SECONDS;
        int most = whole * 101 / 100 + 2 * instances + (!disturbed ? 0 : strict ? instances * PERMITS / 4 : whole);
        world.check(
                given <= most,
                () -> given + " permits of a limit of " + whole + " in ten seconds in one " + place + "; strict: "
                        + strict);
    }

    /** What an instance does not know is not taken for free. */
    private void checkKnowledge(Instance instance) {
        GroupStatus status = instance.node.status(Instance.SHARED).orElseThrow();
        world.check(
                instance.wasReady() || status.appliedIndex() > 0 && status.role() != Role.RECOVERING,
                () -> instance + " gives a permit before it has been in sync: " + status);
        boolean alone = status.configuration().inSync().size() == 1 && status.role() == Role.LEADER;
        Duration lease = world.plan.leases()
                ? world.plan.failureTimeout()
                : world.store == Store.DISPOSABLE ? Topology.DEFAULT_READ_LEASE : Duration.ZERO;
        long unconfirmedNanos = lease.plusMillis(250).toNanos();
        world.check(
                !strict
                        || alone
                        || !world.disturbances.since(Kind.ISOLATION, instance.machine, world.now() - unconfirmedNanos),
                () -> instance + " gives a strict permit while it is cut off");
    }

    @Override
    public void checkAtEnd() {
        world.check(givenAtEnd, () -> "the limit gives no permits without a fault");
    }
}

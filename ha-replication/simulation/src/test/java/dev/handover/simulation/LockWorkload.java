package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.shared.LockTimeoutException;
import dev.handover.shared.SharedLock;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Instance.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A lock never has two valid owners, its tokens only grow, an owner that is heard keeps it, and it is free on every
 * instance after its release.
 */
final class LockWorkload implements Workload {

    /** An owner may lose its lock if it was silent within this time before. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(17).toNanos();

    /** A call of {@code isValid} that begins after the end of the lease still asks the group for a second. */
    private static final long MOMENT_NANOS = Duration.ofMillis(1200).toNanos();

    /** No call of {@code isValid} waits for longer than a whole lease. */
    private static final Duration LEASE = Duration.ofSeconds(8);

    private static final String CROWDED = "crowded";

    private static final class Owner {
        final Instance instance;
        final String name;
        final long token;
        final long askedNanos;
        final long gotNanos;

        /** When the present call of {@code isValid} began. */
        long checksSinceNanos = Long.MAX_VALUE;

        boolean closed;

        Owner(Instance instance, String name, Outcome<SharedLock> got) {
            this(instance, name, got.value().token(), got.beganNanos(), got.endedNanos());
        }

        Owner(Instance instance, String name, long token, long askedNanos, long gotNanos) {
            this.instance = instance;
            this.name = name;
            this.token = token;
            this.askedNanos = askedNanos;
            this.gotNanos = gotNanos;
        }

        @Override
        public String toString() {
            return instance + " with token " + token + " of lock " + name;
        }
    }

    private final World world;
    private final List<Owner> owners = new ArrayList<>();
    private final int longHolds;
    private int uses;

    LockWorkload(World world) {
        this.world = world;
        longHolds = Plan.pick(world.random, List.of(2, 5, 30));
    }

    @Override
    public GroupId group() {
        return Instance.SHARED;
    }

    @Override
    public void startOn(Instance instance) {
        instance.repeat("lock", 300, () -> use(instance, "one"));
        instance.repeat("lock", 300, () -> use(instance, "other"));
        instance.repeat("hand over", 500, () -> {
            if (world.mustServe(instance, world.now())) { // on a new thread, because a grant would wake this loop
                instance.spawn("first owner", () -> handOver(instance));
            }
        });
        instance.repeatTogether("crowd", 6, number -> useTogether(instance, number));
    }

    /** Most holds are so short that the threads of an instance pass the lock on among themselves. */
    private void useTogether(Instance instance, int number) {
        Duration timeout = Duration.ofMillis(number % 5 == 3 ? 10 : 3000);
        Outcome<SharedLock> got =
                instance.call("tryLock " + CROWDED, timeout, () -> instance.shared.tryLock(CROWDED, timeout));
        if (got.value() != null) {
            Owner owner = add(new Owner(instance, CROWDED, got));
            instance.sleep(number % 11 == 8 ? 400 : 1); // long enough to meet faults and other locks
            if (number % 3 == 2) {
                checkValid(owner, got.value());
            }
            owner.closed = true;
            got.value().close();
        }
    }

    private void use(Instance instance, String name) {
        Duration timeout = Duration.ofMillis(Plan.pick(instance.random, List.of(0, 200, 3000)));
        int form = uses++ % 4;
        if (form == 0) {
            work(instance, name, timeout);
            return;
        }
        Outcome<SharedLock> got = form == 1
                ? callInTime(instance, "lock " + name, timeout, () -> instance.shared.lock(name, timeout))
                : instance.call("tryLock " + name, timeout, () -> instance.shared.tryLock(name, timeout));
        if (got.value() == null) {
            return;
        }
        Owner owner = add(new Owner(instance, name, got));
        long millis = instance.random.nextInt(longHolds) == 0 ? 25_000 : instance.random.nextInt(200);
        long until = world.now() + millis * 1_000_000;
        while (checkValid(owner, got.value()) && world.now() < until && instance.runs() && !world.isQuiet()) {
            instance.sleep(Math.min(millis, 400));
        }
        owner.closed = true;
        world.transcript.note("releases: " + owner);
        got.value().close();
    }

    private Owner add(Owner owner) {
        world.transcript.note("owner: " + owner);
        world.counts.add("lock taken");
        owners.forEach(earlier -> compare(earlier, owner));
        owners.add(owner);
        return owner;
    }

    /** Makes a call whose value is null if the lock was not free in time. */
    private static <T> Outcome<T> callInTime(Instance instance, String what, Duration timeout, Supplier<T> call) {
        // It may also wait for the name of the holder, or for its release.
        return instance.call(what, timeout.plus(instance.commandTimeout()), () -> {
            try {
                return call.get();
            } catch (LockTimeoutException e) {
                return null;
            }
        });
    }

    private void work(Instance instance, String name, Duration timeout) {
        long askedNanos = world.now();
        int millis = instance.random.nextInt(200);
        callInTime(
                instance,
                "withLock " + name,
                timeout.plusMillis(millis),
                () -> instance.shared.withLock(name, timeout, token -> {
                    Owner owner = add(new Owner(instance, name, token, askedNanos, world.now()));
                    instance.sleep(millis);
                    owner.closed = true;
                    return token;
                }));
    }

    /** Another instance asks for a new lock at the moment in which its release has returned. */
    private void handOver(Instance instance) {
        String name = "handed " + uses++;
        callInTime(instance, name, Duration.ZERO, () -> instance.shared.withLock(name, Duration.ZERO, token -> token));
        Instance next = Plan.pick(instance.random, instance.machine.site.running());
        next.spawn("next owner", () -> {
            Outcome<Long> second = callInTime(
                    next, name, Duration.ZERO, () -> next.shared.withLock(name, Duration.ZERO, token -> token));
            world.counts.add("lock handed over");
            world.check(second.value() != null, () -> name + " is not free on " + next + " after its release");
        });
    }

    private void compare(Owner earlier, Owner later) {
        world.check(earlier.token != later.token, () -> earlier + " and " + later + " have the same token");
        world.check(
                earlier.token < later.token || earlier.gotNanos >= later.askedNanos || isOverruled(later, earlier),
                () -> "tokens go back: " + later + " after " + earlier);
        if (earlier.closed
                || !earlier.name.equals(later.name)
                || earlier.token > later.token
                || isOverruled(earlier, later)
                || !earlier.instance.runs()) {
            return;
        }
        world.counts.add("lock taken from a silent owner");
        world.check(mayBeSilent(earlier), () -> later + " has taken the lock from " + earlier + ", which is heard");
        world.check(
                world.now() - earlier.checksSinceNanos < MOMENT_NANOS
                        || earlier.instance.wasPausedSince(earlier.checksSinceNanos),
                () -> later + " has the lock, while isValid() of " + earlier + " has not returned false yet");
    }

    /** After a take-over, both sites serve until they reach each other. Only a fence tells their owners apart. */
    private static boolean isOverruled(Owner owner, Owner by) {
        Site site = owner.instance.machine.site;
        return site.overruled && site != by.instance.machine.site;
    }

    /** The leader hears no owner on a following site, which can have kept a lock from before a switch. */
    private boolean mayBeSilent(Owner owner) {
        return owner.instance.machine.site.follows
                || world.disturbances.any(
                        Kind.SILENCE, owner.instance.machine, world.now() - SILENCE_NANOS, world.now())
                || world.disturbances.lossSince(owner.askedNanos);
    }

    /** Returns false if another owner has followed. */
    private boolean checkValid(Owner owner, SharedLock lock) {
        Owner next = owners.stream()
                .filter(other -> other.name.equals(owner.name) && other.token > owner.token)
                .filter(other -> !isOverruled(owner, other))
                .findFirst()
                .orElse(null);
        owner.checksSinceNanos = world.now();
        Outcome<Boolean> valid = owner.instance.call("isValid", lock::isValid);
        owner.checksSinceNanos = Long.MAX_VALUE;
        world.check(valid.succeeded(), () -> "isValid() has thrown " + valid.failure());
        long tookNanos = valid.endedNanos() - valid.beganNanos();
        world.check(
                tookNanos < owner.instance.machine.atMost(LEASE).toNanos() + MOMENT_NANOS
                        || owner.instance.wasPausedSince(valid.beganNanos()),
                () -> "isValid() of " + owner + " has waited for " + Duration.ofNanos(tookNanos));
        world.check(next == null || !Boolean.TRUE.equals(valid.value()), () -> owner + " is valid after " + next);
        world.check(
                Boolean.TRUE.equals(valid.value()) || !world.mustServe(owner.instance, owner.askedNanos),
                () -> owner + " is not valid without a fault");
        return next == null;
    }

    @Override
    public void checkAtEnd() {
        Instance instance = Plan.pick(world.random, world.leadingSite().running());
        Duration timeout = Duration.ofSeconds(12);
        for (String name : List.of("one", "other", CROWDED)) {
            Outcome<SharedLock> got = instance.call("tryLock", timeout, () -> instance.shared.tryLock(name, timeout));
            world.check(got.value() != null, () -> "lock " + name + " is never freed: " + instance.shared.status());
            if (got.value() != null) {
                Owner last = new Owner(instance, name, got);
                owners.forEach(earlier -> compare(earlier, last));
                got.value().close();
            }
        }
    }
}

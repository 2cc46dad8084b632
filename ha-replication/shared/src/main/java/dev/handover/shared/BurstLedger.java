package dev.handover.shared;

import dev.handover.logging.internal.Loggers;
import dev.handover.shared.BurstReport.Charge;
import dev.handover.shared.BurstReport.Part;
import dev.handover.shared.KeyedLimits.Debt;
import dev.handover.shared.LimitReporter.Mode;
import dev.handover.shared.LimitReporter.Share;
import dev.handover.shared.SharedLimit.Decision;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives the permits of rate limits with a burst or a key, and reports them. It has only the permits that this
 * instance's copy lacks, so a key takes no memory here once its report is applied. Any thread.
 *
 * <p>The state of a key is its debt: the time until it has all its permits again. A call is granted if the debt stays
 * within the burst.
 *
 * <p>With write-through, reports are rare, and this class also gives the permits of plain limits.
 */
final class BurstLedger {
    private static final Logger LOG = Loggers.of(BurstLedger.class);
    private static final long MILLI = 1_000_000;
    /** The time between attempts while the group counts no permits. */
    private static final long AGAIN_NANOS = 200 * MILLI;
    /**
     * A report may be late by a tenth of the burst's time, within these bounds, before each instance gives its part.
     */
    private static final long MIN_AWAY_NANOS = 100 * MILLI;

    private static final long MAX_AWAY_NANOS = 2000 * MILLI;
    /** With write-through, all instances together send one report in this time, or two in a flood of keys. */
    private static final long PACE_NANOS = 100 * MILLI;

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_BYTES = 64 << 10;
    /** How many keys are examined at a time while none can be reported. */
    private static final int MAX_EXAMINED = 10_000;

    // Estimated memory.
    private static final int PENDING_BYTES = 160;
    private static final int ACCOUNT_BYTES = 600;

    /** What the ledger needs from the rest. */
    interface Group extends LimitReporter.Group {
        /** Sends the report. The future completes when this replica has applied it. */
        CompletableFuture<?> apply(BurstReport report);

        /** Returns whether the group's feature level allows such reports, or is about to. */
        boolean countsBursts();

        /** Returns by how much the shared state may grow; below zero if it is too large. */
        long freeBytes();

        /** Returns the memory beyond {@link #freeBytes} for known keys, and for limits with few keys. */
        long reserveBytes();

        /** Returns whether each report costs a commit of the database. */
        default boolean writesThrough() {
            return false;
        }
    }

    /** The permits of one key that the copy lacks. Times are by the monotonic clock. */
    private static final class Pending {
        final String key;
        /** The cost of the permits that were not sent yet. */
        long costNanos;
        /** When the debt would end if only this instance had given permits. */
        long untilNanos;
        /** When the debt ends at the earliest, with what others gave. It grows faster while parts are given. */
        long floorNanos;
        /** When it was first queued. */
        long sinceNanos;

        boolean queued;
        /** Null unless permits are refilled faster than they are reported. */
        @Nullable
        LimitPart part;

        Pending(String key, long now) {
            this.key = key;
            untilNanos = now;
            floorNanos = now;
        }
    }

    private record Numbers(String name, long permits, long perNanos) {}

    /** The pending keys of one limit. Each is in the queue, in the report that is in progress, or in both. */
    private static final class Account {
        final Numbers numbers;
        final Map<String, Pending> keys = new HashMap<>();
        final Deque<Pending> queue = new ArrayDeque<>();
        long burstNanos;

        Account(Numbers numbers) {
            this.numbers = numbers;
        }
    }

    private record Sent(Account account, Pending pending, long costNanos, long sinceNanos) {}

    private final Group group;
    private final LimitReporter reporter;
    private volatile boolean follows;

    // Guarded by this.
    private final Map<Numbers, Account> accounts = new HashMap<>();
    /** The accounts whose queue is not empty. They take turns, so that a flood of keys delays no other limit. */
    private final Deque<Account> turns = new ArrayDeque<>();

    private long bytes;
    /** Whether a timer is set or a report is in progress. */
    private boolean busy;
    /** Whether a report was sent at {@link #waitsSinceNanos}, and none has been applied since. */
    private boolean waits;

    private long waitsSinceNanos;
    private long sentNanos;
    /** The reports of all instances since then. */
    private int reports;
    /** How many instances have sent some before that, at least 1. */
    private int senders = 1;
    /** How many instances the group had at the last call. */
    private int instances = 1;

    private long warnedNanos;
    /** Lowered if {@code maxCommandBytes} is small. */
    private int maxBytes = MAX_BYTES;

    BurstLedger(Group group, LimitReporter reporter) {
        this.group = group;
        this.reporter = reporter;
        sentNanos = group.nanoTime() - LimitReporter.REPORT_NANOS;
        warnedNanos = group.nanoTime() - WARNING_NANOS;
    }

    /** Returns the estimated memory for the permits that the copy lacks. */
    synchronized long bytes() {
        return bytes;
    }

    /** Returns whether reports are rare. A {@link LimitReporter} would charge their permits too late then. */
    boolean isPaced() {
        return group.writesThrough();
    }

    /** Returns the time between two reports of this instance, while this many instances send some. */
    private long periodNanos(int senders) {
        return isPaced() ? senders * PACE_NANOS : LimitReporter.REPORT_NANOS;
    }

    /** Returns how many instances send reports now. */
    private int senders(Share share) {
        return Math.max(senders, Math.min(reports, share.instances()));
    }

    // ---- permits

    /**
     * Takes permits if the key has enough.
     *
     * @param limit the limit without a burst, which shares its permits with {@link BurstReport#NO_KEY}
     */
    Decision decide(LimitBucket limit, long burst, String key, boolean strict, long count) {
        long now = group.nanoTime();
        Share share = group.share(now);
        boolean counted = isCounted(share);
        if (follows != (share.mode() == Mode.FOLLOWING)) {
            follows = !follows;
        }
        if (share.mode() == Mode.UNKNOWN || strict && !(counted && reporter.knowsAllPermits(share, now))) {
            return Decision.UNAVAILABLE;
        }
        Numbers numbers = new Numbers(limit.name, limit.permits, limit.perNanos);
        long burstNanos = burst * LimitCosts.interval(limit.permits, limit.perNanos);
        long awayNanos = Math.max(MIN_AWAY_NANOS, Math.min(burstNanos / 10, MAX_AWAY_NANOS));
        synchronized (this) {
            instances = share.instances();
            long late = lateNanos(accounts.get(numbers), now, share);
            if (strict && late > CopyConfirmations.VALID_NANOS) {
                return Decision.UNAVAILABLE;
            }
            int parts = counted && late <= awayNanos ? 1 : share.instances();
            return take(limit, numbers, burstNanos, key, count, parts, share);
        }
    }

    private boolean isCounted(Share share) {
        return share.mode() == Mode.REPORTING && group.countsBursts();
    }

    /** Returns for how long the oldest permit of the limit has been waiting to be counted. */
    private long lateNanos(@Nullable Account account, long now, Share share) {
        long planned = periodNanos(Math.max(senders, share.instances())) - LimitReporter.REPORT_NANOS;
        Pending oldest = account == null ? null : account.queue.peek();
        return Math.max(waits ? now - waitsSinceNanos : 0, oldest == null ? 0 : now - oldest.sinceNanos - planned);
    }

    /** @param parts the number of instances that divide the limit; 1 while the group counts */
    private Decision take(
            LimitBucket limit, Numbers numbers, long burstNanos, String key, long count, int parts, Share share) {
        LimitTable limits = reporter.newest(); // under the lock, or it could lack a key that was just dropped here
        long now = group.nanoTime();
        long interval = LimitCosts.interval(numbers.permits, numbers.perNanos);
        Account account = accounts.get(numbers);
        Pending pending = account == null ? null : account.keys.get(key);
        Debt known = limits.debt(numbers.name, key);
        if (pending == null && !hasRoom(limits, account, numbers.name, key, known != null, now)) {
            return full(limits, numbers.name, account == null ? 0 : account.keys.size(), now);
        }
        long debt = Math.max(key.isEmpty() ? limit.ownDebt(now) : 0, pending == null ? 0 : pending.floorNanos - now);
        debt = Math.max(debt, 0);
        if (known != null) {
            long unsent = pending == null || parts > 1 ? 0 : pending.costNanos;
            debt = Math.max(debt, known.leftNanos(reporter.groupNanos(now), interval, burstNanos) + unsent);
        }
        long unit = interval * parts;
        long cost = unit * count;
        LimitPart part = pending == null ? null : pending.part;
        if (part == null && isPaced() && interval < periodNanos(share.instances())) {
            part = new LimitPart(share.instances());
        }
        if (part != null) {
            long withheld = burstNanos > PACE_NANOS ? 0 : Math.min(part.withheld(burstNanos), burstNanos - cost);
            debt = Math.max(debt, part.debt(now) + Math.max(0, withheld));
        }
        // A call passes a little early, so that waiting for retryAfter is enough on every instance.
        long early = Math.min(interval / 4, LimitCosts.MARGIN_NANOS);
        long wait = debt + cost - Math.max(burstNanos, cost);
        boolean granted = count == 0 || wait <= early;
        boolean hasOtherNumbers = known != null && known.intervalNanos() != interval; // a report converts the debt
        if (granted && count > 0 || hasOtherNumbers && pending == null) {
            debt += granted ? cost : 0;
            pending = note(numbers, burstNanos, key, granted ? interval * count : 0, debt, now);
            if (granted && part != null) {
                pending.part = part;
                part.given(interval * count, now);
            }
            if (key.isEmpty()) {
                limit.owe(now + debt);
            }
        }
        long remaining = Math.max(0, Math.max(burstNanos, unit) + early - debt) / unit;
        return Decision.of(granted, remaining, wait + LimitCosts.MARGIN_NANOS - early);
    }

    private Pending note(Numbers numbers, long burstNanos, String key, long cost, long debt, long now) {
        Account account = accounts.get(numbers);
        if (account == null) {
            account = new Account(numbers);
            accounts.put(numbers, account);
            bytes += ACCOUNT_BYTES;
        }
        account.burstNanos = Math.max(account.burstNanos, burstNanos);
        Pending pending = account.keys.get(key);
        if (pending == null) {
            pending = new Pending(key, now);
            account.keys.put(key, pending);
            bytes += PENDING_BYTES;
        }
        pending.costNanos = Math.min(pending.costNanos + cost, LimitCosts.LONGEST_DEBT_NANOS);
        pending.untilNanos = now + Math.max(pending.untilNanos - now, 0) + cost;
        pending.floorNanos = now + debt;
        if (!pending.queued) {
            pending.sinceNanos = now;
            enqueue(account, pending, false);
        }
        if (!busy) {
            busy = true;
            group.after(0, this::send);
        }
        return pending;
    }

    /** Notes a report of any instance before it is applied. A following site divides what the leading one leaves. */
    synchronized void applying(BurstReport report) {
        reports++;
        if (!follows && !isPaced()) {
            return;
        }
        long now = group.nanoTime();
        for (Part part : report.parts()) {
            Account account = accounts.get(new Numbers(part.name(), part.permits(), part.perNanos()));
            for (Charge charge : part.charges()) {
                Pending pending = account == null ? null : account.keys.get(charge.key());
                if (pending != null && pending.part != null) {
                    pending.part.seen(charge.costNanos(), instances);
                }
                if (pending != null && follows) {
                    long debt = Math.max(pending.floorNanos - now, 0) + charge.costNanos();
                    pending.floorNanos = now + Math.min(debt, LimitCosts.longestDebt(part.burstNanos()));
                }
            }
        }
    }

    // ---- memory

    /** A limit takes at most two thirds of the memory that is free without it, so a flood leaves room for the rest. */
    private boolean hasRoom(
            LimitTable limits, @Nullable Account account, String name, String key, boolean known, long now) {
        long free = group.freeBytes() - bytes;
        if (known) {
            return free > 0 || bytes < group.reserveBytes();
        } else if (key.isEmpty()) {
            return (free > 0 || bytes < group.reserveBytes()) && reporter.hasRoom(limits, now);
        }
        long own = limits.keyed().bytes(name) + (account == null ? 0 : (long) account.keys.size() * PENDING_BYTES);
        return own < 2 * free
                || own < Quota.GUARANTEED_BYTES && free > -group.reserveBytes()
                || limits.keyed().bytes() + bytes < Quota.GUARANTEED_BYTES;
    }

    private Decision full(LimitTable limits, String name, int unreported, long now) {
        KeyedLimits.Keys keys = limits.keyed().all().get(name);
        if (now - warnedNanos >= WARNING_NANOS) {
            warnedNanos = now;
            int size = keys == null ? 0 : keys.debts().size();
            group.after(
                    0,
                    () -> LOG.warn(
                            "Rate limit '{}' refuses new keys, because the shared state has no room for more. It has"
                                    + " {}, and {} that wait for their report. A key is removed when it has all its"
                                    + " permits again. Look for a client that invents keys, or give all instances"
                                    + " more memory (-Xmx)",
                            name,
                            size,
                            unreported));
        }
        long untilFirstEnds = keys == null ? 0 : keys.dueMillis() * MILLI - reporter.groupNanos(now);
        return Decision.of(false, 0, Math.max(untilFirstEnds, 0) + LimitCosts.UNKNOWN_WAIT_NANOS);
    }

    private void enqueue(Account account, Pending pending, boolean first) {
        if (account.queue.isEmpty()) {
            turns.add(account);
        }
        pending.queued = true;
        if (first) {
            account.queue.addFirst(pending);
        } else {
            account.queue.add(pending);
        }
    }

    private void drop(Account account, Pending pending) {
        account.keys.remove(pending.key);
        bytes -= PENDING_BYTES;
        if (account.keys.isEmpty()) {
            accounts.remove(account.numbers);
            bytes -= ACCOUNT_BYTES;
        }
    }

    // ---- reports

    private void send() {
        Share share = group.share(group.nanoTime());
        boolean counted = isCounted(share);
        List<Sent> sent = new ArrayList<>();
        BurstReport report;
        synchronized (this) {
            long now = group.nanoTime();
            if (!counted) {
                dropRefilled(now);
                waits &= !turns.isEmpty(); // the mode alone refuses strict permits now
                next(AGAIN_NANOS);
                return;
            }
            long period = periodNanos(senders(share));
            long early = sentNanos + (!hasBacklog() ? period : isPaced() ? period / 2 : 0) - now;
            if (early > 0) {
                next(early);
                return;
            }
            senders = Math.max(1, Math.min(reports, share.instances()));
            reports = 0;
            sentNanos = now;
            waitsSinceNanos = waits ? waitsSinceNanos : now;
            waits = true;
            report = new BurstReport(reporter.groupNanos(now), dequeue(sent, now), List.of());
        }
        group.apply(report).whenComplete((answer, failure) -> {
            if (failure == null) {
                applied(sent);
            } else {
                failed(sent, failure);
            }
        });
    }

    private List<Part> dequeue(List<Sent> sent, long now) {
        List<Part> parts = new ArrayList<>();
        int free = maxBytes;
        for (int waiting = turns.size(); waiting > 0 && free > 0; waiting--) {
            Account account = turns.remove();
            Numbers numbers = account.numbers;
            free -= BurstReport.headerBytes(numbers.name);
            int most = Math.max(1, free / BurstReport.CHARGE_BYTES / waiting);
            List<Charge> charges = new ArrayList<>();
            while (charges.size() < most && !account.queue.isEmpty()) {
                Pending pending = account.queue.remove();
                long longest = LimitCosts.LONGEST_DEBT_NANOS;
                long left = Math.max(-longest, Math.min(pending.untilNanos - now, longest));
                boolean old = now - pending.sinceNanos > LimitReporter.FORGET_NANOS;
                long cost = old ? Math.min(pending.costNanos, Math.max(left, 0)) : pending.costNanos;
                if (pending.part != null) { // leaves room for what the others have given and not reported yet
                    left -= (long) (periodNanos(senders) * (1 - pending.part.fraction()));
                    pending.part.sending();
                }
                charges.add(new Charge(pending.key, cost, Math.max(left, -longest)));
                sent.add(new Sent(account, pending, cost, pending.sinceNanos));
                pending.costNanos = 0;
                pending.queued = false;
            }
            free -= charges.size() * BurstReport.CHARGE_BYTES;
            // The group forgives a debt beyond 20 bursts, which must hold the excess of all instances.
            long burstNanos = Math.max(account.burstNanos, periodNanos(senders) / 4);
            parts.add(new Part(numbers.name, numbers.permits, numbers.perNanos, burstNanos, charges));
            if (!account.queue.isEmpty()) {
                turns.add(account);
            }
        }
        return parts;
    }

    /** Drops keys that have all their permits again, while none can be reported. */
    private void dropRefilled(long now) {
        int left = MAX_EXAMINED;
        for (int waiting = turns.size(); waiting > 0 && left > 0; waiting--) {
            Account account = turns.remove();
            for (int own = Math.min(account.queue.size(), left); own > 0; own--, left--) {
                Pending pending = account.queue.remove();
                if (pending.floorNanos - now > 0) {
                    account.queue.add(pending);
                } else {
                    drop(account, pending);
                }
            }
            if (!account.queue.isEmpty()) {
                turns.add(account);
            }
        }
    }

    private synchronized void applied(List<Sent> sent) {
        LimitTable limits = reporter.newest();
        long now = group.nanoTime();
        waits = false;
        for (Sent one : sent) {
            if (one.pending.part != null) {
                one.pending.part.reported(one.costNanos, now);
                if (!one.pending.queued && one.costNanos > 0) { // keeps the part until a report has no permits
                    one.pending.sinceNanos = now;
                    enqueue(one.account, one.pending, false);
                }
            }
            if (one.pending.queued) {
                recount(one.account, one.pending, limits, now);
            } else {
                drop(one.account, one.pending);
            }
        }
        next(0);
    }

    /** Returns whether the last report has left out keys, or has failed. */
    private boolean hasBacklog() {
        return turns.stream().anyMatch(account -> account.queue.element().sinceNanos - sentNanos < 0);
    }

    /** Sets the debt to that of the copy plus the permits since the report, which ends the extra cost of parts. */
    private void recount(Account account, Pending pending, LimitTable limits, long now) {
        Numbers numbers = account.numbers;
        Debt known = limits.debt(numbers.name, pending.key);
        long interval = LimitCosts.interval(numbers.permits, numbers.perNanos);
        long debt = known == null
                ? 0
                : known.leftNanos(reporter.groupNanos(now), interval, account.burstNanos) + pending.costNanos;
        pending.floorNanos = now + Math.max(debt, pending.untilNanos - now);
    }

    private synchronized void failed(List<Sent> sent, Throwable failure) {
        boolean tooMany = SharedClient.isTooLong(failure) && sent.size() > 1;
        boolean refused = SharedClient.isTooLong(failure) || SharedClient.isRefusal(failure);
        for (Sent one : sent) {
            one.pending.costNanos += refused ? one.costNanos : 0; // if the outcome is unknown, not a second time
            one.pending.costNanos = Math.min(one.pending.costNanos, LimitCosts.LONGEST_DEBT_NANOS);
            one.pending.sinceNanos = one.sinceNanos;
            if (!one.pending.queued) {
                enqueue(one.account, one.pending, true);
            }
        }
        if (tooMany) {
            maxBytes = Math.max(1, maxBytes / 2);
            next(0);
        } else if (SharedClient.isTooLong(failure) || !SharedClient.isOver(failure)) {
            long now = group.nanoTime();
            if (SharedClient.isTooLong(failure) && now - warnedNanos >= WARNING_NANOS) {
                warnedNanos = now;
                LOG.error(
                        "The report of rate limit '{}' does not fit into a command, so this instance gives only its"
                                + " part. Shorten the name, or raise maxCommandBytes",
                        sent.get(0).account.numbers.name,
                        failure);
            }
            dropRefilled(now);
            next(AGAIN_NANOS);
        }
    }

    private void next(long delayNanos) {
        busy = waits || !turns.isEmpty(); // after a failure, an empty report finds out when the group counts again
        if (busy) {
            group.after(delayNanos, this::send);
        }
    }
}

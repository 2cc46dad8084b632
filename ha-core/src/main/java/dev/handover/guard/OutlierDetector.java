package dev.handover.guard;

import dev.handover.logging.internal.Passwords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which endpoints of a group are left out, by the rules of {@link OutlierEjection}. Endpoints are identified by
 * their numbers. There is one lock, which is held for a short calculation at the end of each call.
 */
final class OutlierDetector {
    private static final double WEIGHT = 1.0 / 8;
    private static final double DIFFERENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_DOUBLINGS = 30;

    /**
     * Number of answers from which the latency of an endpoint is compared with that of others. The endpoint must also
     * have answered within the last {@code RECENT_ROUNDS} answers per endpoint, because older latencies prove nothing.
     */
    private static final int MIN_COMPARED = 5;

    private static final int RECENT_ROUNDS = 16;

    /** Whether a call may go to an endpoint. */
    enum Admission {
        /** The endpoint is in use. */
        YES,
        /** The call is the one probe that finds out whether an ejected endpoint works again. */
        PROBE,
        /** The endpoint is ejected. */
        NO
    }

    private static final class Member {
        private int consecutiveErrors;
        private int calls;
        private int errors;
        private long windowEnd;
        private double latencyNanos;
        private int latencySamples;
        private long lastAnswer;
        private SlowAnswers slowAnswers = new SlowAnswers();
        private volatile boolean ejected;
        private volatile long until;
        private boolean probing;
        private int doublings;
        private long readmitted;
        private long ejections;

        private void forget() {
            consecutiveErrors = 0;
            calls = 0;
            errors = 0;
            latencyNanos = 0;
            latencySamples = 0;
            slowAnswers = new SlowAnswers();
        }
    }

    private final OutlierEjection rule;
    private final String group;
    private final List<String> names;
    private final Time time;
    private final boolean probedBeside;
    private final Consumer<EndpointChange> listener;
    private final Member[] members;
    private final double[] compared;
    private final long windowNanos;
    private final long baseNanos;
    private final long maxNanos;
    private final int most;
    private int ejected;
    private long answers;
    private volatile boolean latenciesDiffer;

    /**
     * Creates a detector. With {@code probedBeside}, calls do not serve as probes, because the group has a probe of its
     * own. The listener is called without the lock.
     */
    OutlierDetector(
            OutlierEjection rule,
            String group,
            List<String> names,
            Time time,
            boolean probedBeside,
            Consumer<EndpointChange> listener) {
        this.rule = rule;
        this.group = group;
        this.names = names;
        this.time = time;
        this.probedBeside = probedBeside;
        this.listener = listener;
        members = new Member[names.size()];
        Arrays.setAll(members, i -> new Member());
        compared = new double[members.length];
        windowNanos = LongDurations.bounded(rule.window()).toNanos();
        baseNanos = LongDurations.bounded(rule.baseTime()).toNanos();
        maxNanos = LongDurations.bounded(rule.maxTime()).toNanos();
        most = Math.min((int) Math.floor(names.size() * rule.maxShare()), names.size() - 1);
    }

    /**
     * Returns whether a call or a probe may go to the endpoint. Takes no lock, so the result may already be outdated.
     */
    boolean mayBeOpen(int endpoint) {
        Member member = members[endpoint];
        return !member.ejected || (!probedBeside && time.nanos() - member.until >= 0);
    }

    boolean isEjected(int endpoint) {
        return members[endpoint].ejected;
    }

    /** Returns the nanoseconds until an ejected endpoint is probed. */
    long probedInNanos(int endpoint) {
        return Math.max(0, members[endpoint].until - time.nanos());
    }

    Admission admit(int endpoint) {
        if (!members[endpoint].ejected) {
            return Admission.YES;
        }
        return probedBeside ? Admission.NO : admitProbe(endpoint);
    }

    /** Asks for permission to probe an ejected endpoint. There is one probe at a time. */
    synchronized Admission admitProbe(int endpoint) {
        Member member = members[endpoint];
        if (!member.ejected) {
            return Admission.YES;
        }
        if (member.probing || time.nanos() - member.until < 0) {
            return Admission.NO;
        }
        member.probing = true;
        return Admission.PROBE;
    }

    void succeeded(int endpoint, long nanos, boolean probe) {
        notifyListener(afterSuccess(endpoint, nanos, probe));
    }

    void failed(int endpoint, boolean probe, String failure) {
        notifyListener(afterFailure(endpoint, probe, failure));
    }

    /**
     * Ends a call that was not made, or whose answer is no longer needed. {@code nanos} is the time that it has taken
     * so far; 0 if nothing is known.
     */
    void abandoned(int endpoint, long nanos, boolean probe) {
        notifyListener(afterAbandoned(endpoint, nanos, probe));
    }

    private void notifyListener(@Nullable EndpointChange change) {
        if (change != null) {
            listener.accept(change);
        }
    }

    private synchronized @Nullable EndpointChange afterSuccess(int endpoint, long nanos, boolean probe) {
        Member member = members[endpoint];
        if (member.ejected) {
            return probe ? readmit(endpoint, member) : null; // other calls began before the ejection
        }
        long now = time.nanos();
        turnWindow(member, now);
        member.calls++;
        member.consecutiveErrors = 0;
        return afterLatency(endpoint, member, nanos, now);
    }

    private synchronized @Nullable EndpointChange afterFailure(int endpoint, boolean probe, String failure) {
        Member member = members[endpoint];
        if (member.ejected) {
            return probe ? ejectAgain(endpoint, member, "its probe failed: " + failure) : null;
        }
        turnWindow(member, time.nanos());
        member.calls++;
        member.errors++;
        member.consecutiveErrors++;
        if (member.consecutiveErrors >= rule.consecutiveErrors()) {
            return eject(endpoint, member, member.consecutiveErrors + " errors in a row, the last one: " + failure);
        }
        if (member.calls >= rule.minCalls() && member.errors >= rule.errorRate() * member.calls) {
            return eject(
                    endpoint,
                    member,
                    member.errors + " of " + member.calls + " calls have failed, the last one with: " + failure);
        }
        return null;
    }

    private synchronized @Nullable EndpointChange afterAbandoned(int endpoint, long nanos, boolean probe) {
        Member member = members[endpoint];
        if (member.ejected) {
            if (probe) {
                member.probing = false;
            }
            return null;
        }
        return nanos > 0 ? afterLatency(endpoint, member, nanos, time.nanos()) : null;
    }

    private @Nullable EndpointChange afterLatency(int endpoint, Member member, long nanos, long now) {
        member.lastAnswer = ++answers;
        member.latencySamples++;
        member.latencyNanos +=
                (nanos - member.latencyNanos) * Math.max(WEIGHT, 1.0 / Math.min(member.latencySamples, 1 / WEIGHT));
        boolean slow = nanos >= DIFFERENCE_NANOS / 2 && isSlow(nanos);
        member.slowAnswers.add(slow, now - nanos, now);
        if (!slow) {
            return null;
        }
        latenciesDiffer = true;
        if (member.latencySamples < rule.minCalls() || ejected >= most) {
            return null;
        }
        double others = medianLatency(member);
        if (others > 0
                && member.latencyNanos > rule.slowerThanOthers() * others
                && member.latencyNanos - others >= DIFFERENCE_NANOS
                && isSlowMoreOftenThanOthers(member)) {
            return eject(
                    endpoint,
                    member,
                    "calls take " + millis(member.latencyNanos) + " ms, and " + millis(others) + " ms elsewhere");
        }
        return null;
    }

    private static long millis(double nanos) {
        return Math.round(nanos / 1e6);
    }

    /**
     * Returns whether an answer was slow. The threshold is the same for all endpoints, so that by chance alone each
     * would have the same share of slow answers.
     */
    private boolean isSlow(long nanos) {
        double usual = medianLatency(null);
        return usual > 0 && nanos - usual >= DIFFERENCE_NANOS / 2 && nanos > Math.sqrt(rule.slowerThanOthers()) * usual;
    }

    /** Returns the median latency of the comparable endpoints, except the given one; 0 if there are none. */
    private double medianLatency(@Nullable Member without) {
        int count = 0;
        for (Member other : members) {
            if (other != without && isComparable(other)) {
                compared[count++] = other.latencyNanos;
            }
        }
        Arrays.sort(compared, 0, count);
        return count == 0 ? 0 : compared[without == null ? (count - 1) / 2 : count / 2];
    }

    private boolean isComparable(Member other) {
        return !other.ejected
                && other.latencySamples >= MIN_COMPARED
                && answers - other.lastAnswer <= (long) RECENT_ROUNDS * members.length;
    }

    private boolean isSlowMoreOftenThanOthers(Member member) {
        List<SlowAnswers> others = new ArrayList<>(members.length);
        for (Member other : members) {
            if (other != member && isComparable(other)) {
                others.add(other.slowAnswers);
            }
        }
        return member.slowAnswers.areMoreThanThoseOf(others);
    }

    /**
     * Returns whether any answer was slow compared with the other endpoints. From then on, requests should be assigned
     * to endpoints at random, because an endpoint that gets all expensive requests would look slow.
     */
    boolean latenciesDiffer() {
        return latenciesDiffer;
    }

    private void turnWindow(Member member, long now) {
        if (member.calls == 0 || now - member.windowEnd >= 0) {
            member.windowEnd = now + windowNanos;
            member.calls = 0;
            member.errors = 0;
        }
    }

    private @Nullable EndpointChange eject(int endpoint, Member member, String reason) {
        if (ejected >= most) {
            return null; // no further endpoint may be ejected
        }
        ejected++;
        member.ejected = true;
        if (member.ejections > 0 && time.nanos() - member.readmitted > maxNanos) {
            member.doublings = 0;
        }
        return ejectAgain(endpoint, member, reason);
    }

    private EndpointChange ejectAgain(int endpoint, Member member, String reason) {
        long nanos = Math.min(maxNanos, baseNanos << Math.min(member.doublings, doublingsThatFit()));
        member.doublings++;
        member.ejections++;
        member.probing = false;
        member.until = time.nanos() + nanos;
        member.forget();
        return new EndpointChange(group, names.get(endpoint), true, Duration.ofNanos(nanos), Passwords.masked(reason));
    }

    /**
     * Permits a probe of an ejected endpoint now, and lets its waits begin at the base time again. Called when others
     * that had failed at the same time answer again.
     */
    synchronized void probeSoon(int endpoint) {
        Member member = members[endpoint];
        if (member.ejected) {
            member.until = time.nanos();
            member.doublings = 0;
        }
    }

    private int doublingsThatFit() {
        return Math.min(MAX_DOUBLINGS, Long.numberOfLeadingZeros(baseNanos) - 1);
    }

    private EndpointChange readmit(int endpoint, Member member) {
        ejected--;
        member.ejected = false;
        member.probing = false;
        member.readmitted = time.nanos();
        member.forget();
        return new EndpointChange(group, names.get(endpoint), false, Duration.ZERO, "its probe succeeded");
    }

    synchronized long ejections(int endpoint) {
        return members[endpoint].ejections;
    }

    synchronized Duration latency(int endpoint) {
        return Duration.ofNanos((long) members[endpoint].latencyNanos);
    }

    synchronized int ejected() {
        return ejected;
    }
}

package dev.handover.shared;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Objects;

/**
 * A rate limit for all instances together. Immutable; any thread.
 *
 * <pre>{@code
 * SharedLimit.Decision decision = limit.forKey(user).decide();
 * if (!decision.granted()) {
 *     response.setHeader("Retry-After", String.valueOf(decision.retryAfterSeconds()));
 *     response.sendError(429);
 * }
 * }</pre>
 *
 * <p>An instance gives permits without asking the others, and reports them a few milliseconds later. So the limit is
 * not exact at every moment: excess permits that several instances give at the same time are deducted later. Over ten
 * seconds it is kept within one per cent, plus the burst. The burst is what can be taken at once after a pause: the
 * permits of 50 ms and at least one, unless {@link #withBurst} or {@link #forKey} changes it.
 *
 * <p>While the group does not answer, and on a site that follows, each instance gives its part of the limit and of the
 * burst. An instance gives no permit before it has been in sync once.
 *
 * <p>For a limit with a burst or a key, the group counts as not answering when a report has had no answer for a tenth
 * of the time that refills the burst (at least 0.1 s, at most 2 s). Each instance then gives at least one call. The
 * instances of a following site divide what the leading site leaves.
 *
 * <p>With write-through, each report is a commit of the database, so all instances together send ten a second. They
 * divide the limit, and a burst that refills within 100 ms. Each begins with an equal part, which then follows its use.
 *
 * <p>Otherwise, an instance reports up to 100 times a second, in one command for all its limits. A standby can give a
 * burst that another instance has given up to 100 ms earlier. After the rate is raised, the permits of up to one second
 * are lost. The first use of a burst, a key, or more permits than those of 50 ms needs feature level 4.
 */
public final class SharedLimit {
    private static final long NO_BURST = 0;
    private static final Duration LONGEST_BURST = Duration.ofDays(10);

    /**
     * The answer to a request for permits. Later releases may add components.
     *
     * @param granted whether the permits were taken
     * @param remaining how many further permits this instance would give now
     * @param retryAfter zero if granted. Otherwise the time after which the same request succeeds, unless other calls
     *     take the permits. One second if the instance cannot know that, for example before it is in sync
     */
    public record Decision(boolean granted, long remaining, Duration retryAfter) {
        static final Decision UNAVAILABLE = of(false, 0, LimitCosts.UNKNOWN_WAIT_NANOS);

        static Decision of(boolean granted, long remaining, long waitNanos) {
            return new Decision(granted, remaining, granted ? Duration.ZERO : Duration.ofNanos(waitNanos));
        }

        /** Returns {@link #retryAfter} in seconds, rounded up, for the HTTP header {@code Retry-After}. */
        public long retryAfterSeconds() {
            return retryAfter.toSeconds() + (retryAfter.toNanosPart() == 0 ? 0 : 1);
        }
    }

    private final LimitBucket bucket;
    private final BurstLedger ledger;
    private final boolean strict;
    private final long burst;
    private final String key;
    /** Whether it has neither a burst nor a key. */
    private final boolean plain;

    SharedLimit(LimitBucket bucket, BurstLedger ledger) {
        this(bucket, ledger, false, NO_BURST, BurstReport.NO_KEY);
    }

    private SharedLimit(LimitBucket bucket, BurstLedger ledger, boolean strict, long burst, String key) {
        this.bucket = bucket;
        this.ledger = ledger;
        this.strict = strict;
        this.burst = burst;
        this.key = key;
        plain = burst == NO_BURST && key.isEmpty();
    }

    /** Returns whether one more call is allowed now. Never waits for the group. */
    public boolean tryAcquire() {
        return plain && !ledger.isPaced()
                ? bucket.tryAcquire(strict, 1)
                : decide(1).granted();
    }

    /**
     * Takes all of these permits or none, and returns whether it has taken them.
     *
     * @throws IllegalArgumentException like {@link #decide(long)}
     */
    public boolean tryAcquire(long permits) {
        return decide(permits).granted();
    }

    /** Takes a permit like {@link #tryAcquire()}, and also returns how many are left and how long to wait for one. */
    public Decision decide() {
        return decide(1);
    }

    /**
     * Takes all of these permits or none. A limit with neither {@link #withBurst} nor {@link #forKey} grants more than
     * its burst when no permit is missing, and then refuses until they are refilled.
     *
     * @param permits 0 takes none, and only returns how many are left
     * @throws IllegalArgumentException if the number is below zero, or above the burst of a limit with a burst or a key
     */
    public Decision decide(long permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("limit '" + bucket.name + "': " + permits + " permits are below zero");
        }
        if (plain) {
            if (permits > bucket.burst()) {
                return withBurst(permits).decideWithoutSaving(permits);
            }
            return ledger.isPaced()
                    ? ledger.decide(bucket, bucket.burst(), key, strict, permits)
                    : bucket.decide(strict, permits);
        }
        long most = burst == NO_BURST ? bucket.permits : burst;
        if (permits > most) {
            throw new IllegalArgumentException("limit '" + bucket.name + "': " + permits + " permits at once are more"
                    + " than its burst of " + most + "; ask for fewer, or raise it with withBurst");
        }
        return ledger.decide(bucket, most, key, strict, permits);
    }

    /** The burst exists only for this call, so the permits that remain in it are not available to others. */
    private Decision decideWithoutSaving(long permits) {
        Decision decision = decide(permits);
        long remaining = Math.max(0, decision.remaining() - (permits - bucket.burst()));
        return new Decision(decision.granted(), remaining, decision.retryAfter());
    }

    /**
     * Returns the same limit, but one that saves up to this number of unused permits, which can then be taken at once.
     * With 100 a minute and a burst of 20, 20 calls pass together, and then one every 600 ms.
     *
     * <p>Instances that are called within the same few milliseconds can each give the burst. The excess is deducted
     * later, up to 20 bursts.
     *
     * @param permits at least 1, and at most those of ten days
     */
    public SharedLimit withBurst(long permits) {
        if (permits < 1 || (double) permits * bucket.perNanos / bucket.permits > LONGEST_BURST.toNanos()) {
            throw new IllegalArgumentException("limit '" + bucket.name + "': " + permits
                    + " permits at once are not between 1 and those of " + LONGEST_BURST.toDays() + " days");
        }
        return new SharedLimit(bucket, ledger, strict, permits, key);
    }

    /**
     * Returns the limit of one user, tenant or address. Each key has all the permits of this limit for itself, and can
     * take them at once unless {@link #withBurst} sets another burst. Call it for each request: nothing is created, and
     * a key takes memory only while it lacks permits.
     *
     * <p>If the shared state has no room for another key, calls with new keys are refused until others have all their
     * permits again. Known keys and other limits continue to work.
     *
     * @param key any text of any length. Only a digest is stored and sent. A second call makes a key of both texts
     */
    public SharedLimit forKey(String key) {
        if (Objects.isNull(key)) {
            throw new NullPointerException("limit '" + bucket.name
                    + "': the key is null; for callers without a name, use their address or a fixed text");
        }
        return new SharedLimit(bucket, ledger, strict, burst, digest(this.key, key));
    }

    /** Returns 128 bits of SHA-256, so that a client cannot find a text that shares the permits of another one. */
    private static String digest(String outer, String key) {
        MessageDigest sha;
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no SHA-256, which the keys of rate limits need", e);
        }
        // The characters themselves, because a charset would give all unpaired surrogates the same bytes.
        ByteBuffer text = ByteBuffer.allocate(Character.BYTES * (1 + outer.length() + key.length()));
        text.asCharBuffer().put((char) outer.length()).put(outer).put(key);
        return ByteBuffer.wrap(sha.digest(text.array()), 0, Character.BYTES * BurstReport.KEY_CHARS)
                .asCharBuffer()
                .toString();
    }

    /**
     * Returns the same limit, but one that refuses while the group does not answer, beginning 200 ms after it has
     * stopped to. It also refuses while writes are refused, and on a site that follows. For calls of which too many are
     * worse than none.
     *
     * <p>From the first call of this method, the instance has its copy confirmed 20 times a second. That call waits up
     * to 200 ms for the first confirmation.
     */
    public SharedLimit strict() {
        bucket.prepareStrict();
        return new SharedLimit(bucket, ledger, true, burst, key);
    }

    @Override
    public String toString() {
        return "SharedLimit[" + bucket.name + ", " + bucket.permits + " in " + Duration.ofNanos(bucket.perNanos)
                + (burst == NO_BURST ? "" : ", burst " + burst) + (key.isEmpty() ? "" : ", for a key") + "]";
    }
}

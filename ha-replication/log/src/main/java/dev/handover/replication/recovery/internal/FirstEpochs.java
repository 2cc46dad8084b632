package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.site.internal.Turns;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Chooses the {@link FirstEpoch} of a new history.
 *
 * <p>No copy and no store proves which epoch was the highest: both may be old, and may have been used for another new
 * history before. Only time orders such histories. So the epoch is at least the number of half seconds since 2026,
 * which a group cannot have reached unless it has changed its configuration more than twice a second on average. If the
 * clock is wrong, a margin above the highest known epoch is all that is left.
 */
public final class FirstEpochs {
    // Later releases must keep the origin and the rates, or their epochs could be below those of this one.
    private static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final long TICK_MILLIS = 500;
    /** Reached in January 2041. It leaves 50 million epochs of the first turn. */
    private static final long TICKS = 950_000_000;
    /** Later turns have tokens for a million epochs. The clock uses half of them, and then the next turn. */
    private static final long TICKS_PER_TURN = 500_000;

    private static final long MARGIN = 1_000;
    private static final long MARGIN_WITHOUT_CLOCK = 1_000_000;
    /** Margins can have put the epoch ahead of a correct clock, but not by this many ticks. */
    private static final long TOLERANCE = 100_000;

    private static final long MARGIN_OF_TURNS = 10;

    private FirstEpochs() {}

    /** What may have come after the highest known epoch. */
    enum Missing {
        /** The configuration store has that epoch, and nothing shows that the store is old. */
        NOTHING,
        /** Epochs of this site, whose store is lost or old. */
        EPOCHS,
        /** Turns in which the other site has led. */
        TURNS
    }

    /**
     * Chooses the epoch.
     *
     * @param known the highest epoch of the group that was found anywhere; 0 if none was
     * @throws RecoveryRefusedException if tokens have no room above it
     */
    static FirstEpoch after(long known, Missing missing, Instant now) throws RecoveryRefusedException {
        boolean hasChangedSites = Turns.of(known) > 0;
        if (missing == Missing.TURNS || Turns.isFollowing(known) || hasChangedSites && missing == Missing.EPOCHS) {
            return inLaterTurn(known, now);
        }
        FirstEpoch next = hasChangedSites
                ? new FirstEpoch(known + 1, false, explained(known + 1, known, ""))
                : inFirstTurn(known, missing, now);
        boolean hasRoom =
                Turns.of(next.epoch()) == Turns.of(known) && Turns.firstToken(next.epoch()) > Turns.firstToken(known);
        return hasRoom ? next : inLaterTurn(known, now);
    }

    private static FirstEpoch inFirstTurn(long known, Missing missing, Instant now) {
        long ticks = ticks(now);
        boolean isClockUseful = ticks >= 0 && ticks + TOLERANCE >= known;
        long epoch = isClockUseful
                ? Math.max(ticks, known + (missing == Missing.NOTHING ? 1 : MARGIN))
                : known + MARGIN_WITHOUT_CLOCK;
        return new FirstEpoch(epoch, false, explained(epoch, known, isClockUseful ? byClock(now) : byMargin(now)));
    }

    private static FirstEpoch inLaterTurn(long known, Instant now) throws RecoveryRefusedException {
        long knownTurn = Turns.of(known);
        if (knownTurn + 2 > Turns.LAST) { // the other site may have led in the next one
            throw new RecoveryRefusedException("the group has reached epoch " + known + ", and lock tokens and outbox"
                    + " ids have no room for another change of sites. Move its data to a new group; nothing was"
                    + " changed");
        }
        long ticks = ticks(now);
        long byClock = Math.max(0, ticks) / TICKS_PER_TURN;
        long turn = Math.max(byClock, Math.min(knownTurn + MARGIN_OF_TURNS, Turns.LAST));
        long epoch = turn * Configuration.EPOCHS_PER_TURN + Turns.FIRST_LEADING + Math.max(0, ticks) % TICKS_PER_TURN;
        return new FirstEpoch(epoch, true, explained(epoch, known, turn == byClock ? byClock(now) : byMargin(now)));
    }

    /** Returns the least epoch for a history that begins at this time; 0 if the time gives none. */
    public static long floor(Instant now) {
        return Math.max(0, ticks(now));
    }

    /** Returns the half seconds since the origin; -1 for a time that epochs cannot express. */
    private static long ticks(Instant now) {
        return now.isBefore(ORIGIN) || !now.isBefore(ORIGIN.plusMillis(TICKS * TICK_MILLIS))
                ? -1
                : ChronoUnit.MILLIS.between(ORIGIN, now) / TICK_MILLIS;
    }

    private static String explained(long epoch, long known, String basis) {
        return "Epochs continue at " + epoch + ", and lock tokens and outbox ids at " + Turns.firstToken(epoch)
                + " or above. " + (known == 0 ? "No earlier epoch is known" : "The highest known epoch is " + known)
                + basis + ".";
    }

    private static String byClock(Instant now) {
        return ". Later ones may be lost, so the new one is a floor that is derived from this machine's clock ("
                + now.truncatedTo(ChronoUnit.SECONDS) + "), which must be right";
    }

    private static String byMargin(Instant now) {
        return ". Warning: this machine's clock (" + now.truncatedTo(ChronoUnit.SECONDS) + ") gives no floor above it,"
                + " so only a margin was added. If the clock is wrong, set it and run this again. Otherwise check that"
                + " no fence and no receiver has seen a higher number";
    }
}

package dev.handover.archive;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledged entries that a restored group lacks. A later release may add components.
 *
 * @param index last entry that is restored
 * @param time log time of that entry
 * @param knownIndex last entry that is known to have been acknowledged, from the archive or the configuration store; at
 *     least {@code index}. Later entries may also have been acknowledged
 * @param knownUntil latest time at which that entry was acknowledged; null if nothing is known beyond {@code index}
 */
public record RestoreLoss(long index, Instant time, long knownIndex, @Nullable Instant knownUntil) {
    /**
     * Returns how many entries are known to be lost. Besides commands, these include Handover's own records, such as
     * those of outcomes and sessions. So fewer commands may be lost.
     */
    public long entries() {
        return knownIndex - index;
    }

    /** Returns the length of the period whose entries are known to be lost; zero if no loss is known. */
    public Duration duration() {
        Instant until = knownUntil;
        return entries() == 0 || until == null || until.isBefore(time) ? Duration.ZERO : Duration.between(time, until);
    }

    /** Returns a description of the loss. */
    @Override
    public String toString() {
        String lost = "everything that was acknowledged after entry " + index + " of " + time + " is lost";
        return entries() == 0
                ? lost + "; how much that is, is not known"
                : lost + ": at least " + entries() + (entries() == 1 ? " entry" : " entries") + " of "
                        + text(duration()) + ", counting commands and Handover's own records";
    }

    private static String text(Duration time) {
        return time.toSeconds() < 120
                ? String.format(java.util.Locale.ROOT, "%.1f s", time.toMillis() / 1000.0)
                : time.toSeconds() < 7200 ? time.toMinutes() + " minutes" : time.toHours() + " hours";
    }
}

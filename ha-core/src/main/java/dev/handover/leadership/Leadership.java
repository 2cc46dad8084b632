package dev.handover.leadership;

import dev.handover.leadership.internal.LeaderTaskRunner;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes who leads, as one candidate knows it. A value is a snapshot; only {@link Leading#isValid()} checks again.
 */
public sealed interface Leadership {
    /**
     * Says that this candidate leads in an {@linkplain #epoch() epoch}.
     *
     * <p>{@link #isValid()} makes a new check each time: it looks at the monotonic clock, or asks the other replicas of
     * a log. So a process that was paused learns at its next call that it no longer leads. The process may also pause
     * between that check and the next step. Where this matters, pass the epoch to the resource and let it refuse lower
     * ones ({@code dev.handover.fencing}).
     */
    final class Leading implements Leadership {
        private final long epoch;
        private final BooleanSupplier validity;

        /**
         * Creates a value with the check that {@link #isValid()} makes.
         *
         * @param validity called on any thread; must answer within a second, and with false if it cannot know
         */
        public Leading(long epoch, BooleanSupplier validity) {
            this.epoch = epoch;
            this.validity = validity;
        }

        /**
         * Returns the fencing token, which is greater than that of every leader before. For a group, it is the epoch in
         * which this leader began, and it stays the same while other replicas join and leave.
         */
        public long epoch() {
            return epoch;
        }

        /**
         * Returns whether this candidate leads now. For the group of a log, this may block for up to a second. After
         * the end of the leadership it stays false. For one run of a job or {@link LeaderTask}, the first false is
         * final, too. Otherwise it can become true again after an interruption of the connection.
         */
        public boolean isValid() {
            boolean isValid = validity.getAsBoolean();
            if (!isValid) {
                LeaderTaskRunner.noteInvalid(epoch);
            }
            return isValid;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Leading leading && leading.epoch == epoch;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(epoch);
        }

        @Override
        public String toString() {
            return "Leading[epoch=" + epoch + "]";
        }
    }

    /**
     * Says that this candidate does not lead.
     *
     * @param leader name of the leader; null if there is none
     * @param epoch newest known epoch; 0 for none
     */
    record Following(@Nullable String leader, long epoch) implements Leadership {}

    /**
     * Says that it is unknown who leads, for example because the connection is lost. A candidate that was the leader
     * must stop its work until more is known.
     *
     * @param since wall clock of this process
     * @param reason in words
     */
    record Unsure(Instant since, String reason) implements Leadership {}
}

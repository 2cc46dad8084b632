package dev.handover.archive.rehearsal;

import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.recovery.internal.CommitQuestion;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.register.internal.PolledRegisters;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The live group of a rehearsal, which is asked what it has acknowledged. Not thread-safe. */
final class LiveGroup {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Allows for a second question through a database. */
    private static final Duration POLLED_TIMEOUT = Duration.ofSeconds(12);

    private final Environment environment;
    private final @Nullable ConfigurationStore store;
    private final GroupId group;
    private boolean answered;
    private Optional<CommittedPosition> committed = Optional.empty();
    private String unknown = "the live group was not asked; give its configuration store to Rehearsal.live";
    private Duration waited = Duration.ZERO;

    LiveGroup(Environment environment, @Nullable ConfigurationStore store, GroupId group) {
        this.environment = environment;
        this.store = store;
        this.group = group;
    }

    /**
     * What the archive lacks.
     *
     * @param time null if nothing is known
     * @param unknown why more may be lost; empty if this is everything
     */
    record Loss(@Nullable Duration time, long entries, String unknown) {}

    /**
     * Asks the group. Blocks, but does not fail, because the group may be lost together with its configuration store.
     */
    void ask() {
        if (store == null) {
            return;
        }
        long begun = environment.nanoTime();
        try {
            CommitQuestion.Answer answer = CommitQuestion.ask(
                    store, group, store instanceof PolledRegisters.Holder ? POLLED_TIMEOUT : TIMEOUT);
            committed = answer.committed();
            unknown = answer.unanswered();
            answered = true;
        } catch (IOException e) {
            unknown = "the live group cannot be asked: " + IoErrors.reason(e);
        }
        waited = Duration.ofNanos(environment.nanoTime() - begun);
    }

    /** Returns how long {@link #ask} took. That time is not part of a restore. */
    Duration waited() {
        return waited;
    }

    /** Returns what the group had acknowledged when it was asked, but is not in the restored state. */
    Loss loss(UUID lineage, long index, Instant time) {
        if (!answered) {
            return new Loss(null, 0, unknown);
        }
        CommittedPosition last = committed.orElse(null);
        if (last != null && !last.lineage().equals(lineage)) {
            return new Loss(
                    Duration.ZERO,
                    0,
                    "the live group has another history, " + last.lineage() + ", of which the archive has nothing yet");
        } else if (last == null || last.index() <= index) {
            return new Loss(Duration.ZERO, 0, unknown);
        }
        Duration lost = Duration.between(time, last.at());
        return new Loss(lost.isNegative() ? Duration.ZERO : lost, last.index() - index, unknown);
    }
}

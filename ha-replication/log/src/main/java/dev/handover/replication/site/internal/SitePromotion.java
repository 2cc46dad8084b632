package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Makes a following site lead: by itself after a switch (W6), or after a person's decision (W7). */
final class SitePromotion {
    private static final long AGAIN_NANOS = millis(1000);
    /** A take-over is refused if a leader of the other site was heard within this time. */
    private static final long SILENCE_MILLIS = 5000;

    private final LinkState state;
    private final LogCopier copier;
    private final List<Survey> surveys = new ArrayList<>();
    private long triedNanos = LinkState.NEVER;

    SitePromotion(LinkState state, LogCopier copier) {
        this.state = state;
        this.copier = copier;
    }

    void answered(NodeId mate, SiteMessage.Tell tell) {
        surveys.stream()
                .filter(survey -> survey.id == tell.id())
                .forEach(survey -> survey.answered(mate, tell.report()));
    }

    void tick() {
        List.copyOf(surveys).forEach(Survey::tick);
        surveys.removeIf(survey -> survey.done.isDone());
        if (state.follows() && state.now() - triedNanos >= AGAIN_NANOS) {
            state.all().stream()
                    .map(LinkState.Heard::report)
                    .filter(report -> report.follows(state.configuration())) // W6: in this turn, of this lineage
                    .map(report -> report.site().end())
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(this::begin);
        }
    }

    private CompletableFuture<Survey> survey(boolean freezes) {
        Survey survey = new Survey(state, freezes);
        surveys.add(survey);
        return survey.done;
    }

    private void begin(Turns.End end) {
        Report.Copy own = Objects.requireNonNull(state.report.get().copy());
        if (own.mayLead() && own.endsAt(end.index(), end.epoch())) {
            triedNanos = state.now(); // a failure is repeated, unless another replica was faster
            survey(false)
                    .thenCompose(found ->
                            lead(found, end.index(), end.epoch(), Turns.SWITCHED + " at entry " + end.index()));
        }
    }

    private CompletableFuture<Configuration> lead(Survey found, long index, long epoch, String reason) {
        List<ReplicaId> holders = found.holders(index, epoch);
        if (!found.isCurrent() || holders.isEmpty()) {
            throw new IllegalArgumentException("the replicas of this site have changed meanwhile; try again");
        }
        return state.change(now -> Turns.leading(now, holders, state.options, state.host.newId(), reason));
    }

    /** W7: returns what a take-over can lose. Fails with {@link IllegalArgumentException} if it would be refused. */
    CompletableFuture<Loss> plan() {
        return survey(false).thenApply(this::loss);
    }

    /**
     * W7: takes the group over.
     *
     * @param shownIndex the last entry that the plan has promised to keep
     */
    CompletableFuture<Loss> takeOver(long shownIndex) {
        return plan().thenCompose(
                        allowed -> { // a take-over that is refused anyway does not interrupt the copying
                            copier.freeze();
                            return survey(true);
                        })
                .thenCompose(found -> {
                    Loss loss = loss(found);
                    if (loss.lastIndex() < shownIndex) {
                        throw new IllegalArgumentException("the replicas that answer now end at entry "
                                + loss.lastIndex() + ", not at " + shownIndex + ": more would be lost than was shown");
                    }
                    String reason = Turns.TAKEN_OVER + ": taken over at entry " + loss.lastIndex()
                            + "; what the other site has acknowledged since " + loss.since() + " may be missing";
                    long epoch = Objects.requireNonNull(found.best()).lastEpoch();
                    return lead(found, loss.lastIndex(), epoch, reason).thenApply(stored -> loss);
                });
    }

    private Loss loss(Survey found) {
        Report.Copy best = found.best();
        if (!found.isCurrent()) {
            throw new IllegalArgumentException("the group's configuration has changed meanwhile; try again");
        } else if (best == null || best.lastIndex() == 0) {
            throw new IllegalArgumentException("no replica of this site that may lead has copied anything, so there is"
                    + " nothing to take over; start the other nodes, or restore the group from its archive");
        }
        long age = Long.MAX_VALUE;
        for (Report.Copy copy : found.copies().values()) {
            if (copy.silentMillis() < SILENCE_MILLIS) {
                throw new IllegalArgumentException(
                        "a leader of the other site was heard, or a node of this site was started, "
                                + copy.silentMillis()
                                + " ms ago; a take-over needs 5 s of silence. If that site has just"
                                + " failed, repeat this. If it runs, use 'ha-admin site switch' there, which loses nothing");
            } else if (copy.ageMillis() >= 0 && copy.mayLead()) { // the best log contains this one
                age = Math.min(age, copy.ageMillis());
            }
        }
        long since = age == Long.MAX_VALUE ? best.timestamp() : state.host.wallMillis() - age - found.tookMillis();
        return new Loss(
                best.lastIndex(),
                Instant.ofEpochMilli(since),
                List.copyOf(found.copies().keySet()));
    }
}

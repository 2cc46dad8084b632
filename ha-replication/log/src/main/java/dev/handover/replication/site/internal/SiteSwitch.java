package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Message;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** W5: one attempt of a leader to give its group to the other site. */
final class SiteSwitch {
    private static final long DRAIN_NANOS = millis(2000);
    /** Time for which all copies are awaited. Afterwards, as many as a commit needs there are enough. */
    private static final long ALL_NANOS = millis(500);

    private static final long ASK_NANOS = millis(10);
    private static final long AGAIN_NANOS = millis(200);
    private static final long BEGIN_NANOS = millis(10_000);
    private static final long MAX_AGE_MILLIS = 2000;

    private enum Step {
        /** New commands wait, until all earlier ones are answered here and durable there. */
        DRAINING,
        /** Nothing is appended and no read is confirmed, until the outcome of the proposal is known. */
        SEALED,
        /** The group is given away, and the other site does not serve yet. */
        GIVEN,
        ENDED
    }

    /** Completes with what has happened, in words. Fails with {@link IllegalArgumentException} if nothing changed. */
    final CompletableFuture<String> result = new CompletableFuture<>();

    private final LinkState state;
    private final long turn;
    private final long begunNanos;
    private Step step = Step.DRAINING;
    private long askedNanos = LinkState.NEVER;
    private @Nullable Runnable repeat;
    private boolean wasInDoubt;

    /** @throws IllegalArgumentException if the other site is not ready */
    SiteSwitch(LinkState state) {
        this.state = state;
        turn = state.turn();
        begunNanos = state.now();
        List<Report.Copy> ready = ready(state);
        if (turn >= Turns.MAX_SWITCHES) {
            throw new IllegalArgumentException("the group has changed its site " + turn + " times, and fencing tokens"
                    + " have room for few more, which are kept for take-overs; move its data to a new group");
        } else if (ready.isEmpty() || ready.size() < needed(ready)) {
            throw new IllegalArgumentException("the other site is not ready: " + ready.size() + " of its replicas"
                    + " follow this site, reach their configuration store, and are less than two seconds behind; it"
                    + " needs " + needed(ready) + ". Look at 'ha-admin site status' there");
        }
    }

    /** Returns the replicas of the other site that could lead soon. */
    static List<Report.Copy> ready(LinkState state) {
        return copies(state).stream()
                .filter(copy -> copy.storeAnswers() && copy.ageMillis() >= 0 && copy.ageMillis() < MAX_AGE_MILLIS)
                .toList();
    }

    private static List<Report.Copy> copies(LinkState state) {
        return state.fresh(report -> report.follows(state.configuration())).stream()
                .map(heard -> heard.report().copy())
                .filter(Objects::nonNull)
                .filter(Report.Copy::mayLead)
                .toList();
    }

    private static int needed(List<Report.Copy> copies) {
        return copies.stream().mapToInt(Report.Copy::minInSync).max().orElse(1);
    }

    SiteLink.Gate gate() {
        return step == Step.DRAINING
                ? SiteLink.Gate.DRAINING
                : step == Step.SEALED ? SiteLink.Gate.SEALED : SiteLink.Gate.OPEN;
    }

    boolean hasEnded() {
        return step == Step.ENDED;
    }

    void tick() {
        long took = state.now() - begunNanos;
        if (step == Step.DRAINING) {
            drain(took);
        } else if (step == Step.SEALED && repeat != null && state.now() - askedNanos >= AGAIN_NANOS) {
            Runnable proposal = repeat;
            repeat = null;
            proposal.run();
        } else if (step == Step.GIVEN) {
            LinkState.Heard leader = state.leader();
            if (leader != null && leader.report().turn() > turn) {
                step = Step.ENDED;
                result.complete("node " + leader.node() + " of the other site serves; no command was lost");
            }
        }
        if (took > BEGIN_NANOS && step != Step.ENDED) {
            result.completeExceptionally(new IllegalStateException(
                    step == Step.GIVEN
                            ? "the group was given to the other site, which has not reported that it serves. It begins"
                                    + " by itself when the link is back; if you cannot wait, take over on ONE site"
                            : "the configuration store has not answered whether the group was given to the other site."
                                    + " This leader serves nothing until it does"));
            step = step == Step.GIVEN ? Step.ENDED : step;
        }
    }

    private void drain(long took) {
        if (state.core.role() != Role.LEADER || state.turn() != turn) {
            giveUp("this node has lost the leadership");
            return;
        }
        Turns.End end = new Turns.End(state.core.lastIndex(), state.lastEpoch());
        List<Report.Copy> copies = copies(state);
        long holders = copies.stream()
                .filter(copy -> copy.endsAt(end.index(), end.epoch()))
                .count();
        boolean isHeld = holders >= needed(copies) && (holders == copies.size() || took > ALL_NANOS);
        if (isHeld && state.host.appliedIndex() == end.index() && !state.core.lacksRecord()) { // O2
            step = Step.SEALED;
            propose(end);
        } else if (took > DRAIN_NANOS) {
            giveUp(
                    isHeld
                            ? "this site has not applied its last commands in two seconds"
                            : "the other site has not" + " stored the last commands in two seconds");
        } else if (state.now() - askedNanos >= ASK_NANOS) {
            askedNanos = state.now();
            state.askAll();
        }
    }

    private void propose(Turns.End end) {
        Configuration led = state.configuration();
        Report other = state.fresh(report -> report.follows(led)).get(0).report();
        Configuration next = Turns.given(led, end, other.site().lineage(), state.host.newId());
        state.read().whenComplete((stored, failure) -> {
            if (failure != null) {
                giveUp("the configuration store does not answer, or the configuration has changed");
            } else if (!led.leader().equals(state.self) || state.core.lastIndex() != end.index()) {
                giveUp("this node has lost the leadership");
            } else {
                send(stored, next);
            }
        });
    }

    private void send(VersionedConfiguration before, Configuration next) {
        state.host.compareAndSet(before.version(), next).whenComplete((outcome, failure) -> {
            VersionedConfiguration now = outcome instanceof CasOutcome.Applied applied
                    ? applied.stored()
                    : outcome instanceof CasOutcome.Conflict conflict ? conflict.current() : null;
            if (now != null
                    && now.configuration().epoch() > before.configuration().epoch()) {
                decided(now, next);
            } else if (outcome instanceof CasOutcome.Conflict && !wasInDoubt) {
                giveUp("the configuration store was rolled back");
            } else { // never dropped: it may be stored at any time, and the other site would not see later commands
                wasInDoubt = true;
                askedNanos = state.now();
                repeat = () -> send(before, next);
            }
        });
    }

    private void decided(VersionedConfiguration now, Configuration proposed) {
        state.seen(now);
        if (Turns.of(now.configuration().epoch()) == turn) {
            giveUp("the group's configuration has changed");
            return;
        }
        step = Step.GIVEN;
        if (now.configuration().equals(proposed)) {
            for (NodeId mate : state.host.mates()) { // before their waiting commands are refused
                state.host.sendToMate(mate, new Message.Transferred(now));
            }
        }
        state.askAll();
    }

    private void giveUp(String why) {
        step = Step.ENDED;
        result.completeExceptionally(
                new IllegalArgumentException(why + "; nothing was changed, and this site goes on"));
    }
}

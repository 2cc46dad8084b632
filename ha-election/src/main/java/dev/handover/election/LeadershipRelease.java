package dev.handover.election;

import dev.handover.TransferRefusedException;
import dev.handover.internal.Timers;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/** Releases a candidate's leadership: on request, during a pause, and when the candidate leaves the election. */
final class LeadershipRelease {
    private static final String PAUSING = "obeying a pause";
    private static final String WITHDRAWING = "withdrawing from the election";

    private final CandidacyState state;
    private final ElectionClient client;
    private final Tasks tasks;
    private final Expectations expectations;
    private volatile boolean isWithdrawn;

    LeadershipRelease(CandidacyState state, ElectionClient client, Tasks tasks, Expectations expectations) {
        this.state = state;
        this.client = client;
        this.tasks = tasks;
        this.expectations = expectations;
    }

    // ---- requests of the application, on any thread

    CompletableFuture<Void> release(String reason, @Nullable String next) {
        return asked(future -> {
            View now = state.view;
            Tenure held = state.claim.tenure();
            if (now == null || held == null || !held.isValid()) {
                refuse(
                        future,
                        "'" + state.settings.name() + "' does not lead " + state.path
                                + "; ask the candidate that does: " + state.claim.current());
                return;
            }
            boolean there = now.candidates().stream()
                    .anyMatch(entered -> next == null
                            ? !entered.candidate().instance().equals(state.instance)
                            : entered.candidate().name().equals(next)
                                    && !entered.candidate().instance().equals(state.instance));
            if (!there) {
                refuse(
                        future,
                        (next == null ? "there is no other candidate" : "there is no candidate '" + next + "'") + " of "
                                + state.path + "; '" + state.settings.name() + "' goes on leading");
                return;
            }
            state.abstainsUntilNanos = System.nanoTime() + 2 * CandidateOrder.CHOSEN_NANOS;
            release(
                    held,
                    reason,
                    next,
                    future,
                    "nobody has taken over yet",
                    seen -> seen.leader() != null
                            && (next == null || seen.leader().name().equals(next)));
        });
    }

    CompletableFuture<Void> pause(Pause pause) {
        return asked(future -> change(new PauseChange(pause.owner(), pause), future, 0));
    }

    CompletableFuture<Void> resume(String owner) {
        return asked(future -> change(new PauseChange(owner, null), future, 0));
    }

    private CompletableFuture<Void> asked(Consumer<CompletableFuture<Void>> task) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        if (state.closed) {
            future.completeExceptionally(expectations.closed());
        } else {
            state.loop.execute(() -> task.accept(future));
        }
        Timers.SHARED.orTimeout(
                future,
                state.settings
                        .taskTimeout()
                        .plus(state.settings.operationTimeout())
                        .toMillis(),
                TimeUnit.MILLISECONDS);
        return state.callbacks.answer(future);
    }

    // ---- on the election's thread

    /** Releases the leadership, and after that the candidacy, so that no other candidate waits for this one. */
    void withdraw(ZooKeeper zooKeeper, View seen) {
        if (state.releasing) {
            return;
        }
        String reason = "'" + state.settings.name() + "' is not eligible, for example because its colour is not live";
        state.step = reason;
        Tenure held = state.claim.tenure();
        if (held != null) {
            CompletableFuture<Void> released = new CompletableFuture<>();
            released.whenComplete((done, failure) -> {
                if (failure == null) {
                    state.problems.resolved(WITHDRAWING);
                } else {
                    state.problems.warn(WITHDRAWING, "cannot give the leadership away yet: " + failure.getMessage());
                }
            });
            release(held, reason, null, released, "", after -> true);
        } else if (!seen.isLedBy(state.instance) && seen.hasEntered(state.candidateName(seen.session()))) {
            // The version fails if a bid of this candidate has won since the read.
            client.write(
                    zooKeeper,
                    List.of(Op.check(state.path, seen.changeVersion()), Op.delete(state.candidateNode(zooKeeper), -1)),
                    client::retry);
        }
    }

    /** Releases the leadership if there is a pause. */
    void obeyPause(View seen) {
        Tenure held = state.claim.tenure();
        if (held == null || state.releasing) {
            return;
        }
        for (Pause pause : seen.pausesAt(Instant.now())) {
            CompletableFuture<Void> released = new CompletableFuture<>();
            released.whenComplete((done, failure) -> {
                if (failure == null) {
                    state.problems.resolved(PAUSING);
                } else {
                    state.problems.warn(
                            PAUSING, "cannot obey the pause of " + pause.owner() + " yet: " + failure.getMessage());
                }
            });
            release(
                    held,
                    "'" + pause.owner() + "' has paused it: " + pause.reason(),
                    null,
                    released,
                    "",
                    after -> true);
            return;
        }
    }

    /**
     * Ends the task, then deletes the leader's znode. The future completes when a later read finds the election in the
     * {@code wanted} state.
     */
    private void release(
            Tenure held,
            String reason,
            @Nullable String next,
            CompletableFuture<Void> future,
            String otherwise,
            Predicate<View> wanted) {
        if (state.releasing) {
            refuse(future, "the leadership of " + state.path + " is being given away already");
            return;
        }
        state.releasing = true;
        state.step = "'" + state.settings.name() + "' gives the leadership away when its task has returned";
        state.claim.end();
        state.listeners.notifyOfChanges();
        tasks.stop(state.settings.taskTimeout())
                .whenComplete((stopped, failure) -> state.loop.execute(() -> {
                    View now = state.view;
                    ZooKeeper zooKeeper = state.connection.handle();
                    if (failure != null || !Boolean.TRUE.equals(stopped) || now == null || zooKeeper == null) {
                        state.releasing = false;
                        state.step = "";
                        state.abstainsUntilNanos = Math.min(state.abstainsUntilNanos, System.nanoTime());
                        refuse(
                                future,
                                failure == null && Boolean.FALSE.equals(stopped)
                                        ? "the task of '" + state.settings.name() + "' has not returned within "
                                                + state.settings.taskTimeout().toMillis()
                                                + " ms of its interrupt; nobody else may lead " + state.path
                                                + " before it does"
                                        : "there is no connection to ZooKeeper: " + state.connection.trouble());
                        client.readNow();
                        return;
                    }
                    LastChange change = new LastChange(
                            held.leading().epoch(),
                            state.settings.name(),
                            state.instance,
                            state.settings.zone(),
                            Instant.now(),
                            reason,
                            next);
                    List<Op> ops = List.of(
                            state.asSeen(zooKeeper),
                            Op.setData(state.path, Records.encode(change), now.changeVersion()),
                            state.endOfLease(held.leading().epoch()),
                            Op.delete(ViewReader.leader(state.path), -1));
                    client.write(zooKeeper, ops, code -> {
                        state.releasing = false;
                        state.step = "'" + state.settings.name() + "' lets another candidate lead first";
                        if (code == Code.OK) {
                            CandidacyState.LOG.info(
                                    "{} has given the leadership of {} away: {}",
                                    state.settings.name(),
                                    state.path,
                                    reason);
                            expectations.await(future, otherwise, wanted);
                            client.readNow();
                        } else {
                            future.completeExceptionally(new IOException("giving the leadership of " + state.path
                                    + " away ended with " + code + "; ask again who leads"));
                            client.retry(code);
                        }
                    });
                }));
    }

    private void change(PauseChange change, CompletableFuture<Void> future, int attempt) {
        ZooKeeper zooKeeper = state.connection.handle();
        View now = state.view;
        if (zooKeeper == null || now == null) {
            future.completeExceptionally(
                    new IOException("there is no connection to ZooKeeper: " + state.connection.trouble()));
            return;
        }
        List<Op> ops = change.ops(state.path, now, state.instance, state.newZnodes.acl());
        if (ops.isEmpty()) {
            future.complete(null);
            return;
        }
        client.write(zooKeeper, ops, code -> {
            if (code == Code.OK) {
                expectations.await(future, "the leader has not obeyed yet", seen -> change.isObeyed(now, seen));
                client.readNow();
            } else if (attempt < 5 && (code == Code.BADVERSION || code == Code.NODEEXISTS || code == Code.NONODE)) {
                CompletableFuture<Void> seen = new CompletableFuture<>();
                seen.whenComplete((done, failure) -> state.loop.execute(() -> change(change, future, attempt + 1)));
                expectations.await(seen, "", any -> true);
                client.readNow();
            } else {
                future.completeExceptionally(new IOException("changing the pauses of " + state.path + " ended with "
                        + code + "; look at the pauses and ask again"));
                client.retry(code);
            }
        });
    }

    /** Releases the leadership if this candidate has it, and leaves the election. */
    void leave(CompletableFuture<Void> left) {
        Tenure held = state.claim.tenure();
        state.abstainsUntilNanos = System.nanoTime() + TimeUnit.DAYS.toNanos(1);
        CompletableFuture<Void> released = new CompletableFuture<>();
        if (held != null && state.view != null) {
            release(held, "'" + state.settings.name() + "' has left", null, released, "", seen -> true);
        } else {
            released.complete(null);
        }
        released.whenComplete((done, failure) -> state.loop.execute(() -> {
            ZooKeeper zooKeeper = state.connection.handle();
            View now = state.view;
            // It has never entered, or leaveLate needs its znode to complete an earlier release.
            if (now == null || (held == null && now.isLedBy(state.instance))) {
                left.complete(null);
                return;
            } else if (zooKeeper == null || failure != null) {
                left.completeExceptionally(
                        failure != null ? failure : new IOException("no connection: " + state.connection.trouble()));
                return;
            }
            zooKeeper.delete(
                    state.candidateNode(zooKeeper),
                    -1,
                    (rc, p, context) -> {
                        isWithdrawn = rc != Code.CONNECTIONLOSS.intValue();
                        left.complete(null);
                    },
                    null);
        }));
    }

    /** Returns whether {@link #leave} may have left znodes behind. Any thread. */
    boolean hasRemains() {
        return state.view != null && !isWithdrawn;
    }

    /**
     * Deletes them, because the session of an application's client lives on. Tries again until that session ends. Call
     * it after the election's thread has ended.
     */
    void leaveLate(ZooKeeper zooKeeper) {
        View seen = Objects.requireNonNull(state.view);
        List<Op> ops = seen.isLedBy(state.instance)
                ? List.of(
                        state.asSeen(zooKeeper),
                        Op.check(state.path, seen.changeVersion()), // fails if it has released since
                        state.endOfLease(seen.epoch()),
                        Op.delete(ViewReader.leader(state.path), -1))
                : List.of(state.asSeen(zooKeeper));
        AsyncCallback.MultiCallback next = (rc, p, context, results) -> {
            if (rc != Code.CONNECTIONLOSS.intValue()) {
                zooKeeper.delete(state.candidateNode(zooKeeper), -1, (code, path, none) -> {}, null);
            } else if (zooKeeper.getState().isAlive()) {
                leaveLate(zooKeeper); // the client fails it only after its next attempt to connect
            }
        };
        zooKeeper.multi(ops, next, null);
    }

    private static void refuse(CompletableFuture<Void> future, String reason) {
        future.completeExceptionally(new TransferRefusedException(reason));
    }
}

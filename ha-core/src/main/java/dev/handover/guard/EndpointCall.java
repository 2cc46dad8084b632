package dev.handover.guard;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An asynchronous call to a group: one attempt at a time, or two if the call is hedged. */
final class EndpointCall<T, R extends @Nullable Object> {
    private record Running<T, R extends @Nullable Object>(
            Endpoint<T>.Use use, AsyncCall<R> call, CompletableFuture<R> stage) {}

    private final EndpointGroup.Shared<T> shared;
    private final boolean idempotent;
    private final Function<? super T, ? extends CompletionStage<R>> call;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Iterator<Endpoint<T>> order;
    private final List<Running<T, R>> running = new ArrayList<>(2);
    private final CallerContext caller;
    /** The caller's thread while it starts the call, which needs no copy of its context. */
    private volatile @Nullable Thread starter = Thread.currentThread();

    /** Whether an endpoint has answered. The caller can complete the result, too. */
    private volatile boolean answered;

    private @Nullable Throwable last;
    private @Nullable GuardRefusedException refusal;
    private int starting;

    EndpointCall(
            EndpointGroup.Shared<T> shared,
            boolean idempotent,
            Function<? super T, ? extends CompletionStage<R>> call) {
        this.shared = shared;
        this.idempotent = idempotent;
        this.call = call;
        order = shared.order().iterator();
        caller = CallerContext.capture(
                shared.endpoints.get(0).guard.layers().shared.propagators());
    }

    CompletableFuture<R> start() {
        shared.failOvers.called();
        next();
        starter = null;
        if (!result.isDone()) {
            result.whenComplete((value, failure) -> cancelOthers());
            if (idempotent && shared.hedging != null) {
                shared.hedges.called();
                shared.hedging.enter(new Hedge());
            }
        }
        return result;
    }

    /** Calls a second endpoint if the answer is late. */
    private final class Hedge extends Deadlines.Timed {
        @Override
        boolean isEnded() {
            return result.isDone();
        }

        @Override
        void expire() {
            if (!result.isDone() && shared.hedges.spend() && !next()) {
                shared.hedges.giveBack();
            }
        }
    }

    /**
     * Calls the next endpoint that admits the call, and returns whether there was one. If there is none and no attempt
     * is in progress, the call fails.
     */
    private boolean next() {
        boolean exhausted = false;
        while (!exhausted && !result.isDone()) {
            @Nullable Endpoint<T> endpoint;
            synchronized (this) {
                exhausted = !order.hasNext();
                if (exhausted && (!running.isEmpty() || starting > 0)) {
                    break;
                }
                endpoint = exhausted ? null : order.next();
                starting++;
            }
            Endpoint<T>.Use use = endpoint == null ? shared.lastResort.begin() : endpoint.begin();
            if (use == null) {
                started(null);
            } else if (asks(use)) {
                return true;
            }
        }
        giveUpIfIdle();
        return false;
    }

    private boolean asks(Endpoint<T>.Use use) {
        AsyncCall<R> guarded = use.guard().asyncCall(() -> {
            use.begun = true;
            return starter == Thread.currentThread()
                    ? call.apply(use.target())
                    : caller.get(() -> call.apply(use.target()));
        });
        CompletableFuture<R> stage = guarded.start();
        GuardRefusedException refused = use.begun ? null : refusalOf(stage);
        if (refused != null) {
            use.refused();
            synchronized (this) {
                refusal = EndpointGroup.sooner(refusal, refused);
            }
            started(null);
            return false;
        }
        Running<T, R> attempt = new Running<>(use, guarded, stage);
        started(attempt);
        stage.whenComplete((value, failure) -> ended(attempt, value, failure));
        if (result.isDone()) {
            guarded.cancelAsBeaten(); // another attempt has answered meanwhile
        }
        return true;
    }

    /** Returns why the endpoint's guard did not let the call begin; null if it did. */
    private static @Nullable GuardRefusedException refusalOf(CompletableFuture<?> stage) {
        if (!stage.isCompletedExceptionally()) {
            return null;
        }
        Throwable failure = stage.handle((value, e) -> Guard.unwrapped(e)).join();
        return failure instanceof GuardRefusedException refused ? refused : null;
    }

    private synchronized void started(@Nullable Running<T, R> attempt) {
        starting--;
        if (attempt != null) {
            running.add(attempt);
        }
    }

    private void ended(Running<T, R> attempt, @Nullable R value, @Nullable Throwable failure) {
        synchronized (this) {
            if (!running.remove(attempt)) {
                return; // cancelOthers has cancelled and reported it
            }
        }
        if (failure == null) {
            attempt.use.succeeded();
            if (attempt.use.lastResort) {
                shared.lastResort.succeeded();
            }
            @SuppressWarnings("NullAway") // null only if R is nullable
            R given = value;
            answered = true;
            result.complete(given);
            return;
        }
        if (result.isDone()) {
            attempt.use.abandoned(false);
            return;
        }
        Throwable cause = Guard.unwrapped(failure);
        if (!attempt.use.begun && cause instanceof GuardRefusedException refused) { // after a wait for a rate limiter
            attempt.use.refused();
            synchronized (this) {
                refusal = EndpointGroup.sooner(refusal, refused);
            }
            next();
            return;
        }
        attempt.use.failed(cause);
        synchronized (this) {
            last = cause;
        }
        if (attempt.use.mayRetry(cause, idempotent) && shared.failOvers.spend()) {
            if (!next()) {
                shared.failOvers.giveBack();
            }
        } else {
            giveUpIfIdle();
        }
    }

    private void giveUpIfIdle() {
        Throwable failure;
        synchronized (this) {
            if (!running.isEmpty() || starting > 0) {
                return; // an attempt in progress may still answer
            }
            failure = last == null ? shared.none(refusal) : last;
        }
        result.completeExceptionally(failure);
    }

    private void cancelOthers() {
        List<Running<T, R>> others;
        synchronized (this) {
            others = List.copyOf(running);
            running.clear();
        }
        for (Running<T, R> other : others) {
            if (answered) {
                other.use.abandoned(true);
                other.call.cancelAsBeaten();
            } else {
                other.use.givenUp(result.isCancelled());
                Deadlines.passOn(other.stage, result);
            }
        }
    }
}

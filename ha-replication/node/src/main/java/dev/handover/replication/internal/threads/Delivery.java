package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The application's copy of a <em>direct</em> future, which completes on a thread that must not block. The copy
 * completes on {@link StageThreads}. If a thread waits for a copy that has no stages, that thread completes it instead,
 * so a blocking caller needs no further thread.
 */
public final class Delivery<T> extends Answer<T> implements Runnable {
    /**
     * The way of futures from a node to its application.
     *
     * @param node refuses waits on the threads that complete direct futures
     * @param lane null if the futures need no order
     */
    public record Route(Source node, StageThreads threads, StageThreads.@Nullable Lane lane) implements Source {
        /** Returns the application's copy of a future. Ending the copy early cancels the original. */
        public <T> CompletableFuture<T> deliver(CompletableFuture<T> direct) {
            return new Delivery<>(this, direct, () -> direct).begin();
        }

        /** Returns a new route whose copies complete in the same order as their originals. */
        public Route ordered() {
            return new Route(node, threads, threads.new Lane());
        }

        @Override
        public Environment environment() {
            return node.environment();
        }

        @Override
        public void checkMayWait() {
            node.checkMayWait();
            threads.checkMayWait();
            if (lane != null) {
                lane.stepAside();
            }
        }
    }

    private final Route route;
    private final CompletableFuture<?> direct;
    // Guarded by this.
    /** Adds Handover's own stages to the direct future; null once it was taken. */
    private @Nullable Supplier<CompletableFuture<T>> outcome;
    /** Wakes the waiting thread, with true if that must complete this future. */
    private @Nullable CompletableFuture<Boolean> turn;

    private boolean arrived;

    private Delivery(Route route, CompletableFuture<?> direct, Supplier<CompletableFuture<T>> outcome) {
        super(route);
        this.route = route;
        this.direct = direct;
        this.outcome = outcome;
    }

    /**
     * Adds stages of Handover, which neither block nor wait, without costing a blocking caller a further thread. The
     * given future must not be used afterwards.
     */
    public static <A, B> CompletableFuture<B> then(
            CompletableFuture<A> future, Function<CompletableFuture<A>, CompletableFuture<B>> stages) {
        if (future instanceof Delivery<A> copy) {
            Supplier<CompletableFuture<A>> before = copy.take();
            if (before != null) {
                return new Delivery<>(copy.route, copy.direct, () -> stages.apply(before.get())).begin();
            }
        }
        return stages.apply(future);
    }

    /** Returns a future for stages that may run on the node's threads. The given one must not be used afterwards. */
    public static <T> CompletableFuture<T> direct(CompletableFuture<T> future) {
        Supplier<CompletableFuture<T>> outcome = future instanceof Delivery<T> copy ? copy.take() : null;
        return outcome == null ? future : outcome.get();
    }

    private synchronized @Nullable Supplier<CompletableFuture<T>> take() {
        Supplier<CompletableFuture<T>> taken = outcome;
        outcome = null;
        return taken;
    }

    private Delivery<T> begin() {
        if (route.lane == null ? direct.isDone() : direct.isCompletedExceptionally()) {
            run(); // there are no stages yet
        } else {
            direct.whenComplete((value, failure) -> arrive());
        }
        return this;
    }

    private void arrive() {
        CompletableFuture<Boolean> waiter;
        synchronized (this) {
            arrived = true;
            waiter = turn;
            if (outcome == null) {
                return;
            }
        }
        if (route.lane != null) {
            route.lane.execute(this, () -> offer(waiter));
        } else if (!offer(waiter)) {
            route.threads.execute(this);
        }
        if (waiter != null) {
            waiter.complete(false);
        }
    }

    /** A stage could block for longer than the waiting thread's time-out, so that thread runs none. */
    private boolean offer(@Nullable CompletableFuture<Boolean> waiter) {
        return waiter != null && getNumberOfDependents() == 0 && waiter.complete(true);
    }

    /** Completes this future, after the direct one has completed. Further calls have no effect. */
    @Override
    public void run() {
        Supplier<CompletableFuture<T>> taken = take();
        if (taken != null) {
            taken.get().handle((value, e) -> e == null ? super.complete(value) : super.completeExceptionally(e));
        }
    }

    // ---- waiting

    /** Returns the future for which the calling thread waits before it calls {@link #endTurn}. */
    private CompletableFuture<Boolean> awaitTurn() {
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        if (!isDone()) {
            route.node.checkMayWait();
            if (route.lane != null) {
                route.lane.stepAside();
            }
            synchronized (this) {
                if (!arrived && (turn == null || turn.isDone())) {
                    turn = own;
                    return own;
                }
            }
        }
        own.complete(route.lane == null && direct.isDone() && getNumberOfDependents() == 0);
        return own;
    }

    private void endTurn(CompletableFuture<Boolean> own) {
        own.complete(false);
        if (own.join()) {
            run();
            if (route.lane != null) {
                route.lane.release(this);
            }
        }
    }

    @Override
    public T join() {
        CompletableFuture<Boolean> own = awaitTurn();
        route.environment().join(own);
        endTurn(own);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        CompletableFuture<Boolean> own = awaitTurn();
        try {
            route.environment().get(own);
        } finally {
            endTurn(own);
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout <= 0) {
            return super.get(timeout, unit);
        }
        long beganNanos = route.environment().nanoTime();
        CompletableFuture<Boolean> own = awaitTurn();
        try {
            route.environment().get(own, timeout, unit);
        } finally {
            endTurn(own);
        }
        return super.get(unit.toNanos(timeout) - (route.environment().nanoTime() - beganNanos), TimeUnit.NANOSECONDS);
    }

    // ---- an early end by the application, after which a read no longer counts to the node's limit

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return withdraw(super.cancel(mayInterrupt));
    }

    @Override
    public boolean complete(T value) {
        return withdraw(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return withdraw(super.completeExceptionally(failure));
    }

    private boolean withdraw(boolean ended) {
        if (ended) {
            direct.cancel(false);
        }
        return ended;
    }
}

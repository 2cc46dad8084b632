package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
     * @param waiting number of futures whose original is complete, and that wait for a thread
     */
    public record Route(Source node, StageThreads threads, StageThreads.@Nullable Lane lane, AtomicInteger waiting)
            implements Source {
        public Route(Source node, StageThreads threads) {
            this(node, threads, null, new AtomicInteger());
        }

        /** Returns the application's copy of a future. Ending the copy early cancels the original. */
        public <T> CompletableFuture<T> deliver(CompletableFuture<T> direct) {
            Delivery<T> copy = new Delivery<>(this, direct, null);
            if (lane == null ? direct.isDone() : direct.isCompletedExceptionally()) {
                copy.run(); // there are no stages yet
            } else {
                direct.whenComplete((value, failure) -> copy.arrive());
            }
            return copy;
        }

        /** Returns a new route whose copies complete in the same order as their originals. */
        public Route ordered() {
            return new Route(node, threads, threads.new Lane(), waiting);
        }

        @Override
        public Environment environment() {
            return node.environment();
        }

        @Override
        public void checkMayWait() {
            node.checkMayWait();
            if (lane != null) {
                lane.stepAside();
            }
        }
    }

    /** Wakes a waiting thread, with true if that must complete the first future of the chain. */
    private static final class Turn extends CompletableFuture<Boolean> {
        private final Delivery<?> awaited;

        Turn(Delivery<?> awaited) {
            this.awaited = awaited;
        }

        /** A stage could block for longer than the waiting thread's time-out, so that thread runs none. */
        boolean offer() {
            return awaited.hasOnlyStages(0) && complete(true);
        }
    }

    private final Thread caller = Thread.currentThread();
    private final Route route;
    private final CompletableFuture<T> original;
    /** The future to which {@link #then} has added a stage; null in the copy of a direct future. */
    private final @Nullable Delivery<?> previous;
    /** The copy of the direct future. */
    private final Delivery<?> first;
    // Guarded by this, and used only in the first future of a chain.
    private @Nullable Turn turn;
    private boolean arrived;
    private boolean counted;

    private Delivery(Route route, CompletableFuture<T> original, @Nullable Delivery<?> previous) {
        super(route);
        this.route = route;
        this.original = original;
        this.previous = previous;
        first = previous == null ? this : previous.first;
    }

    /** Adds one stage of Handover, which does not block, without costing a blocking caller a further thread. */
    public static <A, B> CompletableFuture<B> then(
            CompletableFuture<A> future, Function<CompletableFuture<A>, CompletableFuture<B>> stage) {
        CompletableFuture<B> staged = stage.apply(future);
        if (!(future instanceof Delivery<A> previous)) {
            return staged;
        }
        Delivery<B> next = new Delivery<>(previous.route, staged, previous);
        next.run();
        return next;
    }

    /** Returns the original of a copy, for stages that may run on the node's threads. Returns other futures as is. */
    public static <T> CompletableFuture<T> direct(CompletableFuture<T> future) {
        return future instanceof Delivery<T> copy && copy.previous == null ? copy.original : future;
    }

    private void arrive() {
        Turn waiter;
        boolean isOpen = !isDone();
        synchronized (this) {
            arrived = true;
            waiter = turn;
            count(isOpen);
        }
        BooleanSupplier offer = () -> waiter != null && waiter.offer();
        if (isOpen && route.lane != null) {
            route.lane.execute(this, offer);
        } else if (isOpen && !offer.getAsBoolean()) {
            route.threads.execute(caller, this);
        }
        if (waiter != null) {
            waiter.complete(false);
        }
    }

    private synchronized void count(boolean waits) {
        if (counted != waits) {
            counted = waits;
            route.waiting.addAndGet(waits ? 1 : -1);
        }
    }

    /** Returns whether this future has that many stages, and each earlier one only the stage that leads here. */
    private boolean hasOnlyStages(int number) {
        return getNumberOfDependents() == number && (previous == null || previous.hasOnlyStages(1));
    }

    /** Completes this future as soon as its original is complete. Further calls have no effect. */
    @Override
    public void run() {
        count(false); // before the stages, so that they can submit the next command immediately
        original.handle((value, e) -> e == null ? super.complete(value) : super.completeExceptionally(e));
    }

    // ---- waiting

    /** Returns the future for which the calling thread waits before it calls {@link #endTurn}. */
    private CompletableFuture<Boolean> awaitTurn() {
        Turn own = new Turn(this);
        if (!isDone()) {
            route.checkMayWait();
            synchronized (first) {
                if (!isDone() && !first.arrived && (first.turn == null || first.turn.isDone())) {
                    first.turn = own;
                    return own;
                }
            }
            if (route.lane == null && first.original.isDone()) {
                own.offer();
            }
        }
        own.complete(false);
        return own;
    }

    private void endTurn(CompletableFuture<Boolean> own) {
        own.complete(false);
        if (own.join()) {
            first.run();
            if (route.lane != null) {
                route.lane.release(first);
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
        if (ended && previous == null) {
            original.cancel(false);
        } else if (ended) { // the previous future may have other users, so it goes on
            Turn waiter;
            synchronized (first) {
                waiter = first.turn;
            }
            if (waiter != null) {
                waiter.complete(false);
            }
        }
        return ended;
    }
}

package dev.handover.spring.internal.cachecalls;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * The result of a method that evicts or puts. Spring changes the cache on the thread that ends the result, and then
 * passes the end on. This class moves the end away from an event loop, so the change can block, and the caller waits.
 */
final class ChangingResult {
    /** Completes when Spring has added its stages to a future. */
    private final CompletableFuture<Boolean> isWired = new CompletableFuture<>();
    /** For many values, Spring changes the cache in a subscriber of its own, whose failure reaches no other. */
    private final Sinks.Many<RuntimeException> failures =
            Sinks.many().multicast().directBestEffort();

    private @Nullable CompletableFuture<?> before;

    /** Starts a task that may block. A publisher is subscribed to after its success. */
    void beginAfter(Runnable task) {
        CompletableFuture<?> started = CompletableFuture.runAsync(task, EventLoops::leave);
        before = before == null ? started : CompletableFuture.allOf(before, started);
    }

    /** Returns what Spring gets instead of the method's result. */
    Object forSpring(Object result) {
        if (result instanceof CompletableFuture<?> future) {
            CompletableFuture<@Nullable Object> moved = new CompletableFuture<>();
            future.whenComplete((value, failure) -> {
                if (failure != null) {
                    moved.completeExceptionally(failure);
                } else {
                    isWired.thenRun(() -> EventLoops.leave(() -> moved.complete(value)));
                }
            });
            return moved;
        }
        ReactiveAdapter adapter = adapterOf(result);
        if (adapter == null) {
            return result;
        }
        Flux<Object> values = Flux.from(adapter.toPublisher(result));
        Publisher<Object> moved = Operators.<Object, Object>lift((operator, next) -> new End(next, adapter))
                .apply(before == null ? values.hide() : values.delaySubscription(Mono.fromFuture(before, true)));
        return adapter.fromPublisher(adapter.isMultiValue() ? moved : Mono.fromDirect(moved));
    }

    /** Returns what the caller gets instead of Spring's result. */
    Object forCaller(Object result) {
        isWired.complete(true);
        ReactiveAdapter adapter = adapterOf(result);
        // Spring keeps all values anyway. Without a buffer, it would see the end on the thread of the last request.
        return adapter == null || !adapter.isMultiValue()
                ? result
                : adapter.fromPublisher(Flux.from(adapter.toPublisher(result))
                        .onBackpressureBuffer()
                        .takeUntilOther(failures.asFlux().flatMap(Mono::error)));
    }

    private static @Nullable ReactiveAdapter adapterOf(Object result) {
        return ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
    }

    /** Unlike {@code publishOn}, it delivers the end also after a cancellation, which must not undo an eviction. */
    private final class End implements CoreSubscriber<Object> {
        private final CoreSubscriber<Object> next;
        private final boolean hasManyValues;
        private boolean isOver;

        End(CoreSubscriber<Object> next, ReactiveAdapter adapter) {
            this.next = next;
            hasManyValues = adapter.isMultiValue();
        }

        @Override
        public Context currentContext() {
            return next.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            next.onSubscribe(subscription);
        }

        @Override
        public void onNext(Object value) {
            if (hasManyValues) {
                next.onNext(value);
            } else {
                end(value);
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (isOver) {
                Operators.onErrorDropped(failure, currentContext());
            } else {
                next.onError(failure);
            }
        }

        @Override
        public void onComplete() {
            end(null);
        }

        private void end(@Nullable Object value) {
            if (isOver) {
                return;
            }
            isOver = true;
            EventLoops.leave(() -> {
                try {
                    if (value != null) {
                        next.onNext(value);
                    }
                    next.onComplete();
                } catch (RuntimeException e) {
                    if (failures.tryEmitNext(e).isFailure()) {
                        Operators.onErrorDropped(e, currentContext());
                    }
                }
            });
        }
    }
}

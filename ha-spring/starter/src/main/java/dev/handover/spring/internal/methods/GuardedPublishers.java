package dev.handover.spring.internal.methods;

import dev.handover.guard.Guard;
import dev.handover.guard.internal.GuardInternals;
import dev.handover.guard.internal.ReactiveAttempt;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Passes each subscription to a method's publisher through a guard. Needs Reactor. */
final class GuardedPublishers {
    private GuardedPublishers() {}

    static Object of(Method method, Guard guard, MethodInvocation invocation, @Nullable FallbackMethods fallbacks) {
        Flux<Object> call = ReactiveMethods.publisher(
                method, () -> Invocations.copy(invocation).proceed());
        Flux<Object> work = ReactiveMethods.adapter(method).isMultiValue()
                ? stream(guard, call)
                : single(guard, call.singleOrEmpty()).flux();
        return ReactiveMethods.returned(
                method,
                fallbacks == null
                        ? work
                        : work.onErrorResume(
                                GuardInternals::allowsFallback,
                                failure -> ReactiveMethods.publisher(
                                        method, () -> fallbacks.call(guard, invocation, failure))),
                guard.internals().limitsSubscribers()); // a buffer keeps a slow collector from using up the limit
    }

    private static Mono<Object> single(Guard guard, Mono<Object> call) {
        return Mono.create(
                sink -> guard.internals().subscribe(() -> new Single(call.contextWrite(sink.contextView())), result -> {
                    AtomicBoolean cancelled = new AtomicBoolean();
                    sink.onCancel(() -> {
                        cancelled.set(true);
                        result.cancel(true);
                    });
                    result.whenComplete((value, failure) -> {
                        if (failure == null) {
                            sink.success(value);
                        } else if (!cancelled.get()) {
                            sink.error(failure);
                        }
                    });
                }));
    }

    /** Concatenates the attempts, none of which fails, and the failure of the call. Elements are not buffered. */
    private static Flux<Object> stream(Guard guard, Flux<Object> call) {
        return Flux.<Flux<Object>>create(
                        parts -> guard.internals().subscribe(() -> new Many(call, parts::next), result -> {
                            parts.onCancel(() -> result.cancel(true));
                            result.whenComplete((value, failure) -> {
                                if (failure != null && !parts.isCancelled()) {
                                    parts.next(Flux.error(failure));
                                }
                                parts.complete();
                            });
                        }))
                .concatMap(part -> part);
    }

    private static final class Single extends ReactiveAttempt {
        private final Mono<Object> call;

        Single(Mono<Object> call) {
            this.call = call;
        }

        @Override
        public void subscribe(Runnable onElement) {
            CompletableFuture<?> answer = call.toFuture();
            whenComplete((value, failure) -> answer.cancel(true));
            answer.whenComplete((value, failure) -> {
                if (failure == null) {
                    complete(value);
                } else {
                    completeExceptionally(failure);
                }
            });
        }
    }

    private static final class Many extends ReactiveAttempt {
        private final Flux<Object> call;
        private final Consumer<Flux<Object>> parts;

        Many(Flux<Object> call, Consumer<Flux<Object>> parts) {
            this.call = call;
            this.parts = parts;
        }

        @Override
        public boolean isStream() {
            return true;
        }

        @Override
        public void subscribe(Runnable onElement) {
            Mono<Boolean> givenUp = Mono.create(sink -> whenComplete((value, failure) -> {
                if (isCancelled()) {
                    sink.success(true);
                }
            }));
            // Reactor has no doAfterNext, but subscribes to the next time-out after it has passed on an element.
            Mono<Object> passedOn = Mono.never().doFirst(() -> setDelivering(false));
            parts.accept(Flux.defer(() -> isDone() ? Flux.empty() : call)
                    .doOnRequest(this::requested)
                    .doOnNext(element -> onElement.run())
                    .doOnNext(element -> setDelivering(true))
                    .doOnComplete(() -> complete(null))
                    .doOnError(this::completeExceptionally)
                    .onErrorComplete()
                    .timeout(Mono.never(), element -> passedOn) // would log an error that follows a cancellation
                    .takeUntilOther(givenUp));
        }
    }
}

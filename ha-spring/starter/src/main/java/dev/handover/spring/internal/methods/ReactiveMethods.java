package dev.handover.spring.internal.methods;

import dev.handover.Registration;
import dev.handover.jobs.internal.Job;
import dev.handover.leadership.Leadership;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Intercepts methods whose work begins when the returned publisher is subscribed to. The method is called at that time,
 * once for each subscription. Needs Reactor. Types of other libraries are converted.
 */
final class ReactiveMethods {
    private ReactiveMethods() {}

    /** Calls the method and returns its result. */
    interface Call {
        @Nullable
        Object proceed() throws Throwable;
    }

    /** Makes a call at each subscription, and cancels the work when the leadership ends. */
    static Object leading(Method method, Supplier<LeaderCall> calls) {
        return returned(method, Flux.defer(() -> {
            LeaderCall call = calls.get();
            call.leaveThread(); // the work is cancelled instead
            Flux<Object> work = Flux.using(
                    () -> Optional.ofNullable(call.admit()),
                    found -> found.map(run -> work(call, run))
                            .orElseGet(() -> call.skipsPublisher() ? Flux.empty() : Flux.error(call.elsewhere())),
                    found -> found.ifPresent(run -> run.end(null, Job.Disturbance.ASKED_TO_END)));
            return Schedulers.isInNonBlockingThread() // the admission may wait
                    ? work.subscribeOn(Schedulers.boundedElastic())
                    : work;
        }));
    }

    private static Flux<Object> work(LeaderCall call, Job.Run run) {
        Leadership.Leading leading = run.leading();
        run.detach();
        return unless(
                        publisher(call.method(), () -> call.proceed(leading))
                                .doOnError(failure -> call.reportRefusal(leading, failure)),
                        failed -> {
                            run.whenTimedOut(() -> failed.accept(call.timedOut(null)));
                            return call.whenEnded(leading, failed);
                        })
                .doOnError(failure -> call.finish(run, failure))
                .doOnComplete(() -> call.finish(run, null));
    }

    /**
     * Returns the same work, but cancels it and fails if the registered callback is called before the work has ended.
     */
    private static Flux<Object> unless(Flux<Object> work, Function<Consumer<Throwable>, Registration> register) {
        return Flux.defer(() -> {
            AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
            Mono<Throwable> failed = Mono.create(sink -> {
                Registration registered = register.apply(cause -> {
                    failure.set(cause);
                    sink.success(cause);
                });
                sink.onDispose(registered::close);
            });
            return work.takeUntilOther(failed) // a failure of the other publisher would not cancel the work
                    .concatWith(Mono.defer(() -> {
                        Throwable cause = failure.get();
                        return cause == null ? Mono.empty() : Mono.error(cause);
                    }));
        });
    }

    /** Makes the call at each subscription. */
    static Object called(Method method, Call call) {
        return returned(method, publisher(method, call));
    }

    /** Returns a publisher that calls the method at each subscription. If the method throws, the publisher fails. */
    static Flux<Object> publisher(Method method, Call call) {
        return Flux.defer(() -> {
            try {
                Object result = call.proceed();
                if (result != null && ReturnKind.returnsFlow(method)) {
                    return KotlinFlows.flux(result);
                } else if (result != null && ReturnKind.suspendsForFlow(method)) {
                    // If it is no publisher, an inner aspect has answered in place of the function.
                    return KotlinFlows.withMarkedNulls(Objects.requireNonNull(ReturnKind.adapter(result.getClass()))
                            .toPublisher(result));
                } else if (KotlinDetector.isSuspendingFunction(method) && !(result instanceof Publisher)) {
                    return Mono.justOrEmpty(result);
                }
                return adapter(method).toPublisher(result);
            } catch (Throwable e) {
                throw Exceptions.propagate(e);
            }
        });
    }

    private static Object returned(Method method, Flux<Object> work) {
        return returned(method, work, true);
    }

    /** @param readsAhead whether a {@code Flow} may run ahead of its collector */
    static Object returned(Method method, Flux<Object> work, boolean readsAhead) {
        if (ReturnKind.returnsFlow(method)) {
            return KotlinFlows.flow(work, readsAhead);
        } else if (ReturnKind.suspendsForFlow(method)) {
            return KotlinFlows.refusingNulls(work, method);
        }
        ReactiveAdapter adapter = adapter(method);
        return adapter.fromPublisher(adapter.isMultiValue() ? work : work.singleOrEmpty());
    }

    static ReactiveAdapter adapter(Method method) {
        Class<?> type = method.getReturnType();
        if (KotlinDetector.isSuspendingFunction(method)) {
            type = ReturnKind.suspendsForFlow(method) ? Flux.class : Mono.class;
        }
        return Objects.requireNonNull(ReturnKind.adapter(type));
    }
}

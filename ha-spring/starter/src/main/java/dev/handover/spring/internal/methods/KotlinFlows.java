package dev.handover.spring.internal.methods;

import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.channels.BufferOverflow;
import kotlinx.coroutines.channels.Channel;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.reactive.ReactiveFlowKt;
import kotlinx.coroutines.reactor.MonoKt;
import kotlinx.coroutines.reactor.ReactorFlowKt;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Converts between Kotlin's {@code Flow} and {@code Flux}. Spring's conversion would run a flow without its coroutine
 * context, and fail at an element that is null. Needs {@code kotlinx-coroutines-reactor}.
 */
final class KotlinFlows {
    /** Stands for null in a {@code Flux}. */
    private static final Object NULL = new Object();

    private KotlinFlows() {}

    /**
     * Returns a flow that passes the context of each collector to {@link #flux}.
     *
     * @param readsAhead whether elements are buffered. Otherwise the next one is requested when the collector returns
     */
    static Object flow(Flux<Object> work, boolean readsAhead) {
        return (Flow<@Nullable Object>) (collector, caller) -> FlowKt.buffer(
                        ReactiveFlowKt.asFlow(
                                work.contextWrite(known -> known.put(CoroutineContext.class, contextOf(caller)))),
                        readsAhead ? Channel.BUFFERED : Channel.RENDEZVOUS,
                        BufferOverflow.SUSPEND)
                .collect((element, next) -> collector.emit(element == NULL ? null : element, next), caller);
    }

    /** Returns the elements of a flow, for a part of the work that {@link #flow} gets. */
    static Flux<Object> flux(Object flow) {
        Flow<Object> withoutNulls = (collector, caller) -> ((Flow<?>) flow)
                .collect((element, next) -> collector.emit(Objects.requireNonNullElse(element, NULL), next), caller);
        return Flux.deferContextual(known -> ReactorFlowKt.asFlux(withoutNulls, known.get(CoroutineContext.class))
                .contextWrite(all -> all.delete(CoroutineContext.class)));
    }

    /** Calls a suspending function that returns a flow. Both run in the context of the caller, the last argument. */
    static Flux<Object> call(@Nullable Object target, Method method, @Nullable Object[] arguments) {
        int last = arguments.length - 1;
        CoroutineContext context = contextOf((Continuation<?>) Objects.requireNonNull(arguments[last]));
        Method function = BridgeMethodResolver.findBridgedMethod(method);
        ReflectionUtils.makeAccessible(function);
        Mono<Flow<?>> result = MonoKt.mono(context, (scope, continuation) -> {
            @Nullable Object[] own = arguments.clone();
            own[last] = continuation;
            return ReflectionUtils.invokeMethod(function, target, own);
        });
        return result.onErrorMap(
                        UndeclaredThrowableException.class, UndeclaredThrowableException::getUndeclaredThrowable)
                .flatMapMany(flow -> ReactorFlowKt.asFlux(flow, context));
    }

    /** Marks the nulls of a suspending function's flow. Kotlin passes them on, although Reactor forbids that. */
    static Flux<Object> withMarkedNulls(Publisher<?> elements) {
        return Flux.from(elements).map(element -> Objects.<Object>requireNonNullElse(element, NULL));
    }

    /** Fails at the first marked null. Spring's proxy converts the result itself, and would end the flow there. */
    static Flux<Object> refusingNulls(Flux<Object> elements, Method method) {
        return elements.doOnNext(element -> {
            if (element == NULL) {
                throw new IllegalStateException("the Flow of " + ClassUtils.getQualifiedMethodName(method)
                        + " has emitted null, which Spring's proxy cannot pass on from a suspending function. Remove"
                        + " 'suspend', and move the calls that suspend into flow { ... }");
            }
        });
    }

    /** Reactor passes a cancellation on, so the job is not needed. */
    private static CoroutineContext contextOf(Continuation<?> caller) {
        return caller.getContext().minusKey(Job.Key);
    }

    /**
     * Lets a proxy use {@link #call}. Spring would convert the flow before any interceptor sees it.
     *
     * @param guards refuses nulls itself, outside of the guard, so that they are no failures of the service
     */
    static void keepContexts(Advised proxy, Advisor guards) {
        StaticMethodMatcherPointcut functions = new StaticMethodMatcherPointcut() {
            @Override
            public boolean matches(Method method, Class<?> type) {
                return ReturnKind.suspendsForFlow(method);
            }
        };
        proxy.addAdvisor(new DefaultPointcutAdvisor(functions, new MethodInterceptor() {
            @Override
            public @Nullable Object invoke(MethodInvocation call) throws Throwable {
                Object result = proceed(call);
                return result instanceof Publisher<?> elements && !applies(guards, call)
                        ? refusingNulls(withMarkedNulls(elements), call.getMethod())
                        : result;
            }

            private @Nullable Object proceed(MethodInvocation call) throws Throwable {
                Advisor[] chain = proxy.getAdvisors();
                for (int later = chain.length - 1; !equals(chain[later].getAdvice()); later--) {
                    if (applies(chain[later], call)) { // it would not run otherwise
                        return call.proceed();
                    }
                }
                return call(call.getThis(), call.getMethod(), call.getArguments());
            }
        }));
    }

    private static boolean applies(Advisor advisor, MethodInvocation call) {
        Class<?> type = Objects.requireNonNull(call.getThis()).getClass();
        return !(advisor instanceof PointcutAdvisor selective)
                || (selective.getPointcut().getClassFilter().matches(type)
                        && selective.getPointcut().getMethodMatcher().matches(call.getMethod(), type));
    }
}

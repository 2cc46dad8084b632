package dev.handover.spring.internal.cachecalls;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import reactor.core.scheduler.Schedulers;

/**
 * One call of a cached method that returns a future or a publisher. Spring's interceptor invokes the method through
 * it. Spring offers a cache no way to wait for an eviction, and calls the method on whichever thread reports a miss.
 * So this class chooses the threads on which Spring does both.
 */
public final class CachedCall implements MethodInvocation {
    private static final ThreadLocal<@Nullable CachedCall> CURRENT = new ThreadLocal<>();

    /** What the method has returned or thrown. */
    private record Outcome(@Nullable Object result, @Nullable Throwable failure) {}

    private final MethodInvocation invocation;
    private final CacheInterceptor caching;
    private volatile boolean isInvoked;
    /** The outcome of an invocation before Spring has asked for it. */
    private volatile @Nullable Outcome early;
    /** Null if no change of a cache has to leave an event loop. */
    private @Nullable ChangingResult changes;

    CachedCall(MethodInvocation invocation, CacheInterceptor caching) {
        this.invocation = invocation;
        this.caching = caching;
    }

    /** Returns the call on this thread, if its method returns a publisher and has not been invoked yet. */
    public static @Nullable CachedCall ofPublisher() {
        CachedCall call = CURRENT.get();
        return call == null
                        || call.isInvoked
                        || CompletionStage.class.isAssignableFrom(
                                call.getMethod().getReturnType())
                ? null
                : call;
    }

    @Nullable
    Object run() throws Throwable {
        CachedCall outer = CURRENT.get();
        CURRENT.set(this);
        try {
            Object result = caching.invoke(this);
            Outcome outcome = early;
            result = outcome == null ? result : LateMiss.repeatable(result, outcome.result);
            return changes == null || result == null ? result : changes.forCaller(result);
        } finally {
            CURRENT.set(outer);
        }
    }

    /**
     * Returns a future with the same answer, which may turn the look-up into a miss. The method is therefore invoked
     * now, with its caller's context. Its publisher is subscribed to only after a miss, on one of Reactor's threads.
     */
    public CompletableFuture<Boolean> continueAfter(CompletableFuture<Boolean> answer) {
        if (!isInvoked) {
            early = invoke();
        }
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        Runnable resume = Schedulers.onSchedule(() -> later.complete(answer.join())); // propagates the context
        answer.thenRun(() -> Schedulers.parallel().schedule(resume)).exceptionally(failure -> {
            later.completeExceptionally(failure);
            return null;
        });
        return later;
    }

    /**
     * Begins an eviction that precedes the method on another thread, and lets the method's publisher wait for it.
     *
     * @return false if the caller must evict, because a look-up follows or this thread may block
     */
    public boolean beginsBefore(Runnable eviction, BiConsumer<CacheErrorHandler, RuntimeException> onFailure) {
        if (!EventLoops.isCurrent() || has(CacheableOperation.class::isInstance)) {
            return false;
        }
        changes().beginAfter(() -> {
            try {
                eviction.run();
            } catch (RuntimeException e) {
                onFailure.accept(caching.getErrorHandler(), e);
            }
        });
        return true;
    }

    @Override
    public @Nullable Object proceed() throws Throwable {
        Outcome outcome = early == null ? invoke() : early;
        if (outcome.failure != null) {
            throw outcome.failure;
        }
        return outcome.result != null && CURRENT.get() == this && (changes != null || has(CachedCall::changesAfter))
                ? changes().forSpring(outcome.result)
                : outcome.result;
    }

    private Outcome invoke() {
        isInvoked = true;
        try {
            return new Outcome(invocation.proceed(), null);
        } catch (Throwable e) {
            return new Outcome(null, e);
        }
    }

    private ChangingResult changes() {
        if (changes == null) {
            changes = new ChangingResult();
        }
        return changes;
    }

    private static boolean changesAfter(CacheOperation operation) {
        return operation instanceof CacheEvictOperation evict
                ? !evict.isBeforeInvocation()
                : !(operation instanceof CacheableOperation);
    }

    private boolean has(Predicate<CacheOperation> kind) {
        CacheOperationSource source = Objects.requireNonNull(caching.getCacheOperationSource());
        Class<?> target = AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(getThis()));
        Collection<CacheOperation> operations = source.getCacheOperations(getMethod(), target);
        return operations != null && operations.stream().anyMatch(kind);
    }

    @Override
    public Method getMethod() {
        return invocation.getMethod();
    }

    @Override
    public @Nullable Object[] getArguments() {
        return invocation.getArguments();
    }

    @Override
    public @Nullable Object getThis() {
        return invocation.getThis();
    }

    @Override
    public AccessibleObject getStaticPart() {
        return invocation.getStaticPart();
    }
}

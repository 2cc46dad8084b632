package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Calls a bean's method through a {@link dev.handover.guard.Guard}. The guard is the first of these that exists:
 *
 * <ol>
 * <li>the application's bean of that name;
 * <li>its {@code Guard} bean whose {@code name()} is that name;
 * <li>a guard that is configured with the properties {@code handover.guards.NAME};
 * <li>a new guard with the defaults, created at the first use.
 * </ol>
 *
 * <p>For each layer that its settings leave out, a guard uses the application's Resilience4j settings for that name.
 *
 * <pre>{@code
 * @Guarded("inventory")
 * int stock(String item) { ... }
 * }</pre>
 *
 * <p>What the guard covers depends on the return type:
 *
 * <ul>
 * <li>A {@link java.util.concurrent.CompletionStage} or {@link java.util.concurrent.Future} is guarded until it
 * completes, and given up after the time limit. Refusals complete it exceptionally.
 * <li>With {@code @Async}, such a method counts as failed at the time limit, and its thread is interrupted. If it
 * ignores that, the caller's {@code CompletableFuture} ends 250 ms later, unless another annotation applies outside of
 * the guard. Retries run on the same thread.
 * <li>A method that returns a {@code Mono}, {@code Flux} or another reactive type is called, and guarded, at each
 * subscription.
 * <li>A suspending function of Kotlin is guarded until it ends, and cancelled at the time limit. Its fallback must
 * suspend, too. This needs {@code kotlinx-coroutines-reactor} and {@code kotlin-reflect}.
 * <li>Any other method runs on the caller's thread, which is not interrupted, so its client needs a time-out.
 * Refusals are thrown as
 * {@link dev.handover.guard.GuardRefusedException}.
 * </ul>
 *
 * <p>If the method has other annotations, {@link LeaderOnly}, {@code @Retryable} and {@code @Cacheable} apply outside
 * of the guard, so cached values are served while its circuit breaker is open. A transaction is inside, so each attempt
 * has its own. The application does not start if the annotation would have no effect: see {@link LeaderOnly}.
 *
 * <p>Method security and Resilience4j's annotations also apply outside of the guard.
 *
 * <p>A {@code Flux} counts as one call, and is retried only before its first element. The default time limit and the
 * application's time limiter cover the wait for each element. A time limit that you set on the guard covers the whole
 * stream.
 * A plain {@code Future} is polled, at most every 20 ms.
 *
 * <p>Properties match every spelling of the name: {@code handover.guards.stockservice} configures the guard
 * {@code Stock_Service}. {@code GuardRegistry.find} also returns guards that only properties declare.
 */
@Documented
@Reflective // for native images: the advice reads the annotation and calls the method by reflection
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Guarded {
    /** Name of the guard, which may have placeholders. Optional if there is only one {@code Guard} bean. */
    String value() default "";

    /**
     * Whether the method is idempotent. If the guard has retries, only an idempotent method is repeated after any
     * failure.
     */
    boolean idempotent() default false;

    /** Whether the call is control traffic, for which the guard reserves capacity. */
    boolean control() default false;

    /**
     * Name of the bean's method that answers when the call is refused or its last attempt fails. It has the same return
     * type. Its parameters are those of the guarded method and an exception, or only an exception. Of several, the one
     * with the closest type of exception is called. Resilience4j's types, such as {@code CallNotPermittedException},
     * match the guard's refusals and time-outs.
     *
     * <p>Errors, {@code InterruptedException} and {@link dev.handover.FencedException} get no fallback. The application
     * does not start if no method fits. For a native image, annotate the fallback with {@link Reflective}.
     */
    String fallbackMethod() default "";
}

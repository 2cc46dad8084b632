package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method only if the caller has the newest epoch. The {@link dev.handover.fencing.FencingGuard} bean with the
 * given name checks this. A caller that has lost its leadership without noticing gets a
 * {@link dev.handover.FencedException}.
 *
 * <p>The epoch is taken from the method's {@link Epoch} or {@code Leadership.Leading} parameter. Without such a
 * parameter, it is that of the {@link LeaderOnly} method that calls this one on the same thread.
 *
 * <p>The check must be atomic with the write that it protects, which depends on the guard:
 *
 * <ul>
 * <li>A {@link dev.handover.fencing.JdbcFence} needs a transaction of its own data source around the method
 * ({@code @Transactional} on the method or a caller). The fence updates its row in that transaction before the method
 * runs, and a refusal rolls the transaction back. Unless the fence names an
 * {@linkplain dev.handover.fencing.JdbcFence#ownedBy owner}, that is the cluster of the application's node.
 * <li>An {@link dev.handover.fencing.InMemoryFence} never lets calls of different epochs overlap.
 * <li>Any other guard is only asked before the method runs.
 * </ul>
 *
 * <p>The first two protect only until the method returns, so they refuse methods whose work continues afterwards (a
 * future, a {@code Mono}). The application does not start if the annotation would have no effect: see
 * {@link LeaderOnly}.
 *
 * <p>Each partition has its own epochs. On the thread of a {@linkplain LeaderOnly#perPartition per-partition} method,
 * a {@code JdbcFence} therefore uses the resource {@code RESOURCE-PARTITION}. Other guards are refused there.
 *
 * <p>An {@code @Async} method may return a future, because it does its work before it returns. With a reactive type,
 * other guards are asked at each subscription. No node is needed if the epoch is a parameter.
 */
@Documented
@Reflective // for native images: the advice reads the annotation and calls the method by reflection
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Fenced {
    /** Name of the guard's bean. Optional if there is only one such bean. */
    String value() default "";
}

package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a bean's method only on the instance that leads. This includes {@code @Scheduled} methods:
 *
 * <pre>{@code
 * @LeaderOnly("orders")
 * @Scheduled(fixedDelayString = "10s")
 * void bill(Leadership.Leading leading) { ... }
 * }</pre>
 *
 * <p><b>Check.</b> Each call first checks that this instance leads. For an election with a patience
 * ({@code handover.job-patience}) or in ZooKeeper, the monotonic clock decides. Otherwise the in-sync replicas are
 * asked, which takes one exchange of messages.
 * The process may be paused between the check and the method's effects. Where this matters, pass the epoch to
 * the resource: see {@link Fenced}.
 *
 * <p><b>Without a leader</b>, a call waits for the election: for 5 s in a failover, and for 15 s at a start (a minute
 * with a patience), plus the patience. Then it is given up with a warning, like further calls until there is a leader.
 * A call before the application is ready joins an election, but not the group of a state machine.
 *
 * <p><b>Parameters.</b> A parameter of type {@link dev.handover.leadership.Leadership.Leading}, or a {@code long} with
 * {@link Epoch}, receives the leadership that was checked, whatever the caller passes. A {@code @Scheduled} method may
 * have these parameters and no others. A long-running method should call {@code Leading.isValid()} between its steps.
 *
 * <p><b>Interrupts.</b> When the application stops, {@code isValid()} becomes false. A method that still runs after
 * {@code handover.job-grace-period} is interrupted. By default, a scheduled method has 20 s, and any other one 2 s.
 * Its leadership is transferred when it has ended, while the web server already drains. A method is also interrupted
 * when its leadership ends. With a patience, the next leader waits for it. A Spring transaction that is open on its
 * thread then fails at its commit. A blue-green release lets the run of a {@code @Scheduled} method finish instead.
 *
 * <p><b>Asynchronous methods.</b> If a method returns a {@link java.util.concurrent.Future} or
 * {@link java.util.concurrent.CompletionStage}, that is cancelled when the leadership ends. A method that returns a
 * {@code Mono}, {@code Flux} or another reactive type is called, and the leadership checked, at each subscription.
 *
 * <p><b>On other instances</b>, the method does not run. The scheduler skips it. What another caller gets depends on
 * the return type:
 *
 * <ul>
 * <li>{@code void}: the call returns normally, unless {@link #refuse} is set;
 * <li>{@link java.util.concurrent.CompletionStage} or a reactive type: one that has failed;
 * <li>{@link java.util.Optional}: an empty one;
 * <li>any other type: the call throws.
 * </ul>
 *
 * <p>The failure is a {@link dev.handover.NotLeaderException} that names the leader. The meter
 * {@code handover.leader.only} counts the calls that ran and those that did not.
 *
 * <p><b>Messages and requests</b> are never skipped. The container of a Kafka, RabbitMQ or JMS listener runs only on
 * the leader, and finishes its message when the leadership ends. HTTP handlers, other kinds of message listeners,
 * and {@code void} methods that one of these containers reaches indirectly throw on other instances.
 *
 * <p><b>Schedules</b> belong to the cluster. A new leader continues the period, repeats no tick, and begins the latest
 * tick if no other leader has. {@link CatchUp} makes up for failed runs, and for ticks at which no instance ran.
 * An election moves to another instance if a job fails three times in a row, or only that one has a free thread.
 *
 * <p>The application does not start if the annotation would have no effect. This is the case if nothing can elect a
 * leader, if a proxy cannot intercept the method ({@code private}, {@code final}, {@code static}), and if the method is
 * called from within its own bean.
 *
 * <p>Proxies also cannot intercept final classes, records, and beans that a {@code BeanPostProcessor} needs before
 * proxies exist. A call within the same bean is allowed if the calling method has the same annotation. On objects that
 * are not Spring beans, the annotation has no effect. The check also runs with {@code handover.enabled=false}.
 *
 * <p>Where Handover is not configured, {@code handover.allow-unprotected-methods=true} runs annotated methods on every
 * instance, with epoch 0, and logs a warning that lists them. The property has no effect where there is a group, a
 * {@code LeadershipSource} bean, a fence or a guard, with voters, or on instances without a data directory. Test slices
 * such as {@code @WebMvcTest} do not need it.
 *
 * <p><b>Reactive types</b> need Reactor. A subscription is cancelled with a {@code NotLeaderException} when the
 * leadership ends. A reactive {@code @Scheduled} method is skipped on other instances, like a {@code void} method.
 *
 * <p><b>Order.</b> Annotations apply in this order, from the outside in, whatever order is configured for them:
 *
 * <ol>
 * <li>{@code @Async}, {@code @Retryable} and {@code @ConcurrencyLimit}, so the leadership is checked when the method
 * begins and before each attempt;
 * <li>{@code @LeaderOnly}, so other instances do not answer from their caches;
 * <li>cache annotations, on beans with a {@code @Guarded} method;
 * <li>{@code @Guarded}, whose circuit breaker counts each attempt of {@code @Retryable};
 * <li>{@code @Transactional} and all others, so each attempt has its own transaction;
 * <li>{@code @Fenced}, so the fence is checked within the transaction.
 * </ol>
 *
 * <p><b>Elections</b> have events and a component in {@code health}, like groups. To use the leadership of one in other
 * code, declare a {@code LeadershipSource} bean that returns {@code node.leadership("billing")}.
 */
@Documented
@Reflective // for native images: the advice reads the annotation and calls the method by reflection
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderOnly {
    /**
     * Name of the group, or of the {@link dev.handover.leadership.LeadershipSource} bean. Any other name is that of an
     * election, which needs nothing else, with every configuration store. If {@code handover.election.path} is set, it
     * means that election. Optional if there is only one group or such bean.
     */
    String value() default "";

    /** Whether a {@code void} method throws, instead of being skipped, if this instance does not lead. */
    boolean refuse() default false;

    /**
     * Whether runs of a {@code @Scheduled} method may overlap on the leader. By default, a tick is skipped while a run
     * is in progress, and any other call waits for up to ten minutes. Methods without a schedule always may overlap.
     */
    boolean overlap() default false;

    /**
     * How long a run of a {@code @Scheduled} method may take, such as {@code 30m}; empty for no limit. Placeholders are
     * replaced. At the limit, the run counts as failed, its thread is interrupted or its subscription cancelled, and
     * its open Spring transaction fails at the commit. The next run waits until it has returned. A returned future is
     * awaited, because cancelling it would not end its work.
     */
    String timeLimit() default "";

    /**
     * Whether the name is that of the partitions in a {@link dev.handover.takeover.partition.Partitions} bean. The
     * method's first parameter is then the number of a partition, an {@code int}, and the method runs where that
     * partition is led, with its epoch. A {@code @Scheduled} method is one job for each partition.
     *
     * <p>The work is done at least once: the next leader repeats what this one has not recorded as done.
     */
    boolean perPartition() default false;
}

package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Names the group of a {@link dev.handover.replication.StateMachine} bean, on its class or its {@code @Bean} method.
 * The application gets a {@link dev.handover.replication.ReplicatedLog} for the bean, which joins the group when the
 * application is ready.
 *
 * <pre>{@code
 * @Component
 * @HandoverGroup("orders")
 * class OrderBook implements StateMachine { ... }
 *
 * Orders(@HandoverGroup("orders") ReplicatedLog log) { ... }
 * }</pre>
 *
 * <p>At an injection point, the annotation selects the log of that group. It can be omitted there if there is only one
 * group. The property {@code handover.groups.BEAN} overrides the annotation on a bean. All instances must use the same
 * name and never change it, because another name means another group, with an empty log.
 *
 * <p>The log's bean is named after the group: {@code order-book} becomes {@code orderBookLog}. A state machine bean
 * with neither the annotation nor the property prevents the start, unless the application declares a
 * {@code ReplicatedLog} bean itself. Commands and reads before the group is joined wait, at most for the command
 * time-out.
 */
@Documented
@Qualifier
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.FIELD, ElementType.PARAMETER})
public @interface HandoverGroup {
    /** Name of the group; on a bean, placeholders such as <code>${orders.group}</code> are replaced. */
    String value();
}

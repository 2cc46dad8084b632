package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Marks the {@code DataSource} bean for {@code handover.store=database}. Without it, the application's only or primary
 * one is used. All instances must reach the same database through it.
 *
 * <pre>{@code
 * @Bean(defaultCandidate = false) // Spring Boot still creates the application's own
 * @HandoverDataSource
 * DataSource coordination() { ... }
 * }</pre>
 *
 * <p>The node keeps up to three connections. If the bean is a plain {@code HikariDataSource}, they come from a small
 * pool with the same settings. Otherwise they come from the bean, and a Hikari pool behind it is enlarged by three. The
 * node stops before the pool closes.
 */
@Documented
@Qualifier
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.FIELD, ElementType.PARAMETER})
public @interface HandoverDataSource {}

/**
 * Internal: what the auto-configurations create. No release promises this package or those below it. Each part imports
 * only parts that come before it, so read them in this order:
 *
 * <ol>
 *   <li>{@code fields}: reads settings of Spring that have no public getter
 *   <li>{@code properties}: binds and checks the properties
 *   <li>{@code connection}: TLS, the database, and the connection of a rehearsal
 *   <li>{@code observation}: observations and traces of commands and failovers
 *   <li>{@code lifecycle}: joins and leaves groups, and decides on readiness
 *   <li>{@code methods}: intercepts annotated methods, and checks that their annotations take effect
 *   <li>{@code scheduling}: scheduled methods that run on the leader
 *   <li>{@code actuator}: health and the endpoint
 *   <li>{@code web}: HTTP answers to exceptions
 *   <li>{@code serialization}: Java serialization with a filter of allowed classes
 *   <li>{@code cache}: the cache manager
 *   <li>{@code session}: the repository, filter and cookie of Spring Session
 *   <li>{@code testing}: connections that a test can cut, in ha-spring-boot-starter-test
 *   <li>{@code zookeeper}: the beans that need ZooKeeper, in ha-spring
 * </ol>
 */
@NullMarked
package dev.handover.spring.internal;

import org.jspecify.annotations.NullMarked;

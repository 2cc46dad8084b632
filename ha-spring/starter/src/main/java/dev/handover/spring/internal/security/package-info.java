/**
 * Internal: the operators' login. No release promises this package.
 *
 * <p>{@code OperatorLoginAutoConfiguration} chooses {@code ServletLogin} or {@code ReactiveLogin}, which add chains to
 * those of the application. {@code LoginRules} has what both share.
 */
@NullMarked
package dev.handover.spring.internal.security;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: lets cached methods with futures and publishers wait for the group without blocking an event loop. Begin
 * with {@code CachedCall}. No release promises this package.
 */
@NullMarked
package dev.handover.spring.internal.cachecalls;

import org.jspecify.annotations.NullMarked;

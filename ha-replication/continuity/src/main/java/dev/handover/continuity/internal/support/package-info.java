/**
 * Internal: what all parts use. {@code SharedRecord} is a node's view of a record in the configuration store, and
 * {@code CoalescingTimer} runs a task once for many requests. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.support;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: a command on its way from the caller to the answer, the memory of its payload, and the {@code Applier},
 * the thread that runs state machines and answers callers. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.calls;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: the messages of an outbox, and their delivery. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.outbox;

import org.jspecify.annotations.NullMarked;

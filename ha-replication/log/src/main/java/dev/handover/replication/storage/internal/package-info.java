/**
 * Extension points: the log of a replica on disk, with its identity and state. {@code
 * LogStore} is the interface, {@code SegmentedLog}
 * the implementation; {@code docs/internals/formats.md} has the format.
 */
@NullMarked
package dev.handover.replication.storage.internal;

import org.jspecify.annotations.NullMarked;

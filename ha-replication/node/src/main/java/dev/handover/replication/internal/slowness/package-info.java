/**
 * Internal: measures how slow this node is compared with the others, and moves the leadership away from it. No
 * release promises this package.
 *
 * <p>A group moves for slowness at most once in ten minutes, which bounds the harm if the slowness follows the
 * leadership. A node that has handed over must be well for as long, so it never gets back a group that it could not
 * give away again. A slow node keeps its rank in groups that it leads, because preferences would move them without that
 * limit. A restart forgets these times.
 *
 * <p>Reports go from node to node. In the configuration store, each change would be a write that all nodes watch. They
 * have the wire form of a snapshot's chunk, which the last release reads.
 */
@NullMarked
package dev.handover.replication.internal.slowness;

import org.jspecify.annotations.NullMarked;

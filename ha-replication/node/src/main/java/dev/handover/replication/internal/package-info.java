/** Internal: the node's interface to state machines that are part of the library. No release promises this package. */
@NullMarked
package dev.handover.replication.internal;

import org.jspecify.annotations.NullMarked;

/** Internal: how the recovery tools reach the network. No release promises this package. */
@NullMarked
package dev.handover.replication.recovery.internal;

import org.jspecify.annotations.NullMarked;

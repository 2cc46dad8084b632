/** Internal: the thread on which blue-green switches and partitions run. No release promises this package. */
@NullMarked
package dev.handover.takeover.internal;

import org.jspecify.annotations.NullMarked;

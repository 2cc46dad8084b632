/** Internal: runs a leader task for as long as its leadership lasts. No release promises this package. */
@NullMarked
package dev.handover.leadership.internal;

import org.jspecify.annotations.NullMarked;

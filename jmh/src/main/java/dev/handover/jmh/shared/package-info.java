/** Measures a large shared map: writes during snapshots and iteration, and the memory for each entry. */
@NullMarked
package dev.handover.jmh.shared;

import org.jspecify.annotations.NullMarked;

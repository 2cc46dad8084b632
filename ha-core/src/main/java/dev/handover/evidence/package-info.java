/** Operations: what signs the records of failovers. */
@NullMarked
package dev.handover.evidence;

import org.jspecify.annotations.NullMarked;

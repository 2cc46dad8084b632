/** Internal: what nodes use of Handover's own configuration stores. No release promises this package. */
@NullMarked
package dev.handover.coordination.internal;

import org.jspecify.annotations.NullMarked;

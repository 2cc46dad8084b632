/** Internal: lets circuit breakers obey the switches of operators. No release promises this package. */
@NullMarked
package dev.handover.guard.internal;

import org.jspecify.annotations.NullMarked;

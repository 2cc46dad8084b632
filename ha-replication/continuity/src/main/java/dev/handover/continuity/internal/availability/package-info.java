/**
 * Internal: {@code AvailabilityProbe} reads through the leaders as callers do, and {@code AvailabilityMeter} adds up
 * for how long they were served. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.availability;

import org.jspecify.annotations.NullMarked;

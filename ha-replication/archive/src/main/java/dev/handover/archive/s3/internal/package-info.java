/** Internal: opens a store for a location that begins with {@code s3://}. No release promises this package. */
@NullMarked
package dev.handover.archive.s3.internal;

import org.jspecify.annotations.NullMarked;

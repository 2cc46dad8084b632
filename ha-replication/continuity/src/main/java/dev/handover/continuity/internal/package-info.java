/**
 * Internal: the machinery of the records, drills and risks. A node drives it through {@code Recorder}. No release
 * promises this package.
 */
@NullMarked
package dev.handover.continuity.internal;

import org.jspecify.annotations.NullMarked;

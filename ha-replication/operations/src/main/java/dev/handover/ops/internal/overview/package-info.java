/**
 * Internal: the first screen of the operations page and of {@code ha-admin status}. No release promises this package.
 *
 * <p>The overview is a list of {@code Row}s, which nodes also send to each other. {@code ReleaseRows}, {@code JobRows},
 * {@code GuardRows} and {@code BackupRows} each fill their own tables. {@code Changes} is the timeline, and {@code
 * ActionLog} stores what operators have done.
 */
@NullMarked
package dev.handover.ops.internal.overview;

import org.jspecify.annotations.NullMarked;

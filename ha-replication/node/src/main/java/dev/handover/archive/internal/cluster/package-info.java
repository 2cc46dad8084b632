/**
 * Internal: what a cluster backs up besides its groups (D10). No release promises this package.
 *
 * <ul>
 *   <li>{@code ClusterHistory} is the record with the cluster's identity, and a {@code RestoreEntry} for each restore
 *   <li>{@code BackupNotes} is the record that helps to choose a time
 *   <li>{@code ClusterBackup} is a copy of the records, and {@code ClusterFolder} its place in the archive
 * </ul>
 */
@NullMarked
package dev.handover.archive.internal.cluster;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: the machinery of the archive. No release promises this package or those below it. Each part imports only
 * parts that come before it, so read them in this order:
 *
 * <ol>
 *   <li>{@code store}: time limits for a store's operations, and the files of an archive in a directory
 *   <li>{@code format}: names and contents of objects
 *   <li>{@code source}: what is read from a replica
 *   <li>{@code maintenance}: checks, repairs, merges and removes objects
 *   <li>{@code upload}: decides which node uploads a group, and uploads its log
 *   <li>{@code reader}: restores and verifies an archive
 *   <li>{@code Archiver}, here: writes the archive of a node
 * </ol>
 */
@NullMarked
package dev.handover.archive.internal;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: a file system in memory for simulated processes, which can lose power. No release promises this package.
 *
 * <p>Read it from the bottom up:
 *
 * <ol>
 *   <li>{@code FileContent} has the bytes of a file, and {@code NameJournal} the changes of names that are not synced.
 *   <li>{@code Volume} is the tree of {@code Inode}s, with the rules of POSIX.
 *   <li>{@code Mount} is one process's access to a volume: its locks, its end, and the {@code DiskFaults} that it
 *       meets.
 *   <li>{@code DiskView}, {@code DiskProvider}, {@code DiskPath} and {@code DiskChannel} adapt a mount to {@code
 *       java.nio.file}.
 *   <li>{@link dev.handover.testkit.internal.files.SimulatedDisk} is what a simulation uses.
 * </ol>
 *
 * <p>Nothing here is thread-safe, because a simulation runs one thread at a time.
 */
@NullMarked
package dev.handover.testkit.internal.files;

import org.jspecify.annotations.NullMarked;

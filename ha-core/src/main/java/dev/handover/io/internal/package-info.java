/**
 * Internal: the process and its files, the differences between the file systems of POSIX and Windows, encodings of text
 * files, and socket addresses. No release promises this package.
 */
@NullMarked
package dev.handover.io.internal;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: the {@code GroupArchiver}, which decides whether this node uploads a group, and uploads its log. No release
 * promises this package.
 */
@NullMarked
package dev.handover.archive.internal.upload;

import org.jspecify.annotations.NullMarked;

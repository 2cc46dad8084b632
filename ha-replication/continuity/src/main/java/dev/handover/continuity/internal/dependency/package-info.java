/**
 * Internal: the dependencies that an application has added, and their forms as JSON, as a diagram and in a profile. No
 * release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.dependency;

import org.jspecify.annotations.NullMarked;

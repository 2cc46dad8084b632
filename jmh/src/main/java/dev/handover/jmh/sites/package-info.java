/** Measures two sites that are connected by a slow link. */
@NullMarked
package dev.handover.jmh.sites;

import org.jspecify.annotations.NullMarked;

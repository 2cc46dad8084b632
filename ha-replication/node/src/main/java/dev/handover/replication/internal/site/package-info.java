/**
 * Internal: connects a replica with its link to the other site. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.site;

import org.jspecify.annotations.NullMarked;

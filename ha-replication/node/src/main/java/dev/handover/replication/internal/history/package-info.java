/**
 * Internal: what other nodes and the other site have of a group, which decides whether a replica may begin a
 * history. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.history;

import org.jspecify.annotations.NullMarked;

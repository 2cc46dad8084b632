/**
 * Internal: the network protocol with which operations pages and {@code ha-admin} ask a node. No release promises this
 * package.
 */
@NullMarked
package dev.handover.replication.internal.questions;

import org.jspecify.annotations.NullMarked;

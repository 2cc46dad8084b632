/**
 * Internal: what a node knows of its blue-green services: which groups each one claims, and whether their jobs may
 * run here. The switch itself is in {@code dev.handover.takeover.bluegreen}. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.colours;

import org.jspecify.annotations.NullMarked;

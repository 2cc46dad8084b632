/**
 * Compares replicated logs under the same durable workload. Each system runs in replica processes and a client process,
 * and one parent lets the systems take turns.
 */
@NullMarked
package dev.handover.jmh.cluster;

import org.jspecify.annotations.NullMarked;

/**
 * Measures failovers. {@code ElectionBenchmark} compares elections on ZooKeeper with Curator's {@code LeaderLatch}, and
 * measures what jobs cost at rest. {@code FiguresBenchmark} compares failover times and losses with the manual.
 */
@NullMarked
package dev.handover.jmh.elections;

import org.jspecify.annotations.NullMarked;

/** Compares elections on ZooKeeper with Curator's {@code LeaderLatch}, and measures what jobs cost at rest. */
@NullMarked
package dev.handover.jmh.elections;

import org.jspecify.annotations.NullMarked;

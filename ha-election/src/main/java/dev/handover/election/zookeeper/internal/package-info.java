/** Internal: what the other modules of Handover need of the ZooKeeper store. No release promises this package. */
@NullMarked
package dev.handover.election.zookeeper.internal;

import org.jspecify.annotations.NullMarked;

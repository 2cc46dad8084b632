/*
 * Design choices:
 *
 * - Curator only maintains the session. Its framework repeats a write whose answer was lost, and then sees its own
 *   first attempt as a conflict. It can also open sockets on the calling thread, and drops events when its queue is
 *   full.
 * - `sync` and the read are sent together, because ZooKeeper answers a session in order. A deposed server can still
 *   answer `sync`, so a read can be old for a moment. That is safe, because a compare-and-set checks every decision
 *   again.
 * - A proposal that was stored, lost its answer and was overtaken is reported as a conflict. No replica has acted on
 *   it.
 * - A changed configuration is read 30 ms after the event. The leader informs the others itself. An earlier read would
 *   compete with the failover, and could make a follower refuse the old epoch before the leader knows of its own
 *   success.
 * - Embedded servers preallocate log files in steps of 1 MiB, for the whole JVM. `zookeeper.preAllocSize` overrides
 *   this.
 * - After a lost connection, ZooKeeper's client waits a random time of up to one second before each attempt.
 */
/**
 * Start here if you have a ZooKeeper: {@link dev.handover.election.zookeeper.ZooKeeperConfigurationStore} connects
 * nodes to it. Without one, use {@code HaNode.Builder.voters}.
 */
@NullMarked
package dev.handover.election.zookeeper;

import org.jspecify.annotations.NullMarked;

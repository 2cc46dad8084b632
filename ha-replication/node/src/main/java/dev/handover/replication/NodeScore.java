package dev.handover.replication;

/**
 * How slow a node is, compared with the other nodes of its groups: the duration of its disk syncs, the pauses of its
 * process, and the time until its messages arrive. It is measured while the groups are in use. Later releases may add
 * components.
 *
 * @param slowness how many times slower than most other nodes this one is at the moment, in the respect in which it is
 *     worst. It is 1 if the node is not slower, or if there is nothing to compare. From 4 on, a node is clearly slower
 * @param slow whether the node was clearly slower for long enough, and has not been well for long enough since. Such a
 *     node transfers its leaderships and ranks after the others ({@link HaNode.Builder#transferWhenSlow})
 * @param reason what is or was slow, with figures, for people; empty unless the node is slow
 */
public record NodeScore(double slowness, boolean slow, String reason) {
    /** The score of a node that is not slower than the others. */
    public static final NodeScore WELL = new NodeScore(1, false, "");
}

package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.StoreDescription;
import dev.handover.internal.Environment;
import java.util.List;
import java.util.UUID;

/**
 * The configurations that {@link StoreCopy} writes. Both look to a replica like changes that another one has made: in
 * the old store, a replica that does not exist has everything and leads, so that no other one can take over. In the new
 * store, the leader has begun another epoch and failed.
 */
public final class MovedGroup {
    private static final ReplicaId ELSEWHERE = new ReplicaId(NodeId.of("moved"), new UUID(0, 0));
    private static final String REASON = "moved to ";
    /** First half of the nonce of each copy. No random one has these bits, which are of another kind of UUID. */
    private static final long COPY = 0x4841_636f_7079_0000L;

    private MovedGroup() {}

    /** Returns whether the group was moved to another store, so that nothing may continue with this one. */
    public static boolean isMark(Configuration configuration) {
        return configuration.leader().equals(ELSEWHERE);
    }

    /** Returns why a replica cannot use the store with this mark, and the remedy. */
    public static String refusal(Configuration mark) {
        return "This group was " + mark.reason() + " by 'ha-admin store copy', and this node still has the old setting."
                + " Its data is unchanged: start it with the same setting as the other nodes";
    }

    /** Returns what remains in the old store. */
    static Configuration mark(Environment environment, Configuration source, StoreDescription target) {
        return with(
                source,
                source.epoch() + 1,
                ELSEWHERE,
                List.of(ELSEWHERE),
                environment.randomUuid(),
                REASON + target.name() + " (" + target.option() + ")");
    }

    /** Returns what the new store gets. Its epoch is above that of the mark, which a replica may have seen. */
    static Configuration copy(Environment environment, Configuration source) {
        UUID nonce = new UUID(COPY, environment.randomUuid().getLeastSignificantBits());
        return with(source, source.epoch() + 2, source.leader(), source.inSync(), nonce, source.reason());
    }

    /** Returns whether this is a copy, and no replica has changed it since. */
    static boolean isUnused(Configuration configuration) {
        return configuration.nonce().getMostSignificantBits() == COPY;
    }

    private static Configuration with(
            Configuration source, long epoch, ReplicaId leader, List<ReplicaId> inSync, UUID nonce, String reason) {
        return new Configuration(
                source.lineage(),
                epoch,
                leader,
                inSync,
                source.minInSync(),
                source.featureLevel(),
                nonce,
                reason,
                source.leaseNanos(),
                source.removed(),
                source.spare());
    }
}

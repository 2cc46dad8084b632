package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The register of a disposable group: the ordinary record of a group, inside what the rules D1 to D5 need. Both are in
 * one register, so that one compare-and-set covers them.
 *
 * <pre>
 * u8   format 3, which releases without disposable groups refuse
 * i64  lease, time of creation, number of the last notice, closed index
 * u8   notice present; then i64 lost epoch, u8 claim present; then
 *      u8 length and ASCII node id, u128 log id, i64 epoch, u8 member, i64 commit index, i64 last index
 * u8   origin present; then u128 lineage, i64 index
 * u8   archived present; then the same
 * ...  the ordinary record, up to the end
 * </pre>
 *
 * @param plain the ordinary record; empty while the group has no configuration. Never modified
 * @param leaseNanos the store lease (D1)
 * @param createdMillis when the first node joined, by its wall clock
 * @param number number of the present or last notice (D2)
 * @param notice null if there is none
 * @param closedIndex the last committed entry, if the leader of the configuration has stopped in order (D5); else 0
 * @param origin the previous history, and up to which entry the present one shares it; null for the first
 * @param archived a beginning of the present history that the archive has under an earlier lineage; null if unknown
 */
public record DisposableGroup(
        byte[] plain,
        long leaseNanos,
        long createdMillis,
        long number,
        @Nullable Notice notice,
        long closedIndex,
        @Nullable Prefix origin,
        @Nullable Prefix archived) {
    /** Why the configuration of a frozen group cannot be changed. */
    public static final String FROZEN = "the database was restored from an older state, and the group waits for the"
            + " instances that have a newer one. If none of them runs any more and the group does not continue, stop all"
            + " instances and run 'ha-admin group forget'";

    /** The reason of the configuration that continues a closed group (D5). */
    public static final String CONTINUED = "continued after an orderly stop";

    /** The reason of the configuration that replaces a leader which has written through (L4). */
    public static final String TAKEN_OVER = "continued from the database";

    private static final byte FORMAT = 3;
    private static final int MAX_HEADER_BYTES = 256;

    /**
     * Says that the group is about to get a new history.
     *
     * @param lostEpoch the highest epoch that a node has seen and the store has lost; 0 if it was not rolled back
     * @param claim the most recent copy that was offered; null if there is none
     */
    public record Notice(long lostEpoch, @Nullable Claim claim) {
        /** Returns whether the store was rolled back. Such a notice is never removed, and freezes the configuration. */
        public boolean isRollback() {
            return lostEpoch > 0;
        }
    }

    /**
     * A copy from which the new history could begin. Claims only decide which node tries first.
     *
     * @param epoch of the newest configuration that the replica knows
     * @param isMember whether it is in the in-sync set of that configuration
     */
    public record Claim(ReplicaId replica, long epoch, boolean isMember, long commitIndex, long lastIndex) {
        private static final Comparator<Claim> RECENCY = Comparator.comparingLong(Claim::epoch)
                .thenComparing(Claim::isMember)
                .thenComparingLong(Claim::commitIndex)
                .thenComparingLong(Claim::lastIndex);

        boolean isMoreRecentThan(Claim other) {
            return RECENCY.compare(this, other) > 0;
        }
    }

    /** The entries of a history up to an index. */
    public record Prefix(UUID lineage, long index) {}

    static DisposableGroup created(long leaseNanos, long nowMillis) {
        return new DisposableGroup(new byte[0], leaseNanos, nowMillis, 0, null, 0, null, null);
    }

    /** Returns whether a rollback of the store forbids changes of the configuration. */
    public boolean isFrozen() {
        return notice != null && notice.isRollback();
    }

    /** Returns whether the leader of the stored configuration has stopped in order. */
    public boolean isClosed() {
        return closedIndex > 0;
    }

    /** Returns the group with another configuration, which ends the closed state. */
    public DisposableGroup withPlain(byte[] next) {
        return new DisposableGroup(next, leaseNanos, createdMillis, number, notice, 0, origin, archived);
    }

    /** Returns the group with another configuration that gives no replica the leadership. It stays closed. */
    public DisposableGroup withAnnouncement(byte[] next) {
        return new DisposableGroup(next, leaseNanos, createdMillis, number, notice, closedIndex, origin, archived);
    }

    DisposableGroup withLease(long nanos) {
        return new DisposableGroup(plain, nanos, createdMillis, number, notice, closedIndex, origin, archived);
    }

    DisposableGroup withNotice(long nextNumber, @Nullable Notice next) {
        return new DisposableGroup(plain, leaseNanos, createdMillis, nextNumber, next, 0, origin, archived);
    }

    DisposableGroup closedAt(long index) {
        return new DisposableGroup(plain, leaseNanos, createdMillis, number, null, index, origin, archived);
    }

    /**
     * Returns the disposable group in a register; null if the register is empty or holds another kind of group.
     *
     * @throws IllegalArgumentException if the content is damaged
     */
    public static @Nullable DisposableGroup of(Register register) {
        byte[] content = register.content();
        if (content == null || content.length == 0 || content[0] != FORMAT) {
            return null;
        }
        try {
            return read(ByteBuffer.wrap(content, 1, content.length - 1));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "the register of a disposable group ends after " + content.length + " bytes", e);
        }
    }

    private static DisposableGroup read(ByteBuffer in) {
        long leaseNanos = in.getLong();
        long createdMillis = in.getLong();
        long number = in.getLong();
        long closedIndex = in.getLong();
        if (leaseNanos <= 0 || closedIndex < 0) {
            throw new IllegalArgumentException("the register of a disposable group has a lease of " + leaseNanos
                    + " ns and the closed index " + closedIndex);
        }
        Notice notice = flag(in) ? new Notice(in.getLong(), flag(in) ? claim(in) : null) : null;
        Prefix origin = flag(in) ? new Prefix(uuid(in), in.getLong()) : null;
        Prefix archived = flag(in) ? new Prefix(uuid(in), in.getLong()) : null;
        byte[] plain = new byte[in.remaining()];
        in.get(plain);
        return new DisposableGroup(plain, leaseNanos, createdMillis, number, notice, closedIndex, origin, archived);
    }

    private static Claim claim(ByteBuffer in) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        in.get(name);
        ReplicaId replica = new ReplicaId(NodeId.of(new String(name, StandardCharsets.US_ASCII)), uuid(in));
        return new Claim(replica, in.getLong(), flag(in), in.getLong(), in.getLong());
    }

    private static boolean flag(ByteBuffer in) {
        byte value = in.get();
        if (value != 0 && value != 1) {
            throw new IllegalArgumentException("the register of a disposable group has " + value + " at byte "
                    + (in.position() - 1) + ", not 0 or 1");
        }
        return value == 1;
    }

    private static UUID uuid(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    /** Returns the content of the register. */
    public byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(MAX_HEADER_BYTES + plain.length);
        out.put(FORMAT)
                .putLong(leaseNanos)
                .putLong(createdMillis)
                .putLong(number)
                .putLong(closedIndex);
        put(notice != null, out);
        if (notice != null) {
            out.putLong(notice.lostEpoch);
            put(notice.claim, out);
        }
        put(origin, out);
        put(archived, out);
        out.put(plain);
        return Arrays.copyOf(out.array(), out.position());
    }

    private static void put(@Nullable Claim claim, ByteBuffer out) {
        put(claim != null, out);
        if (claim != null) {
            byte[] name = claim.replica.node().value().getBytes(StandardCharsets.US_ASCII);
            out.put((byte) name.length).put(name);
            put(claim.replica.logId(), out);
            out.putLong(claim.epoch);
            put(claim.isMember, out);
            out.putLong(claim.commitIndex).putLong(claim.lastIndex);
        }
    }

    private static void put(@Nullable Prefix prefix, ByteBuffer out) {
        put(prefix != null, out);
        if (prefix != null) {
            put(prefix.lineage, out);
            out.putLong(prefix.index);
        }
    }

    private static void put(UUID id, ByteBuffer out) {
        out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static void put(boolean flag, ByteBuffer out) {
        out.put((byte) (flag ? 1 : 0));
    }
}

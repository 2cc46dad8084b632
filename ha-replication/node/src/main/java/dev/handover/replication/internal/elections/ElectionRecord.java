package dev.handover.replication.internal.elections;

import dev.handover.GroupId;
import dev.handover.coordination.RecordStore;
import dev.handover.replication.internal.settings.Topology;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The record {@code elections}, which has what the register of a disposable group has beside its configuration. One
 * read of it renews the store leases of all elections of a node. Immutable.
 *
 * <pre>
 * u8   format 1
 * i64  stamp of the groups that have no entry
 * then, for each entry:
 * u8   length, and the group's name in ASCII
 * i64  stamp
 * i32  lease in milliseconds
 * u8   one bit for each of the following values that is not 0, from the lowest on
 * i64  notice, lost epoch, sealed, closed, marked
 * </pre>
 */
record ElectionRecord(long absentStamp, Map<GroupId, Entry> entries) {

    static final String NAME = "elections";

    private static final byte FORMAT = 1;
    private static final int VALUES = 5;
    private static final int FIXED_BYTES = 1 + Long.BYTES + Integer.BYTES + 1;

    /**
     * What is stored about one election. Configurations are named by the second half of their nonce, and 0 is none.
     *
     * @param stamp random, and new with each change except that of the mark
     * @param notice the number of the notice (D2)
     * @param lostEpoch positive if the notice is that of a rollback (D7)
     * @param sealed the configuration that a replica is about to replace, whose members cannot remove the notice
     * @param closed the configuration whose leader has stopped in order (D5)
     * @param marked the configuration whose leader has the short lease (L2)
     */
    record Entry(long stamp, long leaseNanos, long notice, long lostEpoch, long sealed, long closed, long marked) {

        Entry withStamp(long next) {
            return new Entry(next, leaseNanos, notice, lostEpoch, sealed, closed, marked);
        }

        Entry sealing(long configuration) {
            return new Entry(stamp, leaseNanos, notice, lostEpoch, configuration, closed, marked);
        }

        Entry marking(long configuration) {
            return new Entry(stamp, leaseNanos, notice, lostEpoch, sealed, closed, configuration);
        }

        /** Returns whether losing this entry can only lengthen a wait. */
        private boolean isDispensable() {
            return notice == 0 && leaseNanos <= Topology.DEFAULT_STORE_LEASE.toNanos();
        }

        private long[] values() {
            return new long[] {notice, lostEpoch, sealed, closed, marked};
        }
    }

    Entry entry(GroupId group) {
        Entry found = entries.get(group);
        return found != null ? found : new Entry(absentStamp, Topology.DEFAULT_STORE_LEASE.toNanos(), 0, 0, 0, 0, 0);
    }

    /**
     * Returns the record with these entries. If it would be too large, it loses those that were changed longest ago.
     *
     * @param stamp a random number
     */
    ElectionRecord with(Map<GroupId, Entry> changed, long stamp) {
        Map<GroupId, Entry> next = new LinkedHashMap<>(entries);
        next.keySet().removeAll(changed.keySet());
        next.putAll(changed);
        int count = next.size();
        int excess = new ElectionRecord(absentStamp, next).size() - RecordStore.MAX_BYTES;
        for (var each = next.entrySet().iterator(); excess > 0 && each.hasNext(); ) {
            Map.Entry<GroupId, Entry> oldest = each.next();
            if (oldest.getValue().isDispensable()) {
                excess -= sizeOf(oldest.getKey(), oldest.getValue());
                each.remove();
            }
        }
        return new ElectionRecord(next.size() < count ? stamp : absentStamp, next);
    }

    private static int sizeOf(GroupId group, Entry entry) {
        int bytes = FIXED_BYTES + group.value().length();
        for (long value : entry.values()) {
            bytes += value == 0 ? 0 : Long.BYTES;
        }
        return bytes;
    }

    private int size() {
        int bytes = 1 + Long.BYTES;
        for (Map.Entry<GroupId, Entry> one : entries.entrySet()) {
            bytes += sizeOf(one.getKey(), one.getValue());
        }
        return bytes;
    }

    byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(size()).put(FORMAT).putLong(absentStamp);
        entries.forEach((group, entry) -> {
            byte[] name = group.value().getBytes(StandardCharsets.US_ASCII);
            out.put((byte) name.length).put(name).putLong(entry.stamp);
            out.putInt(Math.toIntExact(TimeUnit.NANOSECONDS.toMillis(entry.leaseNanos + 999_999)));
            long[] values = entry.values();
            int present = 0;
            for (int i = 0; i < VALUES; i++) {
                present |= values[i] == 0 ? 0 : 1 << i;
            }
            out.put((byte) present);
            Arrays.stream(values).filter(value -> value != 0).forEach(out::putLong);
        });
        return out.array();
    }

    /**
     * Reads the record.
     *
     * @param content null if there is none
     * @throws IllegalArgumentException if it is damaged, or of a later release; the message names the remedy
     */
    static ElectionRecord of(byte @Nullable [] content) {
        if (content == null) {
            return new ElectionRecord(0, Map.of());
        }
        ByteBuffer in = ByteBuffer.wrap(content);
        try {
            if (in.get() != FORMAT) {
                throw new IllegalArgumentException("it has format " + content[0]);
            }
            long absentStamp = in.getLong();
            Map<GroupId, Entry> entries = new LinkedHashMap<>();
            while (in.hasRemaining()) {
                byte[] name = new byte[Byte.toUnsignedInt(in.get())];
                in.get(name);
                entries.put(GroupId.of(new String(name, StandardCharsets.US_ASCII)), entry(in));
            }
            return new ElectionRecord(absentStamp, entries);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            String reason = e instanceof BufferUnderflowException ? "it ends too early" : e.getMessage();
            throw new IllegalArgumentException(
                    "the record '" + NAME + "' of the configuration store cannot be read at byte " + in.position()
                            + ": "
                            + reason + ". If a later release wrote it, start that one. Otherwise stop all instances,"
                            + " and delete it",
                    e);
        }
    }

    private static Entry entry(ByteBuffer in) {
        long stamp = in.getLong();
        int leaseMillis = in.getInt();
        int present = Byte.toUnsignedInt(in.get());
        if (leaseMillis <= 0 || present >>> VALUES != 0) {
            throw new IllegalArgumentException(
                    "an entry has a lease of " + leaseMillis + " ms and the bits " + present);
        }
        long[] values = new long[VALUES];
        for (int i = 0; i < VALUES; i++) {
            values[i] = (present >>> i & 1) == 0 ? 0 : in.getLong();
        }
        return new Entry(
                stamp,
                TimeUnit.MILLISECONDS.toNanos(leaseMillis),
                values[0],
                values[1],
                values[2],
                values[3],
                values[4]);
    }
}

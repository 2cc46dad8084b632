package dev.handover.replication.internal.disposable;

import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.register.internal.RegisterRecords;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The record {@code restart-waits}, which has the least age of each notice that is being awaited (D12). Earlier
 * releases refuse additions to a group's register, and never read this record. Its loss only lengthens a wait. Pure.
 *
 * <pre>
 * u8   format 1
 * then, for each notice:
 * i64  second half of the configuration's nonce, i64 number of the notice, i64 age in nanoseconds
 * </pre>
 */
final class WaitRecord {
    static final String REGISTER = RegisterRecords.PREFIX + "restart-waits";

    private static final byte FORMAT = 1;
    private static final int ENTRY_BYTES = 3 * Long.BYTES;
    /** Beyond this, the oldest entries are dropped. An entry stays if its notice ends after all waiters were killed. */
    private static final int MAX_ENTRIES = 4096;

    private WaitRecord() {}

    /** Returns the change that raises these ages and removes those of ended notices. Its result has all ages. */
    static RegisterChange<Map<UUID, Long>> update(Map<UUID, Long> ages, Set<UUID> ended) {
        return present -> {
            Map<UUID, Long> before = decode(present.content());
            Map<UUID, Long> next = new LinkedHashMap<>(before);
            next.keySet().removeAll(ended);
            ages.forEach((id, age) -> next.merge(id, age, Math::max)); // D12: parallel waits do not add up
            return next.equals(before) ? Decision.keep(next) : Decision.store(encode(next), next);
        };
    }

    private static byte[] encode(Map<UUID, Long> ages) {
        int count = Math.min(ages.size(), MAX_ENTRIES);
        ByteBuffer out = ByteBuffer.allocate(1 + count * ENTRY_BYTES).put(FORMAT);
        ages.entrySet().stream().skip(ages.size() - count).forEach(entry -> out.putLong(
                        entry.getKey().getMostSignificantBits())
                .putLong(entry.getKey().getLeastSignificantBits())
                .putLong(entry.getValue()));
        return out.array();
    }

    /** Content of another format proves no age. */
    private static Map<UUID, Long> decode(byte @Nullable [] content) {
        Map<UUID, Long> ages = new LinkedHashMap<>();
        if (content != null && content.length % ENTRY_BYTES == 1 && content[0] == FORMAT) {
            for (ByteBuffer in = ByteBuffer.wrap(content).position(1); in.hasRemaining(); ) {
                ages.put(new UUID(in.getLong(), in.getLong()), in.getLong());
            }
        }
        return ages;
    }
}

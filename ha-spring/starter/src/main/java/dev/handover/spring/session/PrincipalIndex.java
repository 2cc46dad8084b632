package dev.handover.spring.session;

import dev.handover.replication.Consistency;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SessionKeys;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the sessions of each principal. It changes in the same transaction as the session.
 *
 * <p>A principal has up to 256 buckets, chosen by the first byte of the session's key, so that the thousands of
 * sessions of a technical user neither conflict nor outgrow an entry. A bucket has the lifetime of each of its
 * sessions, and lives as long as the longest after each write. It may therefore name sessions that have expired, which
 * the next session in it removes.
 */
final class PrincipalIndex {
    private static final List<String> BUCKETS = buckets();
    private static final int MAX_PRUNED = 16;

    private final SharedMap<String, SortedMap<String, Long>> index;
    private final SharedMap<String, StoredSession> sessions;

    PrincipalIndex(SharedState shared, String name, SharedMap<String, StoredSession> sessions) {
        index = shared.map(name, new Format());
        this.sessions = sessions;
    }

    private static List<String> buckets() {
        List<String> all = new ArrayList<>();
        for (int first = 0; first < 256; first++) {
            all.add(HexFormat.of().toHexDigits((byte) first));
        }
        return List.copyOf(all);
    }

    /**
     * Returns the keys of all sessions that the principal has at one moment, and possibly of some that have expired.
     */
    SortedSet<String> keysOf(String principal) {
        String prefix = SessionKeys.of(principal);
        Map<String, SortedMap<String, Long>> now = index.view();
        SortedSet<String> keys = new TreeSet<>();
        for (String bucket : BUCKETS) {
            keys.addAll(now.getOrDefault(prefix + bucket, Collections.emptySortedMap())
                    .keySet());
        }
        return keys;
    }

    /** Adds to the transaction what follows for the index if one session replaces the other. Null is no session. */
    void replace(SharedTransaction transaction, @Nullable StoredSession before, @Nullable StoredSession after) {
        String from = bucketOf(before);
        String to = bucketOf(after);
        if (before != null && from != null && !from.equals(to)) {
            SortedMap<String, Long> members = read(transaction, from);
            members.remove(SessionKeys.of(before.id()));
            write(transaction, from, members);
        }
        if (after != null && to != null) {
            SortedMap<String, Long> members = read(transaction, to);
            String key = SessionKeys.of(after.id());
            if (before != null && !before.id().equals(after.id())) {
                members.remove(SessionKeys.of(before.id()));
            }
            if (!members.isEmpty() && !members.containsKey(key)) {
                prune(transaction, members);
            }
            members.put(key, after.lifetimeMillis());
            write(transaction, to, members);
        }
    }

    private static @Nullable String bucketOf(@Nullable StoredSession session) {
        String principal = session == null ? null : session.principal();
        return session == null || principal == null
                ? null
                : SessionKeys.of(principal) + SessionKeys.of(session.id()).substring(0, 2);
    }

    private SortedMap<String, Long> read(SharedTransaction transaction, String bucket) {
        SortedMap<String, Long> members = transaction.get(index, bucket);
        return members == null ? new TreeMap<>() : members;
    }

    private void write(SharedTransaction transaction, String bucket, SortedMap<String, Long> members) {
        if (members.isEmpty()) {
            transaction.remove(index, bucket);
        } else {
            transaction.put(index, bucket, members, Duration.ofMillis(Collections.max(members.values())));
        }
    }

    private void prune(SharedTransaction transaction, SortedMap<String, Long> members) {
        Map<String, StoredSession> living = sessions.view(Consistency.LOCAL);
        List<String> ended = members.keySet().stream()
                .filter(key -> !living.containsKey(key))
                .limit(MAX_PRUNED)
                .toList();
        for (String key : ended) {
            transaction.ifAbsent(sessions, key);
            members.remove(key);
        }
    }

    /** For each session, the bytes of its key, and its lifetime in milliseconds. */
    private static final class Format implements Codec<SortedMap<String, Long>> {
        @Override
        public byte[] encode(SortedMap<String, Long> members) {
            ByteBuffer out = ByteBuffer.allocate(members.size() * (SessionKeys.BYTES + Long.BYTES));
            members.forEach(
                    (key, lifetime) -> out.put(HexFormat.of().parseHex(key)).putLong(lifetime));
            return out.array();
        }

        @Override
        public SortedMap<String, Long> decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            SortedMap<String, Long> members = new TreeMap<>();
            byte[] key = new byte[SessionKeys.BYTES];
            while (in.hasRemaining()) {
                in.get(key);
                members.put(HexFormat.of().formatHex(key), in.getLong());
            }
            return members;
        }
    }
}

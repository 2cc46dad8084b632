package dev.handover.replication.recovery.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A committed entry of a group, as its leader has recorded it in the configuration store. Every replica of the in-sync
 * set holds it, unless commits do not wait for the slowest one. It is stored in the record {@code committed:GROUP},
 * about once a second while the group is written to:
 *
 * <pre>
 * format=1
 * lineage=0f0c6f0e-…      history of the group
 * configuration=7         epoch of the leader's configuration
 * index=1234              the entry
 * epoch=6
 * at=2026-12-01T10:15:02Z when the leader noted it
 * held=a/91aa…:1234,…     only if commits do not wait for the slowest replica: how much each one holds
 * address=orders-1:7101   where the leader listens
 * </pre>
 *
 * Other lines are ignored. Later releases may add some.
 *
 * @param lineage history of the group
 * @param configurationEpoch epoch of the leader's configuration when it noted this
 * @param index index of the entry
 * @param epoch epoch of the entry
 * @param at when the leader noted it, by its clock
 * @param address host and port at which the leader listens for other nodes; empty if that is not known
 * @param held the committed index that each in-sync replica had acknowledged; empty if commits wait for all
 */
public record CommittedPosition(
        UUID lineage,
        long configurationEpoch,
        long index,
        long epoch,
        Instant at,
        String address,
        Map<ReplicaId, Long> held) {
    private static final String FORMAT = "format=1";

    /** Copies the map. */
    public CommittedPosition {
        held = Collections.unmodifiableMap(new TreeMap<>(held));
    }

    /** Returns the name of a group's record. */
    public static String recordName(GroupId group) {
        return "committed:" + group;
    }

    /**
     * Reads what was noted last.
     *
     * @return empty if nothing was noted, or the store keeps no records; fails with an {@link java.io.IOException} if
     *     the store cannot be reached, and with a {@link StoreRefusedException} if the record is not understood
     */
    public static CompletableFuture<Optional<CommittedPosition>> read(ConfigurationStore store, GroupId group) {
        RecordStore records;
        try {
            records = store.records();
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return records.read(recordName(group)).thenCompose(found -> {
            try {
                return CompletableFuture.completedFuture(
                        found.isEmpty() ? Optional.empty() : Optional.of(decode(group, found.get())));
            } catch (StoreRefusedException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
    }

    /** Returns the bytes of the record. */
    public byte[] encode() {
        List<String> lines = List.of(
                FORMAT,
                "lineage=" + lineage,
                "configuration=" + configurationEpoch,
                "index=" + index,
                "epoch=" + epoch,
                "at=" + at + (held.isEmpty() ? "" : "\nheld=" + heldText()),
                address.isEmpty() ? "" : "address=" + address + "\n");
        return String.join("\n", lines).getBytes(StandardCharsets.US_ASCII);
    }

    private String heldText() {
        return held.entrySet().stream()
                .map(one -> one.getKey().node() + "/" + one.getKey().logId() + ":" + one.getValue())
                .collect(Collectors.joining(","));
    }

    private static Map<ReplicaId, Long> held(String text) {
        Map<ReplicaId, Long> held = new TreeMap<>();
        for (String one : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] parts = one.split("[/:]", -1);
            if (parts.length != 3) {
                throw new IllegalArgumentException("'" + one + "' is not node/logId:index");
            }
            held.put(new ReplicaId(NodeId.of(parts[0]), UUID.fromString(parts[1])), Long.parseLong(parts[2]));
        }
        return held;
    }

    /**
     * Reads the bytes of a record.
     *
     * @throws StoreRefusedException if they are not understood; the message names the record and the remedy
     */
    public static CommittedPosition decode(GroupId group, VersionedRecord record) throws StoreRefusedException {
        String text = new String(record.content(), StandardCharsets.US_ASCII);
        Map<String, String> values = new HashMap<>();
        text.lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) {
                values.put(line.substring(0, equals), line.substring(equals + 1));
            }
        });
        try {
            if (!text.startsWith(FORMAT + "\n")) {
                throw new IllegalArgumentException("it does not begin with " + FORMAT);
            }
            return new CommittedPosition(
                    UUID.fromString(value(values, "lineage")),
                    Long.parseLong(value(values, "configuration")),
                    Long.parseLong(value(values, "index")),
                    Long.parseLong(value(values, "epoch")),
                    Instant.parse(value(values, "at")),
                    values.getOrDefault("address", ""),
                    held(values.getOrDefault("held", "")));
        } catch (RuntimeException e) {
            throw new StoreRefusedException(
                    "the record '" + recordName(group)
                            + "' of the configuration store cannot be read: " + e.getMessage()
                            + ". It shows whether a data directory is complete. If a later release wrote it, start that one;"
                            + " if it is corrupted, delete it, and the next leader writes a new one",
                    e);
        }
    }

    private static String value(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("it has no line '" + name + "='");
        }
        return value;
    }
}

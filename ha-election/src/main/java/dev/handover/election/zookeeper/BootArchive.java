package dev.handover.election.zookeeper;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.election.zookeeper.internal.Content;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The boot records of replicas that are not in sync and do not run, in one znode instead of one each. There can be
 * many, because a container without a persistent disk is a new replica at each start. A replica that comes back finds
 * its record here, and is refused as before if its volume was rolled back.
 *
 * <pre>
 * format=1
 * pod-3/91aa...=2,1,07d2...
 * </pre>
 *
 * The key is the replica. The value has its counter, the previous counter, and the recorder. The newest records are
 * last. If there are more than {@link #MAX}, the oldest are dropped. This is safe, because a replica outside the
 * in-sync set counts for nothing until a leader has made its log equal to its own.
 */
final class BootArchive {
    static final int MAX = 500;
    private static final int FORMAT = 1;

    private final Map<String, BootRecord> records;

    private BootArchive(Map<String, BootRecord> records) {
        this.records = records;
    }

    static BootArchive decode(byte @Nullable [] data) throws MalformedContentException {
        Map<String, BootRecord> records = new LinkedHashMap<>();
        if (data != null && data.length > 0) { // empty if created as the parent of a record
            for (Map.Entry<String, String> entry :
                    Content.decode(data, FORMAT).takeAll("").entrySet()) {
                String[] values = entry.getValue().split(",", -1);
                if (values.length != 3) {
                    throw new MalformedContentException(
                            "'" + entry.getValue() + "' is not counter,previous,recorder of " + entry.getKey());
                }
                records.put(entry.getKey(), new BootRecord(number(values[0]), number(values[1]), recorder(values[2])));
            }
        }
        return new BootArchive(records);
    }

    byte[] encode() {
        Content content = Content.ofFormat(FORMAT);
        records.forEach((replica, stored) ->
                content.with(replica, stored.bootCounter() + "," + stored.previous() + "," + stored.recorder()));
        return content.encode();
    }

    static String key(ReplicaId replica) {
        return replica.node() + "/" + replica.logId();
    }

    @Nullable
    BootRecord find(ReplicaId replica) {
        return records.get(key(replica));
    }

    /** Returns the records by the keys of their replicas, the newest last. */
    Map<String, BootRecord> records() {
        return records;
    }

    /** Returns the nodes of the replicas. */
    Set<NodeId> nodes() {
        return records.keySet().stream()
                .map(replica -> NodeId.of(replica.substring(0, Math.max(0, replica.indexOf('/')))))
                .collect(Collectors.toSet());
    }

    void add(String replica, BootRecord stored) {
        records.remove(replica); // moves it to the end
        records.put(replica, stored);
        if (records.size() > MAX) {
            records.remove(records.keySet().iterator().next());
        }
    }

    private static long number(String value) throws MalformedContentException {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new MalformedContentException("'" + value + "' is not a number");
        }
    }

    private static UUID recorder(String value) throws MalformedContentException {
        return Content.uuid("recorder", value);
    }
}

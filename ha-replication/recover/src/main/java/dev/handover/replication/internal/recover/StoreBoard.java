package dev.handover.replication.internal.recover;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A board in the records {@code recover:order} and {@code recover:reply:NODE} of a database or ZooKeeper. */
final class StoreBoard implements Board {
    private static final String PREFIX = "recover:";
    private static final String ORDER = PREFIX + "order";
    private static final String REPLY = PREFIX + "reply:";

    private final ConfigurationStore store;
    private boolean hasOrdered;

    StoreBoard(ConfigurationStore store) {
        this.store = store;
    }

    @Override
    public void post(Order order) throws IOException {
        hasOrdered = true;
        Waits.put(store, ORDER, OrderCodec.encode(order));
    }

    @Override
    public void post(Reply reply) throws IOException {
        Waits.put(store, REPLY + reply.nodes().get(0), OrderCodec.encode(reply));
    }

    @Override
    public @Nullable Order order() throws IOException {
        Optional<VersionedRecord> found = Waits.answer(store, store.records().read(ORDER));
        return found.isEmpty() ? null : OrderCodec.order(found.get().content());
    }

    @Override
    public List<Reply> replies() throws IOException {
        List<Reply> replies = new ArrayList<>();
        for (VersionedRecord record : records(REPLY).values()) {
            replies.add(OrderCodec.reply(record.content()));
        }
        return replies;
    }

    private Map<String, VersionedRecord> records(String prefix) throws IOException {
        Map<String, VersionedRecord> found = new TreeMap<>();
        for (String name : Waits.answer(store, store.records().names())) {
            if (name.startsWith(prefix)) {
                Waits.answer(store, store.records().read(name)).ifPresent(record -> found.put(name, record));
            }
        }
        return found;
    }

    @Override
    public Duration pause() {
        return Duration.ofMillis(100);
    }

    @Override
    public String trouble() {
        return "";
    }

    /** Removes the board, if this process has decided. */
    @Override
    public void close() throws IOException {
        if (hasOrdered) {
            for (Map.Entry<String, VersionedRecord> one : records(PREFIX).entrySet()) {
                Waits.answer(
                        store,
                        store.records().delete(one.getKey(), one.getValue().version()));
            }
        }
    }
}

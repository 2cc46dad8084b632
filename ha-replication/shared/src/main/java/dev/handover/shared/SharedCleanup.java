package dev.handover.shared;

import dev.handover.CommandRejectedException;
import dev.handover.replication.internal.RestoreCleanup;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.shared.internal.locks.JobLocks;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Removes HTTP sessions, cache entries and held locks from a restored shared state. Each may have ended in the changes
 * that are lost. It keeps no values in memory, and has no commands for other state machines.
 */
final class SharedCleanup implements RestoreCleanup {
    private static final byte[] HEADER =
            ByteBuffer.allocate(Integer.BYTES).putInt(RequestCodec.HEADER).array();

    private final Set<UUID> processes = new TreeSet<>();
    private final Set<String> caches = new TreeSet<>();

    /** These are removed one by one, because only a group with caches is known to have the level for a batch. */
    private final Map<String, Set<String>> keysByMap = new TreeMap<>();

    @Override
    public void snapshot(InputStream state) throws IOException {
        if (Arrays.equals(state.readNBytes(HEADER.length), HEADER)) {
            ContentCodec.skim(new DataInputStream(state), this::stored)
                    .processes()
                    .forEach((id, process) -> processes.add(UUID.fromString(id)));
        }
    }

    @Override
    public void command(byte[] command) throws IOException {
        read(command, this::note);
    }

    /** Passes on the request in a logged command, if it has one. */
    static void read(byte[] command, Consumer<Request> requests) throws IOException {
        if (!Arrays.equals(command, 0, Math.min(command.length, HEADER.length), HEADER, 0, HEADER.length)) {
            return;
        }
        try {
            requests.accept(Request.of(command));
        } catch (CommandRejectedException e) {
            return; // replicas reject it, too, so it has stored nothing
        } catch (IllegalStateException e) {
            throw new IOException("a later release has written this shared state; restore it with that one", e);
        }
    }

    private void note(Request request) {
        if (request instanceof Request.Cached cached) {
            note(cached.change());
        } else if (request instanceof Request.Lock lock) {
            processes.add(lock.process());
        } else if (request instanceof Request.Set set && set.value() != null) {
            stored(set.map(), set.key());
        } else if (request instanceof Request.Atomic atomic) {
            for (Batch.Change change : atomic.batch().changes()) {
                if (change instanceof Batch.Put put) {
                    stored(put.map(), put.key());
                }
            }
        }
    }

    private void stored(String map, String key) {
        if (Caches.isCache(map)) {
            caches.add(map);
        } else if (map.equals(SessionKeys.SESSIONS)
                || map.equals(SessionKeys.PRINCIPALS)
                || JobLocks.isHeldBy(map, key)) {
            keysByMap.computeIfAbsent(map, any -> new TreeSet<>()).add(key);
        }
    }

    @Override
    public Stream<byte[]> commands(long firstIndex) {
        List<Request> requests = new ArrayList<>();
        for (UUID process : processes) {
            long seen = firstIndex + requests.size();
            requests.add(new Request.Alive(process)); // gives it a last command whose index is known
            requests.add(new Request.Gone(process, seen));
        }
        caches.forEach(
                cache -> requests.add(new Request.Atomic(new Batch(List.of(), List.of(new Batch.Clear(cache))))));
        keysByMap.forEach((map, keys) ->
                keys.forEach(key -> requests.add(new Request.Set(map, key, Request.Condition.NONE, 0, 0, null))));
        return requests.stream().map(Request::toBytes);
    }
}

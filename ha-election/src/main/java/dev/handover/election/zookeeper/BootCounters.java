package dev.handover.election.zookeeper;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the boot counters of a group: those in znodes of their own, and those in the {@link BootArchive}. */
final class BootCounters {
    private final ZooKeeperSession session;
    private final Paths paths;
    private final GroupId group;

    BootCounters(ZooKeeperSession session, Paths paths, GroupId group) {
        this.session = session;
        this.paths = paths;
        this.group = group;
    }

    /** Reads the znodes first. A record that is moved between the requests is then found in the archive. */
    CompletableFuture<Map<ReplicaId, Long>> read() {
        String parent = paths.replicas(group);
        return session.submit(new ListChildren(session, parent))
                .thenCompose(nodes -> all(nodes, this::replicasOf))
                .thenCompose(
                        replicas -> all(replicas.stream().flatMap(List::stream).toList(), this::counterOf))
                .thenCompose(present -> session.submit(new ReadContent<>(session, parent, BootCounters::archive))
                        .thenApply(archived -> {
                            Map<ReplicaId, Long> counters = new LinkedHashMap<>();
                            archived.ifPresent(former -> former.records()
                                    .forEach((key, stored) -> counters.put(replica(key), stored.bootCounter())));
                            present.forEach(counters::putAll);
                            return counters;
                        }));
    }

    private CompletableFuture<List<ReplicaId>> replicasOf(String node) {
        return session.submit(new ListChildren(session, paths.replicas(group) + "/" + node))
                .thenApply(logs ->
                        logs.stream().map(log -> replica(node + "/" + log)).toList());
    }

    private CompletableFuture<Map<ReplicaId, Long>> counterOf(ReplicaId replica) {
        return session.submit(new ReadContent<>(session, paths.replica(group, replica), BootCounters::counter))
                .thenApply(counter -> counter.filter(value -> value > 0)
                        .map(value -> Map.of(replica, value))
                        .orElse(Map.of()));
    }

    private static ReplicaId replica(String key) {
        int slash = key.indexOf('/');
        return new ReplicaId(NodeId.of(key.substring(0, slash)), UUID.fromString(key.substring(slash + 1)));
    }

    /** Returns 0 for a znode that was only created as a parent. */
    private static Long counter(String path, byte @Nullable [] data, int version) throws MalformedContentException {
        if (data == null || data.length == 0) {
            return 0L;
        }
        try {
            return BootRecord.decode(data).bootCounter();
        } catch (MalformedContentException e) {
            throw e.at(path, data);
        }
    }

    private static BootArchive archive(String path, byte @Nullable [] data, int version)
            throws MalformedContentException {
        try {
            return BootArchive.decode(data);
        } catch (MalformedContentException e) {
            throw e.at(path, data == null ? new byte[0] : data);
        }
    }

    /** Makes a request for each item, and completes with all answers. */
    private static <T, R> CompletableFuture<List<R>> all(List<T> items, Function<T, CompletableFuture<R>> request) {
        List<CompletableFuture<R>> requests = items.stream().map(request).toList();
        return CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    List<R> answers = new ArrayList<>();
                    requests.forEach(one -> answers.add(one.join()));
                    return answers;
                });
    }
}

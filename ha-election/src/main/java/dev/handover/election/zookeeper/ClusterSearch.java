package dev.handover.election.zookeeper;

import dev.handover.coordination.StoreRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** Finds the clusters in the first two levels of a ZooKeeper, for operators. It leaves out what it may not read. */
final class ClusterSearch {

    /** Other programs may keep any number of znodes there. */
    private static final int MAX_CHILDREN = 50;

    private final ZooKeeperSession session;
    private final String chroot;
    private final SortedMap<String, String> found = new ConcurrentSkipListMap<>();

    ClusterSearch(ZooKeeperSession session, String chroot) {
        this.session = session;
        this.chroot = chroot;
    }

    /** Returns the path of each cluster, with the name in {@code HaNode.Builder.cluster} of its nodes. */
    CompletableFuture<SortedMap<String, String>> find() {
        return children(chroot.isEmpty() ? "/" : chroot)
                .thenCompose(names -> visit(
                        "",
                        names.stream().filter(name -> !name.equals("zookeeper")).toList()))
                .thenApply(done -> found);
    }

    private CompletableFuture<?> visit(String parent, List<String> names) {
        return CompletableFuture.allOf(names.stream()
                .sorted()
                .limit(MAX_CHILDREN)
                .map(name -> visit(parent + name))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> visit(String cluster) {
        Paths paths = new Paths(chroot + "/" + cluster);
        return children(paths.root()).thenCompose(names -> {
            if ((names.contains("groups") || names.contains("records")) && names.contains("nodes")) {
                return nameOfNodes(paths).thenAccept(name -> found.put(cluster, name));
            }
            return cluster.contains("/")
                    ? CompletableFuture.completedFuture(null)
                    : visit(cluster + "/", names).thenAccept(done -> {});
        });
    }

    private CompletableFuture<String> nameOfNodes(Paths paths) {
        Decoder<String> owner =
                (path, data, version) -> data == null || data.length == 0 ? "default" : ClaimGroup.decode(data);
        return children(paths.groups())
                .thenCompose(groups -> groups.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.<String>empty())
                        : unlessRefused(
                                session.submit(new ReadContent<>(session, paths.groups() + "/" + groups.get(0), owner)),
                                Optional.empty()))
                .thenApply(name -> name.orElse("default"));
    }

    private CompletableFuture<List<String>> children(String path) {
        return unlessRefused(session.submit(new ListChildren(session, path)), List.of());
    }

    private static <T> CompletableFuture<T> unlessRefused(CompletableFuture<T> answer, T otherwise) {
        return answer.exceptionallyCompose(failure -> failure instanceof StoreRefusedException
                ? CompletableFuture.completedFuture(otherwise)
                : CompletableFuture.failedFuture(failure));
    }
}

package dev.handover.examples.kv.system;

import dev.handover.examples.kv.KvCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Three nodes that one test after the other uses, because starting a cluster takes several seconds of processor time. */
final class SharedCluster {
    private static KvCluster idle;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(SharedCluster::end, "end-shared-cluster"));
    }

    private SharedCluster() {}

    /** The cluster that the last test has given back, or a new one. */
    static synchronized KvCluster take(Function<Path, KvCluster.Builder> describe) throws IOException {
        KvCluster taken = idle;
        idle = null;
        return taken != null
                ? taken
                : describe.apply(Files.createTempDirectory("kv-shared-")).start();
    }

    /** All nodes run, and are in sync. After a failure, a test closes its cluster instead, whose logs stay. */
    static synchronized void giveBack(KvCluster whole) {
        idle = whole;
    }

    private static synchronized void end() {
        if (idle == null) {
            return;
        }
        idle.close();
        try (Stream<Path> files = Files.walk(idle.directory())) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

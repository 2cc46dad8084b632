package dev.handover.replication.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.WholeFile;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.internal.OldPeersFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;

/**
 * The voters and the nodes of the other site that may still be of preview 12. No store shows that before they are
 * connected, so a file in the data directory has a line for each. A directory with data but without the file is one of
 * preview 12, and begins with all of them. An empty directory begins with none, so a new cluster never admits a process
 * without the secret. The only voter lists itself, for the nodes that do not vote. Any thread.
 */
final class OldNodeList {
    private static final Logger LOG = Loggers.of(OldNodeList.class);

    private final Path directory;
    private final Path file;
    private final Set<NodeId> nodes = new ConcurrentSkipListSet<>();

    OldNodeList(Path directory) {
        this.directory = directory;
        file = OldPeersFile.in(directory);
    }

    /** Reads or creates the file. Call it before anything else is written to the directory. */
    void open(Set<NodeId> listed) throws IOException {
        OldPeersFile.createIfNew(directory);
        if (Files.exists(file)) {
            List<String> lines = Files.readAllLines(file, UTF_8);
            listed.stream().filter(node -> lines.contains(node.value())).forEach(nodes::add);
        } else {
            nodes.addAll(listed);
            write();
        }
    }

    /** Deletes the file, because any node may go back to preview 12. */
    void forget() throws IOException {
        Files.deleteIfExists(file);
    }

    Set<NodeId> nodes() {
        return nodes;
    }

    /** Removes a node for good. Does not block. */
    void remove(NodeId node) {
        if (nodes.remove(node)) {
            Environment.of(directory)
                    .newThread("handover-old-nodes", this::save)
                    .start();
        }
    }

    private void save() {
        try {
            write();
        } catch (IOException e) {
            LOG.warn("cannot write {}, so the next start admits preview 12 again: {}", file, IoErrors.reason(e));
        }
    }

    private synchronized void write() throws IOException {
        WholeFile.replace(
                file,
                String.join("\n", nodes.stream().map(NodeId::value).toList()).getBytes(UTF_8));
    }
}

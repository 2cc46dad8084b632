package dev.handover.jmh.cluster;

import dev.handover.jmh.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The locations of the processes of one cluster.
 *
 * @param ports {@link #PORTS} of each replica; clients use the first one
 * @param zooKeeper connect string, for systems that need ZooKeeper
 */
record Layout(Path directory, List<List<Integer>> ports, String zooKeeper) {
    static final int PORTS = 8;
    static final String HOST = Ports.HOST;

    /** Chooses ports that are free now. */
    static Layout choose(Path directory, int replicas, String zooKeeper) {
        return new Layout(
                directory,
                Stream.generate(() -> Ports.choose(PORTS)).limit(replicas).toList(),
                zooKeeper);
    }

    int replicas() {
        return ports.size();
    }

    int port(int replica, int number) {
        return ports.get(replica).get(number);
    }

    /** Returns the data directory of a replica. */
    Path data(int replica) {
        return directory.resolve("replica-" + replica);
    }

    /** Returns a directory for files that belong in memory. It is removed with the cluster. */
    Path sharedMemory() {
        return Path.of(
                "/dev/shm",
                "handover-benchmark-" + Integer.toHexString(directory.toString().hashCode()) + "-" + port(0, 0));
    }

    void save(Path file) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("directory", directory.toString());
        properties.setProperty("zooKeeper", zooKeeper);
        properties.setProperty("replicas", String.valueOf(ports.size()));
        for (int i = 0; i < ports.size(); i++) {
            for (int j = 0; j < PORTS; j++) {
                properties.setProperty("port." + i + "." + j, String.valueOf(port(i, j)));
            }
        }
        try (var out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
    }

    static Layout load(Path file) throws IOException {
        Properties properties = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            properties.load(in);
        }
        List<List<Integer>> ports = new ArrayList<>();
        int replicas = Integer.parseInt(properties.getProperty("replicas"));
        for (int i = 0; i < replicas; i++) {
            List<Integer> own = new ArrayList<>();
            for (int j = 0; j < PORTS; j++) {
                own.add(Integer.parseInt(properties.getProperty("port." + i + "." + j)));
            }
            ports.add(own);
        }
        return new Layout(Path.of(properties.getProperty("directory")), ports, properties.getProperty("zooKeeper"));
    }
}

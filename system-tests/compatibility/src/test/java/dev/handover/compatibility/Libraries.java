package dev.handover.compatibility;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.continuity.Continuity;
import dev.handover.election.LeaderElection;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.ops.OpsServer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.storage.OfflineLog;
import dev.handover.shared.SharedState;
import dev.handover.spring.HandoverAutoConfiguration;
import dev.handover.spring.HandoverCluster;
import dev.handover.spring.internal.zookeeper.AvailableZooKeeper;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/** The jars of the libraries that this JVM runs with. */
final class Libraries {
    /** A class of each module of a library. */
    private static final Map<String, List<Class<?>>> CLASSES = new LinkedHashMap<>();

    static {
        CLASSES.put("ha-core", List.of(NodeId.class));
        CLASSES.put("ha-election", List.of(LeaderElection.class));
        CLASSES.put(
                "ha-replication",
                List.of(
                        HaNode.class,
                        OfflineLog.class,
                        DatabaseStore.class,
                        SharedState.class,
                        Continuity.class,
                        ArchiveSettings.class,
                        BlueGreen.class,
                        OpsModel.class));
        CLASSES.put("ha-netty", List.of(NettyTransport.class, OpsServer.class));
        CLASSES.put(
                "ha-spring", List.of(HandoverAutoConfiguration.class, HandoverCluster.class, AvailableZooKeeper.class));
    }

    private Libraries() {}

    /** Returns one jar for each library, by its name. */
    static Map<String, Path> jars(Path temporary) throws IOException {
        Map<String, Path> jars = new LinkedHashMap<>();
        for (String name : CLASSES.keySet()) {
            jars.put(name, jar(name, temporary));
        }
        return jars;
    }

    /**
     * @param temporary takes a jar if the library has several, or is a directory of classes, as before Maven's phase
     *     {@code package}
     */
    private static Path jar(String name, Path temporary) throws IOException {
        Set<Path> locations = new LinkedHashSet<>();
        for (Class<?> type : CLASSES.get(name)) {
            locations.add(location(type));
        }
        Path first = locations.iterator().next();
        if (locations.size() == 1 && !Files.isDirectory(first)) {
            return first;
        }
        Path jar = temporary.resolve(name + ".jar");
        Set<String> added = new HashSet<>();
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(jar));
                JarOutputStream entries = new JarOutputStream(out)) {
            entries.setLevel(0);
            for (Path location : locations) {
                if (Files.isDirectory(location)) {
                    add(location, entries, added);
                } else {
                    try (FileSystem content = FileSystems.newFileSystem(location)) {
                        add(content.getPath("/"), entries, added);
                    }
                }
            }
        }
        return jar;
    }

    private static void add(Path root, JarOutputStream entries, Set<String> added) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = root.relativize(file).toString().replace('\\', '/');
                if (added.add(name)) {
                    entries.putNextEntry(new ZipEntry(name));
                    Files.copy(file, entries);
                }
            }
        }
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}

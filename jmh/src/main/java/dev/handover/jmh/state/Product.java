package dev.handover.jmh.state;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** A system that can be measured. */
enum Product {
    HANDOVER(
            "handover", "Handover", "three voters, and the defaults. A write is synced on two disks before its answer"),
    LEASES("leases", "Handover with leases", "the same with `readLeases` of 500 ms and `followerReadLeases`"),
    CP(
            "cp",
            "Hazelcast CP",
            "three CP members, in memory only, without periodic rebalancing of leaders. Each key is an"
                    + " `IAtomicReference`, and the lock is a `FencedLock`"),
    IMAP(
            "imap",
            "Hazelcast IMap",
            "one synchronous backup, in memory only, and not consistent when the network splits. The"
                    + " counter is an entry"
                    + " processor, and the oldest member counts as the leader"),
    REDIS(
            "redis",
            "Redis",
            "one server with `appendfsync always` and no replica. Jedis has a connection for each thread. `compute`"
                    + " uses `WATCH`, and the lock tries `SET NX PX` every millisecond");

    /** The last version whose free edition has the CP subsystem. The POM copies both versions. */
    private static final String CP_VERSION = "5.4.0";

    private static final String IMAP_VERSION = "5.7.0";

    /** What Hazelcast asks for in its log, to be as fast as it can. */
    private static final List<String> HAZELCAST_JVM = List.of(
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private final String option;
    private final String title;
    private final String description;

    Product(String option, String title, String description) {
        this.option = option;
        this.title = title;
        this.description = description;
    }

    static Product named(String name) {
        return Arrays.stream(values())
                .filter(product -> product.option.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("system '" + name + "' is unknown; take one of "
                        + Arrays.stream(values()).map(product -> product.option).toList()));
    }

    String title() {
        return title;
    }

    String description() {
        return description;
    }

    boolean isHandover() {
        return this == HANDOVER || this == LEASES;
    }

    /** Returns whether this is a peer whose calls are linearizable, as those of Handover are. */
    boolean isConsistentPeer() {
        return this == CP || this == REDIS;
    }

    boolean hasLocalCopy() {
        return isHandover() || this == IMAP;
    }

    /** Returns what {@code BuilderSettings} applies to the nodes of Handover. */
    List<String> settings() {
        return this == LEASES ? List.of("readLeases=PT0.5S", "followerReadLeases=true") : List.of();
    }

    /** Returns the version of Hazelcast; empty for the other products. */
    String hazelcastVersion() {
        return this == CP ? CP_VERSION : this == IMAP ? IMAP_VERSION : "";
    }

    List<String> jvmOptions() {
        return hazelcastVersion().isEmpty() ? List.of() : HAZELCAST_JVM;
    }

    /** Returns the jars that an instance needs in addition. Two versions of Hazelcast cannot share a class path. */
    List<Path> jars() throws IOException {
        if (hazelcastVersion().isEmpty()) {
            return List.of();
        }
        Path jar = ownLocation().resolveSibling("hazelcast").resolve("hazelcast-" + hazelcastVersion() + ".jar");
        if (!Files.isRegularFile(jar)) {
            throw new IOException(jar + " is missing; run 'mvn -pl jmh -am -DskipTests package', or leave " + option
                    + " out of --systems");
        }
        return List.of(jar);
    }

    private static Path ownLocation() throws IOException {
        try {
            return Path.of(Product.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IOException("the location of the benchmarks' jar is not a valid path", e);
        }
    }

    /** Starts the product in this process. */
    Store open(Place place, List<String> settings) throws InterruptedException {
        return switch (this) {
            case HANDOVER, LEASES -> new HandoverStore(place, settings);
            case CP -> new CpStore(place);
            case IMAP -> new ImapStore(place);
            case REDIS -> new RedisStore(place);
        };
    }
}

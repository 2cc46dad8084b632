package dev.handover.jmh.state;

import dev.handover.jmh.process.Directories;
import dev.handover.jmh.servers.RedisServer;
import dev.handover.jmh.servers.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A system that can be measured. */
enum Product {
    DISPOSABLE(
            "disposable",
            "Handover",
            "disposable instances on %s, and the defaults. A write is in the database and in the memory"
                    + " of three before its answer"),
    MEMORY(
            "memory",
            "Handover without write-through",
            "disposable instances with `writeThrough(false)`. A write is in the database about a second after its answer"),
    EARLIER("earlier", "Handover, earlier", "disposable instances of the release that `-Dearlier` names"),
    STANDBYS("standbys", "Handover with standbys", "disposable instances, and nine more that make no calls"),
    DISKS("disks", "Handover with disks", "three voters. A write is synced on two disks before its answer"),
    LEASES("leases", "Handover with disks and leases", "the same with `readLeases` of 500 ms and `followerReadLeases`"),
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
    FLOOR(
            "floor",
            "the floor",
            "a program that sends the messages of a put of disposable instances, and does nothing else. It survives no"
                    + " failure, and shows the limit of this protocol"),
    DURABLE_FLOOR("durable-floor", "the durable floor", "the floor with one `INSERT` into PostgreSQL for each batch"),
    REDIS_MEMORY(
            "redis-memory",
            "Redis in memory",
            "one server without persistence and replicas. Jedis has a connection for each thread. `compute` uses"
                    + " `WATCH`, and the lock tries `SET NX PX` every millisecond"),
    REDIS("redis", "Redis with syncs", "the same with `appendfsync always`"),
    TABLE(
            "table",
            "a table",
            "%s with its defaults, so each commit is synced, and a connection for each thread. `compute`"
                    + " locks its row, and the lock tries an `INSERT` every millisecond");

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

    String description(Database database) {
        return description.formatted(database.title());
    }

    boolean isHandover() {
        return switch (this) {
            case DISPOSABLE, MEMORY, EARLIER, STANDBYS, DISKS, LEASES -> true;
            default -> false;
        };
    }

    /** Returns the number of further instances, which start last and make no measured calls. */
    int idleInstances() {
        return this == STANDBYS ? 9 : 0;
    }

    /** Returns whether the instances hold the data, so that one of them leads. */
    boolean isEmbedded() {
        return isHandover() || this == CP || this == IMAP;
    }

    /** Starts the server that the product needs; returns null if it needs none. */
    @Nullable
    Server startServer(Database database, int port, Path directory) throws IOException, InterruptedException {
        return switch (this) {
            case DISPOSABLE, MEMORY, STANDBYS, EARLIER, DURABLE_FLOOR, TABLE -> database.start(port, directory);
            case REDIS, REDIS_MEMORY -> new RedisServer(port, directory, this == REDIS);
            case DISKS, LEASES, CP, IMAP, FLOOR -> null;
        };
    }

    boolean supports(Workload workload) {
        return this == FLOOR || this == DURABLE_FLOOR
                ? workload == Workload.PUT
                : workload != Workload.GET_LOCAL || isHandover() || this == IMAP;
    }

    /** Returns what {@code BuilderSettings} applies to the nodes of Handover. */
    List<String> settings() {
        return switch (this) {
            case LEASES -> List.of("readLeases=PT0.5S", "followerReadLeases=true");
            case MEMORY -> List.of("writeThrough=false");
            default -> List.of();
        };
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
        if (this == EARLIER) {
            Path earlier = Path.of(System.getProperty("earlier", ""));
            if (!Files.isRegularFile(earlier)) {
                throw new IOException("earlier needs the benchmarks.jar of that release, and '" + earlier
                        + "' is no file; put -Dearlier=JAR before -jar");
            }
            return List.of(earlier);
        } else if (hazelcastVersion().isEmpty()) {
            return List.of();
        }
        Path jar = Directories.ofBenchmarks().resolve("hazelcast").resolve("hazelcast-" + hazelcastVersion() + ".jar");
        if (!Files.isRegularFile(jar)) {
            throw new IOException(jar + " is missing; run 'mvn -pl jmh -am -DskipTests package', or leave " + option
                    + " out of --systems");
        }
        return List.of(jar);
    }

    /** Starts the product in this process. */
    Store open(Place place, List<String> settings) throws InterruptedException {
        return switch (this) {
            case DISPOSABLE, MEMORY, STANDBYS, EARLIER ->
                new HandoverStore(HandoverStore.disposable(place), place, settings);
            case DISKS, LEASES -> new HandoverStore(HandoverStore.voter(place), place, settings);
            case FLOOR, DURABLE_FLOOR -> new FloorStore(place, this == DURABLE_FLOOR);
            case CP -> new CpStore(place);
            case IMAP -> new ImapStore(place);
            case REDIS, REDIS_MEMORY -> new RedisStore(place);
            case TABLE -> new TableStore(place);
        };
    }
}

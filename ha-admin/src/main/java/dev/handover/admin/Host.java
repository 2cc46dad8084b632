package dev.handover.admin;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.internal.Inquiry;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The machine on which the tool runs: its clocks, threads, data files and connections. Tests supply a simulated one.
 * Settings, certificates and JDBC drivers are always read from the real disk.
 *
 * <p>Code that has a store takes the environment from it, with {@link Environment#ofHolder}.
 */
interface Host {
    /** Connects to a database with its driver. */
    @FunctionalInterface
    interface Jdbc {
        DatabaseStore connect() throws IOException;
    }

    Environment environment();

    Path path(String name);

    /** Runs a shell command with one more argument, and returns its exit code. All its output goes to stderr. */
    int run(String command, String argument) throws IOException;

    /**
     * Returns a transport that is not started.
     *
     * @param address where other hosts reach it; null if it only dials
     */
    Transport transport(@Nullable InetSocketAddress address, @Nullable TlsOptions tls, @Nullable String secret);

    /** Asks a node for its cluster and its store, like {@link Inquiry#ask}. */
    Inquiry.Reply inquire(InetSocketAddress at, @Nullable SSLContext tls, boolean checksHost, Duration timeout)
            throws IOException;

    /** Connects to the store on these ZooKeeper servers. */
    ConfigurationStore zooKeeper(String servers, ZooKeeperConfigurationStore.Builder client);

    /** Connects to the store in this database. */
    DatabaseStore database(String url, String cluster, Jdbc client) throws IOException;

    /** Opens an archive, like {@link ArchiveStores#open}. */
    ArchiveStore archive(String location) throws IOException;
}

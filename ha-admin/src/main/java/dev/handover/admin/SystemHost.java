package dev.handover.admin;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.netty.NettyTransport;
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

/** The real machine. */
final class SystemHost implements Host {
    @Override
    public int run(String command, String argument) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "exec >&2; " + command + " \"$1\"", "sh", argument)
                .inheritIO()
                .start();
        try {
            return shell.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted; '" + command + "' may still run", e);
        }
    }

    @Override
    public Environment environment() {
        return Environment.SYSTEM;
    }

    @Override
    public Path path(String name) {
        return Path.of(name);
    }

    @Override
    public Transport transport(@Nullable InetSocketAddress address, @Nullable TlsOptions tls, @Nullable String secret) {
        String host = address == null ? "127.0.0.1" : address.getHostString();
        int port = address == null ? 0 : address.getPort();
        // A voter's address may be translated, so this listens on all interfaces, unless it is on loopback.
        NettyTransport.Builder transport = host.matches("localhost|::1|127(\\.[0-9]+){3}")
                ? NettyTransport.builder(host, port)
                : NettyTransport.builder().advertisedAddress(host, port);
        if (secret != null) {
            transport.secret(secret);
        }
        return (tls == null ? transport : transport.tls(tls)).build();
    }

    @Override
    public Inquiry.Reply inquire(InetSocketAddress at, @Nullable SSLContext tls, boolean checksHost, Duration timeout)
            throws IOException {
        return Inquiry.ask(at, tls, checksHost, timeout);
    }

    @Override
    public ConfigurationStore zooKeeper(String servers, ZooKeeperConfigurationStore.Builder client) {
        return client.build();
    }

    @Override
    public DatabaseStore database(String url, String cluster, Jdbc client) throws IOException {
        return client.connect();
    }

    @Override
    public ArchiveStore archive(String location) throws IOException {
        return ArchiveStores.open(location);
    }
}

package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.internal.Inquiry;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.recovery.internal.PortProbe;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.sql.DataSource;

/** The machine of a {@link Simulated} test. The tool and the nodes share its disk, its network and its servers. */
final class SimulatedHost implements Host {
    private static final String NAME = "127.0.0.1";

    private final SimulatedProcess process;
    private final SimulatedNetwork network;
    private final FileSystem files = SimulatedTests.directory().getFileSystem();
    private final Map<String, InMemoryConfigurationStore> zooKeepers = new HashMap<>();
    private final Map<String, SimulatedDatabase> databases = new HashMap<>();
    private int lastPort = 10_000;

    SimulatedHost(SimulatedProcess process) {
        this.process = process;
        network = new SimulatedNetwork(process.simulator(), Duration.ofNanos(250_000));
        process.shared(PortProbe.class, any -> (address, millis) -> network.connect(NAME, address));
    }

    int freePort() {
        return ++lastPort;
    }

    /** Starts a store in memory that takes the place of a ZooKeeper server. */
    TestZooKeeper startZooKeeper() {
        String address = NAME + ":" + freePort();
        InMemoryConfigurationStore server = new InMemoryConfigurationStore(process);
        zooKeepers.put(address, server);
        return new TestZooKeeper(address, () -> server.reachable(false));
    }

    DataSource dataSource(String url) {
        return databases
                .computeIfAbsent(url, any -> new SimulatedDatabase(process.simulator()))
                .dataSource(process);
    }

    /** Knows only the programs {@code true} and {@code false}. */
    @Override
    public int run(String command, String argument) {
        return Boolean.parseBoolean(command) ? 0 : 1;
    }

    @Override
    public Environment environment() {
        return process;
    }

    @Override
    public Path path(String name) {
        return files.getPath(name);
    }

    @Override
    public Transport transport(InetSocketAddress address, TlsOptions tls, String secret) {
        assertThat(tls).as("TLS is not simulated").isNull();
        return network.transport(process, NAME, address == null ? freePort() : address.getPort());
    }

    @Override
    public Inquiry.Reply inquire(InetSocketAddress at, SSLContext tls, boolean checksHost, Duration timeout)
            throws IOException {
        TransportListener node = network.listenerAt(NAME, at);
        return new Inquiry.Reply(
                Inquiry.Kind.DIRECTIONS,
                "node=" + node.hello().node() + "\ncluster=" + node.hello().cluster() + "\nstore="
                        + node.storeOptions());
    }

    /** The proxy adds the address, which messages name in their commands. */
    @Override
    public ConfigurationStore zooKeeper(String servers, ZooKeeperConfigurationStore.Builder client) {
        ConfigurationStore store = zooKeepers.get(servers).connect();
        Class<?>[] types = {ConfigurationStore.class, Environment.Holder.class};
        return (ConfigurationStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), types, (self, method, given) -> {
                    try {
                        return switch (method.getName()) {
                            case "adminOptions" -> "--zookeeper " + servers;
                            case "forNode" -> self;
                            default -> method.invoke(store, given);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public DatabaseStore database(String url, String cluster, Jdbc client) {
        return new DatabaseStore(dataSource(url), cluster);
    }

    @Override
    public ArchiveStore archive(String location) throws IOException {
        assertThat(location).as("only files are simulated").startsWith("file:");
        return FileArchiveStore.open(path(location.substring("file:".length())));
    }
}

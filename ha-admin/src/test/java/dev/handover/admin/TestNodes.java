package dev.handover.admin;

import dev.handover.FreePort;
import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.TestEnvironment;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Program;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.VoterStore;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.testkit.internal.SimulatedProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.h2.jdbcx.JdbcDataSource;

/** Settings of single nodes. They are simulated in a simulated test, and otherwise on the loopback interface. */
final class TestNodes {
    private TestNodes() {}

    /** Returns the machine of the running test. */
    static Host host() {
        return TestEnvironment.current() instanceof SimulatedProcess process
                ? process.shared(SimulatedHost.class, any -> new SimulatedHost(process))
                : new SystemHost();
    }

    static ConfigurationStore zooKeeperStore(String servers) {
        return host().zooKeeper(
                        servers, ZooKeeperConfigurationStore.builder(servers).cluster("handover"));
    }

    /** Returns a node with small files whose store is in H2 or in a simulated database, to be started. */
    static HaNode.Builder inDatabase(String name, String url, String cluster, Path data) {
        JdbcDataSource real = new JdbcDataSource();
        real.setURL(url);
        return HaNode.builder(NodeId.of(name))
                .database(host() instanceof SimulatedHost simulated ? simulated.dataSource(url) : real, cluster)
                .transport(transport())
                .dataDirectory(data)
                .storage(new StorageOptions(1 << 20, 0));
    }

    /** Starts a real server, and waits until it serves. */
    static EmbeddedZooKeeper startZooKeeper(Path data) throws Exception {
        EmbeddedZooKeeper zooKeeper =
                EmbeddedZooKeeper.builder().dataDirectory(data).start();
        zooKeeper.awaitServing(Duration.ofSeconds(60));
        return zooKeeper;
    }

    /** Returns a node with small files, to be started. */
    static HaNode.Builder node(String name, String zooKeeper, Path data) {
        return HaNode.builder(NodeId.of(name))
                .configurationStore(zooKeeperStore(zooKeeper))
                .transport(transport())
                .dataDirectory(data)
                .storage(new StorageOptions(1 << 20, 0));
    }

    /** Returns a list of voters with free ports. */
    static String voters(String... names) {
        return Arrays.stream(names)
                .map(name -> name + "=127.0.0.1:" + freePort())
                .collect(Collectors.joining(","));
    }

    /** Returns the script of docs/operations/security.md that makes an authority and certificates for these names. */
    static Program makeCertificates(Path directory, String... names) {
        Path script = ProjectFiles.ROOT.resolve("examples/kv-server/make-certificates");
        return Program.of(script.toString(), directory.toString()).with(names);
    }

    /** Returns the port of a voter. */
    static int port(String name, String voters) {
        return Arrays.stream(voters.split(",", -1))
                .filter(voter -> voter.startsWith(name + "="))
                .mapToInt(voter -> Integer.parseInt(voter.substring(voter.lastIndexOf(':') + 1)))
                .findAny()
                .orElseThrow();
    }

    private static int freePort() {
        return host() instanceof SimulatedHost simulated ? simulated.freePort() : FreePort.next();
    }

    /** Returns a transport on any port. */
    static Transport transport() {
        return host().transport(null, null, null);
    }

    private static Transport transport(String name, String voters) {
        return host().transport(InetSocketAddress.createUnresolved("127.0.0.1", port(name, voters)), null, null);
    }

    /** Returns one of the voters, with small files, to be started. */
    static HaNode.Builder voter(String name, String voters, Path data) {
        return HaNode.builder(NodeId.of(name))
                .voters(voters)
                .transport(transport(name, voters))
                .dataDirectory(data)
                .storage(new StorageOptions(1 << 20, 0));
    }

    /** Starts a voter in place of a stopped application, as {@code dev.handover.netty.Witness --new-store} does. */
    static HaNode witness(String name, String voters, Path data) throws IOException {
        return HaNode.builder(NodeId.of(name))
                .configurationStore(VoterStore.open(NodeId.of(name), Voters.parse(voters), data, true))
                .transport(transport(name, voters))
                .dataDirectory(data)
                .recordFailovers(false)
                .start();
    }
}

package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a node with voters listens. */
class DefaultAddressTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a voter             | a=10.0.0.1:7101  |          | 0    |          | 10.0.0.1:7101
                    development         | self             |          | 0    |          | 127.0.0.1:0
                    voters on loopback  | b=localhost:7101 |          | 0    |          | 127.0.0.1:0
                    voters elsewhere    | b=10.0.0.1:7101  |          | 0    |          | *:0
                    translated address  | a=10.0.0.1:7101  |          | 0    | 10.0.0.1 | *:7101
                    a port of its own   | a=10.0.0.1:7101  |          | 7200 |          | *:7200
                    an explicit address | a=10.0.0.1:7101  | 10.0.0.2 | 0    |          | 10.0.0.2:0
                    """)
    void shouldChoose(String name, String voters, String host, int port, String advertised, String expected) {
        Duration any = Duration.ofSeconds(1);
        InetSocketAddress announced = advertised == null ? null : InetSocketAddress.createUnresolved(advertised, 0);
        Options options = new Options(host, port, announced, 0, 0, any, any, any, any, any, any, any, true, null);

        InetSocketAddress chosen = options.listening(
                Voters.parse(voters).defaultAddress(NodeId.of("a")).orElse(null));

        InetAddress address = chosen.getAddress();
        assertThat((address.isAnyLocalAddress() ? "*" : address.getHostAddress()) + ":" + chosen.getPort())
                .isEqualTo(expected);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldListenOnlyAtItsAddressInTheList() throws IOException {
        try (LoopbackNodes nodes = new LoopbackNodes(directory);
                HaNode node = nodes.builder("a", nodes.voters("a"))
                        .transport(NettyTransport.listen())
                        .start();
                ServerSocket beside = new ServerSocket(nodes.port("a"), 1, InetAddress.getByName("127.0.0.2"))) {
            assertThat(node.address())
                    .isEqualTo(InetSocketAddress.createUnresolved("127.0.0.1", beside.getLocalPort()));

            assertThatThrownBy(nodes.builder("b", "b=127.0.0.1:" + nodes.port("a"))
                            .transport(NettyTransport.listen())::start)
                    .hasMessageContainingAll("port is in use", "that of b in the list of voters", "advertisedAddress");
        }
    }
}

package dev.handover.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Scanner;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class NetworkTest {
    private static final List<String> HOSTS = List.of("a", "b");

    @Test
    void shouldDropPacketsFromACutUntilItIsHealed() {
        try (Network network = Network.isolated(HOSTS);
                Child a = start(network, "a", "b");
                Child b = start(network, "b", "a")) {
            a.awaitLine("ready");
            b.awaitLine("ready");
            deliver(a, b, "before");
            deliver(b, a, "before");

            network.cut("b");
            send(a, "lost at the bridge");
            send(b, "lost at the bridge");
            network.heal();
            deliver(a, b, "bridge healed");

            network.cut("a", "b");
            send(a, "lost in both directions");
            send(b, "lost in both directions");
            network.heal();
            deliver(b, a, "link healed"); // resolves the address of a, which cannot answer after the next cut

            network.cutOneWay("a", "b");
            send(a, "lost in one direction");
            deliver(b, a, "other direction");
            network.heal();

            deliver(a, b, "after");
            deliver(b, a, "after");
            assertThat(a.output() + b.output()).doesNotContain("received lost");
        }
    }

    @Test
    void shouldRemoveNamespacesAndBridgeOnClose() throws IOException {
        List<String> spaces;
        InetAddress bridge;
        try (Network reachable = Network.reachable(HOSTS);
                Network isolated = Network.isolated(HOSTS)) {
            spaces = Stream.of(reachable.on("a"), reachable.on("b"), isolated.on("a"), isolated.atBridge())
                    .map(prefix -> prefix.get(prefix.size() - 1))
                    .toList();
            bridge = InetAddress.getByName(reachable.bridgeAddress());
            assertThat(namespaces()).containsAll(spaces);
            assertThat(NetworkInterface.getByInetAddress(bridge)).isNotNull();
        }

        assertThat(namespaces()).doesNotContainAnyElementsOf(spaces);
        assertThat(NetworkInterface.getByInetAddress(bridge)).isNull();
        assertThat(Program.of("ip", "link").succeed()).doesNotContain(spaces);
    }

    private static List<String> namespaces() {
        return List.of(Program.of("ip", "netns", "list").succeed().split("\\s+"));
    }

    private static Child start(Network network, String host, String peer) {
        return Program.java(Peer.class)
                .with(network.address(host), network.address(peer))
                .under(network.on(host))
                .start();
    }

    private static void send(Child from, String text) {
        from.writeLine(text);
        from.nextLine("confirmation", ("sent " + text)::equals);
    }

    private static void deliver(Child from, Child to, String text) {
        Await.until("'" + text + "' arrives", () -> {
            send(from, text);
            return to.lines().contains("received " + text);
        });
    }

    /** Sends each line of stdin as a datagram, and prints the datagrams that it receives. */
    static final class Peer {
        private static final int PORT = 7000;

        public static void main(String[] addresses) throws IOException {
            try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(addresses[0], PORT))) {
                new Thread(() -> receive(socket)).start();
                System.out.println("ready");
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8);
                while (in.hasNextLine()) {
                    String text = in.nextLine();
                    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                    socket.send(new DatagramPacket(bytes, bytes.length, new InetSocketAddress(addresses[1], PORT)));
                    System.out.println("sent " + text);
                }
            }
        }

        private static void receive(DatagramSocket socket) {
            try {
                while (true) {
                    DatagramPacket packet = new DatagramPacket(new byte[100], 100);
                    socket.receive(packet);
                    System.out.println(
                            "received " + new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8));
                }
            } catch (IOException e) {
                System.out.println(e);
            }
        }
    }
}

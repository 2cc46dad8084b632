package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.Message.Goodbye;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A node learns the address of a peer that has already connected, and with which it has no group in common. */
@Timeout(120)
class ConnectedPeerTest {
    private static final NodeId PEER = NodeId.of("m");
    private static final GroupId PAYMENTS = GroupId.of("payments");
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final UUID process = UUID.randomUUID();

    /** Node a decides which connection the pair uses. Node z leaves that to the peer. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "z"})
    void shouldKeepTheConnectionWhileThisNodeHasNoGroups(String id) throws Exception {
        try (Node node = start(id).withGroups()) {
            assertKeepsConnection(node);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "z"})
    void shouldKeepTheConnectionIfThisNodeHasJoinedAnotherGroupFirst(String id) throws Exception {
        try (Node node = start(id).withGroups(PAYMENTS)) {
            assertKeepsConnection(node);
        }
    }

    @Test
    void shouldChangeFromAnotherApplicationToTheAnnouncedProcessAfterJoiningItsGroup() throws Exception {
        try (Node node = start("a").withGroups();
                Node announced = start(PEER.value());
                Stranger other = new Stranger(node.address()).withGroup(PAYMENTS)) {
            connect(other, node);
            node.dial(announced);
            assertThat(node.await("rejected", PEER).detail()).contains("in use by another process");

            node.withGroups(Node.GROUP);

            node.awaitConnectionWith(announced);
            assertThat(other.isClosed()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotReportTheEndOfAConnectedPeerWhoseAddressIsOutdated(boolean epoll) throws Exception {
        NodeId absent = NodeId.of("absent"); // its refusals count the dials that there has been time for
        try (Node node = start("a", epoll).withGroups();
                Stranger peer = new Stranger(node.address()).withGroup(Node.GROUP)) {
            connect(peer, node);

            node.transport.connectTo(Map.of(PEER, unusedAddress(), absent, unusedAddress()));
            node.await("refused", absent, 20);

            assertThat(node.calls())
                    .filteredOn(call -> call.peer().equals(PEER))
                    .extracting(Node.Call::what)
                    .containsExactly("connected");
        }
    }

    @Test
    void shouldWarnOfAConnectedPeerThatItCannotDial() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(NettyTransport.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        InetSocketAddress wrong = unusedAddress();
        try (Node node = start("a").withGroups();
                Stranger peer = new Stranger(node.address()).withGroup(Node.GROUP)) {
            connect(peer, node);

            node.transport.connectTo(Map.of(PEER, wrong));

            String expected = "cannot reach m: it is connected, but does not answer at " + wrong;
            Await.value(expected, () -> List.copyOf(lines.list), logged -> logged.stream()
                    .anyMatch(line -> line.getLevel() == Level.WARN
                            && line.getFormattedMessage().contains(expected)));
        } finally {
            log.detachAppender(lines);
        }
    }

    private void assertKeepsConnection(Node node) throws IOException {
        try (Stranger peer = new Stranger(node.address()).withGroup(Node.GROUP);
                ServerSocket port = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            port.setSoTimeout(1);
            List<Socket> silent = new ArrayList<>();
            connect(peer, node);

            node.transport.connectTo(Map.of(PEER, (InetSocketAddress) port.getLocalSocketAddress()));
            for (int i = 0; i < 2; i++) { // the probe of the address and the dial, in any order
                try (Socket socket = nextThatSpeaks(port, silent);
                        Stranger answering = new Stranger(socket).withGroup(Node.GROUP)) {
                    assertThat(answering.read().type()).isEqualTo(Wire.HELLO);
                    greet(answering, node);
                    assertThat(socket.getInputStream().read())
                            .as("closed without READY")
                            .isEqualTo(-1);
                }
            }

            assertThat(node.send(PEER, new Goodbye(1))).isTrue();
            assertThat(node.calls()).extracting(Node.Call::what).containsExactly("connected");
            for (Socket idle : silent) {
                idle.close();
            }
        }
    }

    /** Leaves the node's {@link IdleConnection} in the list. */
    private static Socket nextThatSpeaks(ServerSocket port, List<Socket> silent) throws IOException {
        long endNanos = System.nanoTime() + Await.LIMIT.toNanos();
        while (true) {
            for (Socket socket : silent) {
                if (socket.getInputStream().available() > 0) {
                    silent.remove(socket);
                    return socket;
                }
            }
            try {
                silent.add(port.accept());
            } catch (SocketTimeoutException e) {
                if (System.nanoTime() - endNanos > 0) {
                    throw e;
                }
            }
        }
    }

    private void connect(Stranger peer, Node node) throws IOException {
        greet(peer, node);
        assertThat(peer.read().type()).isEqualTo(Wire.HELLO);
        peer.frame(Wire.READY);
        if (node.id.compareTo(PEER) < 0) {
            assertThat(peer.read().type()).isEqualTo(Wire.READY);
        }
        node.await("connected", PEER);
    }

    private void greet(Stranger peer, Node node) throws IOException {
        peer.hello(PEER.value(), node.id.value(), "test", process, Wire.MAGIC, 3, 3);
    }

    private static InetSocketAddress unusedAddress() {
        return new InetSocketAddress("127.0.0.1", FreePort.next());
    }

    private static Node start(String id) throws IOException {
        return start(id, true);
    }

    private static Node start(String id, boolean epoll) throws IOException {
        return Node.start(
                id, epoll, 0, s -> s.redial(SHORT, SHORT).rejectedRedial(SHORT).silenceTimeout(LONG));
    }
}

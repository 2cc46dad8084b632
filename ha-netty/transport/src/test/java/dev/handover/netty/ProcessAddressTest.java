package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which refusals are reported as the end of a peer's process. */
@Timeout(120)
class ProcessAddressTest {
    private static final NodeId B = NodeId.of("b");
    /** A peer that never runs. Its refusals count the dials that the other peers have had time for. */
    private static final NodeId CLOCK = NodeId.of("clock");

    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final InetSocketAddress clock = free();

    private static InetSocketAddress free() {
        return new InetSocketAddress("127.0.0.1", FreePort.next());
    }

    private static Node eager(String id, boolean epoll) throws IOException {
        return eager(id, epoll, s -> s);
    }

    private static Node eager(String id, boolean epoll, UnaryOperator<NettyTransport.Builder> more) throws IOException {
        return Node.start(id, epoll, 0, s -> more.apply(s.redial(SHORT, SHORT).rejectedRedial(SHORT)));
    }

    private static long refusals(Node node, NodeId peer) {
        return node.calls().stream()
                .filter(call -> call.what().equals("refused") && call.peer().equals(peer))
                .count();
    }

    private static void awaitDials(Node node) {
        node.await("refused", CLOCK, (int) refusals(node, CLOCK) + 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotReportARefusalAtTheAddressOfAnEarlierProcess(boolean epoll) throws Exception {
        try (Node a = eager("a", epoll);
                Node moved = eager("b", epoll)) {
            try (Node first = eager("b", epoll)) {
                a.transport.connectTo(Map.of(B, first.address(), CLOCK, clock));
                a.await("connected", B);
            }
            a.await("refused", B);
            moved.dial(a);
            a.await("connected", B, 2);
            awaitDials(a);
            long ofFirst = refusals(a, B);

            moved.dial(); // ends the connection, and keeps running
            a.await("disconnected", B, 2);
            awaitDials(a);

            assertThat(refusals(a, B)).isEqualTo(ofFirst);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotReportARefusalAtAnAddressAtWhichTheProcessNeverAnswered(boolean epoll) throws Exception {
        try (Node a = eager("a", epoll);
                Node b = eager("b", epoll)) {
            b.dial(a);
            a.await("connected", B);
            a.transport.connectTo(Map.of(B, free(), CLOCK, clock));
            awaitDials(a);

            b.dial();
            a.await("disconnected", B);
            awaitDials(a);

            assertThat(refusals(a, B)).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGreetAProcessThatHasDialledUntilItAnswersAndThenReportItsEnd(boolean epoll) throws Exception {
        UUID process = UUID.randomUUID();
        try (Node a = eager("a", epoll, s -> s.handshakeTimeout(LONG).silenceTimeout(LONG))) {
            try (Stranger b = new Stranger(a.address());
                    ServerSocket port = listen()) { // closes first, as that of a killed process does
                greet(b, process);
                assertThat(b.read().type()).isEqualTo(Wire.HELLO);
                b.frame(Wire.READY);
                a.await("connected", B);
                a.transport.connectTo(Map.of(B, (InetSocketAddress) port.getLocalSocketAddress()));
                for (UUID answering : List.of(UUID.randomUUID(), process)) {
                    try (Socket probe = port.accept();
                            Stranger listener = new Stranger(probe)) {
                        assertThat(listener.read().type()).isEqualTo(Wire.HELLO);
                        greet(listener, answering);
                        assertThat(probe.getInputStream().read()).as("no READY").isEqualTo(-1);
                    }
                }
                a.transport.connectTo(Map.of(B, (InetSocketAddress) port.getLocalSocketAddress(), CLOCK, clock));
                awaitDials(a);
            }
            a.await("refused", B);
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket port = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        port.setSoTimeout((int) LONG.toMillis());
        return port;
    }

    private static void greet(Stranger from, UUID process) throws IOException {
        from.hello("b", "a", "test", process, Wire.MAGIC, 2, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDialTheProvenAddressAfterALossAlthoughAnotherOneIsAnnounced(boolean epoll) throws Exception {
        try (Node a = eager("a", epoll, s -> s.handshakeTimeout(LONG).silenceTimeout(LONG))) {
            Stranger b;
            try (ServerSocket port = listen()) {
                a.transport.connectTo(Map.of(B, (InetSocketAddress) port.getLocalSocketAddress()));
                b = new Stranger(port.accept());
            }
            try (b) {
                assertThat(b.read().type()).isEqualTo(Wire.HELLO);
                greet(b, UUID.randomUUID());
                a.await("connected", B);
                a.transport.connectTo(Map.of(B, free(), CLOCK, clock));
                a.await("refused", CLOCK);
            }
            a.await("refused", B);
        }
    }
}

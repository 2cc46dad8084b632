package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
                    PeerPort port = new PeerPort()) { // closes first, as that of a killed process does
                greet(b, process);
                assertThat(b.read().type()).isEqualTo(Wire.HELLO);
                b.frame(Wire.READY);
                a.await("connected", B);
                a.transport.connectTo(Map.of(B, port.address()));
                for (UUID answering : List.of(UUID.randomUUID(), process)) {
                    try (Socket probe = port.accept();
                            Stranger listener = new Stranger(probe)) {
                        assertThat(listener.read().type()).isEqualTo(Wire.HELLO);
                        greet(listener, answering);
                        assertThat(probe.getInputStream().read()).as("no READY").isEqualTo(-1);
                    }
                }
                a.transport.connectTo(Map.of(B, port.address(), CLOCK, clock));
                awaitDials(a);
            }
            a.await("refused", B);
        }
    }

    private static void greet(Stranger from, UUID process) throws IOException {
        from.hello("b", "a", "test", process, Wire.MAGIC, 3, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDialTheProvenAddressAfterALossAlthoughAnotherOneIsAnnounced(boolean epoll) throws Exception {
        try (Node a = eager("a", epoll, s -> s.handshakeTimeout(LONG).silenceTimeout(LONG))) {
            Stranger b;
            try (PeerPort port = new PeerPort()) {
                b = connect(a, port);
                a.transport.connectTo(Map.of(B, free(), CLOCK, clock));
                a.await("refused", CLOCK);
            }
            b.close();
            a.await("refused", B);
        }
    }

    private Stranger connect(Node a, PeerPort port) throws IOException {
        a.transport.connectTo(Map.of(B, port.address(), CLOCK, clock));
        Stranger b = new Stranger(port.accept());
        assertThat(b.read().type()).isEqualTo(Wire.HELLO);
        greet(b, UUID.randomUUID());
        a.await("connected", B);
        return b;
    }

    /** A firewall that rejects ends the connection and refuses new ones, and only a dying process does the rest. */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 2"})
    void shouldReportARefusalOnlyWhenTheIdleConnectionHasClosed(boolean epoll, int earlierCloses) throws Exception {
        try (Node a = eager("a", epoll, s -> s.silenceTimeout(LONG));
                PeerPort port = new PeerPort();
                Stranger b = connect(a, port)) {
            for (int i = 0; i < earlierCloses; i++) { // as a proxy or preview 12 does
                port.acceptIdle().close();
            }
            try (Socket idle = port.acceptIdle()) {
                awaitDials(a);
                port.end();
                b.hangUp();
                a.await("disconnected", B);
                awaitDials(a);

                assertThat(refusals(a, B)).isZero();
                assertThat(idle.getInputStream().available()).isZero();
            }
            a.await("refused", B);
        }
    }

    @Test
    void shouldReportAtOnceIfTheIdleConnectionClosesAfterTheRefusal() throws Exception {
        try (Node a = Node.start("a", true, 0, s -> s.redial(LONG, LONG).silenceTimeout(LONG));
                PeerPort port = new PeerPort();
                Stranger b = connect(a, port);
                Socket idle = port.acceptIdle()) {
            port.end();
            b.hangUp();
            a.await("disconnected", B);
            a.transport.connectTo(Map.of(B, port.address(), CLOCK, free()));
            a.await("refused", CLOCK, 2);

            idle.shutdownOutput();

            Await.until("the end is reported", Duration.ofSeconds(20), () -> refusals(a, B) == 1);
        }
    }

    @Test
    void shouldKeepTheTwoNewestIdleConnectionsForEachPeer() throws Exception {
        try (Node a = eager("a", true, s -> s.handshakeTimeout(Duration.ofMillis(50)))) {
            a.transport.connectTo(Map.of(CLOCK, clock));
            a.await("refused", CLOCK);
            try (Stranger oldest = new Stranger(a.address());
                    Socket second = new Socket("127.0.0.1", a.address().getPort());
                    Stranger late = new Stranger(a.address())) {
                assertThat(oldest.isClosed()).isTrue();
                late.hello("b", "a");
                assertThat(late.isClosed()).isTrue();

                second.setSoTimeout(1);
                assertThatThrownBy(second.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }
}

package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
    private static final Duration NEVER = Duration.ofSeconds(60);

    private final InetSocketAddress clock = free();

    private static InetSocketAddress free() {
        return new InetSocketAddress("127.0.0.1", FreePort.next());
    }

    private static Node eager(String id, boolean epoll) throws IOException {
        return Node.start(id, epoll, 0, s -> s.redial(SHORT, SHORT).rejectedRedial(SHORT));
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
    void shouldReportTheEndOfAProcessThatHasDialledThisNode(boolean epoll) throws Exception {
        try (Node a = Node.start("a", epoll, 0, s -> s.redial(NEVER, NEVER))) {
            InetSocketAddress address = free();
            a.transport.connectTo(Map.of(B, address));
            a.await("refused", B);
            try (Node b = Node.start("b", epoll, address.getPort(), s -> s)) {
                b.dial(a);
                a.await("connected", B);
                b.await("connected", a.id);
                assertThat(b.calls()).extracting(Node.Call::what).containsExactly("connected");
            }
            a.await("refused", B, 2);
            assertThat(a.calls())
                    .extracting(Node.Call::what)
                    .isEqualTo(List.of("refused", "connected", "disconnected", "refused"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDialTheProvenAddressAfterALossAlthoughAnotherOneIsAnnounced(boolean epoll) throws Exception {
        try (Node a = Node.start("a", epoll, 0, s -> s.redial(NEVER, NEVER))) {
            try (Node b = Node.start("b", epoll)) {
                a.dial(b);
                a.await("connected", B);
                a.transport.connectTo(Map.of(B, free(), CLOCK, clock));
                a.await("refused", CLOCK);
            }
            a.await("refused", B);
        }
    }
}

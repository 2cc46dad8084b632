package dev.handover.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(30)
class LivenessTest {
    private static final InetSocketAddress ANY = new InetSocketAddress("127.0.0.1", 0);

    private final UUID instance = UUID.randomUUID();
    private final List<UUID> gone = new CopyOnWriteArrayList<>();

    private Records.LeaderNode leader(String address) {
        return new Records.LeaderNode(1, "a", instance, address);
    }

    private static byte[] hello(UUID instance) {
        return ByteBuffer.allocate(16)
                .putLong(instance.getMostSignificantBits())
                .putLong(instance.getLeastSignificantBits())
                .array();
    }

    @Test
    void shouldTellThatAProcessIsGoneWhenItsPortRefuses() throws Exception {
        try (LivenessMonitor watch = new LivenessMonitor("w", null, who -> gone.add(who.instance()))) {
            LivenessPort port = new LivenessPort(ANY, instance, "a", null);
            watch.watch(leader(port.address()));
            Await.until("watched", () -> isConnected("w"));
            assertThat(gone).isEmpty();
            port.close();
            Await.until("gone", () -> gone.equals(List.of(instance)));
        }
    }

    /** The election's thread can still process a read while another thread closes the election. */
    @Test
    void shouldStartNoWatchAfterItIsClosed() throws Exception {
        try (LivenessPort port = new LivenessPort(ANY, instance, "a", null)) {
            LivenessMonitor monitor = new LivenessMonitor("closed-monitor", null, who -> gone.add(who.instance()));
            monitor.close();
            monitor.watch(leader(port.address()));
            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .doesNotContain("closed-monitor");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNotTakeALostConnectionForALostProcess() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
                LivenessMonitor watch = new LivenessMonitor("w", null, who -> gone.add(who.instance()))) {
            watch.watch(leader("127.0.0.1:" + port.getLocalPort()));
            for (int i = 0; i < 20; i++) { // a firewall that resets connections, say
                try (Socket accepted = port.accept()) {
                    accepted.getOutputStream().write(hello(instance));
                }
            }
            assertThat(gone).isEmpty();
        }
    }

    /** As a proxy does that has lost the process behind it. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldDialLessAndLessOftenWhoeverAcceptsAndHangsUp() throws Exception {
        try (LivenessMonitor watch = new LivenessMonitor("w", null, who -> gone.add(who.instance()))) {
            try (ServerSocket port = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
                watch.watch(leader("127.0.0.1:" + port.getLocalPort()));
                try (Socket first = port.accept()) {
                    first.getOutputStream().write(hello(instance));
                }
                long since = System.nanoTime();
                for (int i = 0; i < 12; i++) {
                    port.accept().close();
                }
                assertThat(System.nanoTime() - since)
                        .as("pauses that double up to half a second")
                        .isGreaterThan(TimeUnit.MILLISECONDS.toNanos(1500));
            }
            Await.until("refusals count all the same", () -> gone.equals(List.of(instance)));
        }
    }

    @Test
    void shouldNameTheHostThatThisMachineDoesNotKnow() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(LivenessMonitor.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try (LivenessMonitor watch = new LivenessMonitor("w", null, who -> gone.add(who.instance()))) {
            watch.watch(leader("no-such-host.invalid:7300"));
            Await.until("it is said", () -> List.copyOf(lines.list).stream().anyMatch(line -> line.getFormattedMessage()
                    .contains("leader a cannot be watched at no-such-host.invalid:7300: this machine does not"
                            + " know the host no-such-host.invalid. Correct its name server or /etc/hosts")));
            assertThat(gone).isEmpty();
        } finally {
            log.detachAppender(lines);
        }
    }

    @Test
    void shouldNotTakeForGoneWhatItHasNeverSeen() throws Exception {
        int free = FreePort.next();
        try (LivenessMonitor watch = new LivenessMonitor("w", null, who -> gone.add(who.instance()))) {
            watch.watch(leader("127.0.0.1:" + free)); // refuses from the start
            try (ServerSocket stranger = listenLater(free)) {
                try (Socket accepted = stranger.accept()) { // it goes on to try
                    accepted.getOutputStream().write(hello(UUID.randomUUID())); // another process has the port now
                }
                try (Socket again = stranger.accept()) {
                    assertThat(again.isConnected()).isTrue();
                }
            }
            assertThat(gone).isEmpty();
        }
    }

    @Test
    void shouldNameTheAddressThatCannotBeUsed() throws Exception {
        try (LivenessPort port = new LivenessPort(ANY, instance, "a", null)) {
            String address = port.address();
            int taken = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            assertThatThrownBy(() -> new LivenessPort(new InetSocketAddress("127.0.0.1", taken), instance, "b", null))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(String.valueOf(taken))
                    .hasMessageContaining("'b'");
        }
    }

    private static ServerSocket listenLater(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress("127.0.0.1", port));
        return server;
    }

    /** Whether the thread has heard who is there and waits for the connection's end. */
    static boolean isConnected(String thread) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(entry -> entry.getKey().getName().equals(thread))
                .map(entry -> Arrays.stream(entry.getValue())
                        .map(StackTraceElement::getMethodName)
                        .toList())
                .anyMatch(methods -> methods.contains("implRead")
                        && !methods.contains("startHandshake")
                        && !methods.contains("readLong"));
    }
}

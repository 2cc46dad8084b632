package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.internal.Inquiry;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tool does not believe a process that answers without TLS. */
@Tag(Tier.SYSTEM)
class ProcessWithoutTlsTest {
    private static final NodeId A = NodeId.of("a");
    private static final String SECRET = "s".repeat(32);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger plainRequests = new AtomicInteger();
    private ServerSocket port;

    @BeforeEach
    void listen() throws IOException {
        port = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        threads.submit((Callable<?>) () -> {
            while (true) { // until the port is closed
                Socket accepted = port.accept();
                threads.submit(() -> answer(accepted));
            }
        });
    }

    private long answer(Socket socket) throws IOException {
        try (socket) {
            boolean isPlain = socket.getInputStream().read() == 0;
            plainRequests.addAndGet(isPlain ? 1 : 0);
            byte[] text = ("node=a\nstore=--voters a=127.0.0.1:" + port.getLocalPort()).getBytes(US_ASCII);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(7 + text.length)
                            .putInt(3 + text.length)
                            .put((byte) (isPlain ? Inquiry.DIRECTIONS : Inquiry.REFUSE))
                            .putShort((short) text.length)
                            .put(text)
                            .array());
            socket.shutdownOutput();
            return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    @AfterEach
    void close() throws IOException {
        port.close();
        threads.shutdownNow();
    }

    private AdminClient client(String secret) throws IOException {
        return new AdminClient(
                NettyTransport.builder("127.0.0.1", 0).secret(secret).build(),
                "default",
                Map.of(A, (InetSocketAddress) port.getLocalSocketAddress()),
                Await.LIMIT,
                null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotGreetIt(boolean hasSecret) throws IOException {
        try (AdminClient client = client(hasSecret ? SECRET : "")) {
            assertThatThrownBy(() -> client.ask(A, GroupId.of("g"), AdminVerb.STATUS, ""))
                    .hasMessageContaining("does not speak TLS");
        }
        assertThat(plainRequests).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotFollowItsDirections(boolean hasSecret) {
        String address = "127.0.0.1:" + port.getLocalPort();

        Ran ran = Ran.with(Map.of("HANDOVER_SECRET", hasSecret ? SECRET : ""), "", "status", "--address", address);

        assertThat(ran.err()).contains("--address " + address + ": the other side does not speak TLS");
        assertThat(plainRequests).as("the inquiry that explains the failure").hasValue(1);
    }
}

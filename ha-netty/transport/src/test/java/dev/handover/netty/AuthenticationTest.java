package dev.handover.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.netty.internal.Inquiry;
import dev.handover.netty.internal.ProcessKey;
import dev.handover.replication.protocol.internal.Message.Registers;
import dev.handover.replication.transport.Hello;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transports that make their own keys, and admit only keys that are announced or certified with the secret. */
@Timeout(120)
@Tag(Tier.SLOW)
class AuthenticationTest {
    private static final String OTHER_SECRET = "o".repeat(32);

    private final Map<String, NodeId> store = new ConcurrentHashMap<>();
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final StringBuffer relayed = new StringBuffer();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdownNow();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.add(0, resource);
        return resource;
    }

    private Node start(String id, Trust trust, String secret) throws IOException {
        return keep(trust.start(id, NettyTransport.builder("127.0.0.1", 0).secret(secret)));
    }

    private Node member(String id) throws IOException {
        return start(id, new Trust(store), Trust.SECRET);
    }

    private Node voter(String id) throws IOException {
        return start(id, Trust.ofVoter(), Trust.SECRET);
    }

    /** It reads the store, and has the secret, which counts only among voters. */
    private Node reader(String id) throws IOException {
        Trust trust = new Trust(store);
        trust.writes = false;
        return start(id, trust, Trust.SECRET);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldShowNeitherNamesNorMessagesToTheNetwork(boolean voters) throws Exception {
        Node a = voters ? voter("first-node") : member("first-node");
        Node b = voters ? voter("second-node") : member("second-node");
        a.transport.connectTo(Map.of(b.id, relay(() -> b, null)));
        a.await("connected", b.id);

        a.send(b, new Registers("a session's id".repeat(100).getBytes(ISO_8859_1)));
        b.awaitMessages(1);

        assertThat(relayed.toString()).hasSizeGreaterThan(1400).doesNotContain("a session's id", "-node", "orders");
        assertThat(Await.get(b.transport.greetingAt(a.id, a.address()))).contains(a.hello());
    }

    @Test
    void shouldRefuseAReaderOfTheStoreEvenUnderAnAnnouncedId() throws Exception {
        Node a = member("a");
        member("b");
        Node reader = reader("b");

        reader.dial(a);

        assertThat(reader.await("rejected", a.id).detail()).contains("announce their key");
        assertThat(a.calls()).isEmpty();
        a.dial(reader);
        assertThat(a.await("rejected", reader.id).detail()).contains("has not announced its key as node b");
        assertThat(a.count("connected") + reader.count("connected")).isZero();
    }

    @Test
    void shouldFindAnotherProcessWithItsIdBeforeItsOwnKeyIsAnnounced() throws Exception {
        Node first = member("a");
        Node second = reader("a");

        assertThat(Await.get(second.transport.hasDuplicateAt(first.address()))).isTrue();
        assertThat(Await.get(second.transport.hasDuplicateAt(second.address()))).isFalse();
        assertThat(Await.get(first.transport.hasDuplicateAt(second.address())))
                .as("the word of a stranger")
                .isFalse();
        assertThat(first.count("duplicate")).as("an alarm without a proof").isZero();
    }

    @Test
    void shouldAwaitASlowHandshakeWhenItAsksForAProcess() throws Exception {
        Node first = member("a");
        Node b = member("b");
        Trust slow = new Trust(store);
        slow.read = new CompletableFuture<>();
        Node second = keep(slow.start("a", NettyTransport.listen("127.0.0.1", 0)));

        CompletableFuture<Boolean> duplicate = second.transport.hasDuplicateAt(first.address());
        CompletableFuture<Optional<Hello>> greeting = second.transport.greetingAt(b.id, b.address());
        assertThatThrownBy(() -> CompletableFuture.anyOf(duplicate, greeting).get(5, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
        slow.read.complete(null);

        assertThat(Await.get(duplicate)).isTrue();
        assertThat(Await.get(greeting)).contains(b.hello());
    }

    @Test
    void shouldReportTheEndOfAPeerBeforeItHasLookedUpTheKeyAtItsAddress() throws Exception {
        Trust trust = new Trust(store);
        Node a = start("a", trust, Trust.SECRET);
        Node b = member("b");
        AtomicReference<Node> listening = new AtomicReference<>(b);
        a.transport.connectTo(Map.of(b.id, relay(listening::get, null))); // so that no port refuses
        a.await("connected", b.id);
        trust.read = new CompletableFuture<>();
        listening.set(member("b"));

        b.close();

        a.await("refused", b.id);
        trust.read.complete(null);
        a.await("connected", b.id, 2);
    }

    @Test
    void shouldTellAVoterWithAnotherSecretNothing() throws Exception {
        Node a = voter("a");
        Node other = start("b", Trust.ofVoter(), OTHER_SECRET);

        other.dial(a);

        assertThat(other.await("rejected", a.id).detail()).contains("not have the same secret", "HANDOVER_SECRET");
        try (Stranger stranger = new Stranger(secured(new ProcessKey(OTHER_SECRET).context(true), a))) {
            stranger.hello("b", "a");
            assertThat(stranger.read().text()).startsWith("this port admits only processes that have its cluster's");
        }
        assertThat(a.calls()).isEmpty();
    }

    @Test
    void shouldNotConnectThroughARelayThatDecrypts() throws Exception {
        Node a = voter("a");
        Node b = voter("b");

        a.transport.connectTo(Map.of(b.id, relay(() -> b, new ProcessKey(OTHER_SECRET).context(true))));

        assertThat(a.await("rejected", b.id, 2).detail()).contains("not have the same secret");
        assertThat(relayed).isEmpty();
        assertThat(b.calls()).isEmpty();
    }

    @Test
    void shouldNeverDialWithoutTls() throws Exception {
        Node a = voter("a");
        PeerPort port = keep(new PeerPort());
        a.transport.connectTo(Map.of(NodeId.of("b"), port.address()));

        keep(new Stranger(port.accept())).frame(Wire.REFUSE, (byte) 0, (byte) 0);

        assertThat(a.await("rejected", NodeId.of("b")).detail()).contains("does not speak TLS");
        assertThat(keep(port.accept()).getInputStream().read())
                .as("the first byte of a handshake of TLS")
                .isEqualTo(0x16);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTellAProcessWithoutTlsOnlyWhatItLacks(boolean voters) throws Exception {
        Node t = voters ? voter("t") : member("t");
        Stranger plain = keep(new Stranger(t.address()));

        plain.hello("s", "t");

        assertThat(plain.read().text()).startsWith("this port admits only processes that ");
        assertThat(plain.isClosed()).isTrue();
        assertThat(Inquiry.ask(t.address(), null, false, Await.LIMIT).kind()).isEqualTo(Inquiry.Kind.REFUSAL);
        assertThat(t.calls()).isEmpty();
    }

    @Test
    void shouldTakeALongGreetingOnlyFromAKnownKey() throws Exception {
        GroupId[] many =
                IntStream.range(0, 4000).mapToObj(i -> GroupId.of("g" + i)).toArray(GroupId[]::new);
        Node a = member("a").withGroups(many);
        Node b = member("b").withGroups(many);
        Node stranger = reader("c").withGroups(many);

        b.dial(a);
        stranger.dial(a);

        a.await("connected", b.id);
        assertThat(stranger.await("rejected", a.id).detail())
                .contains("is not in 1.." + Authentication.MAX_STRANGER_BYTES);
    }

    @Test
    void shouldWaitOnBothSidesUntilTheNodeHasExaminedAGreeting() throws Exception {
        Node a = member("a");
        Node b = member("b");
        CompletableFuture<Boolean> ofDialler = new CompletableFuture<>();
        CompletableFuture<Boolean> ofAcceptor = new CompletableFuture<>();
        a.examineUntil(ofDialler);
        b.examineUntil(ofAcceptor);

        a.dial(b);
        b.await("examining", a.id);
        assertThat(a.count("examining")).isZero();
        ofAcceptor.complete(true);
        a.await("examining", b.id);
        assertThat(a.count("connected") + b.count("connected")).isZero();
        ofDialler.complete(true);

        b.await("connected", a.id);
        assertThat(a.count("rejected") + b.count("rejected")).isZero();
    }

    @Test
    void shouldAdmitAPeerWhileSilentConnectionsFillAllPlaces() throws Exception {
        Node a = member("a");
        List<Stranger> silent = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            silent.add(keep(new Stranger(a.address())));
        }

        assertThat(Await.get(member("b").transport.greetingAt(a.id, a.address())))
                .isPresent();
        assertThat(silent.get(0).isClosed()).isTrue();
    }

    @Test
    void shouldReportTheEndOfAPeerWhoseAddressAnotherClusterHasInherited() throws Exception {
        Node a = member("a");
        Node b = member("b");
        int port = b.address().getPort();
        a.dial(b);
        a.await("connected", b.id);
        b.close();
        a.await("refused", b.id);

        Node heir = keep(new Trust(new ConcurrentHashMap<>()).start("b", NettyTransport.builder("127.0.0.1", port)));

        a.await("rejected", b.id);
        a.await("refused", b.id, (int) a.count("refused") + 1);
        assertThat(heir.calls()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0123456789012345678901234567890"})
    void shouldNotStartAVoterWithoutALongSecret(String secret) {
        assertThatThrownBy(() -> start("a", Trust.ofVoter(), secret))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("secret is", "openssl rand -hex 32", "HANDOVER_SECRET")
                .hasMessageNotContaining("0123456789");
    }

    // ---- a relay

    /** Returns the address of a relay that notes what passes. With a context, it ends TLS on both sides. */
    private InetSocketAddress relay(Supplier<Node> target, SSLContext decrypting) throws IOException {
        ServerSocket port = keep(new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")));
        threads.submit((Callable<?>) () -> {
            while (true) { // until the port is closed
                Socket accepted = keep(port.accept());
                Socket near = decrypting == null
                        ? accepted
                        : decrypting.getSocketFactory().createSocket(accepted, null, true);
                Socket far = keep(decrypting == null ? plain(target.get()) : secured(decrypting, target.get()));
                threads.submit(() -> pump(near, far));
                threads.submit(() -> pump(far, near));
            }
        });
        return (InetSocketAddress) port.getLocalSocketAddress();
    }

    private static Socket plain(Node to) throws IOException {
        return new Socket("127.0.0.1", to.address().getPort());
    }

    private static SSLSocket secured(SSLContext context, Node to) throws IOException {
        return (SSLSocket) context.getSocketFactory()
                .createSocket("127.0.0.1", to.address().getPort());
    }

    private Void pump(Socket from, Socket to) throws IOException {
        try (to) {
            byte[] piece = new byte[8192];
            for (int length; (length = from.getInputStream().read(piece)) >= 0; ) {
                relayed.append(new String(piece, 0, length, ISO_8859_1));
                to.getOutputStream().write(piece, 0, length);
            }
            return null;
        }
    }
}

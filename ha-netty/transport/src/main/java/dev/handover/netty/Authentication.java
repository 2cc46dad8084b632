package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.netty.Credentials.Keys;
import dev.handover.netty.internal.ProcessKey;
import dev.handover.replication.transport.internal.PeerTrust;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts one connection, and finds out whether its other side belongs to the cluster. Confined to the event loop.
 *
 * <ul>
 *   <li>With keys, TLS accepts any key. The dialler judges it before it greets, and the acceptor before it answers the
 *       greeting, which names the node. So a stranger learns no name from either.
 *   <li>With certificates, TLS has checked the authority, and {@link Tls} checks the name.
 * </ul>
 */
final class Authentication {
    /** Maximal size of a stranger's frame. It holds a greeting with about a thousand groups. */
    static final int MAX_STRANGER_BYTES = 64 << 10;

    private static final String SAME_SECRET =
            "Set " + ProcessKey.VARIABLE + " to the same value for all nodes and for ha-admin";

    /** Receives the result on the side that dials. The other side learns only of failures. */
    interface Outcome {
        void proven();

        void unproven(String reason);

        /** The other side has proved a key that is not known as this node's. The verdict can take seconds. */
        default void unknownKey() {}
    }

    /**
     * What all connections of a transport share.
     *
     * @param handshakes the threads that compute the handshakes of TLS
     */
    record Shared(NodeId self, Credentials credentials, Executor handshakes, int maxGreetingBytes) {}

    private final Shared shared;
    private final Credentials credentials;
    private final Channel channel;
    private final FrameDecoder decoder;
    private final Outcome outcome;
    private @Nullable NodeId dialled;
    private boolean proven;
    /** The certificate of the other side's key; null before it is proved, and without keys. */
    private @Nullable X509Certificate shown;

    Authentication(Shared shared, Channel channel, FrameDecoder decoder, Outcome outcome) {
        this.shared = shared;
        this.channel = channel;
        this.decoder = decoder;
        this.outcome = outcome;
        credentials = shared.credentials();
        decoder.limit(credentials.keys() == null ? shared.maxGreetingBytes() : MAX_STRANGER_BYTES);
    }

    /** Adds the first handlers of an accepted connection. */
    void accept() {
        Tls tls = credentials.tls();
        Keys keys = credentials.keys();
        if (tls != null) {
            channel.pipeline().addLast(tls.handler(channel, shared.handshakes(), null, 0));
        } else if (keys != null) {
            channel.pipeline().addLast(handler(keys));
        }
    }

    /** Adds the first handlers of a dialled connection. */
    void dial(NodeId node, InetSocketAddress at) {
        dialled = node;
        Tls tls = credentials.tls();
        Keys keys = credentials.keys();
        if (tls != null) {
            channel.pipeline().addLast(tls.handler(channel, shared.handshakes(), at.getHostString(), at.getPort()));
        } else if (keys != null) {
            channel.pipeline().addLast(handler(keys));
        }
    }

    /** Begins on a dialled connection that has become active. */
    void begin() {
        if (credentials.keys() == null) {
            succeed();
        }
    }

    private SslHandler handler(Keys keys) {
        SslHandler handler = new BackgroundTlsHandler(keys.engine(dialled != null), channel, shared.handshakes());
        handler.handshakeFuture().addListener(handshake -> {
            try {
                if (handshake.isSuccess()) {
                    secured(keys, (X509Certificate)
                            handler.engine().getSession().getPeerCertificates()[0]);
                }
            } catch (SSLPeerUnverifiedException e) {
                channel.close(); // Netty also reports a success if the other side cancels the handshake
            }
        });
        return handler;
    }

    private void secured(Keys keys, X509Certificate certificate) {
        shown = certificate;
        NodeId node = dialled;
        if (node != null) {
            judge(keys, certificate, node, trusted -> {
                if (trusted) {
                    succeed();
                } else {
                    outcome.unproven(whyUntrusted(keys, certificate, node));
                }
            });
        } else if (keys.own().trusts(certificate) || keys.trust().knows(ProcessKey.fingerprint(certificate))) {
            decoder.limit(shared.maxGreetingBytes());
        }
    }

    private void judge(Keys keys, X509Certificate certificate, NodeId node, Consumer<Boolean> verdict) {
        if (keys.own().trusts(certificate)) {
            verdict.accept(true);
        } else if (!ProcessKey.isOfProcess(certificate)) {
            verdict.accept(false);
        } else {
            CompletableFuture<Boolean> announced = keys.trust().isAnnounced(node, ProcessKey.fingerprint(certificate));
            announced.thenAcceptAsync(verdict, channel.eventLoop()); // a closed transport needs no verdict
            if (!announced.isDone()) {
                outcome.unknownKey();
            }
        }
    }

    private static String whyUntrusted(Keys keys, X509Certificate certificate, NodeId node) {
        if (!ProcessKey.isOfProcess(certificate)) {
            return "the process there speaks TLS with a certificate: give certificates to all nodes or to none";
        } else if (ProcessKey.claimsSecret(certificate) || !keys.trust().announcesKeys()) {
            return "the process there and this one do not have the same secret. " + SAME_SECRET;
        }
        return "the process there has not announced its key as node " + node + ". Another process has that address"
                + " now, or that node cannot write to the configuration store";
    }

    private void succeed() {
        proven = true;
        decoder.limit(shared.maxGreetingBytes());
        if (dialled != null) {
            outcome.proven();
        }
    }

    /** Refuses a frame that a dialled process sends before it is trusted. Returns whether it has. */
    boolean refusesFrame() {
        if (proven || dialled == null) {
            return false;
        }
        outcome.unproven("the process there has answered before it was greeted");
        return true;
    }

    /** Finds out whether the other side may speak as this node, on the event loop, unless the connection ends. */
    void admit(NodeId speaker, Consumer<Boolean> verdict) {
        Keys keys = credentials.keys();
        X509Certificate certificate = shown;
        Consumer<Boolean> noting = admitted -> {
            proven = admitted;
            verdict.accept(admitted);
        };
        if (keys == null || dialled != null) {
            noting.accept(true);
        } else if (certificate != null) {
            judge(keys, certificate, speaker, noting);
        } else {
            channel.close(); // a connection that has ended during its handshake still decrypts what it had received
        }
    }

    /** Returns whether the other side may still be a stranger. */
    boolean isPending() {
        return !proven && credentials.trust() != null;
    }

    /** Returns the only text that a stranger is sent. */
    String requirement() {
        PeerTrust trust = credentials.trust();
        return trust != null && trust.announcesKeys()
                ? "this port admits only processes that announce their key in its cluster's database or"
                        + " ZooKeeper, and not in a copy of the database. Use the same store and cluster name"
                        + " on all nodes, and ha-admin with --database or --zookeeper"
                : "this port admits only processes that have its cluster's secret. " + SAME_SECRET;
    }

    /** Returns a number that only the other process has; null if it has shown none. */
    @Nullable
    UUID otherProcess() {
        return shown == null
                ? null
                : UUID.nameUUIDFromBytes(ProcessKey.fingerprint(shown).getBytes(StandardCharsets.US_ASCII));
    }
}

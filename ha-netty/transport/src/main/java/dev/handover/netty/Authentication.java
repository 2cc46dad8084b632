package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.netty.Credentials.Keys;
import dev.handover.netty.internal.ProcessKey;
import dev.handover.replication.transport.internal.PeerTrust;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts one connection, and finds out whether its other side belongs to the cluster. Confined to the event loop.
 *
 * <ul>
 *   <li>With keys, TLS accepts any key. The dialler judges it before it greets, and the acceptor before it answers the
 *       greeting, which names the node. So a stranger learns no name from either.
 *   <li>With certificates, TLS has checked the authority, and {@link Tls} checks the name.
 *   <li>A node of preview 12 has no key. The first byte shows that, and {@link PeerTrust} decides.
 * </ul>
 */
final class Authentication {
    /** Maximal size of a stranger's frame. It holds a greeting with about a thousand groups. */
    static final int MAX_STRANGER_BYTES = 64 << 10;

    private static final int TLS_HANDSHAKE = 0x16;
    private static final String OLD_NODES =
            "Preview 12 is admitted only during a rolling upgrade, and while maxFeatureLevel is set";
    private static final String SAME_SECRET =
            "Set " + ProcessKey.VARIABLE + " to the same value for all nodes and for ha-admin";

    /** Why the other side is not trusted. */
    enum Failure {
        /** It is a node of preview 12, which can be dialled again without TLS. */
        OLD,
        /** One of the sides has not read the stored secret yet. */
        TOO_EARLY,
        UNTRUSTED
    }

    /** Receives the result on the side that dials. The other side learns only of failures. */
    interface Outcome {
        void proven();

        void unproven(Failure failure, String reason);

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
    private boolean dialsOld;
    private boolean proven;
    private @Nullable SecretHandshake oldProof;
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
            channel.pipeline().addLast(new FirstByte(keys));
        }
    }

    /** Adds the first handlers of a dialled connection. {@code answeredOld} follows {@link Failure#OLD}. */
    void dial(NodeId node, InetSocketAddress at, boolean answeredOld) {
        dialled = node;
        dialsOld = answeredOld || credentials.isOld(node);
        Tls tls = credentials.tls();
        Keys keys = credentials.keys();
        if (tls != null) {
            channel.pipeline().addLast(tls.handler(channel, shared.handshakes(), at.getHostString(), at.getPort()));
        } else if (keys != null && !dialsOld) {
            channel.pipeline().addLast(new FirstByte(keys), handler(keys));
        }
    }

    /** Begins on a dialled connection that has become active. */
    void begin(NodeId node) {
        Secrets secrets = credentials.secrets();
        PeerTrust trust = credentials.trust();
        if (dialsOld && secrets != null && trust != null && trust.usesStoredSecret()) {
            oldProof = SecretHandshake.dial(secrets, node, channel);
        } else if (dialsOld || credentials.keys() == null) {
            succeed();
        }
    }

    /** Notices a side that does not speak TLS, and otherwise begins TLS on an accepted connection. */
    private final class FirstByte extends ChannelInboundHandlerAdapter {
        private final Keys keys;

        FirstByte(Keys keys) {
            this.keys = keys;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            int first = bytes.getUnsignedByte(bytes.readerIndex());
            NodeId node = dialled;
            if (node != null && first == 0) { // the length of a short frame
                bytes.release();
                outcome.unproven(
                        keys.trust().acceptsOld(node) ? Failure.OLD : Failure.UNTRUSTED,
                        shared.self().isTool()
                                ? ProcessKey.NO_TLS
                                : "the process there does not speak TLS. " + OLD_NODES);
                return;
            } else if (node == null && first == TLS_HANDSHAKE) {
                context.pipeline().addAfter(context.name(), null, handler(keys));
            }
            context.fireChannelRead(message);
            context.pipeline().remove(this);
        }
    }

    private SslHandler handler(Keys keys) {
        SslHandler handler = new BackgroundTlsHandler(keys.engine(dialled != null), channel, shared.handshakes());
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                secured(keys, (X509Certificate) handler.engine().getSession().getPeerCertificates()[0]);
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
                    outcome.unproven(Failure.UNTRUSTED, whyUntrusted(keys, certificate, node));
                }
            });
        } else if (keys.own().trusts(certificate) || keys.trust().knows(ProcessKey.fingerprint(certificate))) {
            decoder.limit(shared.maxGreetingBytes());
        }
    }

    private void judge(Keys keys, X509Certificate certificate, NodeId node, Consumer<Boolean> verdict) {
        if (keys.own().trusts(certificate)) {
            keys.trust().authenticated(node);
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

    /** Returns whether the frame belongs to the authentication, and has been handled. */
    boolean takes(int type, WireReader in) throws WireFormatException {
        if (proven) {
            return false;
        }
        Secrets secrets = credentials.secrets();
        if (oldProof == null && dialled == null && secrets != null && type == Wire.KNOCK && shown == null) {
            oldProof = SecretHandshake.accept(secrets, shared.self(), channel);
        }
        SecretHandshake proof = oldProof;
        if (proof != null) {
            switch (proof.frame(type, in)) {
                case PROVEN -> succeed();
                case TOO_EARLY -> outcome.unproven(Failure.TOO_EARLY, proof.reason());
                case FAILED -> outcome.unproven(Failure.UNTRUSTED, proof.reason());
                case PENDING -> {}
            }
        } else if (dialled != null) {
            outcome.unproven(Failure.UNTRUSTED, "the process there has answered before it was greeted");
        }
        return proof != null || dialled != null;
    }

    /** Finds out whether the other side may speak as this node, now or later on the event loop. */
    void admit(NodeId speaker, int highestVersion, Consumer<Boolean> verdict) {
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
            noting.accept(highestVersion < PeerTrust.VERSION_WITH_KEYS
                    && !shared.self().isTool()
                    && keys.trust().acceptsOld(speaker)
                    && (proven || !keys.trust().usesStoredSecret()));
        }
    }

    /** Returns whether an established connection without a key may no longer be used. */
    boolean hasLapsed(NodeId peer) {
        Keys keys = credentials.keys();
        return keys != null && shown == null && !keys.trust().acceptsOld(peer);
    }

    /** Returns whether the other side may still be a stranger. */
    boolean isPending() {
        return !proven && credentials.trust() != null;
    }

    /** Returns the only text that a stranger is sent. */
    String requirement() {
        PeerTrust trust = credentials.trust();
        return (trust != null && trust.announcesKeys()
                        ? "this port admits only processes that announce their key in its cluster's database or"
                                + " ZooKeeper, and not in a copy of the database. Use the same store and cluster name"
                                + " on all nodes, and ha-admin with --database or --zookeeper"
                        : "this port admits only processes that have its cluster's secret. " + SAME_SECRET)
                + (shown == null ? ". " + OLD_NODES : "");
    }

    /** Returns a number that only the other process has; null if it has shown none. */
    @Nullable
    UUID otherProcess() {
        if (shown != null) {
            return UUID.nameUUIDFromBytes(ProcessKey.fingerprint(shown).getBytes(StandardCharsets.US_ASCII));
        }
        return oldProof == null ? null : oldProof.otherProcess();
    }
}

package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies {@link TlsOptions} to a transport: creates the handler of each connection, and checks which node a
 * certificate belongs to.
 *
 * <p>Validity dates are checked at each greeting, because the JDK checks them neither for a directly trusted
 * certificate nor for a resumed session.
 */
final class Tls implements Renewable {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");

    /** DNS names among a certificate's alternative names (RFC 5280, 4.2.1.6). */
    private static final int DNS_NAME = 2;

    /** The refusal for a peer that does not use TLS. */
    static final String SPOKEN_HERE =
            "this node speaks TLS, the other side does not: switch it on for all nodes or for none";

    private static final String FOR_DISPOSABLE = ". Disposable nodes have generated ids, so give all of them the same"
            + " certificate, and call check(TlsOptions.PeerCheck.SHARED) on their TlsOptions";

    /** The options and contexts for new connections. */
    private record InUse(TlsOptions options, SslContext client, SslContext server) {}

    private final NodeId self;
    private volatile InUse inUse;

    /**
     * Checks the options and begins to use them.
     *
     * @throws IOException if this node has no certificate that the others would accept
     */
    Tls(NodeId self, TlsOptions options) throws IOException {
        this.self = self;
        inUse = checked(self, options);
    }

    /** {@inheritDoc} May be called by any thread. */
    @Override
    public void renew(TlsOptions options) throws IOException {
        inUse = checked(self, options);
        X509Certificate own = options.own();
        LOG.info(
                "{}: new connections use other certificates{}",
                self,
                own == null
                        ? ""
                        : ", this node's is valid until " + own.getNotAfter().toInstant());
    }

    private static InUse checked(NodeId self, TlsOptions options) throws IOException {
        X509Certificate own = options.own();
        if (options.check() == TlsOptions.PeerCheck.SHARED && sharedName(own) == null) {
            throw new IOException("node " + self + " cannot speak TLS: the nodes recognize each other by the name in"
                    + " their shared certificate. Give it exactly one key, whose certificate has a common name or a"
                    + " DNS name");
        }
        String problem = own == null ? null : problem(own, self, options);
        if (problem != null) {
            throw new IOException("node " + self + " cannot speak TLS: its own " + problem);
        }
        return new InUse(options, options.client(), options.server());
    }

    @Override
    public TlsOptions options() {
        return inUse.options();
    }

    /**
     * Returns the handler in front of all others of a new connection. Takes the name that was dialled, or null for an
     * accepted connection.
     */
    SslHandler handler(Channel channel, Executor handshakes, @Nullable String dialled, int port) {
        SSLEngine engine = dialled == null
                ? inUse.server().newEngine(channel.alloc())
                : inUse.client().newEngine(channel.alloc(), dialled, port);
        return new BackgroundTlsHandler(engine, channel, handshakes);
    }

    /** Returns why the certificate of the other side does not belong to this node; null if it does. */
    @Nullable
    String refusalOf(Channel channel, NodeId speaker) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        try {
            Certificate[] shown = handler.engine().getSession().getPeerCertificates();
            return shown.length > 0 && shown[0] instanceof X509Certificate certificate
                    ? problem(certificate, speaker, options())
                    : "no X.509 certificate was shown by " + speaker;
        } catch (SSLPeerUnverifiedException e) {
            return "no certificate was shown by " + speaker;
        }
    }

    private static @Nullable String problem(X509Certificate certificate, NodeId node, TlsOptions options) {
        TlsOptions.PeerCheck check = options.check();
        String invalid = invalid(certificate);
        String name = node.isTool() ? NodeId.TOOL : node.value();
        if (invalid == null && check == TlsOptions.PeerCheck.NODE && !names(certificate, name)) {
            return which(certificate) + " does not name node " + name
                    + ", neither as DNS name nor as common name: give each node a certificate of its own"
                    + (node.isTool() ? "" : FOR_DISPOSABLE);
        }
        if (invalid == null && check == TlsOptions.PeerCheck.SHARED) {
            String shared = sharedName(options.own());
            if (!(shared != null && names(certificate, shared) || node.isTool() && names(certificate, name))) {
                return which(certificate) + " does not name " + shared
                        + ", as this node's does: give all disposable nodes of a cluster the same certificate";
            }
        }
        return invalid;
    }

    /** Returns the name that peers must have under {@link TlsOptions.PeerCheck#SHARED}; null if there is none. */
    private static @Nullable String sharedName(@Nullable X509Certificate own) {
        return own == null ? null : names(own).stream().findFirst().orElse(null);
    }

    private static String which(X509Certificate certificate) {
        return "certificate " + certificate.getSubjectX500Principal().getName();
    }

    /** Returns why the certificate cannot be used now; null if it can. */
    static @Nullable String invalid(X509Certificate certificate) {
        String which = which(certificate);
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException e) {
            return which + " has expired at " + certificate.getNotAfter().toInstant() + ": renew it";
        } catch (CertificateNotYetValidException e) {
            return which + " is not valid before " + certificate.getNotBefore().toInstant()
                    + ": is the clock of this host right?";
        }
        return null;
    }

    private static boolean names(X509Certificate certificate, String name) {
        return names(certificate).stream().anyMatch(name::equalsIgnoreCase);
    }

    /** Returns the common names, the most specific one first, and then the DNS names. */
    private static List<String> names(X509Certificate certificate) {
        List<String> all = new ArrayList<>();
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    all.add(0, String.valueOf(part.getValue()));
                }
            }
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (alternatives != null) {
                for (List<?> name : alternatives) {
                    if (name.get(0).equals(DNS_NAME)) {
                        all.add(String.valueOf(name.get(1)));
                    }
                }
            }
            return all;
        } catch (CertificateParsingException | InvalidNameException e) {
            return List.of(); // its names cannot be read, so it belongs to no node
        }
    }

    /**
     * Says in an operator's terms what has failed, and on which side. Returns null if the other side has only
     * disconnected during the handshake.
     */
    static @Nullable String explain(SSLException failure) {
        if (isEnd(failure)) {
            return null;
        }
        if (failure instanceof NotSslRecordException) {
            return "the other side does not speak TLS: switch it on for all nodes or for none";
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "the other side's certificate has expired (" + cause.getMessage() + "): renew it there";
            }
            if (cause instanceof CertificateNotYetValidException) {
                return "the other side's certificate is not valid yet (" + cause.getMessage()
                        + "): do the clocks agree?";
            }
            if (cause instanceof CertPathBuilderException) {
                return "the other side's certificate is of no authority that is trusted here (" + cause.getMessage()
                        + "). If it has made its own, give certificates to all nodes or to none";
            }
            if (cause.getCause() == null && cause instanceof CertificateException) {
                return "the other side's certificate is not accepted: " + cause.getMessage();
            }
        }
        String text = String.valueOf(failure.getMessage());
        if (text.contains("Empty client certificate chain")) {
            return "the other side shows no certificate, or has none of an authority that is trusted here";
        }
        return text.contains("alert")
                ? "the other side does not accept this node's certificate or TLS version; its log says why (" + text
                        + ")"
                : "TLS failed: " + text;
    }

    /**
     * Returns whether the other side has closed the connection. The JDK has no exception of its own for this. The last
     * case is an unencrypted alert that arrives after this side has already changed its keys.
     */
    private static boolean isEnd(SSLException failure) {
        String text = String.valueOf(failure.getMessage());
        return text.contains("close_notify")
                || text.contains("user_canceled")
                || text.contains("Insufficient buffer remaining for AEAD");
    }
}

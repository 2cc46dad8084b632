package dev.handover.netty;

import dev.handover.Expiring;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;

/**
 * Supplies an {@link SSLContext} for ports other than the transport's, made from {@link TlsOptions}. It follows
 * {@linkplain TlsOptions#checkFilesEvery changes of their files} and {@link #renew}. The certificates of others are
 * checked only against the trusted authorities; the port decides which names it accepts. It has one daemon thread,
 * {@code <port>-tls}. May be called from any thread.
 */
public final class RenewableTls implements Supplier<SSLContext>, Renewable, Expiring, AutoCloseable {
    private static final Logger LOG = Loggers.of(RenewableTls.class);

    private record InUse(TlsOptions options, SSLContext context) {}

    private final String port;
    private final CertificateMonitor watch;
    private volatile InUse inUse;

    private RenewableTls(String port, TlsOptions options) throws IOException {
        this.port = port;
        inUse = checked(options);
        watch = new CertificateMonitor(port, this, options.checkFilesEvery());
    }

    /**
     * Returns a supplier that begins to check the files for changes.
     *
     * @param port name of the port, for the log
     * @throws IOException if this process's own certificate is not valid now
     */
    public static RenewableTls of(String port, TlsOptions options) throws IOException {
        return new RenewableTls(Objects.requireNonNull(port, "port"), options);
    }

    /** Returns when the certificates in use end. */
    @Override
    public List<Expiry> expiries() {
        return inUse.options().expiries("of " + port);
    }

    private InUse checked(TlsOptions options) throws IOException {
        X509Certificate own = options.own();
        String problem = own == null ? null : Tls.invalid(own);
        if (problem != null) {
            throw new IOException(port + " cannot speak TLS: its own " + problem);
        }
        try {
            return new InUse(options, options.context());
        } catch (GeneralSecurityException e) {
            throw new IOException(port + " cannot speak TLS: " + e.getMessage(), e);
        }
    }

    @Override
    public SSLContext get() {
        return inUse.context();
    }

    /**
     * Uses other options for connections that begin from now on, for certificates that do not come from files.
     *
     * @throws IOException if this process's own certificate is not valid now; nothing has changed then
     */
    @Override
    public void renew(TlsOptions options) throws IOException {
        inUse = checked(options);
        LOG.info("{}: new connections use other certificates", port);
    }

    @Override
    public TlsOptions options() {
        return inUse.options();
    }

    /** Stops checking files; the last context is still supplied. Closing twice has no effect. */
    @Override
    public void close() {
        watch.close();
    }
}

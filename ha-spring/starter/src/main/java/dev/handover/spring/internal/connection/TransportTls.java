package dev.handover.spring.internal.connection;

import dev.handover.logging.internal.Loggers;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.TlsOptions.PeerCheck;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Mutual TLS between the nodes, and on the port by which candidates of an election watch each other. It uses one of the
 * application's SSL bundles and follows its updates.
 */
public final class TransportTls {
    private static final Logger LOG = Loggers.of(TransportTls.class);
    private static final String KEY = "handover.ssl.bundle";

    private final String name;
    private final SslBundles bundles;
    private final SslBundle bundle;

    /**
     * Creates the options from the bundle with that name.
     *
     * @throws InvalidPropertyException if there is no such bundle, or if it is incomplete
     */
    public TransportTls(String name, @Nullable SslBundles all) {
        NamedBundle named = NamedBundle.of(KEY, name, all);
        named.require(
                named.bundle().getStores().getKeyStore(),
                "key store",
                "Nodes show each other a certificate: set the bundle's keystore, with a certificate that names this node.");
        this.name = name;
        bundles = named.all();
        bundle = named.bundle();
    }

    public TlsOptions options(PeerCheck check) {
        return options(bundle, check);
    }

    private static TlsOptions options(SslBundle bundle, PeerCheck check) {
        return TlsOptions.of(
                        bundle.getManagers().getKeyManagerFactory(),
                        bundle.getManagers().getTrustManagerFactory())
                .check(check);
    }

    /** Returns a supplier of the bundle's current context. */
    public Supplier<SSLContext> contexts() {
        AtomicReference<SSLContext> current = new AtomicReference<>(bundle.createSslContext());
        bundles.addBundleUpdateHandler(name, updated -> {
            try {
                current.set(updated.createSslContext());
            } catch (RuntimeException e) { // the former context stays in use
                LOG.warn("the updated SSL bundle '{}' is not used for the election: {}", name, e.getMessage());
            }
        });
        return current::get;
    }

    /** Makes the transport follow the bundle's updates. */
    public void renew(NettyTransport transport, PeerCheck check) {
        bundles.addBundleUpdateHandler(name, updated -> {
            try {
                transport.renew(options(updated, check));
            } catch (IOException | RuntimeException e) { // the former options stay in use
                LOG.warn("the updated SSL bundle '{}' is not used between the nodes: {}", name, e.getMessage());
            }
        });
    }
}

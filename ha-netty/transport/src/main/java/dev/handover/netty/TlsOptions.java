package dev.handover.netty;

import dev.handover.Expiring.Expiry;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between nodes, with the JDK's implementation of the versions 1.3 and 1.2:
 *
 * <pre>{@code
 * TlsOptions tls = TlsOptions.pem(Path.of("tls.crt"), Path.of("tls.key"), Path.of("ca.crt"))
 *         .check(TlsOptions.PeerCheck.SHARED); // omit this if each node has a certificate that names its id
 * NettyTransport.builder().port(7101).tls(tls).build()
 * }</pre>
 *
 * <p>Both sides of every connection present a valid certificate that an authority trusted by the other side has signed;
 * {@link PeerCheck} says what else is checked. Either all nodes use TLS or none: a node with TLS and one without refuse
 * each other, and both log it. Immutable. Changed {@linkplain #pem files} and {@linkplain #keyStores stores} are
 * {@linkplain #checkFilesEvery reloaded} automatically.
 */
public final class TlsOptions {
    private static final Duration CHECK_FILES = Duration.ofSeconds(10);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(10);
    private static final Duration MAX_INTERVAL = Duration.ofDays(1);

    /** Says what a certificate must name, besides being trusted. Later releases may add rules. */
    public enum PeerCheck {
        /**
         * The node: its {@code NodeId} must be a DNS name among the certificate's alternative names, or the common name
         * of its subject, ignoring case. Both sides check it, so no node can impersonate another one. This is the
         * default.
         */
        NODE,
        /**
         * The host, by the rules of HTTPS. The side that connects checks it. The other side accepts every certificate
         * of its authorities, for any node. Use it only with authorities that certify nothing but nodes of this
         * cluster.
         */
        HOST,
        /**
         * The same name as this node's own certificate: its common name, or without one its first DNS name. Both sides
         * check it, and neither checks a node id or an address. This is for disposable nodes, which share one
         * certificate. Every holder of it may act as any node, and as {@code ha-admin}.
         */
        SHARED
    }

    private final KeyManagerFactory key;
    private final @Nullable X509Certificate own;
    private final TrustManagerFactory trusted;
    private final PeerCheck check;
    private final @Nullable CertificateFiles files;
    private final Duration checkFilesEvery;

    private TlsOptions(
            KeyManagerFactory key,
            @Nullable X509Certificate own,
            TrustManagerFactory trusted,
            PeerCheck check,
            @Nullable CertificateFiles files,
            Duration checkFilesEvery) {
        this.key = key;
        this.own = own;
        this.trusted = trusted;
        this.check = check;
        this.files = files;
        this.checkFilesEvery = checkFilesEvery;
    }

    /**
     * Returns options with files in PEM format.
     *
     * @param certificates this node's certificate, followed by those of intermediate authorities
     * @param privateKey its private key, in PKCS #8, PKCS #1 or SEC 1 and without a password; only this process's user
     *     should be able to read it
     * @param trusted certificates of the authorities that have signed the other nodes' certificates
     * @throws IOException if a file cannot be read or has other content; the message names the file
     */
    public static TlsOptions pem(Path certificates, Path privateKey, Path trusted) throws IOException {
        return of(PemFiles.read(certificates, privateKey, trusted), PeerCheck.NODE, CHECK_FILES);
    }

    /**
     * Returns options with stores in PKCS #12 or JKS format, as keytool creates them.
     *
     * @param keyStore this node's private key, and no other, with its certificate and those of intermediate authorities
     * @param keyPassword password of the store and of the key in it
     * @param trustStore certificates of the authorities that have signed the other nodes' certificates
     * @throws IOException if a store cannot be read, has another password or has other content; the message names the
     *     file
     */
    public static TlsOptions keyStores(Path keyStore, char[] keyPassword, Path trustStore, char[] trustPassword)
            throws IOException {
        return of(KeyStoreFiles.read(keyStore, keyPassword, trustStore, trustPassword), PeerCheck.NODE, CHECK_FILES);
    }

    private static TlsOptions of(CertificateFiles files, PeerCheck check, Duration interval) throws IOException {
        CertificateFiles.Said said = files.said();
        try {
            char[] none = new char[0];
            KeyStore own = emptyStore();
            own.setKeyEntry("own", said.key(), none, said.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory key = KeyManagerFactory.getInstance("PKIX");
            key.init(own, none);
            KeyStore authorities = emptyStore();
            for (int i = 0; i < said.authorities().size(); i++) {
                authorities.setCertificateEntry(
                        "authority" + i, said.authorities().get(i));
            }
            TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
            trusted.init(authorities);
            return new TlsOptions(key, said.chain().get(0), trusted, check, files, interval);
        } catch (GeneralSecurityException e) {
            throw new IOException("the JDK cannot use these certificates: " + e.getMessage(), e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
            return store;
        } catch (IOException e) {
            throw new AssertionError("nothing is read", e);
        }
    }

    /** Returns options with initialized factories, such as those of Spring's {@code SslBundle}. */
    public static TlsOptions of(KeyManagerFactory key, TrustManagerFactory trusted) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(trusted, "trusted");
        return new TlsOptions(key, certificateOf(key), trusted, PeerCheck.NODE, null, CHECK_FILES);
    }

    /** Returns the same options with another rule for what certificates must name; default {@link PeerCheck#NODE}. */
    public TlsOptions check(PeerCheck rule) {
        return new TlsOptions(key, own, trusted, Objects.requireNonNull(rule, "rule"), files, checkFilesEvery);
    }

    /**
     * Returns the same options with another interval for checking files. New connections use changed files. Default 10
     * s, from 10 ms to a day. Too long: a renewed certificate, or one of a new authority, is used late. It has no
     * effect without files: see {@link NettyTransport#renew}.
     *
     * @throws IllegalArgumentException if the interval is out of range
     */
    public TlsOptions checkFilesEvery(Duration interval) {
        if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
            throw new IllegalArgumentException(
                    "interval " + interval + " is not in " + MIN_INTERVAL + ".." + MAX_INTERVAL);
        }
        return new TlsOptions(key, own, trusted, check, files, interval);
    }

    /**
     * Returns when the own certificate and its authorities end.
     *
     * @param use for what they are used, such as {@code between the nodes}
     */
    List<Expiry> expiries(String use) {
        if (files == null) {
            String remedy = "renew it where it comes from: update the SSL bundle, or call renew(TlsOptions)";
            return own == null ? List.of() : List.of(Expiry.of("certificate " + use, own, remedy));
        }
        CertificateFiles.Said said = files.said();
        List<Expiry> all = new ArrayList<>();
        all.add(Expiry.of(
                "certificate " + use,
                said.chain().get(0),
                "replace " + files.own() + " with a new certificate and key; no restart is needed"));
        all.addAll(Expiry.ofIssuers(
                "authority " + use,
                said.chain(),
                said.authorities(),
                "add a new authority to " + files.trusted() + " on all nodes, then replace " + files.own()
                        + " with a certificate that it has signed"));
        return all;
    }

    Duration checkFilesEvery() {
        return checkFilesEvery;
    }

    /**
     * Returns options with the present content of the files; null if there are no files, or if they have not changed.
     */
    @Nullable
    TlsOptions ifChanged() throws IOException {
        return files == null || !files.changed() ? null : of(files.again(), check, checkFilesEvery);
    }

    PeerCheck check() {
        return check;
    }

    /** Returns the certificate that this node will present; null if that is not known in advance. */
    @Nullable
    X509Certificate own() {
        return own;
    }

    /**
     * Returns a context for ports and clients other than the transport, without the {@link PeerCheck}. It does not
     * follow changes of files; {@link RenewableTls} does.
     */
    public SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(key.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }

    SslContext server() throws SSLException {
        return common(SslContextBuilder.forServer(key))
                .clientAuth(ClientAuth.REQUIRE)
                .build();
    }

    SslContext client() throws SSLException {
        // Without this setting, Netty would apply the rule of HTTPS.
        return common(SslContextBuilder.forClient().keyManager(key))
                .endpointIdentificationAlgorithm(check == PeerCheck.HOST ? "HTTPS" : null)
                .build();
    }

    private SslContextBuilder common(SslContextBuilder builder) {
        return builder.trustManager(trusted).sslProvider(SslProvider.JDK).protocols("TLSv1.3", "TLSv1.2");
    }

    private static @Nullable X509Certificate certificateOf(KeyManagerFactory factory) {
        for (KeyManager manager : factory.getKeyManagers()) {
            if (manager instanceof X509KeyManager keys) {
                for (String type : List.of("EC", "RSA", "Ed25519", "EdDSA", "RSASSA-PSS", "DSA")) {
                    String[] aliases = keys.getServerAliases(type, (Principal @Nullable []) null);
                    if (aliases != null && aliases.length == 1) {
                        X509Certificate[] chain = keys.getCertificateChain(aliases[0]);
                        return chain == null
                                ? null
                                : Arrays.stream(chain).findFirst().orElse(null);
                    }
                }
            }
        }
        return null;
    }
}

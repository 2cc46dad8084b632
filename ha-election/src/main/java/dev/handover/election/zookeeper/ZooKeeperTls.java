package dev.handover.election.zookeeper;

import dev.handover.Expiring.Expiry;
import dev.handover.io.IoErrors;
import dev.handover.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;
import org.slf4j.Logger;

/**
 * TLS between this process and ZooKeeper, with ZooKeeper's own client and settings:
 *
 * <pre>{@code
 * ZooKeeperTls tls = ZooKeeperTls.trusting(Path.of("ca.p12"), "secret").key(Path.of("a.p12"), "secret");
 * ZooKeeperConfigurationStore.builder("zk1:2281,zk2:2281").tls(tls).build()
 * LeaderElection.builder("zk1:2281,zk2:2281", "/jobs/billing").tls(tls)...
 * CuratorFrameworkFactory.builder().connectString("zk1:2281,zk2:2281").zkClientConfig(tls.clientConfig())...
 * }</pre>
 *
 * <p>The connect string names the servers' {@code secureClientPort}. Their certificates must be signed by an authority
 * in the trust store, and name the host in the connect string. Files are {@code .p12}, {@code .jks} or {@code .pem}
 * (without a password, certificate and key in one file); the ending decides. SASL is off unless this process has a
 * login configuration. These settings take precedence over the system properties of the same names. Immutable.
 */
public final class ZooKeeperTls {
    private static final Logger LOG = Loggers.of(ZooKeeperTls.class);
    private static final String NETTY_CLIENT = "org.apache.zookeeper.ClientCnxnSocketNetty";
    private static final String RESTART = ", and restart the node";

    private final Map<String, String> properties;
    private final List<X509Certificate> authorities;
    private final List<Expiry> expiries;

    private ZooKeeperTls(Map<String, String> properties, List<X509Certificate> authorities, List<Expiry> expiries) {
        this.authorities = authorities;
        this.expiries = expiries;
        this.properties = Collections.unmodifiableMap(properties);
    }

    /**
     * Returns TLS that accepts servers with a certificate of an authority in this trust store.
     *
     * @param trustStore certificates of authorities
     * @param password empty if there is none
     * @throws IOException if the file cannot be read, has another password or has no certificate; the message names the
     *     file and the remedy
     */
    public static ZooKeeperTls trusting(Path trustStore, String password) throws IOException {
        KeyStore loaded = loaded("trust store", trustStore, password, false);
        try {
            boolean any = false;
            for (String alias : Collections.list(loaded.aliases())) {
                any |= loaded.isCertificateEntry(alias);
            }
            if (!any) {
                throw new IOException("trust store " + trustStore
                        + " has no certificates of authorities: keytool -importcert -alias ca -file ca.crt -keystore "
                        + trustStore);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("trust store " + trustStore + " cannot be used: " + IoErrors.reason(e), e);
        }
        try (ClientX509Util names = new ClientX509Util()) {
            Map<String, String> properties = new LinkedHashMap<>();
            properties.put(ZKClientConfig.SECURE_CLIENT, "true");
            properties.put(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, NETTY_CLIENT);
            properties.put(names.getSslTruststoreLocationProperty(), absolute(trustStore));
            properties.put(names.getSslTruststorePasswdProperty(), password);
            List<X509Certificate> authorities = certificates(loaded, false);
            // Which of several authorities has signed the servers' certificates is not known here.
            List<Expiry> last = authorities.stream()
                    .max(Comparator.comparing(X509Certificate::getNotAfter))
                    .map(one -> Expiry.of(
                            "authority for ZooKeeper", one, "add a new authority to " + absolute(trustStore) + RESTART))
                    .stream()
                    .toList();
            return new ZooKeeperTls(properties, authorities, last);
        }
    }

    /**
     * Returns the same TLS with a certificate for this process. ZooKeeper's servers require one unless they have {@code
     * ssl.clientAuth=none}.
     *
     * @param keyStore certificate and private key
     * @param password password of the store and of the key in it
     * @throws IOException if the file cannot be read, has another password or has no private key; the message names the
     *     file and the remedy
     */
    public ZooKeeperTls key(Path keyStore, String password) throws IOException {
        List<X509Certificate> chain = certificates(loaded("key store", keyStore, password, true), true);
        List<Expiry> ends = new ArrayList<>(expiries);
        if (!chain.isEmpty()) {
            String remedy = "put a new certificate and key into " + absolute(keyStore) + RESTART;
            ends.add(Expiry.of("certificate for ZooKeeper", chain.get(0), remedy));
            Expiry.ofIssuers("authority for ZooKeeper", chain, authorities, "with another authority, " + remedy)
                    .stream()
                    .filter(issuer ->
                            expiries.stream().noneMatch(known -> known.what().equals(issuer.what())))
                    .forEach(ends::add);
        }
        try (ClientX509Util names = new ClientX509Util()) {
            X509Util.createKeyManager(absolute(keyStore), password, null);
            Map<String, String> more = new LinkedHashMap<>(properties);
            more.put(names.getSslKeystoreLocationProperty(), absolute(keyStore));
            more.put(names.getSslKeystorePasswdProperty(), password);
            return new ZooKeeperTls(more, authorities, List.copyOf(ends));
        } catch (X509Exception.KeyManagerException e) {
            throw new IOException(
                    "the private key in key store " + keyStore + " cannot be used ("
                            + rootOf(e).getMessage() + "): give store and key the same password",
                    e);
        }
    }

    /** Returns when the certificates end that the files had when they were read. */
    List<Expiry> expiries() {
        return expiries;
    }

    /** Returns the chain of the first key, or all certificates without a key. */
    private static List<X509Certificate> certificates(KeyStore store, boolean ofKey) {
        List<Certificate> found = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] chain = store.getCertificateChain(alias);
                if (ofKey && chain != null && found.isEmpty()) {
                    found.addAll(List.of(chain));
                } else if (!ofKey && store.isCertificateEntry(alias)) {
                    found.add(store.getCertificate(alias));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a store that has been loaded knows its entries", e);
        }
        return found.stream()
                .filter(X509Certificate.class::isInstance)
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** Returns ZooKeeper's settings with this TLS, for a client of your own. */
    public ZKClientConfig clientConfig() {
        ZKClientConfig config = new ZKClientConfig();
        apply(config);
        return config;
    }

    void apply(ZKClientConfig config) {
        properties.forEach(config::setProperty);
        withoutSasl(config);
    }

    /**
     * Switches SASL off unless it is configured. With it, ZooKeeper's client looks up a name for the server's address
     * before every connection, and compares the certificate with that name instead of the one in the connect string.
     */
    static void withoutSasl(ZKClientConfig config) {
        if (config.getProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY) == null
                && System.getProperty("java.security.auth.login.config") == null
                && !hasLogin(config)) {
            config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        }
    }

    /** Returns whether the application has set up a login for ZooKeeper in its own code. */
    private static boolean hasLogin(ZKClientConfig config) {
        String section = config.getProperty(
                ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZKClientConfig.LOGIN_CONTEXT_NAME_KEY_DEFAULT);
        try {
            return Configuration.getConfiguration().getAppConfigurationEntry(section) != null;
        } catch (SecurityException | IllegalArgumentException e) { // there is no configuration at all
            LOG.trace("there is no login configuration", e);
            return false;
        }
    }

    private static KeyStore loaded(String what, Path file, String password, boolean key) throws IOException {
        Objects.requireNonNull(password, "password");
        if (!Files.isReadable(file)) {
            throw new IOException(what + " " + file + " cannot be read: is it there, and this process's?");
        }
        try {
            KeyStore store = key
                    ? X509Util.loadKeyStore(absolute(file), password, null)
                    : X509Util.loadTrustStore(absolute(file), password, null);
            if (key && Collections.list(store.aliases()).stream().noneMatch(alias -> isKey(store, alias))) {
                throw new IOException(what + " " + file + " has no private key: is it a trust store?");
            }
            return store;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            if (String.valueOf(e.getMessage()).startsWith(what)) {
                throw e instanceof IOException own ? own : new IOException(e);
            }
            throw new IOException(
                    what + " " + file + " cannot be used (" + IoErrors.reason(rootOf(e))
                            + "): is the password right, and is it what its ending says: .p12, .jks or .pem?",
                    e);
        }
    }

    private static boolean isKey(KeyStore store, String alias) {
        try {
            return store.isKeyEntry(alias);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a store that has been loaded knows its entries", e);
        }
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().toString();
    }

    static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    @Override
    public String toString() {
        return "ZooKeeperTls[" + properties.keySet() + "]"; // no passwords
    }
}

package dev.handover.election.zookeeper;

import dev.handover.Expiring;
import dev.handover.election.zookeeper.internal.ConnectionProbe;
import dev.handover.election.zookeeper.internal.Sasl;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;

/**
 * TLS between this process and ZooKeeper, with ZooKeeper's own client and settings:
 *
 * <pre>{@code
 * ZooKeeperTls tls = ZooKeeperTls.trusting(Path.of("ca.p12"), "secret").key(Path.of("a.p12"), "secret");
 * ZooKeeperConfigurationStore.builder("zk1:2281,zk2:2281").cluster("orders").tls(tls).build()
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
    private static final String NETTY_CLIENT = "org.apache.zookeeper.ClientCnxnSocketNetty";

    private final Map<String, String> properties;
    private final CertificateEnds ends;

    private ZooKeeperTls(Map<String, String> properties, CertificateEnds ends) {
        this.ends = ends;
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
            return new ZooKeeperTls(properties, new CertificateEnds(trustStore, password, null, ""));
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
        loaded("key store", keyStore, password, true);
        try (ClientX509Util names = new ClientX509Util()) {
            X509Util.createKeyManager(absolute(keyStore), password, null);
            Map<String, String> more = new LinkedHashMap<>(properties);
            more.put(names.getSslKeystoreLocationProperty(), absolute(keyStore));
            more.put(names.getSslKeystorePasswdProperty(), password);
            return new ZooKeeperTls(more, ends.withKey(keyStore, password));
        } catch (X509Exception.KeyManagerException e) {
            throw new IOException(
                    "the private key in key store " + keyStore + " cannot be used ("
                            + ConnectionProbe.rootOf(e).getMessage() + "): give store and key the same password",
                    e);
        }
    }

    List<Expiring.Expiry> expiries() {
        return ends.expiries();
    }

    /** Returns ZooKeeper's settings with this TLS, for a client of your own. */
    public ZKClientConfig clientConfig() {
        ZKClientConfig config = new ZKClientConfig();
        apply(config);
        return config;
    }

    void apply(ZKClientConfig config) {
        properties.forEach(config::setProperty);
        Sasl.disableUnlessConfigured(config);
    }

    private static KeyStore loaded(String what, Path file, String password, boolean key) throws IOException {
        Objects.requireNonNull(password, "password");
        if (!Files.isReadable(file)) {
            throw new IOException(what + " " + file + " cannot be read: is it there, and this process's?");
        }
        try (InputStream in = Files.newInputStream(file)) {
            if (TextFiles.isUtf16(in.readNBytes(2))) { // ZooKeeper's client reads the file itself
                throw new IOException(what + " " + file + " is in UTF-16, with a byte order mark; save it as UTF-8");
            }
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
                    what + " " + file + " cannot be used (" + IoErrors.reason(ConnectionProbe.rootOf(e))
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

    @Override
    public String toString() {
        return "ZooKeeperTls[" + properties.keySet() + "]"; // no passwords
    }
}

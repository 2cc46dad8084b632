package dev.handover.election.zookeeper;

import dev.handover.Expiring.Expiry;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
import org.apache.zookeeper.common.X509Util;
import org.jspecify.annotations.Nullable;

/**
 * Finds when the certificates for ZooKeeper end. Its client reads the files for each connection, so they are read again
 * here when they have changed. Any thread.
 */
final class CertificateEnds {
    private static final String AUTHORITY = "authority for ZooKeeper";
    private static final String BUNDLE = " (with Spring Boot, into the SSL bundle)";

    private final Path trustStore;
    private final String trustPassword;
    private final @Nullable Path keyStore;
    private final String keyPassword;
    // Guarded by this:
    private List<FileTime> changed = List.of();
    private List<Expiry> known = List.of();

    CertificateEnds(Path trustStore, String trustPassword, @Nullable Path keyStore, String keyPassword) {
        this.trustStore = trustStore.toAbsolutePath();
        this.trustPassword = trustPassword;
        this.keyStore = keyStore == null ? null : keyStore.toAbsolutePath();
        this.keyPassword = keyPassword;
    }

    CertificateEnds withKey(Path store, String password) {
        return new CertificateEnds(trustStore, trustPassword, store, password);
    }

    /**
     * Returns the ends of what the files have now.
     *
     * @throws IllegalStateException if they cannot be read
     */
    synchronized List<Expiry> expiries() {
        try {
            List<FileTime> times = List.of(
                    Files.getLastModifiedTime(trustStore),
                    Files.getLastModifiedTime(keyStore == null ? trustStore : keyStore));
            if (!times.equals(changed)) {
                known = read();
                changed = times;
            }
            return known;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("the certificates for ZooKeeper cannot be read: " + IoErrors.reason(e), e);
        }
    }

    private List<Expiry> read() throws IOException, GeneralSecurityException {
        List<X509Certificate> authorities =
                certificates(X509Util.loadTrustStore(trustStore.toString(), trustPassword, null), false);
        String trust = "put a new authority into " + trustStore + BUNDLE + ", and restart the node";
        // It is not known which authority has signed the servers' certificates, but none outlasts this one.
        Map<String, Expiry> ends = new LinkedHashMap<>();
        authorities.stream()
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .map(last -> Expiry.of(AUTHORITY, last, trust))
                .ifPresent(end -> ends.put(end.what(), end));
        List<X509Certificate> chain = keyStore == null
                ? List.of()
                : certificates(X509Util.loadKeyStore(keyStore.toString(), keyPassword, null), true);
        if (!chain.isEmpty()) {
            String remedy = "put a new certificate and key into " + keyStore + BUNDLE;
            Expiry own = Expiry.of("certificate for ZooKeeper", chain.get(0), remedy);
            ends.put(own.what(), own);
            Expiry.ofIssuers(AUTHORITY, chain, authorities, remedy + ", signed by a new authority")
                    .forEach(end -> ends.putIfAbsent(end.what(), end));
        }
        return List.copyOf(ends.values());
    }

    /** Returns the chain of the first key, or all certificates without a key. */
    private static List<X509Certificate> certificates(KeyStore store, boolean ofKey) throws GeneralSecurityException {
        List<Certificate> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (ofKey && chain != null && found.isEmpty()) {
                found.addAll(List.of(chain));
            } else if (!ofKey && store.isCertificateEntry(alias)) {
                found.add(store.getCertificate(alias));
            }
        }
        return found.stream()
                .filter(X509Certificate.class::isInstance)
                .map(X509Certificate.class::cast)
                .toList();
    }
}

package dev.handover;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Uses certificates or credentials that end at a known time. A node asks its transport, its configuration store and the
 * store of its archive if they implement this, and reports what ends soon as a risk ({@code
 * docs/operations/prevention.md}).
 */
@FunctionalInterface
public interface Expiring {
    /**
     * A certificate or credential.
     *
     * @param what its name for operators, such as {@code certificate CN=a}; never a secret
     * @param issued when it became valid; null if that is not known
     * @param end when it ceases to be valid
     * @param remedy how to renew it
     */
    record Expiry(String what, @Nullable Instant issued, Instant end, String remedy) {
        /** Creates an expiry for which it is not known when it became valid. */
        public Expiry(String what, Instant end, String remedy) {
            this(what, null, end, remedy);
        }

        /**
         * Returns the expiry of a certificate.
         *
         * @param use for what it is used, such as {@code certificate for ZooKeeper}
         */
        public static Expiry of(String use, X509Certificate certificate, String remedy) {
            return new Expiry(
                    use + " " + certificate.getSubjectX500Principal().getName(),
                    certificate.getNotBefore().toInstant(),
                    certificate.getNotAfter().toInstant(),
                    remedy);
        }

        /**
         * Returns the expiries of the authorities that matter to a certificate: those in its chain, and the trusted
         * one that has signed the chain. If several trusted ones have that name, the one that ends last counts.
         *
         * @param chain the certificate, followed by its issuers; not empty
         */
        public static List<Expiry> ofIssuers(
                String use, List<X509Certificate> chain, List<X509Certificate> trusted, String remedy) {
            X509Certificate last = chain.get(chain.size() - 1);
            Optional<X509Certificate> root = trusted.stream()
                    .filter(one -> one.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .max(Comparator.comparing(X509Certificate::getNotAfter))
                    .filter(one -> !chain.contains(one));
            return Stream.concat(chain.stream().skip(1), root.stream())
                    .map(one -> of(use, one, remedy))
                    .toList();
        }
    }

    /** Returns what is in use now. Called about every ten seconds, on a thread that may block briefly. */
    List<Expiry> expiries();
}

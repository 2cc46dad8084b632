package dev.handover.netty.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The key that a process makes for TLS. It never leaves the memory, and its certificate names no node.
 *
 * <p>With the cluster's secret, the name of the certificate's issuer is an HMAC of the public key. TLS proves that the
 * other side has the private key, so a copy of that certificate is useless to a process between two nodes. Immutable.
 */
public final class ProcessKey {
    /** The environment variable with the secret. */
    public static final String VARIABLE = "HANDOVER_SECRET";

    /** Tells an operator how to make a secret. */
    public static final String ADVICE = "Create one with 'openssl rand -hex 32', and set the variable " + VARIABLE
            + " to that value for all nodes and for ha-admin";

    /** Tells an operator why a process without TLS is not trusted. */
    public static final String NO_TLS = "the other side does not speak TLS, so it cannot prove that it belongs to the"
            + " cluster. Check the address. If it runs a release without TLS, upgrade it as the changelog says";

    /** Strangers see an HMAC, so they can try to guess the secret at their own speed. */
    private static final int MIN_SECRET_LENGTH = 32;

    private static final X500Principal SUBJECT = new X500Principal("CN=Handover process");
    private static final String HMAC = "HmacSHA256";

    private static volatile boolean jvmSpeaksTls;

    private final @Nullable String secret;
    private final PrivateKey privateKey;
    private final X509Certificate certificate;

    /** Makes a new key, which is certified with the secret if there is one. */
    public ProcessKey(@Nullable String secret) {
        this.secret = secret;
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            privateKey = keys.getPrivate();
            certificate = KeyCertificate.of(keys, SUBJECT, secret == null ? SUBJECT : issuer(secret, keys.getPublic()));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /**
     * Returns the given secret, or else that of the environment; null if there is none.
     *
     * @throws IllegalArgumentException if it is too short
     */
    public static @Nullable String secret(@Nullable String given) {
        String text = given == null ? System.getenv(VARIABLE) : given;
        if (text == null || text.isBlank()) {
            return null;
        } else if (text.strip().length() < MIN_SECRET_LENGTH) {
            throw new IllegalArgumentException(
                    "secret is shorter than " + MIN_SECRET_LENGTH + " characters, so it could be guessed. " + ADVICE);
        }
        return text.strip();
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** Returns the SHA-256 of a certificate's key, in hexadecimal digits. */
    public static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(certificate.getPublicKey().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** Returns whether a process has made this certificate, and not an authority. It proves nothing. */
    public static boolean isOfProcess(X509Certificate other) {
        return SUBJECT.equals(other.getSubjectX500Principal());
    }

    /** Returns whether the process with this certificate seems to have a secret. It proves nothing. */
    public static boolean claimsSecret(X509Certificate other) {
        return !SUBJECT.equals(other.getIssuerX500Principal());
    }

    /** Returns whether the certificate has this key, or one that is certified with the same secret. */
    public boolean trusts(X509Certificate other) {
        return other.getPublicKey().equals(certificate.getPublicKey())
                || secret != null
                        && MessageDigest.isEqual( // in constant time
                                issuer(secret, other.getPublicKey()).getEncoded(),
                                other.getIssuerX500Principal().getEncoded());
    }

    private static X500Principal issuer(String secret, PublicKey key) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), HMAC));
            mac.update(SUBJECT.getEncoded()); // separates this use of the secret from any other
            return new X500Principal("CN=" + HexFormat.of().formatHex(mac.doFinal(key.getEncoded())));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /**
     * Returns a context that shows this key.
     *
     * @param acceptsAnyKey whether the caller judges the other side's key after the handshake. Otherwise, the handshake
     *     fails unless {@link #trusts} holds
     * @throws IOException if this JVM cannot speak the TLS of the nodes
     */
    public SSLContext context(boolean acceptsAnyKey) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            Managers managers = new Managers(acceptsAnyKey);
            context.init(new KeyManager[] {managers}, new TrustManager[] {managers}, null);
            if (!jvmSpeaksTls) {
                TrialHandshake.run(engine(context, true), engine(context, false));
                jvmSpeaksTls = true;
            }
            return context;
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        } catch (SSLException e) {
            throw restricted(e);
        }
    }

    /** Returns the engine of one connection. It names no host, so no session is resumed: each one proves its key. */
    public static SSLEngine engine(SSLContext context, boolean dials) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(dials);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        return engine;
    }

    private static IOException restricted(SSLException cause) {
        List<String> settings = System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("jdk.tls."))
                .sorted()
                .map(name -> name + "=" + System.getProperty(name))
                .toList();
        return new IOException(
                "this JVM cannot speak the TLS 1.3 that nodes use with each other (" + cause.getMessage() + "). Allow"
                        + " a cipher suite such as TLS_AES_256_GCM_SHA384, and ecdsa_secp256r1_sha256. Check the"
                        + " security property jdk.tls.disabledAlgorithms, and the system properties " + settings,
                cause);
    }

    private static IllegalStateException unsupported(GeneralSecurityException cause) {
        return new IllegalStateException(
                "this JVM lacks TLS 1.3, the curve secp256r1 or SHA-256. Correct its security providers; a runtime"
                        + " from jlink needs the module jdk.crypto.ec",
                cause);
    }

    /** Replaces a key store, whose encryption of the key would slow the start. */
    private final class Managers extends X509ExtendedKeyManager implements X509TrustManager {
        private static final String ALIAS = "own";

        private final boolean acceptsAnyKey;

        Managers(boolean acceptsAnyKey) {
            this.acceptsAnyKey = acceptsAnyKey;
        }

        @Override
        public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {certificate};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return privateKey;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (!acceptsAnyKey && !trusts(chain[0])) {
                throw new CertificateException("the other side does not have the same secret");
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}

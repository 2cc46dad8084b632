package dev.handover.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class ProcessKeyTest {
    private static final String SECRET = "s".repeat(32);

    @Test
    void shouldTrustOnlyKeysThatAreCertifiedWithItsSecret() throws Exception {
        ProcessKey own = new ProcessKey(SECRET);
        X509Certificate seen = new ProcessKey(SECRET).certificate();
        X509Certificate copiedProof =
                KeyCertificate.of(newKeys(), seen.getSubjectX500Principal(), seen.getIssuerX500Principal());

        assertThat(own.trusts(seen)).isTrue();
        assertThat(own.trusts(copiedProof)).isFalse();
        assertThat(own.trusts(new ProcessKey("o".repeat(32)).certificate())).isFalse();
        assertThat(new ProcessKey(null).trusts(new ProcessKey(null).certificate()))
                .isFalse();
    }

    /** The names take the parts of the certificate across the limits between the forms of a length. */
    @Test
    void shouldEncodeValidCertificatesOfAnyLength() throws Exception {
        KeyPair keys = newKeys();
        for (int length = 1; length <= 90; length++) {
            X500Principal name = new X500Principal("CN=" + "n".repeat(length));

            X509Certificate certificate = KeyCertificate.of(keys, name, new X500Principal("CN=i"));

            certificate.verify(keys.getPublic());
            certificate.checkValidity();
            assertThat(certificate.getSubjectX500Principal()).isEqualTo(name);
        }
    }

    private static KeyPair newKeys() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }
}

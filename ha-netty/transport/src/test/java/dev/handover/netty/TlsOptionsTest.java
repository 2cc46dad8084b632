package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Key stores and trust stores, and what is said of those that do not do. */
@Tag(Tier.SYSTEM)
class TlsOptionsTest {
    private static final char[] PASSWORD = Certificates.PASSWORD.toCharArray();

    @TempDir
    private static Path directory;

    private static Certificates certificates;
    private static Path keys;
    private static Path trust;
    private static Path two;

    @BeforeAll
    static void sign() throws Exception {
        certificates = new Certificates(directory).with("a", "CN=a");
        keys = certificates.keyStore("a");
        trust = certificates.trustStore("authority");
        two = directory.resolve("all.p12");
    }

    @Test
    void shouldTakeAKeyStoreAndATrustStore() throws Exception {
        TlsOptions options = TlsOptions.keyStores(keys, PASSWORD, trust, PASSWORD);
        assertThat(String.valueOf(options.own())).contains("CN=a");
        assertThat(options.context().createSSLEngine()).isNotNull();
        assertThat(options.server()).isNotNull();
        assertThat(options.ifChanged()).isNull();
        Path copy = directory.resolve("copy.p12");
        Files.copy(keys, copy);
        TlsOptions ofCopy = TlsOptions.keyStores(copy, PASSWORD, trust, PASSWORD);
        Files.write(copy, new byte[] {1, 2, 3});
        assertThatThrownBy(ofCopy::ifChanged).isInstanceOf(IOException.class).hasMessageContaining("copy.p12");
    }

    @Test
    void shouldNameTheFileAndTheRemedy() throws Exception {
        refused(keys, "wrong", trust, Certificates.PASSWORD, "the password of key store " + keys + " is wrong");
        refused(keys, Certificates.PASSWORD, trust, "wrong", "the password of trust store " + trust + " is wrong");
        refused(two, Certificates.PASSWORD, trust, Certificates.PASSWORD, "has 2 private keys, one is expected");
        refused(trust, Certificates.PASSWORD, trust, Certificates.PASSWORD, "has 0 private keys, one is expected");
        refused(
                keys,
                Certificates.PASSWORD,
                keys,
                Certificates.PASSWORD,
                "has no certificates of authorities: keytool");
        Path text = Files.writeString(directory.resolve("text.p12"), "-----BEGIN CERTIFICATE-----\n");
        refused(text, "x", trust, Certificates.PASSWORD, "is neither PKCS #12 nor JKS");
        Path missing = directory.resolve("missing.p12");
        refused(missing, "x", trust, Certificates.PASSWORD, "private key " + missing + " cannot be read");
    }

    private static void refused(Path key, String keyPassword, Path trusted, String trustPassword, String says) {
        assertThatThrownBy(() ->
                        TlsOptions.keyStores(key, keyPassword.toCharArray(), trusted, trustPassword.toCharArray()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(says);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-256", "ec -pkeyopt ec_paramgen_curve:P-521"})
    void shouldReadKeysInPkcs1AndSec1OnlyWithTheirCertificate(String kind, @TempDir Path files) throws Exception {
        for (String name : List.of("own", "other")) {
            String script = "openssl req -x509 -newkey %s -nodes -subj /CN=a -keyout key -out %s.crt"
                    + " && openssl pkey -in key -traditional -out %s.key";
            Program.bash(script.formatted(kind, name, name)).in(files).succeed();
        }
        Path own = files.resolve("own.crt");
        assertThat(files.resolve("own.key")).content().containsPattern("BEGIN (RSA|EC) PRIVATE KEY");

        assertThat(TlsOptions.pem(own, files.resolve("own.key"), own).server()).isNotNull();
        assertThatThrownBy(() -> TlsOptions.pem(own, files.resolve("other.key"), own))
                .hasMessageContaining("is not that of the first certificate");
    }

    @Test
    void shouldReadPemAsEditorsAndShellsSaveIt() throws Exception {
        String chain = Files.readString(certificates.pem("a", true));
        String key = Files.readString(directory.resolve("a.key"));
        List<Function<String, byte[]>> forms = List.of(
                text -> ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
                text -> ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE),
                text -> text.replace("-----BEGIN", "\ufeff-----BEGIN").getBytes(StandardCharsets.UTF_8),
                text -> text.replace("-----\n-----", "----------").getBytes(StandardCharsets.UTF_8),
                text -> text.indent(4).getBytes(StandardCharsets.UTF_8),
                text -> text.replace("\n", " \n\n").getBytes(StandardCharsets.UTF_8),
                text -> ("0 f\u00fcr a\n" + text).getBytes(StandardCharsets.ISO_8859_1));
        for (Function<String, byte[]> form : forms) {
            Path saved = Files.write(directory.resolve("saved.crt"), form.apply(chain));
            Path savedKey = Files.write(directory.resolve("saved.key"), form.apply(key));

            CertificateFiles.Said read = PemFiles.read(saved, savedKey, saved).said();

            assertThat(read.chain())
                    .as("form %d", forms.indexOf(form))
                    .hasSize(2)
                    .isEqualTo(read.authorities());
        }
    }
}

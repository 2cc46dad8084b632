package dev.handover.netty;

import dev.handover.io.internal.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads certificates and keys in PEM format (RFC 7468). */
final class PemFiles {
    private static final Pattern PRIVATE_KEY =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");
    private static final String REMEDY =
            "; expected is PKCS #8, PKCS #1 or SEC 1 in PEM format without a password: openssl pkcs8 -topk8 -nocrypt";
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 4;
    private static final byte[] VERSION_0 = {2, 1, 0};

    private PemFiles() {}

    /**
     * Reads the three files.
     *
     * @throws IOException if a file cannot be read or has other content; the message names it
     */
    static CertificateFiles read(Path certificates, Path privateKey, Path trusted) throws IOException {
        return new CertificateFiles(1, List.of(certificates, privateKey, trusted), contents -> {
            List<X509Certificate> chain = certificates(certificates, contents.get(0));
            List<X509Certificate> authorities = certificates(trusted, contents.get(2));
            PublicKey certified = chain.get(0).getPublicKey();
            PrivateKey key = key(privateKey, contents.get(1), certified);
            if (!CertificateFiles.belong(key, certified)) {
                throw new IOException("private key " + privateKey + " is not that of the first certificate in "
                        + certificates + " (" + chain.get(0).getSubjectX500Principal() + ")");
            }
            return new CertificateFiles.Said(chain, key, authorities);
        });
    }

    private static List<X509Certificate> certificates(Path file, byte[] content) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(plain(content)))
                    .forEach(each -> found.add((X509Certificate) each));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " has no certificates in PEM format: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " has no certificates in PEM format (BEGIN CERTIFICATE)");
        }
        return found;
    }

    /**
     * Returns PEM as the JDK needs it: in ASCII, and with each boundary at the beginning of a line. Otherwise it skips
     * the certificate. Other content, such as DER, is unchanged.
     */
    private static byte[] plain(byte[] content) {
        String text = TextFiles.decode(content);
        return text.contains("-----BEGIN")
                ? text.replace("----------BEGIN", "-----\n-----BEGIN")
                        .lines()
                        .map(line -> line.strip() + "\n")
                        .collect(Collectors.joining("", "\n", ""))
                        .getBytes(StandardCharsets.US_ASCII)
                : content;
    }

    private static PrivateKey key(Path file, byte[] content, PublicKey certified) throws IOException {
        Matcher matcher = PRIVATE_KEY.matcher(TextFiles.decode(content));
        if (!matcher.find()) {
            throw new IOException("private key " + file + " is not understood" + REMEDY);
        }
        try {
            byte[] key = Base64.getMimeDecoder().decode(matcher.group(2));
            byte[] encoded = matcher.group(1).isEmpty() ? key : toPkcs8(key, certified.getEncoded());
            return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "private key " + file + " is none for " + certified.getAlgorithm()
                            + ", of which the certificate is: " + e.getMessage() + REMEDY,
                    e);
        }
    }

    /**
     * Wraps a key in PKCS #1 or SEC 1, which the JDK cannot read. PKCS #8 adds only a version and the identifier of the
     * algorithm. The encoded public key is a sequence that begins with the same identifier, which has under 128 bytes.
     */
    private static byte[] toPkcs8(byte[] key, byte[] publicKey) {
        int start = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
        byte[] algorithm = Arrays.copyOfRange(publicKey, start, start + 2 + publicKey[start + 1]);
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    /** Returns a DER value of less than 64 KiB: its tag, its length in the shortest form, and its parts. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0x7f) {
            out.writeBytes(length > 0xff ? new byte[] {(byte) 0x82, (byte) (length >> 8)} : new byte[] {(byte) 0x81});
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}

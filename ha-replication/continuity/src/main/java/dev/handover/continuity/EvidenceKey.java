package dev.handover.continuity;

import dev.handover.evidence.EvidenceSigner;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.TextFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Ed25519 key with which a node signs its records of failovers. Create one with
 * {@code openssl genpkey -algorithm ed25519}. Any thread may use it.
 */
public final class EvidenceKey implements EvidenceSigner {
    static final String ALGORITHM = "Ed25519";

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");
    private static final String PRIVATE = "PRIVATE KEY";
    private static final String PUBLIC = "PUBLIC KEY";
    private static final int MAX_BYTES = 64 << 10;

    private final PrivateKey privateKey;
    private final PublicKey publicKey;

    private EvidenceKey(PrivateKey privateKey, PublicKey publicKey) {
        this.privateKey = privateKey;
        this.publicKey = publicKey;
    }

    /**
     * Reads a private key in PEM (PKCS #8, not encrypted).
     *
     * @throws IllegalArgumentException if the file contains no such key
     * @throws UncheckedIOException if it cannot be read
     */
    public static EvidenceKey read(Path file) {
        for (Matcher block = PEM.matcher(text(file)); block.find(); ) {
            if (block.group(1).equals(PRIVATE)) {
                try {
                    return of(KeyFactory.getInstance(ALGORITHM)
                            .generatePrivate(new PKCS8EncodedKeySpec(bytes(block.group(2)))));
                } catch (GeneralSecurityException | IllegalArgumentException e) {
                    throw new IllegalArgumentException(
                            file + " has a private key that is not Ed25519" + "; make one with "
                                    + "'openssl genpkey -algorithm ed25519 -out " + file.getFileName() + "'",
                            e);
                }
            }
        }
        throw new IllegalArgumentException(file + " has no 'BEGIN PRIVATE KEY' (PKCS #8 in PEM, not encrypted);"
                + " make one with 'openssl genpkey -algorithm ed25519 -out " + file.getFileName() + "'");
    }

    /**
     * Returns the key for an existing private key.
     *
     * @throws IllegalArgumentException if it is no Ed25519 key whose bytes are accessible
     */
    public static EvidenceKey of(PrivateKey privateKey) {
        if (!(privateKey instanceof EdECPrivateKey edwards)
                || edwards.getBytes().isEmpty()) {
            throw new IllegalArgumentException(
                    "the private key is " + privateKey.getAlgorithm() + "; use an Ed25519 key of the JDK's provider");
        }
        try {
            EvidenceKey key =
                    new EvidenceKey(privateKey, publicKey(edwards.getBytes().orElseThrow()));
            byte[] probe = "probe".getBytes(StandardCharsets.US_ASCII);
            if (!SignedCheckpoint.isSigned(probe, key.sign(probe), key.publicKey)) {
                throw new IllegalArgumentException("this Java runtime does not derive the public key of an Ed25519 key;"
                        + " use the JDK's own provider for it");
            }
            return key;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the private key cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Derives the public key. A key generator that receives the seed as its random numbers generates the pair that
     * belongs to the seed.
     */
    private static PublicKey publicKey(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
        generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
            private static final long serialVersionUID = 1;

            @Override
            public void nextBytes(byte[] bytes) {
                System.arraycopy(seed, 0, bytes, 0, Math.min(seed.length, bytes.length));
            }
        });
        return generator.generateKeyPair().getPublic();
    }

    /**
     * Reads all public keys of a file in PEM, as {@code openssl pkey -in KEY -pubout} writes them.
     *
     * @throws IllegalArgumentException if there is none, or one is not Ed25519
     * @throws UncheckedIOException if it cannot be read
     */
    public static List<PublicKey> readPublic(Path file) {
        List<PublicKey> keys = new ArrayList<>();
        boolean isPrivate = false;
        for (Matcher block = PEM.matcher(text(file)); block.find(); ) {
            isPrivate |= block.group(1).endsWith(PRIVATE);
            if (block.group(1).equals(PUBLIC)) {
                try {
                    keys.add(KeyFactory.getInstance(ALGORITHM)
                            .generatePublic(new X509EncodedKeySpec(bytes(block.group(2)))));
                } catch (GeneralSecurityException | IllegalArgumentException e) {
                    throw new IllegalArgumentException(
                            file + " has a public key that is not Ed25519, or is damaged", e);
                }
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(file + (isPrivate ? " has only a private key" : " has no public key")
                    + "; get the public one with 'openssl pkey -in PRIVATE.pem -pubout'");
        }
        return List.copyOf(keys);
    }

    private static String text(Path file) {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new IllegalArgumentException(file + " is too long for a key");
            }
            return TextFiles.decode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the key " + file + ": " + IoErrors.reason(e), e);
        }
    }

    private static byte[] bytes(String base64) {
        return Base64.getMimeDecoder().decode(base64);
    }

    @Override
    public PublicKey publicKey() {
        return publicKey;
    }

    @Override
    public byte[] sign(byte[] content) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(privateKey);
            signature.update(content);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the key for records of failovers cannot sign: " + e.getMessage(), e);
        }
    }

    /** Returns a text without the key. */
    @Override
    public String toString() {
        return "EvidenceKey[Ed25519]";
    }
}

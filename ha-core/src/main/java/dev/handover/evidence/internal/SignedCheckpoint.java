package dev.handover.evidence.internal;

import dev.handover.evidence.EvidenceSigner;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint as it is written to the log: a note in the form of <a
 * href="https://c2sp.org/tlog-checkpoint">c2sp.org/tlog-checkpoint</a>, with all lines joined to one. Instead of the
 * root of a Merkle tree, it has the hash of the newest record, which covers the hash of the previous one.
 *
 * @param origin name of the records; empty in the form {@code number:hash}
 * @param signer name of the key; empty if there is no signature
 * @param signature four bytes that identify the key, then the signature; empty if there is none
 */
public record SignedCheckpoint(String origin, Checkpoint checkpoint, String signer, byte[] signature) {
    private static final int KEY_ID_BYTES = 4;
    private static final int KEY_BYTES = 32;
    private static final byte ED25519 = 1; // signature type of c2sp.org/signed-note
    /** Returns the name of a cluster's records, which is also the name of its key: without spaces. */
    public static String origin(String cluster) {
        return "handover/" + URLEncoder.encode(cluster, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Returns the checkpoint of a cluster's records.
     *
     * @param key signs it; null for none
     */
    public static SignedCheckpoint of(String cluster, Checkpoint checkpoint, @Nullable EvidenceSigner key) {
        String origin = origin(cluster);
        SignedCheckpoint bare = new SignedCheckpoint(origin, checkpoint, "", new byte[0]);
        if (key == null) {
            return bare;
        }
        ByteArrayOutputStream signature = new ByteArrayOutputStream();
        signature.writeBytes(keyId(origin, key.publicKey()));
        signature.writeBytes(key.sign(bare.text().getBytes(StandardCharsets.UTF_8)));
        return new SignedCheckpoint(origin, checkpoint, origin, signature.toByteArray());
    }

    /**
     * Returns all checkpoints in a text, such as a log, in both forms. They are also found where a collector of logs
     * has escaped, coloured or wrapped the lines.
     */
    public static List<SignedCheckpoint> find(String text) {
        return CheckpointSearch.find(text);
    }

    /** Returns whether the text consists of this checkpoint only. */
    boolean isWhole(String text) {
        String bare = text.strip();
        return bare.equals(checkpoint.toString()) || bare.equals(toString()) || bare.equals(note().strip());
    }

    /** Returns whether there is a signature, good or not. */
    public boolean hasSignature() {
        return signature.length > 0;
    }

    /** Returns whether there is a good signature of that key. */
    public boolean isSignedBy(PublicKey key) {
        return signature.length > KEY_ID_BYTES
                && Arrays.equals(Arrays.copyOf(signature, KEY_ID_BYTES), keyId(signer, key))
                && isSigned(
                        text().getBytes(StandardCharsets.UTF_8),
                        Arrays.copyOfRange(signature, KEY_ID_BYTES, signature.length),
                        key);
    }

    /** Returns whether the signature is this key's signature of the content. */
    public static boolean isSigned(byte[] content, byte[] signature, PublicKey key) {
        try {
            Signature check = Signature.getInstance("Ed25519");
            check.initVerify(key);
            check.update(content);
            return check.verify(signature);
        } catch (GeneralSecurityException e) { // also thrown for a malformed signature
            return false;
        }
    }

    private static byte[] keyId(String name, PublicKey key) {
        byte[] encoded = key.getEncoded();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes((name + "\n").getBytes(StandardCharsets.UTF_8));
        content.write(ED25519);
        content.write(encoded, encoded.length - KEY_BYTES, KEY_BYTES); // an encoded key ends with its raw bytes
        return Arrays.copyOf(HashedRecord.sha256(content.toByteArray()), KEY_ID_BYTES);
    }

    /** Returns the signed text: three lines, and a fourth with the id of the chain if it is known. */
    private String text() {
        return origin + "\n" + checkpoint.number() + "\n"
                + Base64.getEncoder().encodeToString(HexFormat.of().parseHex(checkpoint.hash())) + "\n"
                + (checkpoint.chain().isEmpty() ? "" : CheckpointSearch.CHAIN + checkpoint.chain() + "\n");
    }

    /** Returns the note in several lines. */
    public String note() {
        return text() + (hasSignature() ? "\n" + signatureLine() + "\n" : "");
    }

    private String signatureLine() {
        return "— " + signer + " " + Base64.getEncoder().encodeToString(signature);
    }

    /** Returns the note in one line. */
    @Override
    public String toString() {
        return text().strip().replace('\n', ' ') + (hasSignature() ? " " + signatureLine() : "");
    }
}

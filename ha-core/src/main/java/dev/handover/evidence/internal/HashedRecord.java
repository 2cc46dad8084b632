package dev.handover.evidence.internal;

import dev.handover.evidence.EvidenceSigner;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One record of the chain, as a line of JSON. The line ends with the SHA-256 of everything before it, which includes
 * the hash of the previous record. If the record is signed, the signature is the field before the hash and covers
 * everything before itself.
 *
 * @param number number of the record, from 1 without gaps
 * @param oldest number of the oldest record that was kept when this one was written
 * @param previous hash of the previous record; {@link #NO_HASH} for the first
 * @param chain id of the chain; a new chain begins after the stored records were lost. Empty if an older release wrote
 *     the record, unless it is the first
 */
public record HashedRecord(String line, long number, long oldest, String previous, String hash, String chain) {
    /** Value of {@code previous} in the first record. */
    public static final String NO_HASH = "0".repeat(64);

    private static final Pattern HASHED = Pattern.compile("(\\{.*),\"hash\":\"([0-9a-f]{64})\"}");
    private static final String SIGNATURE = ",\"signature\":\"";
    private static final String CHAIN = "chain";
    private static final int CHAIN_CHARACTERS = 16;

    /** Creates a record whose line does not contain the id of its chain. */
    public HashedRecord(String line, long number, long oldest, String previous, String hash) {
        this(line, number, oldest, previous, hash, number == 1 ? chainOf(hash) : "");
    }

    /** The signed content, and the signature. */
    public record Signed(byte[] content, byte[] signature) {}

    /**
     * Returns the record that follows a checkpoint.
     *
     * @param content fields of the record
     * @param key signs it; null for none
     */
    static HashedRecord after(
            Checkpoint before, long oldest, Map<String, @Nullable Object> content, @Nullable EvidenceSigner key) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        long number = before.number() + 1;
        fields.put("number", number);
        fields.putAll(content);
        if (!before.chain().isEmpty()) { // the id is derived from the first record
            fields.put(CHAIN, before.chain());
        }
        fields.put("oldest", oldest);
        fields.put("previous", before.hash());
        String object = FlatJson.write(fields);
        String text = object.substring(0, object.length() - 1);
        if (key != null) {
            byte[] signature = key.sign(text.getBytes(StandardCharsets.UTF_8));
            text += SIGNATURE + Base64.getEncoder().encodeToString(signature) + "\"";
        }
        String own = sha256(text);
        String line = text + ",\"hash\":\"" + own + "\"}";
        return before.chain().isEmpty()
                ? new HashedRecord(line, number, oldest, before.hash(), own)
                : new HashedRecord(line, number, oldest, before.hash(), own, before.chain());
    }

    /** Returns the id of the chain that begins with the record of this hash. */
    static String chainOf(String hash) {
        return hash.substring(0, Math.min(CHAIN_CHARACTERS, hash.length()));
    }

    /**
     * Reads a line.
     *
     * @throws IllegalArgumentException if it is not a record, or was changed
     */
    public static HashedRecord read(String line) {
        Matcher parts = HASHED.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException("this is no record: " + line);
        }
        String hash = parts.group(2);
        if (!sha256(parts.group(1)).equals(hash)) {
            throw new IllegalArgumentException("the record was changed, its hash does not fit: " + line);
        }
        Map<String, @Nullable Object> fields = FlatJson.read(parts.group(1) + "}");
        long number = FlatJson.required(fields, "number", Long.class);
        long oldest = FlatJson.required(fields, "oldest", Long.class);
        String previous = FlatJson.required(fields, "previous", String.class);
        String chain = FlatJson.optional(fields, CHAIN, String.class);
        return chain == null
                ? new HashedRecord(line, number, oldest, previous, hash)
                : new HashedRecord(line, number, oldest, previous, hash, chain);
    }

    /** Returns number, hash and chain. */
    public Checkpoint checkpoint() {
        return new Checkpoint(number, hash, chain);
    }

    /** Returns all fields, as they are stored. */
    public Map<String, @Nullable Object> fields() {
        return FlatJson.read(line);
    }

    /** Returns the signed content and the signature; null if the record has no readable signature. */
    public @Nullable Signed signed() {
        int at = line.lastIndexOf(SIGNATURE); // matches no string value, in which quotes are escaped
        if (at < 0) {
            return null;
        }
        int begin = at + SIGNATURE.length();
        try {
            byte[] signature = Base64.getDecoder().decode(line.substring(begin, line.indexOf('"', begin)));
            return new Signed(line.substring(0, at).getBytes(StandardCharsets.UTF_8), signature);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static String sha256(String content) {
        return HexFormat.of().formatHex(sha256(content.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the digest of that content. */
    public static byte[] sha256(byte[] content) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(content);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}

package dev.handover.archive;

import dev.handover.archive.internal.format.KeyRing;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys of an archive. The first one encrypts new objects, and all of them decrypt.
 *
 * <p>Every object is encrypted with its own key, which is derived from one of these keys and the object's header.
 *
 * <p>To rotate a key, first add the new one after it on all nodes, so that every node can decrypt with it. Then move
 * the new one to the front. When the {@linkplain ArchiveSettings#retention retention} has passed, the nodes encrypt the
 * remaining objects of the old key again, and log that it can be removed. If it is removed earlier, a restore may fail.
 * Objects from before the first key are also encrypted when the retention has passed.
 *
 * <p>All nodes need the same key under the same name. A node reports {@code BLOCKED} and stores nothing if its first
 * key differs from the archive's key of that name, or if it has no key and the archive is encrypted. Objects that were
 * encrypted with another key of the same name count as damaged, and are replaced.
 */
public final class ArchiveKeys {
    private static final ArchiveKeys NONE = new ArchiveKeys(KeyRing.NONE);
    private static final int BYTES = 32;

    private final KeyRing ring;

    private ArchiveKeys(KeyRing ring) {
        this.ring = ring;
    }

    /** Returns no key: new objects are not encrypted, and encrypted ones cannot be read. */
    public static ArchiveKeys none() {
        return NONE;
    }

    /**
     * Returns these keys.
     *
     * @param keys each {@code NAME:KEY}, the newest first. The name has 1 to 32 letters, digits, {@code -} and
     *     {@code _}, and is visible in every object. The key is 32 random bytes in Base64, such as from
     *     {@code openssl rand -base64 32}
     * @throws IllegalArgumentException if a key is malformed or a name is used twice; the message does not contain the
     *     key
     */
    public static ArchiveKeys of(String... keys) {
        return of(Arrays.asList(keys));
    }

    /** Returns these keys; see {@link #of(String...)}. */
    public static ArchiveKeys of(List<String> keys) {
        Map<String, SecretKey> all = new LinkedHashMap<>();
        for (String key : keys) {
            int colon = key.indexOf(':');
            String name = colon < 0 ? "" : key.substring(0, colon).strip();
            if (!name.matches("[A-Za-z0-9_-]{1,32}")) {
                throw new IllegalArgumentException("key " + (all.size() + 1) + " of the archive does not begin with a"
                        + " name of 1 to 32 letters, digits, '-' and '_' and a colon; write NAME:KEY, such as"
                        + " 2026-12:$(openssl rand -base64 32)");
            }
            if (all.put(name, decoded(name, key.substring(colon + 1).strip())) != null) {
                throw new IllegalArgumentException(
                        "two keys of the archive are called '" + name + "'; give each a name of its own");
            }
        }
        return all.isEmpty() ? NONE : new ArchiveKeys(new KeyRing(all));
    }

    private static SecretKey decoded(String name, String text) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException( // the cause is left out because it quotes the key
                    "the archive's key '" + name + "' is not in Base64; make one with 'openssl rand -base64 32'");
        }
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("the archive's key '" + name + "' has " + bytes.length + " bytes, and"
                    + " AES-256 needs " + BYTES + "; make one with 'openssl rand -base64 32'");
        }
        return new SecretKeySpec(bytes, "HmacSHA256");
    }

    /** Returns whether new objects are encrypted. */
    public boolean encrypts() {
        return !ring.newest().isEmpty();
    }

    /**
     * Returns the keys themselves. Not for applications.
     *
     * @hidden
     */
    public KeyRing internals() {
        return ring;
    }

    /** Returns the names of the keys, never the keys themselves. */
    @Override
    public String toString() {
        return "ArchiveKeys" + ring;
    }
}

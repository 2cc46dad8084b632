package dev.handover.archive.internal.format;

import dev.handover.archive.ArchiveKeys;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** The content of {@link ArchiveKeys}, which is no part of the public API. Immutable. */
public final class KeyRing {
    /** Has no key. */
    public static final KeyRing NONE = new KeyRing(Map.of());

    private final Map<String, SecretKey> keys;

    /**
     * Creates a key ring.
     *
     * @param keys by name, the newest first
     */
    public KeyRing(Map<String, SecretKey> keys) {
        this.keys = keys;
    }

    /** Returns the name of the key that encrypts new objects; empty if there is none. */
    public String newest() {
        return keys.isEmpty() ? "" : keys.keySet().iterator().next();
    }

    /** Returns the names of the other keys. */
    public List<String> older() {
        return keys.keySet().stream().skip(1).toList();
    }

    public boolean has(String name) {
        return keys.containsKey(name);
    }

    /** Returns an error message for an object whose key is not {@linkplain #has among these}. */
    public String missing(String object, String name) {
        return object + " is encrypted with the key '" + name + "', which was not given"
                + (keys.isEmpty() ? "" : "; there are " + keys.keySet())
                + ". In a program, give it with keys(ArchiveKeys.of(\"" + name + ":BASE64\")); on the command line of"
                + " ha-admin, with --archive-keys FILE, which has one line NAME:KEY for each key";
    }

    /**
     * Returns the key of the object that begins with this header. It is derived from the key with this name, which must
     * {@linkplain #has exist}.
     */
    SecretKey derive(String name, byte[] header) {
        SecretKey key = keys.get(name);
        if (key == null) {
            throw new IllegalArgumentException("there is no key '" + name + "'");
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            return new SecretKeySpec(mac.doFinal(header), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HmacSHA256", e);
        }
    }

    /** Returns the names of the keys, never the keys themselves. */
    @Override
    public String toString() {
        return keys.keySet().toString();
    }
}

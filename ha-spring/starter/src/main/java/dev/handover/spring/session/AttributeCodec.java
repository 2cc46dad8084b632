package dev.handover.spring.session;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.typed.Codec;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Encodes attributes, and takes one that cannot be decoded for absent, so that its user can continue. */
final class AttributeCodec {
    private static final Logger LOG = Loggers.of(AttributeCodec.class);
    private static final int MAX_NAMES = 100;

    private final Codec<Object> codec;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** Names of attributes that requests set again, and whose bytes then differ. */
    private final Set<String> unstable = ConcurrentHashMap.newKeySet();

    AttributeCodec(Codec<Object> codec) {
        this.codec = codec;
    }

    byte[] encode(String name, Object value) {
        try {
            return codec.encode(value);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "an HTTP session was not stored, because its attribute '" + name + "' cannot be encoded: " + e, e);
        }
    }

    /**
     * Returns the encoding of a value that was just decoded, if {@link #isUnchanged} will probably need it; otherwise
     * null. Spring sets each bean of the session's scope again after a request that has used it.
     */
    byte @Nullable [] baseline(String name, Object value) {
        return name.startsWith("scopedTarget.") || unstable.contains(name) ? encodeOrNull(name, value) : null;
    }

    /**
     * Returns whether an attribute that was set again is as it was read. The stored bytes do not show that: a hash
     * table, for example, is read with another capacity, and may then have another order.
     */
    boolean isUnchanged(String name, byte @Nullable [] now, byte[] stored, byte @Nullable [] baseline) {
        if (baseline != null) {
            return Arrays.equals(now, baseline);
        }
        if (unstable.size() < MAX_NAMES) {
            unstable.add(name);
        }
        Object again = decodeOrNull(name, stored);
        return again != null && Arrays.equals(now, encodeOrNull(name, again));
    }

    private byte @Nullable [] encodeOrNull(String name, Object value) {
        try {
            return codec instanceof FilteredSerialization java ? java.write(value) : codec.encode(value);
        } catch (IOException | RuntimeException e) { // thrown again if the request sets it
            LOG.debug("The attribute '{}' of an HTTP session cannot be encoded again", name, e);
            return null;
        }
    }

    @Nullable
    Object decodeOrNull(String name, byte[] bytes) {
        try {
            return codec.decode(bytes.clone());
        } catch (IOException | RuntimeException | LinkageError e) {
            if (reported.size() < MAX_NAMES && reported.add(name)) {
                LOG.warn(
                        "The attribute '{}' of an HTTP session cannot be read, and counts as absent until it is set"
                                + " again. This is logged once for each name: {}",
                        name,
                        e.toString());
            } else {
                LOG.debug("The attribute '{}' of an HTTP session cannot be read", name, e);
            }
            return null;
        }
    }
}

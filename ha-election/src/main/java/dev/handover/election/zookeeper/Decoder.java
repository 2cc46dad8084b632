package dev.handover.election.zookeeper;

import dev.handover.election.zookeeper.internal.MalformedContentException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Decodes the content of a znode. */
@FunctionalInterface
interface Decoder<T> {
    /** Decodes the content. If it cannot be understood, the message of the exception has the path and the content. */
    T decode(String path, byte @Nullable [] data, int version) throws MalformedContentException;

    /** Does the same for values that need more than the version. */
    default T decode(String path, byte @Nullable [] data, Stat stat) throws MalformedContentException {
        return decode(path, data, stat.getVersion());
    }

    /** Called when a read has confirmed that there is no znode. */
    default void missing(String path) {}
}

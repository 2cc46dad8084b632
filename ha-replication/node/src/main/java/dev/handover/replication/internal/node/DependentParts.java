package dev.handover.replication.internal.node;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** What the application has built on a node, such as blue-green or the operations port. Any thread. */
public final class DependentParts {

    private static final Logger LOG = Loggers.of("dev.handover.replication");

    private final Deque<AutoCloseable> parts = new ConcurrentLinkedDeque<>();
    private final Map<Class<?>, Object> attached = new ConcurrentHashMap<>();

    <T> T attached(Class<T> type, Supplier<T> factory) {
        return type.cast(attached.computeIfAbsent(type, any -> factory.get()));
    }

    /** Has the part closed with the node, unless the registration is closed before. */
    public Registration add(AutoCloseable part) {
        parts.addFirst(part);
        return () -> parts.remove(part);
    }

    /** Closes the parts, the newest first, because it may use the earlier ones. One that fails stops no other. */
    public void close() {
        for (AutoCloseable part = parts.pollFirst(); part != null; part = parts.pollFirst()) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn("{} could not be closed with its node", part, e);
            }
        }
    }
}

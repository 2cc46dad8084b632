package dev.handover.replication.storage.internal;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Closes resources in the opposite order of their opening. If closing one of them fails, the others are closed, too.
 */
final class Resources implements Closeable {
    private final Deque<Closeable> opened = new ArrayDeque<>();

    <T extends Closeable> T add(T resource) {
        opened.push(resource);
        return resource;
    }

    void closeAllBut(Closeable kept) throws IOException {
        opened.remove(kept);
        close();
        opened.push(kept);
    }

    /** Closes everything because of a failure, to which further ones are added as suppressed exceptions. */
    void closeAfter(Throwable failure) {
        try {
            close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public void close() throws IOException {
        @Nullable IOException first = null;
        for (Iterator<Closeable> all = opened.iterator(); all.hasNext(); ) {
            Closeable next = all.next();
            all.remove();
            try {
                next.close();
            } catch (IOException e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}

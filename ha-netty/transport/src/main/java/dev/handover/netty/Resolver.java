package dev.handover.netty;

import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

/**
 * Resolves host names on separate threads, because a name server may be slow. One name does not wait for another, and
 * the threads exist only while there is something to resolve.
 */
final class Resolver {

    private static final int THREADS = 8;

    private final ThreadPoolExecutor executor;

    Resolver(String threadName) {
        executor = HelperThreads.create(threadName, THREADS);
    }

    /** Calls back on one of the resolver's threads. If the name is unknown, the address is still unresolved. */
    void resolve(InetSocketAddress unresolved, Consumer<InetSocketAddress> callback) {
        try {
            executor.execute(
                    () -> callback.accept(new InetSocketAddress(unresolved.getHostString(), unresolved.getPort())));
        } catch (RejectedExecutionException e) { // full or closed: treated as an unknown name
            callback.accept(unresolved);
        }
    }

    /** Ends the threads when the lookups in progress have returned. */
    void close() {
        executor.shutdownNow();
    }
}

package dev.handover.io.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names for threads that must not wait for a name server. Only the first lookup of a name waits for the
 * answer. Later ones wait for up to 200 ms and then return the last known addresses, also while the name server does
 * not answer. If the server reports that a name is unknown, the lookup fails at once.
 */
public final class HostNames {
    /** Looks up a name. May block. */
    interface Source {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    private static final long TIMEOUT_MILLIS = 200;
    /**
     * A lookup that fails after this time or later means that the name server does not answer. A server that does not
     * know the name reports this sooner.
     */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * For this time after such a failure, further failures mean the same, because the JDK repeats a failure for ten
     * seconds without a new query.
     */
    private static final long REPEATED_NANOS = TimeUnit.SECONDS.toNanos(12);

    private static final int MAX_THREADS = 32;
    private static final HostNames SHARED = new HostNames(InetAddress::getAllByName, TIMEOUT_MILLIS);

    private final Source source;
    private final long timeoutMillis;
    private final Map<String, Name> names = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            MAX_THREADS,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> {
                Thread thread = new Thread(task, "handover-host-names");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.CallerRunsPolicy());

    HostNames(Source source, long timeoutMillis) {
        this.source = source;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Returns the addresses of the host, at least one.
     *
     * @throws UnknownHostException if the name is not known
     */
    public static InetAddress[] resolve(String host) throws UnknownHostException {
        return SHARED.addressesOf(host);
    }

    InetAddress[] addressesOf(String host) throws UnknownHostException {
        return names.computeIfAbsent(host, Name::new).addresses();
    }

    private final class Name {
        private final String host;
        private InetAddress @Nullable [] last;
        private @Nullable CompletableFuture<InetAddress[]> lookup;
        private long silentNanos = System.nanoTime() - REPEATED_NANOS;

        Name(String host) {
            this.host = host;
        }

        InetAddress[] addresses() throws UnknownHostException {
            CompletableFuture<InetAddress[]> answer = ask();
            InetAddress[] known = last();
            try {
                return known == null ? answer.get() : answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                return known;
            } catch (ExecutionException e) {
                if (known != null && isSilent()) {
                    return known;
                }
                throw unknown(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw unknown(e);
            }
        }

        private UnknownHostException unknown(Exception cause) {
            UnknownHostException unknown = new UnknownHostException(host);
            unknown.initCause(cause);
            return unknown;
        }

        /** Returns the lookup that is in progress, or begins one. */
        private CompletableFuture<InetAddress[]> ask() {
            CompletableFuture<InetAddress[]> begun;
            synchronized (this) {
                CompletableFuture<InetAddress[]> present = lookup;
                if (present != null) {
                    return present;
                }
                begun = new CompletableFuture<>();
                lookup = begun;
            }
            threads.execute(() -> queryAddresses(begun));
            return begun;
        }

        private void queryAddresses(CompletableFuture<InetAddress[]> answer) {
            long since = System.nanoTime();
            try {
                InetAddress[] found = source.addressesOf(host);
                ended(found, since);
                answer.complete(found);
            } catch (UnknownHostException | RuntimeException e) {
                ended(null, since);
                answer.completeExceptionally(e);
            }
        }

        private synchronized void ended(InetAddress @Nullable [] found, long since) {
            lookup = null;
            long now = System.nanoTime();
            if (found != null) {
                last = found;
                silentNanos = now - REPEATED_NANOS;
            } else if (now - since >= SILENCE_NANOS) {
                silentNanos = now;
            }
        }

        private synchronized InetAddress @Nullable [] last() {
            return last;
        }

        private synchronized boolean isSilent() {
            return System.nanoTime() - silentNanos < REPEATED_NANOS;
        }
    }
}

package dev.handover.examples.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The threads of a load. Each sends one request after the other until the load is closed. */
public final class Clients implements AutoCloseable {
    private static final long STOP_SECONDS = 30;

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private volatile boolean closed;

    /** One request of a client, with the pause after it. */
    @FunctionalInterface
    public interface Request {
        /** Sends the request. Clients, and the requests of each client, are numbered from 0. */
        void send(int client, int number) throws InterruptedException;
    }

    /** Starts the clients. */
    public Clients(int count, Request request) {
        for (int i = 0; i < count; i++) {
            int client = i;
            Thread thread = new Thread(() -> run(client, request), "client-" + client);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private void run(int client, Request request) {
        try {
            for (int number = 0; !closed; number++) {
                request.send(client, number);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    /**
     * Stops the clients after their current requests. Closing twice is allowed.
     *
     * @throws IllegalStateException if a request has thrown an exception, or does not end within 30 s
     */
    @Override
    public void close() {
        closed = true;
        try {
            for (Thread thread : threads) {
                TimeUnit.SECONDS.timedJoin(thread, STOP_SECONDS);
                if (thread.isAlive()) {
                    throw new IllegalStateException(thread.getName() + " has no answer after " + STOP_SECONDS + " s");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.forEach(Thread::interrupt);
        }
        RuntimeException cause = failure.getAndSet(null);
        if (cause != null) {
            throw new IllegalStateException("a client has failed: " + cause, cause);
        }
    }
}

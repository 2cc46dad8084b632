package dev.handover.replication;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A latch for a {@link Simulated} test: the simulation runs while a thread waits for it. */
public final class Latch {

    private final CompletableFuture<Void> opened = new CompletableFuture<>();

    public void open() {
        opened.complete(null);
    }

    public boolean isOpen() {
        return opened.isDone();
    }

    /** Waits without a limit. */
    public void await() throws InterruptedException {
        TestEnvironment.current().beforeGet(opened, Environment.FOREVER);
    }

    /** Waits like {@link Await}, and fails on an interrupt. Returns true, so that it can be the function of a read. */
    public boolean pass() {
        try {
            TestEnvironment.current().beforeGet(opened, TimeUnit.NANOSECONDS.convert(Await.LIMIT));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for a latch", e);
        }
        if (!isOpen()) {
            throw new AssertionError("the latch was not opened within " + Await.LIMIT);
        }
        return true;
    }
}

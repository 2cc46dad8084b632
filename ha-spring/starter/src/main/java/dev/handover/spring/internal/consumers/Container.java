package dev.handover.spring.internal.consumers;

import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;

/**
 * A listener container that can be held: it then takes no messages, and remembers whether the application wants it to
 * run. One thread at a time uses it, except where noted.
 */
class Container {
    private static final Logger LOG = Loggers.of(Container.class);

    private final SmartLifecycle target;
    private final Duration limit;
    private final boolean startsByItself;
    private volatile boolean wanted;
    private boolean wasSeenRunning;

    /** @param autoStartup the container's setter */
    Container(SmartLifecycle target, Duration limit, Consumer<Boolean> autoStartup) {
        this.target = target;
        this.limit = limit;
        startsByItself = target.isAutoStartup();
        autoStartup.accept(false);
    }

    /** Returns the application's setting {@code autoStartup}. */
    final boolean startsByItself() {
        return startsByItself;
    }

    /** Returns false as soon as a stop has begun. Any thread. */
    boolean isRunning() {
        return target.isRunning();
    }

    final boolean isWanted() {
        return wanted;
    }

    /** Notes whether the container starts at its release. Any thread. */
    final void want(boolean value) {
        wanted = value;
    }

    /** Stops the container, and waits for its present messages. */
    void hold() {
        if (target.isRunning()) {
            wanted = true;
            if (!stop()) {
                LOG.warn(
                        "A listener of {} has not finished its message within {}, so another instance may get it, too."
                                + " Shorten its work, or raise spring.lifecycle.timeout-per-shutdown-phase",
                        target,
                        limit);
            }
        }
    }

    /** Returns whether the messages were finished in time. */
    boolean stop() {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        target.stop(() -> stopped.complete(true));
        return Timers.SHARED
                .completeOnTimeout(stopped, false, limit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Defers a start by the application. It is undone at the second look, so that it can complete first. */
    void keepHeld() {
        if (wasSeenRunning) {
            hold();
        }
        wasSeenRunning = target.isRunning();
    }

    /**
     * Makes the broker keep the messages that a start would have subscribed to, without taking any. Is called during
     * the first hold, and again after it has thrown.
     *
     * @return why the listener can miss messages in spite of that, and the remedy; null if it cannot
     */
    @Nullable
    String keepMessages() {
        return null;
    }

    /** Returns why the released container does not consume; null if it does, or if the application has stopped it. */
    @Nullable
    Fault fault() {
        return null;
    }

    /** Gets the events of the libraries for messaging, also those of other containers. Any thread. */
    void onEvent(ApplicationEvent event) {}

    /** Ends the hold. After an exception, it needs another hold before it is repeated. */
    void release() {
        if (wanted) {
            target.start();
            wanted = false;
        }
    }

    /** Leaves a held container stopped, because the application stops. */
    void end() {
        wanted = false;
    }
}

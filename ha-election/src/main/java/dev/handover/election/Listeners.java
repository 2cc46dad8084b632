package dev.handover.election;

import dev.handover.Registration;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies listeners, each one call at a time and independently of the others. A slow one gets only the newest state.
 */
final class Listeners {
    private static final Logger LOG = Loggers.of(Listeners.class);

    private final List<Told> all = new CopyOnWriteArrayList<>();
    private final Supplier<Leadership> current;
    private final ListenerThreads callbacks;

    Listeners(ListenerThreads callbacks, Supplier<Leadership> current) {
        this.callbacks = callbacks;
        this.current = current;
    }

    Registration add(Consumer<? super Leadership> listener) {
        Told told = new Told(listener);
        all.add(told);
        told.scheduleCallback();
        return () -> all.remove(told);
    }

    /** Notifies all listeners for which the state has changed. */
    void notifyOfChanges() {
        all.forEach(Told::scheduleCallback);
    }

    private final class Told implements Runnable {
        private final Consumer<? super Leadership> listener;
        private boolean running;
        private boolean again;
        private @Nullable Leadership last; // passed in the last call

        Told(Consumer<? super Leadership> listener) {
            this.listener = listener;
        }

        void scheduleCallback() {
            synchronized (this) {
                again = true;
                if (running) {
                    return;
                }
                running = true;
            }
            callbacks.run(this);
        }

        private synchronized boolean hasMore() {
            running = again;
            again = false;
            return running;
        }

        @Override
        public void run() {
            while (hasMore()) {
                Leadership now = current.get();
                if (all.contains(this) && !now.equals(last)) {
                    last = now;
                    call(now);
                }
            }
        }

        private void call(Leadership now) {
            try {
                listener.accept(now);
            } catch (RuntimeException | Error e) {
                LOG.warn("A listener failed on {}", now, e);
            }
            if (Thread.interrupted()) {
                LOG.debug("A listener has left its thread interrupted");
            }
        }
    }
}

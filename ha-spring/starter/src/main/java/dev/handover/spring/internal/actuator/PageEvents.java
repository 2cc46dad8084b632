package dev.handover.spring.internal.actuator;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import dev.handover.ops.OpsModel;
import dev.handover.ops.OpsSnapshot;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.context.SmartLifecycle;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Sends events to the operations pages that are open over Spring MVC. Each page receives the whole snapshot after every
 * change. A page that is still receiving a snapshot misses this one and gets the next, and blocks only its own thread.
 * When the application stops, the streams are closed after the transfer of the leadership and before the web server
 * drains, because draining waits for open streams.
 */
public final class PageEvents implements SmartLifecycle {
    private static final Logger LOG = Loggers.of(PageEvents.class);
    private static final int MAX_VIEWERS = 32;
    private static final long LIFE_MILLIS =
            TimeUnit.MINUTES.toMillis(10); // the page then reconnects, which checks its authorization again
    private static final int PHASE = DEFAULT_PHASE - 512; // between hand-over and drain (DEFAULT_PHASE - 1024)

    private final OpsModel model;
    private final Set<Viewer> viewers = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Senders senders;

    /** The threads and the listener, which exist between a start and the next stop. */
    private record Senders(ThreadPoolExecutor threads, Registration changes) {}

    public PageEvents(OpsModel model) {
        this.model = model;
    }

    /**
     * Opens a stream for one more page, which Spring MVC returns as the answer.
     *
     * @return null if too many streams are open, or if this instance is stopping
     */
    @Nullable
    Object open(UnaryOperator<OpsSnapshot> shown) {
        Senders now = senders;
        if (now == null || viewers.size() >= MAX_VIEWERS) {
            return null;
        }
        Viewer viewer = new Viewer(now.threads, shown);
        viewers.add(viewer);
        viewer.changed();
        if (senders != now) {
            viewer.end(); // stopped in the meantime
        }
        return viewer.emitter;
    }

    private final class Viewer implements Runnable {
        private final SseEmitter emitter = new SseEmitter(LIFE_MILLIS);
        private final AtomicBoolean sending = new AtomicBoolean();
        private final ThreadPoolExecutor threads;
        private final UnaryOperator<OpsSnapshot> shown;

        Viewer(ThreadPoolExecutor threads, UnaryOperator<OpsSnapshot> shown) {
            this.threads = threads;
            this.shown = shown;
            emitter.onTimeout(emitter::complete);
            emitter.onCompletion(() -> viewers.remove(this));
        }

        void changed() {
            if (sending.compareAndSet(false, true)) {
                try {
                    threads.execute(this);
                } catch (RejectedExecutionException e) {
                    sending.set(false); // stopped
                }
            }
        }

        @Override
        public void run() {
            try {
                emitter.send(
                        SseEmitter.event().data(shown.apply(model.snapshot()).toJson()));
            } catch (IOException | IllegalStateException e) {
                viewers.remove(this); // the page was closed
                LOG.debug("an operations page is gone", e);
            } finally {
                sending.set(false);
            }
        }

        void end() {
            viewers.remove(this);
            try {
                threads.execute(emitter::complete); // waits for an event that is still being sent
            } catch (RejectedExecutionException e) {
                emitter.complete();
            }
        }
    }

    @Override
    public synchronized void start() {
        if (senders == null) {
            ThreadPoolExecutor threads =
                    new ThreadPoolExecutor(0, 2 * MAX_VIEWERS, 5, TimeUnit.SECONDS, new SynchronousQueue<>(), run -> {
                        Thread thread = new Thread(run, "handover-page");
                        thread.setDaemon(true);
                        return thread;
                    });
            senders = new Senders(threads, model.listen(() -> viewers.forEach(Viewer::changed)));
        }
    }

    @Override
    public synchronized void stop() {
        Senders known = senders;
        if (known != null) {
            senders = null;
            known.changes.close();
            viewers.forEach(Viewer::end);
            known.threads.shutdown();
        }
    }

    @Override
    public boolean isRunning() {
        return senders != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}

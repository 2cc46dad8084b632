package dev.handover.event;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Delivers events to listeners in order, on a thread of its own, so that a slow listener does not delay replication.
 * The queue is bounded: if listeners are too slow, the newest events are dropped and counted.
 */
public final class EventBus implements AutoCloseable {
    private static final Logger LOG = Loggers.of(EventBus.class);
    private static final int CAPACITY = 8192;
    private static final long CLOSE_TIMEOUT_MILLIS = 2000;
    private static final long EXIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long NO_MEMORY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int CHECKS = 2;
    private static final int MAX_CARRIED = 1024; // characters
    private static final Pattern CARRIED = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /** The context of events without a caller: nothing is added around their listeners. */
    public static final UnaryOperator<Runnable> NOBODY = UnaryOperator.identity();

    private final BlockingQueue<Runnable> queue = new ArrayBlockingQueue<>(CAPACITY);
    private final List<Consumer<? super HaEvent>> listeners = new CopyOnWriteArrayList<>();
    private final List<Callers> contexts = new CopyOnWriteArrayList<>();
    private final AtomicLong dropped = new AtomicLong();
    private final Environment environment;
    private final ManagedThread thread;
    private volatile boolean closed;
    /** Start time of the current listener call; 0 between two calls. */
    private volatile long calledNanos;
    // Guarded by listeners: start time of the call that checkListeners has checked last, and how often it was checked.
    private long checkedNanos;

    private int checks;

    /**
     * Creates a bus with a thread of this environment. Not for applications.
     *
     * @hidden
     */
    public EventBus(String name, Environment environment) {
        this.environment = environment;
        thread = environment.newLoop(name + "-events", this::turn);
        thread.start();
    }

    /** Publishes an event without blocking. Has no effect after {@link #close}. */
    public void publish(HaEvent event) {
        publish(event, NOBODY);
    }

    /**
     * Publishes an event that a caller has caused.
     *
     * @param caller the result of {@link #caller} in that call
     */
    public void publish(HaEvent event, UnaryOperator<Runnable> caller) {
        execute(caller.apply(() -> deliver(event)));
    }

    /** Carries the context of callers, such as a trace, to the listeners of the events that they cause. */
    @FunctionalInterface
    public interface Callers {
        /**
         * Returns what to add around the listeners later; {@link #NOBODY} for nothing. Called on the caller's thread
         * during the call.
         */
        UnaryOperator<Runnable> caller();

        /**
         * Returns the context for other processes that act for this caller, like the headers of a trace; empty for
         * nothing. Called on the caller's thread.
         */
        default Map<String, String> carried() {
            return Map.of();
        }

        /** Returns, in another process, what to add around its listeners for a context from {@link #carried}. */
        default UnaryOperator<Runnable> arrived(Map<String, String> carried) {
            return NOBODY;
        }
    }

    /**
     * Registers a carrier of contexts. Listeners of events that a caller has caused, such as a transfer or a switch,
     * then run in that caller's context. If the carrier throws, this is logged, and the listeners run without a
     * context.
     */
    public Registration callers(Callers callers) {
        contexts.add(callers);
        return () -> contexts.remove(callers);
    }

    /**
     * Returns the context of the calling thread, for {@link #publish(HaEvent, UnaryOperator)}, and for later calls in
     * the same context.
     */
    public UnaryOperator<Runnable> caller() {
        return around(Callers::caller);
    }

    /**
     * Returns the context of the calling thread for other processes. It is short, and its keys have letters, digits,
     * {@code -} and {@code _}. Longer entries are left out.
     */
    public Map<String, String> carried() {
        Map<String, String> all = new TreeMap<>();
        int left = MAX_CARRIED;
        for (Callers context : contexts) {
            try {
                for (Map.Entry<String, String> entry : context.carried().entrySet()) {
                    int size = entry.getKey().length() + entry.getValue().length();
                    if (size <= left && CARRIED.matcher(entry.getKey()).matches()) {
                        left -= size;
                        all.put(entry.getKey(), entry.getValue());
                    }
                }
            } catch (Throwable e) {
                LOG.warn("The context of a caller is not known", e);
            }
        }
        return all;
    }

    /** Returns the context for what {@link #carried} has returned in another process. */
    public UnaryOperator<Runnable> arrived(Map<String, String> carried) {
        return carried.isEmpty() ? NOBODY : around(context -> context.arrived(carried));
    }

    private UnaryOperator<Runnable> around(Function<Callers, UnaryOperator<Runnable>> one) {
        UnaryOperator<Runnable> all = NOBODY;
        for (Callers context : contexts) {
            try {
                UnaryOperator<Runnable> inner = all;
                UnaryOperator<Runnable> outer = one.apply(context);
                if (outer != NOBODY) {
                    all = task -> new InContext(outer, inner.apply(task));
                }
            } catch (Throwable e) {
                LOG.warn("The context of a caller is not known", e);
            }
        }
        return all;
    }

    /**
     * Runs a task on the event thread, after everything that was published before. It can be dropped and counted like
     * an event. Has no effect after {@link #close}.
     */
    public void execute(Runnable task) {
        if (closed) {
            return;
        }
        if (queue.offer(task)) {
            thread.wake();
        } else if (dropped.getAndIncrement() == 0) {
            LOG.warn("Event listeners are {} events behind; events are dropped until they catch up", CAPACITY);
        }
    }

    /**
     * Calls the listener for every later event, one at a time. It may block, but this delays later events. Its
     * exceptions are logged, and an interrupt that it leaves behind is cleared; neither affects other listeners.
     */
    public Registration subscribe(Consumer<? super HaEvent> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns whether the calling thread is the event thread. */
    public boolean isOwnThread() {
        return thread.isCurrent();
    }

    /**
     * Logs a listener that has been at work for more than a second, with its stack, once for each call of it. Later
     * events wait for that listener. The owner of the bus calls this method several times a second.
     */
    public void checkListeners() {
        long called = calledNanos;
        long nanos = environment.nanoTime() - called;
        synchronized (listeners) {
            if (called != checkedNanos) {
                checkedNanos = called;
                checks = 0;
            }
            if (called == 0 || checks > CHECKS || nanos < LONG_NANOS || ++checks <= CHECKS) {
                return; // several checks: the process may just have been paused
            }
        }
        Throwable stack = new Throwable("the stack of thread " + thread.name());
        stack.setStackTrace(thread.stackTrace());
        LOG.warn(
                "A listener on thread {} has been at work for {} ms. Later events wait for it. Move long work and waiting to an executor of your own",
                thread.name(),
                TimeUnit.NANOSECONDS.toMillis(nanos),
                stack);
    }

    /** Returns how many events were dropped because listeners were too slow. */
    public long dropped() {
        return dropped.get();
    }

    /** Delivers pending events for up to two seconds, then ends the thread. Closing twice has no effect. */
    @Override
    public void close() {
        closed = true;
        thread.wake();
        if (thread.isCurrent()) {
            return;
        }
        try {
            long end = environment.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);
            while (thread.isAlive() && end - environment.nanoTime() > 0) {
                if (thread.isInSystemExit()) {
                    return; // a listener waits in System.exit for the shutdown hooks, and one of them waits here
                }
                thread.join(EXIT_CHECK_NANOS);
            }
            if (thread.isAlive()) {
                thread.interrupt();
                LOG.warn("An event listener did not return within {} ms at close", CLOSE_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return "EventBus[" + thread.name() + ", " + listeners.size() + " listeners, " + dropped() + " dropped"
                + (closed ? ", closed" : "") + "]";
    }

    private long turn() {
        if (Thread.interrupted() && closed) { // close() interrupts this thread after its timeout
            return ManagedThread.END;
        }
        try {
            Runnable task = queue.poll();
            if (task != null) {
                call(task, "task");
                return 0;
            } else if (!closed) {
                return Environment.FOREVER;
            }
            return queue.isEmpty() ? ManagedThread.END : 0;
        } catch (OutOfMemoryError e) { // thrown by the queue: listeners are called again when there is memory
            return NO_MEMORY_NANOS;
        }
    }

    /** Runs one listener. Neither what it throws nor an interrupt that it leaves reaches the next one. */
    private void call(Runnable listener, Object about) {
        calledNanos = environment.nanoTime() | 1; // never 0
        try {
            listener.run();
        } catch (Throwable e) {
            environment.callbackFailed(e);
            Loggers.failure(LOG, Level.WARN, "A listener failed on {}", about, e);
        } finally {
            calledNanos = 0;
        }
        if (!closed) {
            Thread.interrupted();
        }
    }

    private void deliver(HaEvent event) {
        for (Consumer<? super HaEvent> listener : listeners) {
            call(() -> listener.accept(event), event);
        }
    }

    /** A task that runs in the context of a caller. It runs once, whatever the context throws. */
    private static final class InContext implements Runnable {
        private final UnaryOperator<Runnable> context;
        private final Runnable task;
        private boolean begun;

        InContext(UnaryOperator<Runnable> context, Runnable task) {
            this.context = context;
            this.task = task;
        }

        @Override
        public void run() {
            try {
                context.apply(this::begin).run();
            } catch (Throwable e) {
                if (begun) {
                    throw e;
                }
                LOG.warn("The context of a caller cannot be used", e);
                begin();
            }
        }

        private void begin() {
            begun = true;
            task.run();
        }
    }
}

package dev.handover.shared;

import dev.handover.Registration;
import dev.handover.logging.Loggers;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/** A thread that looks at the shared state now and after each change. */
final class ChangeWatch implements Registration, Runnable {
    private static final Logger LOG = Loggers.of(ChangeWatch.class);

    private final SharedMachine machine;
    private final Step step;
    private final Thread thread;
    private final Runnable wake;
    private volatile boolean changed = true;
    private volatile boolean closed;

    /** What to do with the present state. */
    interface Step {
        /** Looks at the state. It calls listeners through {@link #call}. */
        void run(ChangeWatch watch);
    }

    private ChangeWatch(String name, SharedMachine machine, Step step) {
        this.machine = machine;
        this.step = step;
        thread = new Thread(this, name);
        thread.setDaemon(true);
        wake = this::wake;
    }

    static ChangeWatch start(String name, SharedMachine machine, Step step) {
        ChangeWatch watch = new ChangeWatch(name, machine, step);
        machine.listen(watch.wake);
        watch.thread.start();
        return watch;
    }

    private void wake() {
        if (!changed) {
            changed = true;
            LockSupport.unpark(thread);
        }
    }

    /** Calls a listener, unless the watch is closed. */
    void call(Runnable listener) {
        if (closed) {
            return;
        }
        try {
            listener.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a listener of {} has failed", thread.getName(), e);
        }
        if (Thread.interrupted()) { // otherwise this thread could never wait again
            LOG.debug("a listener of {} has interrupted its thread", thread.getName());
        }
    }

    @Override
    public void run() {
        while (!closed) {
            if (changed) {
                changed = false;
                step.run(this);
            } else {
                LockSupport.park(this);
            }
        }
    }

    /** Ends the thread. A call of the listener that is in progress may end later. */
    @Override
    public void close() {
        closed = true;
        machine.unlisten(wake);
        LockSupport.unpark(thread);
    }
}

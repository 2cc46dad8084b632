package dev.handover.jobs.internal;

/**
 * Lets an election be transferred between the calls of its jobs. It counts the calls in progress, and admits no new one
 * during the transfer. Several names can share one election, and then share its gate.
 */
final class CallGate {
    private int calls;
    private volatile boolean closed;
    private volatile Runnable onIdle = () -> {};

    /** Counts a call, which must check {@link #isClosed} afterwards. */
    synchronized void enter() {
        calls++;
    }

    void leave() {
        boolean isIdle;
        synchronized (this) {
            isIdle = --calls == 0;
        }
        if (isIdle) {
            onIdle.run();
        }
    }

    void onIdle(Runnable action) {
        onIdle = action;
    }

    /** Closes the gate, unless a call is in progress or it is closed already. */
    synchronized boolean tryClose() {
        if (closed || calls > 0) {
            return false;
        }
        closed = true;
        return true;
    }

    synchronized boolean isIdle() {
        return calls == 0;
    }

    void close() {
        closed = true;
    }

    void open() {
        closed = false;
    }

    boolean isClosed() {
        return closed;
    }
}

package dev.handover.jobs.internal;

/** Counts the calls under one election, which several names can share, and keeps new ones out of a transfer. */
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

package dev.handover.internal;

import dev.handover.io.internal.SystemExit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A thread of the operating system. */
final class SystemThread implements ManagedThread {

    private final Thread thread;

    SystemThread(String name, Runnable task) {
        thread = new Thread(task, name);
        thread.setDaemon(true);
    }

    /** Runs turns on the calling thread, and sleeps between them. */
    static void runTurns(Turn turn) {
        for (long nanos = turn.run(); nanos != END; nanos = turn.run()) {
            if (nanos > 0) {
                Thread.interrupted(); // the thread could not sleep otherwise
                LockSupport.parkNanos(turn, nanos);
                Thread.interrupted();
            }
        }
    }

    @Override
    public String name() {
        return thread.getName();
    }

    @Override
    public void keepsProcessAlive() {
        thread.setDaemon(false);
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void wake() {
        LockSupport.unpark(thread);
    }

    @Override
    public void interrupt() {
        thread.interrupt();
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public boolean join(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
        return !thread.isAlive();
    }

    @Override
    public StackTraceElement[] stackTrace() {
        return thread.getStackTrace();
    }

    @Override
    public boolean isInSystemExit() {
        return SystemExit.isCalledBy(thread);
    }

    @Override
    public String toString() {
        return name();
    }
}

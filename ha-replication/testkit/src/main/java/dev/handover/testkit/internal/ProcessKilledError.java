package dev.handover.testkit.internal;

/** Ends the waiting threads of a simulated process that was killed. Nothing that they still do has an effect. */
public final class ProcessKilledError extends Error {

    private static final long serialVersionUID = 1L;

    ProcessKilledError(String process) {
        super("the simulated process " + process + " was killed", null, false, false);
    }
}

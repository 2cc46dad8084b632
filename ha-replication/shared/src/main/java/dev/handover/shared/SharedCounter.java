package dev.handover.shared;

import dev.handover.shared.internal.adapters.DatabaseTransactions;

/**
 * A number that all instances share, for example to number invoices. It begins with 0. Methods block until the change
 * is replicated, as for a {@link SharedMap}, and throw a {@link dev.handover.HandoverException} if that fails. Any
 * thread.
 */
public final class SharedCounter {
    private final SharedClient calls;
    private final SharedMachine machine;
    private final Quota quota;
    private final String name;

    SharedCounter(SharedClient calls, SharedMachine machine, Quota quota, String name) {
        this.calls = calls;
        this.machine = machine;
        this.quota = quota;
        this.name = name;
    }

    /**
     * Adds to the number and returns the result. No two calls get the same one, if they add numbers above 0.
     *
     * <p>After an {@link dev.handover.OutcomeUnknownException}, the number may have been added. If you repeat the call,
     * a sequence may skip a number, and a sum may count it twice.
     *
     * @throws dev.handover.CommandRejectedException if the result does not fit into 64 bits; nothing has changed
     * @throws dev.handover.OverloadedException if the counter is 0, and the shared state has no room for another one
     */
    public long add(long delta) {
        quota.checkCounter(name, delta);
        return change(new Request.Add(name, delta));
    }

    /** Returns the number, with everything that was added before this call on any instance. */
    public long get() {
        return calls.read(CommandKeys.ofCounter(name), () -> machine.content().counter(name), SharedClient.UNLIMITED);
    }

    /** Sets the number, and returns the one before. */
    public long set(long value) {
        quota.checkCounter(name, value);
        return change(new Request.Reset(name, value));
    }

    private long change(Request request) {
        long number = Answers.number(calls.submit(request));
        DatabaseTransactions.changed(name);
        return number;
    }

    /** Frees the counter's memory, and returns its number. It begins with 0 again, as after {@code set(0)}. */
    public long remove() {
        return set(0);
    }

    SharedClient calls() {
        return calls;
    }

    String name() {
        return name;
    }

    @Override
    public String toString() {
        return "SharedCounter[" + name + "]";
    }
}

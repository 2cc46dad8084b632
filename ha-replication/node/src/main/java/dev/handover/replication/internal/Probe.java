package dev.handover.replication.internal;

import java.util.function.Supplier;

/** A reader that shows nothing of the state machine, so that its result does not wait for a record of outcomes (O1). */
@FunctionalInterface
public interface Probe extends Supplier<Boolean> {
    /** Only finds out whether a read is served. */
    Probe SERVED = () -> true;
}

package dev.handover.continuity;

/**
 * How much of the heap for long-lived objects is in use.
 *
 * @param collected whether that was measured after a recent collection of these objects. If not, it includes an unknown
 *     amount of garbage
 */
record HeapUse(long bytes, long maxBytes, boolean collected) {}

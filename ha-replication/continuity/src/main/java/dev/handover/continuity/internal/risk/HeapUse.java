package dev.handover.continuity.internal.risk;

/**
 * How much of the heap for long-lived objects is in use.
 *
 * @param collected whether that was measured after a recent collection of these objects. If not, it includes an unknown
 *     amount of garbage
 */
public record HeapUse(long bytes, long maxBytes, boolean collected) {}

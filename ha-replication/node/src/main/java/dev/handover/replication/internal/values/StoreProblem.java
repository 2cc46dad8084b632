package dev.handover.replication.internal.values;

/**
 * Why the configuration store confirms no change of a group.
 *
 * @param cause what the store does, as the predicate of a sentence
 * @param until what has to happen, as a clause
 */
public record StoreProblem(String cause, String until) {}

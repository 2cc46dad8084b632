package dev.handover.takeover.internal;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * An operator's request to a blue-green service, in a record of the configuration store. One instance takes it by
 * compare-and-set, carries it out with the application's plan, and stores the answer.
 *
 * @param text the colour, step or reason of the request, and later the answer
 */
public record SwitchRequest(UUID id, State state, String text) {
    /** Earlier tools print an answer as it is, so it is a sentence. These words begin its last parts. */
    public static final String WARNING = "; warning: ";

    public static final String PROBLEM = "; problem: ";
    /** Follows the first word, the live colour. Only then does the answer have a {@link #PROBLEM}. */
    public static final String DOWN = " is live, but does not serve";

    public static final String WAY_BACK = "; the way back is ";
    public static final String CLOSED = "closed: ";
    /** Part of a refusal that ends when a deployment has started. */
    public static final String NOT_DEPLOYED = "wait until it is in sync";
    /** Precedes the reason of a refusal that ends when a deployment is complete. */
    public static final String DEPLOYING = "the deployment is not complete: ";
    /** Precedes the number of instances that a deployment must have. */
    public static final String INSTANCES = "instances=";

    /** Those before {@code TAKEN} are requests that wait for an instance. Instances ignore unknown ones. */
    public enum State {
        STATUS,
        SWITCH,
        REHEARSE,
        APPROVE,
        ABORT,
        /** A switch that begins only if the colour runs a new version. */
        RELEASE,
        BACK,
        KEEP,
        /** A trial of new processes. Its words are the colour, {@link #INSTANCES}, and the ids of earlier processes. */
        DEPLOYED,
        TAKEN,
        DONE,
        REFUSED,
        FAILED
    }

    public static String name(String service) {
        return "blue-green-request:" + service;
    }

    public boolean waits() {
        return state.compareTo(State.TAKEN) < 0;
    }

    /** Returns the content of the record with this request in another state. */
    public byte[] encode(State next, String nextText) {
        return (id + " " + next + " " + nextText).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static SwitchRequest decode(byte[] content) {
        String text = new String(content, StandardCharsets.UTF_8);
        String[] parts = text.split(" ", 3);
        if (parts.length != 3) {
            throw new IllegalArgumentException("'" + text + "' is no request for a switch");
        }
        return new SwitchRequest(UUID.fromString(parts[0]), State.valueOf(parts[1]), parts[2]);
    }
}

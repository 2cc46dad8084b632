package dev.handover.guard;

/**
 * Whether the service behind a guard, a group of endpoints or a database fence works, as far as this process knows.
 *
 * @param detail the reason, in words
 */
public record ServiceStatus(State state, String detail) {

    /** The states, from good to bad. */
    public enum State {
        /** It answers. */
        UP,
        /** Only further calls can tell. */
        UNKNOWN,
        /** It answers, but a part of it does not. */
        DEGRADED,
        /** It does not answer. */
        DOWN
    }
}

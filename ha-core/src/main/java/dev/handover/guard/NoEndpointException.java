package dev.handover.guard;

import java.time.Duration;

/**
 * Thrown when no endpoint of a group can be called now: each is ejected, or refused by its guard. The call was not
 * made. {@link #retryAfter()} is the time until the next endpoint can be called.
 */
public final class NoEndpointException extends GuardRefusedException {
    private static final long serialVersionUID = 1L;

    NoEndpointException(String group, Duration retryAfter, String why, boolean bySwitch) {
        super(
                group,
                retryAfter,
                "no endpoint of '" + group + "' can be called: " + why
                        + (bySwitch ? "; endpoints are switched open by an operator" : "")
                        + "; try again in " + retryAfter.toMillis() + " ms");
        this.bySwitch = bySwitch;
    }
}

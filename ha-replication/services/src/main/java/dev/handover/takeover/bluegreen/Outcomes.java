package dev.handover.takeover.bluegreen;

import java.util.stream.Stream;

/**
 * How the requests, messages or runs of one signal have ended.
 *
 * @param redirected answered with a redirect, which can be the work of a route or a demand to log in
 * @param refused answered with a status from 400 to 499, which the client or the version can have caused
 */
record Outcomes(long succeeded, long redirected, long refused, long failed) {
    static final Outcomes NONE = new Outcomes(0, 0, 0, 0);

    enum Kind {
        SUCCEEDED,
        REDIRECTED,
        REFUSED,
        FAILED
    }

    long all() {
        return admitted() + refused;
    }

    long admitted() {
        return served() + failed;
    }

    long served() {
        return succeeded + redirected;
    }

    double errorRate() {
        return failed == 0 ? 0 : (double) failed / admitted();
    }

    Outcomes plus(Outcomes other) {
        return new Outcomes(
                succeeded + other.succeeded,
                redirected + other.redirected,
                refused + other.refused,
                failed + other.failed);
    }

    Outcomes minus(Outcomes other) {
        return new Outcomes(
                succeeded - other.succeeded,
                redirected - other.redirected,
                refused - other.refused,
                failed - other.failed);
    }

    String encode() {
        return succeeded + " " + redirected + " " + refused + " " + failed;
    }

    static Outcomes decode(String text) {
        long[] counts =
                Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        if (counts.length != 4) {
            throw new IllegalArgumentException("'" + text + "' is not four counts");
        }
        return new Outcomes(counts[0], counts[1], counts[2], counts[3]);
    }

    @Override
    public String toString() {
        return succeeded + " succeeded" + (redirected == 0 ? "" : ", " + redirected + " redirected")
                + (refused == 0 ? "" : ", " + refused + " refused") + (failed == 0 ? "" : ", " + failed + " failed");
    }
}

package dev.handover.takeover.bluegreen;

import java.util.List;

/**
 * Something in which the new version seems worse.
 *
 * @param what in a few words, with the signal
 */
record Difference(Strength strength, String what, String figures) {
    /** In rising order. */
    enum Strength {
        NONE,
        /** Prolongs the bake time, so that more work can decide. */
        POSSIBLE,
        /** Prolongs it, too, and rejects the version if it is still there at the time-out. */
        LASTING,
        /** Rejects the version at once. */
        CERTAIN
    }

    static final Difference NONE = new Difference(Strength.NONE, "", "");

    static Difference of(Strength strength, String what, Object before, Object since) {
        return strength == Strength.NONE
                ? NONE
                : new Difference(strength, what, "before: " + before + "; since: " + since);
    }

    boolean isAtLeast(Strength least) {
        return strength.compareTo(least) >= 0;
    }

    /** Returns the stronger one, or else this one. */
    Difference or(Difference other) {
        return isAtLeast(other.strength) ? this : other;
    }

    /** Joins the first few names. */
    static String names(List<String> signals) {
        int shown = Math.min(Variation.SEVERAL, signals.size());
        return String.join(", ", signals.subList(0, shown))
                + (signals.size() > shown ? " and " + (signals.size() - shown) + " more" : "");
    }

    @Override
    public String toString() {
        return what + "; " + figures;
    }
}

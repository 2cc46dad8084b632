package dev.handover.guard.internal;

/**
 * What a release is judged by: the calls of a guard since it was built. Refusals by an operator's switch are left out,
 * and so are their fallbacks.
 *
 * @param results attempts that returned a result
 * @param failures attempts that were refused, took too long or threw any exception, with or without a fallback
 * @param switched whether an operator has opened or disabled its breaker now
 */
public record GuardCounts(long results, long failures, long fallbacks, boolean switched) {
    public static final GuardCounts NONE = new GuardCounts(0, 0, 0, false);

    public GuardCounts plus(GuardCounts other) {
        return new GuardCounts(
                results + other.results,
                failures + other.failures,
                fallbacks + other.fallbacks,
                switched || other.switched);
    }
}

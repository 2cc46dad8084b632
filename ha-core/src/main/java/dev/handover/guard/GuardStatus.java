package dev.handover.guard;

import java.time.Duration;

/**
 * The state of a guard at one moment, without any type of Resilience4j. Later releases may add components.
 *
 * @param breaker state of the circuit breaker: {@code closed}, {@code open}, {@code half open}, {@code forced open},
 *     {@code metrics only}, {@code disabled}; {@code none} without a breaker; {@code switched open} or {@code
 *     disabled} while an operator has opened or disabled it for all instances
 * @param openFor how much longer an open breaker refuses calls; zero in other states
 * @param inUse number of calls that hold a permit of the bulkhead; 0 without a bulkhead
 * @param limit present number of permits; 0 without a bulkhead, which means no limit
 * @param refusedOpen number of calls that the breaker has refused since the guard was built
 * @param refusedFull number of calls that the bulkhead has refused
 * @param retriesLeft retries that the budget permits now, at most 10
 * @param retriesRefused retries that were not made because the budget was used up
 * @param succeeded number of calls that were answered in time, each retry counted for itself. An exception that the
 *     circuit breaker ignores is an answer
 * @param failed number of calls that threw another exception, or took too long
 * @param givenUp number of calls that the guard or their caller has given up, and that still run
 * @param fallbacks number of calls for which a fallback was called. They also count as refused, failed or succeeded
 */
public record GuardStatus(
        String name,
        String breaker,
        Duration openFor,
        int inUse,
        int limit,
        long refusedOpen,
        long refusedFull,
        double retriesLeft,
        long retriesRefused,
        long succeeded,
        long failed,
        int givenUp,
        long fallbacks) {

    /**
     * Returns the share of good calls since the guard was built, from 0 to 1: neither failed nor refused. NaN without a
     * call.
     */
    public double good() {
        long all = succeeded + failed + refusedOpen + refusedFull;
        return all == 0 ? Double.NaN : (double) succeeded / all;
    }
}

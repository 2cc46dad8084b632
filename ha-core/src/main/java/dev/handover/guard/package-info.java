/*
 * Design choices:
 *
 * - The order of the layers is fixed. With the bulkhead outside the breaker, a refusal would count as a failure of the
 *   other side. With the retry inside, pauses would hold permits.
 * - The time limit does not interrupt the caller's thread, because an interrupt closes a `FileChannel` that the thread
 *   uses.
 * - The default time limit is a guess, so it does not fail a blocking call whose result is still returned. It
 *   only marks the call as overdue, which bounds the blocked threads.
 * - A call that its caller gives up is cancelled at once, so its real outcome is never known. Only the silence of
 *   the whole service shows a hang. Letting the call run on would keep connections for callers that have gone.
 * - The breaker uses a monotonic clock. With Resilience4j's wall clock set back by an hour, it would stay open for an
 *   hour.
 * - Commands that are forwarded to the leader have no guard. A breaker would refuse what the new leader is about to
 *   run.
 * - Ejection compares endpoints, so it finds a slow one, but never removes the last one. The breaker does not compare,
 *   so it also works when all fail. If both apply, ejection decides: its probe passes an open breaker, and a success
 *   closes it.
 * - A probe is one real call by default, because only the application knows a cheap and truthful question.
 * - The slower answer of a hedged call counts as latency, or hedging would hide the slow endpoint.
 */
/**
 * Start here: guards around calls to other services, with a circuit breaker, a bulkhead, a time limit, retries, and
 * groups of endpoints. They are based on Resilience4j.
 */
@NullMarked
package dev.handover.guard;

import org.jspecify.annotations.NullMarked;

/**
 * Start here: state that all instances share, without a state machine of one's own: maps, counters, locks
 * and rate limits. The main type is {@link dev.handover.shared.SharedState}.
 */
/*
 * The internal classes: `SharedMachine` applies `Request`s to a `Content`, which is immutable, so that readers,
 * snapshots and listeners never delay commands. `Trie` is the map in it. `Calls` sends requests and waits for answers.
 * `LockDesk` knows who waits for locks here, and frees those of processes that are gone (`EndedProcesses`).
 * `ChangeWatch` calls listeners. `Expiry` removes entries that are due.
 * `LimitBucket` gives the permits of a rate limit, `LimitDesk` reports them, and `LimitCosts` charges them.
 */
@NullMarked
package dev.handover.shared;

import org.jspecify.annotations.NullMarked;

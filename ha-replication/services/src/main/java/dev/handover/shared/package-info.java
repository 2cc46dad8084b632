/**
 * Start here: state that all instances share, without a state machine of one's own: maps, counters, locks
 * and rate limits. The main type is {@link dev.handover.shared.SharedState}.
 */
/*
 * `SharedMachine` applies `Request`s to a `Content`, which is immutable, so that readers, snapshots and listeners never
 * delay commands. `Trie` is the map in it, with the `KeyHash` of its process. `Calls` sends requests and waits for
 * answers. The machine has the `Environment` of its node, and all other parts get it there.
 * `LevelGate` holds back the requests that preview 3 cannot read until the group has their feature level.
 * Maps: `Updates` runs `compute` and `replace`. Each `UpdateCall` waits in a `KeyQueue`, and those that wait together
 * become one `UpdateChain`. `ChangeNotifier` calls a listener,
 * `SteadyClock` measures times to live, and `Expiry` removes entries that are due. `MapCodec` converts keys and values.
 * A `SharedTransaction`, `putAll` and `clear` are one `Batch`, which `BatchOutcome` applies.
 * `MapView` is a map at one moment, and `ConcurrentMapView` is `asMap()`.
 * Caches: maps with the names of `Caches`. Writes carry their `CacheSizes`, `Eviction` applies those, and `CacheRoom`
 * keeps all within the free memory.
 * Futures: `AsyncCalls` bounds and completes them, `KeyOrder` orders them, and `AsyncUpdate` is their `compute`.
 * Locks: `LockManager` has those of this process, and a `LockWaiter` for each call that waits. Those that follow each
 * other in a queue become a `LockSeries`. `LockSupervisor` frees those of processes that are gone
 * (`EndedProcesses`, `SilenceDetector`). `internal.locks` has the locks of threads and of scheduled jobs.
 * `GroupJoins` orders concurrent calls of `SharedState.join`.
 * Rate limits: `LimitBucket` gives permits, `LimitReporter` reports them to a `LimitGroup`, and `LimitCosts` charges
 * them. With a burst or a key, `BurstLedger` gives them and sends a `BurstReport`. `KeyedLimits` has the keys that lack
 * permits, and `KeyExpiry` removes the others.
 * Memory: `Quota` announces a state's part of the `HeapBudget` of its process, and `RoomReclaimer` withdraws
 * the announcements of nodes that are gone.
 */
@NullMarked
package dev.handover.shared;

import org.jspecify.annotations.NullMarked;

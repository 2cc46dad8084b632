/*
 * Design choices and their prices, beside those in docs/internals/design/shared-state.md.
 *
 * Maps and transactions:
 *
 * - The content is an immutable trie, so snapshots, views, listeners and transactions keep an old root and never delay
 *   a command. All reads of a transaction use one root, which stays in memory meanwhile.
 * - An instance keeps the lock of a contended `compute` for 16 commands or 30 ms if its calls follow each other at
 *   once, because passing it on takes as long as a command.
 * - Waiting `compute` calls of one key share a command. A call waits up to 5 ms for later functions, and listeners see
 *   only the last result.
 * - A transaction is one command, so it needs no locks. A slow caller can lose every conflict.
 * - `ifEquals` compares in the caller and sends the version, because a codec may give other bytes each time. If the
 *   entry was rewritten, the commit reads and compares again.
 * - The bytes of a key are read as UTF-8, and other bytes become unpaired surrogates. Text stays readable, and a binary
 *   key takes up to three times its size in a command.
 * - The leader sends each commit index at once, so that followers read their own writes and get locks without delay.
 * - An instance uses one session, so a call with an unknown outcome never takes effect after a later one.
 * - Futures of `async()` complete on the stage threads, so a stage that blocks cannot stall the group. A contended
 *   `compute` continues as a blocking call on its own pool, for 16 keys at a time.
 *
 * Time (`SteadyClock`):
 *
 * - If the time was wrong when the first deadline was set, it stays wrong until no deadline is left, except for 9 s a
 *   day. A restore to a point in time uses the log's time.
 * - An instance that may have seen only delayed commands checks the time with a command, for which a read waits up to
 *   250 ms. If it must use a wall clock that is ahead instead, entries end early, by at most that delay.
 * - Reads leave out expired entries, so they stay right while writes are refused. Listeners learn of an expiry only
 *   from the command that removes the entry.
 *
 * Locks:
 *
 * - A lock ends with its process or after 10 s of silence, so the application need not guess how long its work takes. A
 *   paused holder loses the lock without noticing, so resources must check the token.
 * - Each member counts silence only while its own probes are written, and an owner's lease lasts 8 s. So an owner that
 *   is cut off gives up first. While the leader's disk is full, `isValid()` is false.
 * - Tokens and message ids are at least the epoch times 2^32 (with two sites: `Turns.firstToken`), so they grow even if
 *   a forced recovery loses the newest ones. One fence cannot take both tokens and epochs.
 * - `withLock` has no overload for work without a result, because the compiler could not choose between the two.
 *
 * Limits and caches:
 *
 * - Bursts and keys have their own command. The first command cuts a debt off at 20 permits, and earlier releases would
 *   list each key as a limit.
 * - A key's default burst is all its permits, because "100 a minute" must pass the 20 requests of a page. The first
 *   period can therefore give twice the permits.
 * - A key is 128 bits of its SHA-256, so all keys have one size, and no address or API key is in the log.
 * - A full limit refuses new keys. Evicting a key would give it new permits, so a flood could reset any limit.
 * - Each write to a cache carries its size, so instances need not agree on one. The smaller size applies whenever its
 *   instance writes.
 * - Caches evict by the time of the write, because reads are local and all replicas must evict the same entries.
 * - A command evicts what it adds, plus at most 1,000 entries, so a smaller instance that joins does not stall the
 *   group. The leader sends empty commands for the rest.
 */
/**
 * Start here: state that all instances share, without a state machine of one's own: maps, counters, locks
 * and rate limits. The main type is {@link dev.handover.shared.SharedState}.
 */
/*
 * `SharedMachine` applies `Request`s to a `SharedContent`, which is immutable, so that readers, snapshots and listeners
 * never delay commands. `LockTable` and `LimitTable` are parts of it. `Trie` is the map in it, with the `KeyHash` of
 * its process. `SharedClient` sends requests and waits for answers. The machine has the `Environment` of its node, and
 * all other parts get it there. `LevelGate` holds back the newer kinds of requests until the group has
 * their feature level. Maps: `Updates` runs `compute` and `replace`. Each `UpdateCall` waits in a `KeyQueue`, and those
 * that wait together become one `UpdateChain`. `ChangeNotifier` calls a listener, `SteadyClock` measures times to live,
 * and `ExpiryScheduler` removes entries that are due. `MapCodec` converts keys and values. A `SharedTransaction`,
 * `putAll` and `clear` are one `Batch`, which `BatchOutcome` applies. `MapView` is a map at one moment, and
 * `ConcurrentMapView` is `asMap()`. Caches: maps with the names of `Caches`. Writes carry their `CacheSizes`,
 * `Eviction` applies those, and `CacheRoom` keeps all within the free memory. Futures: `AsyncCalls` bounds and
 * completes them, `KeyOrder` orders them, and `AsyncUpdate` is their `compute`. Locks: `LockManager` has those of this
 * process, and a `LockWaiter` for each call that waits. Those that follow each other in a queue become a `LockSeries`.
 * `LockSupervisor` frees those of processes that are gone (`EndedProcesses`, `SilenceDetector`). `internal.locks` has
 * the locks of threads and of scheduled jobs. `GroupJoins` orders concurrent calls of `SharedState.join`. Rate limits:
 * `LimitBucket` gives permits, `LimitReporter` reports them to a `LimitGroup`, and `LimitCosts` charges them. With a
 * burst or a key, `BurstLedger` gives them and sends a `BurstReport`, with write-through by a
 * `LimitPart`. `KeyedLimits` has the keys that lack permits, and
 * `KeyExpiry` removes the others. Memory: `Quota` announces a state's part of the `HeapBudget` of its process, and
 * `RoomReclaimer` withdraws the announcements of nodes that are gone. `Reserve` keeps room for the locks of jobs.
 * `CacheAge` confirms the copy that caches read. `AdapterAccess` serves `internal.adapters`.
 */
@NullMarked
package dev.handover.shared;

import org.jspecify.annotations.NullMarked;

/** Start here: a cache manager for {@code @Cacheable}: {@link dev.handover.spring.cache.SharedCacheManager}. */
/*
 * `SharedCache` is one cache. `CacheKeys` gives each `Key` of known classes a text, and `KeyIndex` finds the others
 * by their own `equals`. `StoredHashes` names the keys that its hash table cannot find, and `EvictedKeys` has those
 * that were evicted. `EntryFormat` has what is stored. `StampTrimmer` bounds the record of evictions.
 * `CacheWrites` and `CacheEvictions` change it, and a `CacheTransaction` delays that until a commit. `FailureLog`
 * reports failures that callers do not see. `CacheUpkeep` looks after all caches of a manager, and `CacheRecords`
 * shares their names.
 */
@NullMarked
package dev.handover.spring.cache;

import org.jspecify.annotations.NullMarked;

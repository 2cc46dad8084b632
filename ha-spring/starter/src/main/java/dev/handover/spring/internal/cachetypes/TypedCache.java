package dev.handover.spring.internal.cachetypes;

import org.springframework.cache.Cache;

/** A cache that can take into account what its caller needs. */
public interface TypedCache extends Cache {
    /**
     * Returns a view for one call of a method, in which a stored value of another type is a miss.
     *
     * @param fills whether a put only fills the cache after a miss, instead of announcing a change
     */
    Cache expecting(DeclaredType type, boolean fills);
}

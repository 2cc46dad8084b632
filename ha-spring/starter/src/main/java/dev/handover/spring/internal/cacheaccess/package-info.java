/** Internal: what the auto-configuration needs of a cache manager. No release promises this package. */
@NullMarked
package dev.handover.spring.internal.cacheaccess;

import org.jspecify.annotations.NullMarked;

/** Internal: the meters that a node shares with the Spring Boot starter. No release promises this package. */
@NullMarked
package dev.handover.metrics.internal;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: a configuration store, a network and logs in memory, and the faults that tests cause in a node. No release
 * promises this package.
 */
@NullMarked
package dev.handover.testkit.internal.memory;

import org.jspecify.annotations.NullMarked;

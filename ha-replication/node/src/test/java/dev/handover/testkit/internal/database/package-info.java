/** Internal: a relational database for simulated processes, with its faults. No release promises this package. */
@NullMarked
package dev.handover.testkit.internal.database;

import org.jspecify.annotations.NullMarked;

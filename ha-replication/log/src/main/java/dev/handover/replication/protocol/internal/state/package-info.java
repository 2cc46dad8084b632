/**
 * Internal: the data structures of the protocol core that know no role, and the exceptions that stop a replica. They
 * are as pure as the core, whose guide lists them. No release promises this package.
 */
@NullMarked
package dev.handover.replication.protocol.internal.state;

import org.jspecify.annotations.NullMarked;

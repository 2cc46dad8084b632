/**
 * Internal: a configuration store that the nodes keep themselves. {@code
 * VoterStore} is a configuration store without another service: a few nodes of the
 * cluster are voters, and hold the registers of {@code dev.handover.replication.register.internal}.
 *
 * <p>All messages pass the {@code Switchboard}, whose {@code ClusterGate} keeps processes of other clusters out.
 */
@NullMarked
package dev.handover.replication.voters.internal;

import org.jspecify.annotations.NullMarked;

/**
 * Internal: common parts of the listening ports, what differs between the versions of Netty, and the inquiry of {@code
 * ha-admin}. No release promises this package.
 */
@NullMarked
package dev.handover.netty.internal;

import org.jspecify.annotations.NullMarked;

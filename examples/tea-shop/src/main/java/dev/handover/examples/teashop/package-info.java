/** A shop of three instances with a shared map, counter, lock and rate limit, and an outbox. */
@NullMarked
package dev.handover.examples.teashop;

import org.jspecify.annotations.NullMarked;

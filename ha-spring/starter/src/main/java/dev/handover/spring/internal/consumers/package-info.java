/**
 * Internal: runs Spring's listener containers only on the live colour or the leader. No release promises this package.
 *
 * <p>Read {@code Consumers} first, which gives each container a {@code ContainerGate}. The gate decides when the
 * container runs. A {@code Broker} and its {@code Container} know how to stop it without losing a message. {@code
 * Deliveries} counts what becomes of each message, and {@code ListenerHealth} reports listeners that do not consume.
 * An {@code Acknowledgement} holds the answer of a listener that acknowledges by hand.
 */
@NullMarked
package dev.handover.spring.internal.consumers;

import org.jspecify.annotations.NullMarked;

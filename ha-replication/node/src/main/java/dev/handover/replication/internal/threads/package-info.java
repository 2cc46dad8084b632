/**
 * Internal: the threads of a node. A {@code Worker} runs the {@code Task}s of its {@code Mailbox}; {@code NodeLoop}
 * is the worker that runs the protocol cores. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.threads;

import org.jspecify.annotations.NullMarked;

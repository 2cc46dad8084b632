/** What a node and its transport exchange besides the messages. */
@NullMarked
package dev.handover.replication.transport.internal;

import org.jspecify.annotations.NullMarked;

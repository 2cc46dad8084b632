package dev.handover.replication.transport;

import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.Message;

/** A message of one group and its sender, which is identified by node and log. */
public record Envelope(GroupId group, ReplicaId from, Message message) {}

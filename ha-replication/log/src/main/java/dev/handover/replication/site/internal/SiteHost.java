package dev.handover.replication.site.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * What a {@link SiteLink} needs of its node. No method blocks. Each future completes within a time-out, on the thread
 * that steps the link, and not before the method has returned.
 */
public interface SiteHost {
    /** Returns a monotonic time. */
    long nanos();

    /** Returns the milliseconds since 1970. */
    long wallMillis();

    /** Returns a new random id. */
    UUID newId();

    /** Passes an event to the protocol core at once. */
    void step(Event event);

    /** Passes an offer or a chunk of a snapshot to the replica, as if its leader had sent it. */
    void install(Message message);

    /** Sends a message to a node of either site. It may be lost. */
    void send(NodeId to, SiteMessage message);

    /** Sends a message of the protocol to a node of this site. */
    void sendToMate(NodeId to, Message message);

    /** Returns the other nodes of this site to which there are connections. */
    List<NodeId> mates();

    /** Returns the index up to which the replica has applied the log and answered its callers. */
    long appliedIndex();

    /** Returns whether the configuration store answers, as far as that is known. */
    boolean storeAnswers();

    /** Returns the {@linkplain Report#room room} of this replica. */
    default long room() {
        return Report.NO_LIMIT;
    }

    /** Reads the group's configuration. */
    CompletableFuture<Optional<VersionedConfiguration>> read();

    /** Changes the group's configuration. A failure means that the outcome is unknown. */
    CompletableFuture<CasOutcome> compareAndSet(int expectedVersion, Configuration next);

    /** Reads the record of the group with this prefix; empty text if there is none. */
    CompletableFuture<String> record(String prefix);

    /** Replaces the record of the group with this prefix. */
    CompletableFuture<?> record(String prefix, String content);

    /** Returns the entries that the replica skips, each as {@code INDEX@EPOCH}. */
    List<String> skipped();

    /** Confirms a read index, as a linearizable read does. */
    CompletableFuture<?> confirm();

    /** Answers a {@link SiteMessage.Pull} or {@link SiteMessage.PullChunk} with {@link Excerpts}, which blocks. */
    CompletableFuture<SiteMessage> excerpt(NodeId asker, SiteMessage question, Report report);

    /** Reports a change for the log of the node. */
    void note(boolean isProblem, String text);
}

package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.OutcomeUnknownException;
import dev.handover.ReplicaId;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.replica.ReplicaHost;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.AdminReply;
import dev.handover.replication.protocol.internal.Message.AdminRequest;
import dev.handover.replication.transport.Envelope;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets operators' tools read shared state, and remove entries. These requests can take long, so they have their own
 * limit, and never keep a transfer or a status from being answered. Any thread. Does not block.
 */
final class Inspections {
    private static final UUID NO_LOG = new UUID(0, 0);
    private static final int MAX_AT_A_TIME = 4;
    private static final String FIELD = "page=";

    private final ReplicaHost node;
    private final Function<GroupId, @Nullable Replica> replicas;
    private final AtomicInteger pending = new AtomicInteger();

    Inspections(ReplicaHost node, Function<GroupId, @Nullable Replica> replicas) {
        this.replicas = replicas;
        this.node = node;
    }

    /**
     * Returns whether a tool asks for shared state. It sends a status request with an argument. The same request of a
     * node is refused by {@code AdminRequests}.
     */
    static boolean isFor(Envelope envelope, AdminRequest request) {
        return envelope.from().node().isTool()
                && request.verb() == Message.AdminVerb.STATUS
                && !request.argument().isEmpty();
    }

    void received(Envelope envelope, AdminRequest request) {
        CompletableFuture<String> page;
        try {
            page = pending.incrementAndGet() > MAX_AT_A_TIME
                    ? refusal(MAX_AT_A_TIME + " reads of operators are under way on this node; try again")
                    : inspect(envelope, request);
        } catch (RuntimeException e) {
            page = CompletableFuture.failedFuture(e);
        }
        page.whenComplete((text, thrown) -> {
            pending.decrementAndGet();
            String answer = thrown == null ? FIELD + text : failure(thrown);
            Message reply = new AdminReply(
                    request.requestId(), thrown == null, AdminText.fitted(answer, node.maxMessageBytes()));
            node.transport()
                    .send(
                            envelope.from().node(),
                            new Envelope(envelope.group(), new ReplicaId(node.self(), NO_LOG), reply));
        });
    }

    private CompletableFuture<String> inspect(Envelope envelope, AdminRequest request) {
        Replica replica = replicas.apply(envelope.group());
        HostedStateMachine hosted = replica == null ? null : replica.hosted();
        if (hosted == null) {
            return refusal("group " + envelope.group() + " is no shared state of this node; name one with --group");
        }
        int maxChars = AdminText.limit(node.maxMessageBytes()) - FIELD.length();
        return hosted.inspect(request.argument(), maxChars, node::wallClockMillis);
    }

    private static CompletableFuture<String> refusal(String reason) {
        return CompletableFuture.failedFuture(new IllegalStateException(reason));
    }

    private static String failure(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String reason =
                Objects.requireNonNullElse(cause.getMessage(), cause.toString()).replaceAll("[\\r\\n]+", " ");
        return cause instanceof OutcomeUnknownException ? reason : reason + "\n" + AdminReply.UNCHANGED;
    }
}

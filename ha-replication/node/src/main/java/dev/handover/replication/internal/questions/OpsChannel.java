package dev.handover.replication.internal.questions;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Carries questions and answers between the operations pages of nodes, and from {@code ha-admin}. A question is a
 * status request about a reserved group. Any thread. Does not block.
 */
public final class OpsChannel {
    /** No node joins this group. */
    public static final GroupId GROUP = GroupId.of("handover.operations");

    private static final UUID NO_LOG = new UUID(0, 0);
    private static final int MAX_PENDING = 64;
    private static final int MAX_BYTES = 1 << 20;

    private record Asked(NodeId node, CompletableFuture<String> answer) {}

    private final Environment environment;
    private final ReplicaId self;
    private final String cluster;
    private final Transport transport;
    private final int maxBytes;
    private final Map<Long, Asked> asked = new ConcurrentHashMap<>();
    private final AtomicLong lastId;
    private final Semaphore pending = new Semaphore(MAX_PENDING);
    private final List<Function<String, CompletableFuture<String>>> responders = new CopyOnWriteArrayList<>();

    public OpsChannel(Environment environment, NodeId self, String cluster, Transport transport, int maxMessageBytes) {
        this.environment = environment;
        this.self = new ReplicaId(self, NO_LOG);
        this.cluster = cluster;
        this.transport = transport;
        maxBytes = Math.min(MAX_BYTES, maxMessageBytes);
        lastId = new AtomicLong(environment.nanoTime()); // a late answer to an earlier process matches no question
    }

    public String cluster() {
        return cluster;
    }

    /** Answers questions until the result is closed. Answers are lines of ASCII; those that do not fit are dropped. */
    public Registration respond(Function<String, CompletableFuture<String>> responder) {
        responders.add(responder);
        return () -> responders.remove(responder);
    }

    /**
     * Asks another node.
     *
     * @return fails with an {@link IOException} if that node has not processed the question, and with a {@link
     *     java.util.concurrent.TimeoutException} if it may have
     */
    public CompletableFuture<String> ask(NodeId node, String question, Duration timeout) {
        long id = lastId.incrementAndGet();
        CompletableFuture<String> answer = new CompletableFuture<>();
        asked.put(id, new Asked(node, answer));
        answer.whenComplete((text, failure) -> asked.remove(id));
        if (!send(node, new Message.AdminRequest(id, Message.AdminVerb.STATUS, question))) {
            answer.completeExceptionally(new IOException("node " + node + " is not connected; try again"));
        }
        return environment.timers().orTimeout(answer, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Processes a message, and returns whether it was for this channel. */
    public boolean received(Envelope envelope) {
        NodeId from = envelope.from().node();
        if (envelope.message() instanceof Message.AdminReply reply) {
            Asked one = asked.get(reply.requestId());
            if (one != null && one.node().equals(from)) {
                if (reply.done()) {
                    one.answer().complete(reply.text());
                } else {
                    one.answer().completeExceptionally(new IOException("node " + from + ": " + reply.text()));
                }
            }
            return true;
        } else if (envelope.message() instanceof Message.AdminRequest request
                && envelope.group().equals(GROUP)) {
            answer(request.argument())
                    .whenComplete((text, failure) -> send(
                            from,
                            new Message.AdminReply(
                                    request.requestId(),
                                    failure == null,
                                    fitted(failure == null ? text : String.valueOf(failure.getMessage())))));
            return true;
        }
        return false;
    }

    private CompletableFuture<String> answer(String question) {
        var responder = responders.stream().findFirst().orElse(null);
        if (responder == null) {
            return CompletableFuture.failedFuture(new IOException("it has no operations page"));
        } else if (!pending.tryAcquire()) {
            return CompletableFuture.failedFuture(new IOException(MAX_PENDING + " requests are under way; try again"));
        }
        return CompletableFuture.completedFuture(question)
                .thenCompose(responder)
                .whenComplete((text, failure) -> pending.release());
    }

    private String fitted(String lines) {
        return lines.length() <= maxBytes ? lines : lines.substring(0, Math.max(0, lines.lastIndexOf('\n', maxBytes)));
    }

    private boolean send(NodeId node, Message message) {
        return transport.send(node, new Envelope(GROUP, self, message));
    }
}

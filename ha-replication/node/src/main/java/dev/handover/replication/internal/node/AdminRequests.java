package dev.handover.replication.internal.node;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.ReplicaId;
import dev.handover.TransferRefusedException;
import dev.handover.event.HaEvent.TransferStep;
import dev.handover.logging.internal.Passwords;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.site.SiteRequests;
import dev.handover.replication.internal.state.SnapshotQuestion;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.AdminReply;
import dev.handover.replication.protocol.internal.Message.AdminRequest;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.transport.Envelope;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of operators' tools. Tools connect as nodes with reserved names, so the protocol need not know
 * them: replicas are not notified when a tool connects or disconnects. Any thread. Does not block.
 */
final class AdminRequests {
    private static final UUID NO_LOG = new UUID(0, 0);
    private static final int MAX_AT_A_TIME = 16;

    private final NodeRuntime node;
    private final AtomicInteger pending = new AtomicInteger();

    AdminRequests(NodeRuntime node) {
        this.node = node;
    }

    void received(Envelope envelope, AdminRequest request) {
        Replica replica = node.replica(envelope.group());
        if (!envelope.from().node().isTool()) { // a certificate of a node does not make the node an operator's tool
            refuse(
                    envelope,
                    request,
                    "node " + envelope.from().node()
                            + " may not ask for this: operators' tools have names that begin with " + NodeId.TOOL
                            + ".");
        } else if (replica == null) {
            refuse(envelope, request, "node " + node.self() + " has not joined group " + envelope.group());
        } else if (pending.incrementAndGet() > MAX_AT_A_TIME) {
            pending.decrementAndGet();
            refuse(envelope, request, MAX_AT_A_TIME + " requests of operators are under way on this node; try again");
        } else {
            done(replica, request).whenComplete((text, thrown) -> {
                pending.decrementAndGet();
                if (thrown == null) {
                    reply(envelope, request, true, text);
                } else if (hasChangedNothing(cause(thrown))) {
                    refuse(envelope, request, reason(thrown));
                } else {
                    reply(envelope, request, false, reason(thrown));
                }
            });
        }
    }

    private CompletableFuture<String> done(Replica replica, AdminRequest request) {
        return switch (request.verb()) {
            case STATUS ->
                CompletableFuture.completedFuture(status(replica.status())
                        + "\ndraining=" + node.membership().isDraining()
                        + site(replica)
                        + waitsFor(replica)
                        + duplicates(node)
                        + ofExtensions(replica)
                        + failure(replica));
            case TRANSFER -> transfer(replica, request.argument());
            case SNAPSHOT ->
                SnapshotQuestion.ask(replica, replica.appliedState().snapshots())
                        .thenApply(index -> "snapshotIndex=" + index);
            case REMOVE -> changeMembers(replica, request.argument(), true);
            case ADMIT -> changeMembers(replica, request.argument(), false);
            case DRAIN -> node.membership().drain(true).thenApply(seen -> "draining=true");
            case RESUME -> node.drains().resume().thenApply(seen -> "draining=false");
            case DRILL ->
                Objects.requireNonNull(replica.extensions().answer(request), "drills")
                        .thenApply(AdminRequests::text);
            case SITE ->
                SiteRequests.done(replica.group(), replica.site(), node.siteStart(), request.argument())
                        .thenApply(AdminRequests::text);
        };
    }

    private static String site(Replica replica) {
        ReplicaSite site = replica.site();
        if (site == null) {
            return "";
        }
        SiteStatus status = site.status();
        return "\nsite=" + status.state().id() + "\notherLeader=" + Objects.toString(status.otherLeader(), "") + "\n"
                + text(Map.of("siteProblem", status.isCurrent() ? "" : status.detail()));
    }

    /** Returns why a new group does not begin yet, if it has to wait. */
    private static String waitsFor(Replica replica) {
        String reason = replica.storeClient().waitsFor();
        return reason.isEmpty() ? "" : "\n" + text(Map.of("waitsFor", reason));
    }

    private static CompletableFuture<String> changeMembers(Replica replica, String member, boolean remove) {
        CompletableFuture<GroupStatus> change;
        try {
            change = replica.calls().memberChanges().ask(NodeId.of(member), remove);
        } catch (IllegalArgumentException e) {
            change = CompletableFuture.failedFuture(e);
        }
        return change.thenApply(status -> {
            Configuration configuration = status.configuration();
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("epoch", configuration == null ? status.epoch() : configuration.epoch());
            fields.put("inSync", configuration == null ? "" : configuration.inSync());
            fields.put("removed", configuration == null ? "" : configuration.removed());
            return text(fields);
        });
    }

    private static CompletableFuture<String> transfer(Replica replica, String target) {
        CompletableFuture<TransferResult> transfer;
        try {
            transfer = replica.calls().leadershipTransfers().ask(target.isEmpty() ? null : NodeId.of(target));
        } catch (IllegalArgumentException e) {
            transfer = CompletableFuture.failedFuture(e);
        }
        return transfer.thenApply(result -> {
            if (!result.transferred()) {
                String what = "the leadership was not transferred (" + result.outcome() + "): " + result.detail();
                throw new CompletionException(
                        result.outcome() == TransferStep.GIVEN_UP
                                ? new TransferRefusedException(what)
                                : new IllegalStateException(what));
            }
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("outcome", result.outcome());
            fields.put("from", result.from());
            fields.put("to", String.valueOf(result.to()));
            fields.put("epoch", result.epoch());
            fields.put("pauseMillis", result.pause().toMillis());
            return text(fields);
        });
    }

    /** Returns the status as lines of {@code name=value}. */
    static String status(GroupStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Configuration configuration = status.configuration();
        fields.put("replica", status.self());
        fields.put("role", status.role());
        fields.put("epoch", status.epoch());
        fields.put("leader", status.leader() == null ? "" : status.leader());
        fields.put("inSync", configuration != null && configuration.isInSync(status.self()));
        fields.put(
                "removed",
                configuration != null && configuration.isRemoved(status.self().node()));
        fields.put("lastIndex", status.lastIndex());
        fields.put("commitIndex", status.commitIndex());
        fields.put("appliedIndex", status.appliedIndex());
        fields.put("fault", status.fault() == null ? "" : status.fault());
        if (status.stalled() != null) {
            fields.put("stalled", status.stalled());
        }
        if (status.leaderless() != null) {
            fields.put("leaderless", status.leaderless());
        }
        Redundancy redundancy = status.redundancy();
        if (redundancy != null) {
            fields.put("redundancy", redundancy.level());
            fields.put(
                    "missing", redundancy.missing().stream().map(NodeId::value).collect(Collectors.joining(",")));
        }
        return text(fields);
    }

    /** Returns the processes that use the same node id, if any were seen. */
    private static String duplicates(NodeRuntime node) {
        Collection<String> seen = node.idCheck().duplicates().values();
        return seen.isEmpty() ? "" : "\nduplicates=" + String.join("; ", seen);
    }

    private static String ofExtensions(Replica replica) {
        Map<String, Object> fields = new LinkedHashMap<>();
        replica.extensions().describe(fields);
        return fields.isEmpty() ? "" : "\n" + text(fields);
    }

    /** Returns the entry on which the state machine threw an exception, if there is one. */
    private static String failure(Replica replica) {
        SnapshotPosition entry = replica.appliedState().failedOn();
        return entry == null ? "" : "\nfailedIndex=" + entry.index() + "\nfailedEpoch=" + entry.epoch();
    }

    private static String text(Map<String, Object> fields) {
        return fields.entrySet().stream()
                .map(field ->
                        field.getKey() + "=" + String.valueOf(field.getValue()).replaceAll("[\\r\\n]+", " "))
                .collect(Collectors.joining("\n"));
    }

    private static Throwable cause(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    private static boolean hasChangedNothing(Throwable cause) {
        return cause instanceof IllegalArgumentException
                || (cause instanceof HandoverException refusal
                        && refusal.retry() != HandoverException.Retry.MAY_APPLY_TWICE);
    }

    private static String reason(Throwable thrown) {
        Throwable cause = cause(thrown);
        @Nullable String message = cause.getMessage();
        return Passwords.masked(message == null ? cause.toString() : message.replaceAll("[\\r\\n]+", " "));
    }

    private void refuse(Envelope to, AdminRequest request, String why) {
        reply(to, request, false, why + "\n" + AdminReply.UNCHANGED);
    }

    private void reply(Envelope to, AdminRequest request, boolean done, String text) {
        Message reply = new AdminReply(request.requestId(), done, AdminText.fitted(text, node.maxMessageBytes()));
        node.transport().send(to.from().node(), new Envelope(to.group(), new ReplicaId(node.self(), NO_LOG), reply));
    }
}

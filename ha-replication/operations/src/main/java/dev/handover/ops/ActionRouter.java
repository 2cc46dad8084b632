package dev.handover.ops;

import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.OutcomeUnknownException;
import dev.handover.Registration;
import dev.handover.TransferRefusedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import dev.handover.ops.internal.overview.ActionLog;
import dev.handover.ops.internal.overview.Row;
import dev.handover.replication.HaNode;
import dev.handover.replication.register.internal.RegisterGroups;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Carries out an action on the node that offers it, and records it. Any thread. */
final class ActionRouter {
    private static final Logger LOG = Loggers.of(OpsModel.class);

    /** Together with the search for the node, this is below the 30 s that an operator's request may take. */
    private static final Duration TIMEOUT = Duration.ofSeconds(26);

    private static final int MAX_SUGGESTIONS = 10;
    private static final String OFFERS = "actions";

    private final HaNode node;
    private final Environment environment;
    private final Supplier<List<OpsHandler>> handlers;
    private final PeerReports peers;
    private final ActionHistory history;
    private final List<String> keys = new CopyOnWriteArrayList<>();

    ActionRouter(HaNode node, Supplier<List<OpsHandler>> handlers, PeerReports peers, ActionHistory history) {
        this.node = node;
        environment = node.internals().environment();
        this.handlers = handlers;
        this.peers = peers;
        this.history = history;
    }

    /** Accepts forwarded actions with this key, until the result is closed. */
    Registration admit(String key) {
        AtomicBoolean open = new AtomicBoolean(true);
        keys.add(key);
        return () -> {
            if (open.getAndSet(false)) {
                keys.remove(key);
            }
        };
    }

    /** Returns the actions that other nodes may forward to this one. */
    List<Row> offers() {
        return keys.isEmpty()
                ? List.of()
                : handlers.get().stream()
                        .map(OpsHandler::action)
                        .filter(action -> !OpsJobs.isOfferedEverywhere(action) && !OpsBreakers.isOwn(action.name()))
                        .map(action -> new Row(OFFERS)
                                .with("name", action.name())
                                .with("subject", action.subject())
                                .with("targets", String.join("\n", action.targets()))
                                .with("help", action.help()))
                        .toList();
    }

    private static Stream<OpsAction> offered(List<Row> report) {
        return Row.select(report, OFFERS).stream()
                .map(row -> new OpsAction(
                        row.text("name"),
                        row.text("subject"),
                        row.text("targets").lines().toList(),
                        row.text("help")));
    }

    /** Adds the actions of the other nodes. An action that several nodes offer has the targets of all. */
    List<OpsAction> withOthers(List<OpsAction> own) {
        Map<List<String>, OpsAction> all = new LinkedHashMap<>();
        Stream.concat(own.stream(), peers.current().values().stream().flatMap(ActionRouter::offered))
                .forEach(action -> all.merge(
                        List.of(action.name(), action.subject()),
                        action,
                        (first, next) -> new OpsAction(
                                first.name(),
                                first.subject(),
                                Stream.concat(first.targets().stream(), next.targets().stream())
                                        .distinct()
                                        .toList(),
                                first.help())));
        return List.copyOf(all.values());
    }

    /**
     * Carries out the request on this node.
     *
     * @throws IllegalArgumentException if this node does not offer it
     */
    CompletableFuture<String> performHere(ActionRequest request, String confirmation) {
        OpsHandler handler = handlerOf(request);
        request.checkConfirmation(confirmation);
        return recorded(request, () -> run(handler, request));
    }

    /** Carries out the request on this node if it offers it, and otherwise on the first one that does. */
    CompletableFuture<String> perform(ActionRequest request, String confirmation, String key) {
        request.checkConfirmation(confirmation);
        if (isOfferedHere(request)) {
            return performHere(request, confirmation);
        }
        return node.internals().deliver(peers.refresh().thenCompose(done -> {
            if (isOfferedHere(request)) { // the reports may have named further breakers
                return performHere(request, confirmation);
            }
            NodeId owner = ownerOf(request);
            return recorded(request, () -> forward(owner, request, key));
        }));
    }

    private boolean isOfferedHere(ActionRequest request) {
        return handlers.get().stream().anyMatch(handler -> request.fits(handler.action()));
    }

    private NodeId ownerOf(ActionRequest request) {
        for (Map.Entry<NodeId, List<Row>> peer : peers.current().entrySet()) {
            // An action on a node itself must name it. Otherwise, a repeated drain would drain the next node.
            List<String> itself = List.of(peer.getKey().value());
            if (offered(peer.getValue())
                    .filter(request::fits)
                    .anyMatch(action ->
                            request.target() != null || !action.targets().equals(itself))) {
                return peer.getKey();
            }
        }
        throw refusal(
                request,
                withOthers(handlers.get().stream().map(OpsHandler::action).toList()),
                ", nor by another node that answers and allows actions");
    }

    private OpsHandler handlerOf(ActionRequest request) {
        List<OpsHandler> all = handlers.get();
        return all.stream()
                .filter(handler -> request.fits(handler.action()))
                .findFirst()
                .orElseThrow(() -> refusal(
                        request,
                        all.stream().map(OpsHandler::action).toList(),
                        "; request a transfer from the node that leads"));
    }

    private IllegalArgumentException refusal(ActionRequest request, List<OpsAction> offered, String advice) {
        if (OpsBreakers.isOwn(request.name())) {
            return OpsBreakers.refusal(request, offered);
        }
        List<String> similar = offered.stream()
                .filter(action ->
                        action.name().equals(request.name()) || action.subject().equals(request.subject()))
                .map(action -> action.name() + " " + action.subject())
                .limit(MAX_SUGGESTIONS)
                .toList();
        return new IllegalArgumentException(offered.stream()
                .filter(action -> request.target() != null && request.isFor(action))
                .findFirst()
                .map(action -> "target '" + request.target() + "' is not one of " + action.targets())
                .orElse("'" + request.name() + "' of '" + request.subject() + "' is not offered by node " + node.id()
                        + " now" + advice + (similar.isEmpty() ? "" : ". Offered are " + similar)));
    }

    private CompletionStage<String> run(OpsHandler handler, ActionRequest request) {
        LOG.info("{}/{} an operator ({}) requests {}", request.subject(), node.id(), request.user(), request);
        return handler.run().apply(request.target(), request.user());
    }

    private CompletableFuture<String> recorded(ActionRequest request, Supplier<CompletionStage<String>> action) {
        Instant at = environment.now();
        return node.internals()
                .deliver(action.get()
                        .whenComplete((done, failure) -> history.add(ActionLog.entry(
                                at,
                                request.user(),
                                request + (failure == null ? "" : ": " + reason(failure)),
                                failure == null))));
    }

    /** Sends the request once. It is never repeated, because the action may have run. */
    private CompletableFuture<String> forward(NodeId owner, ActionRequest request, String key) {
        return node.internals()
                .operations()
                .ask(owner, Row.encode(List.of(request.signed(owner, key))), TIMEOUT)
                .handle((text, failure) -> {
                    if (failure instanceof IOException) {
                        throw new TransferRefusedException(reason(failure));
                    }
                    if (failure != null || text.isEmpty()) {
                        throw new OutcomeUnknownException(
                                "node " + owner + " has not answered; the page shows whether it was done");
                    }
                    Row answer = Row.decode(text).get(0);
                    String words = answer.text("text");
                    return switch (answer.table()) {
                        case "done" -> words;
                        case "invalid" -> throw new IllegalArgumentException(words);
                        case "refused" -> throw new TransferRefusedException(words);
                        case "failed" -> throw new IllegalStateException(words);
                        default -> throw new OutcomeUnknownException(words);
                    };
                });
    }

    /** Carries out a request that another node has forwarded, and returns the answer. It is not forwarded again. */
    CompletableFuture<Row> forwarded(Row question) {
        if (keys.stream().noneMatch(key -> ActionRequest.isSigned(question, node.id(), key))) {
            return CompletableFuture.completedFuture(new Row("refused")
                    .with(
                            "text",
                            "node " + node.id()
                                    + " must carry out this action, but has another token or allows no actions."
                                    + " Give all nodes the same settings, or use its own page"));
        }
        CompletableFuture<String> result = CompletableFuture.completedFuture(ActionRequest.of(question))
                .thenCompose(request -> run(handlerOf(request), request));
        return environment
                .timers()
                .orTimeout(result, TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS)
                .handle((done, failure) -> failure == null
                        ? new Row("done").with("text", done)
                        : new Row(outcome(RegisterGroups.cause(failure))).with("text", reason(failure)));
    }

    private static String outcome(Throwable cause) {
        if (cause instanceof HandoverException known) {
            return known.retry() == HandoverException.Retry.MAY_APPLY_TWICE ? "unknown" : "refused";
        } else if (cause instanceof TimeoutException) {
            return "unknown";
        }
        return cause instanceof IllegalArgumentException ? "invalid" : "failed";
    }

    private static String reason(Throwable failure) {
        Throwable cause = RegisterGroups.cause(failure);
        return Passwords.masked(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }
}

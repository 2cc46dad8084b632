package dev.handover.spring.internal.actuator;

import dev.handover.HandoverException;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsModel;
import dev.handover.ops.OpsPage;
import dev.handover.ops.OpsSnapshot;
import dev.handover.spring.internal.methods.Futures;
import dev.handover.spring.internal.properties.OperatorProperties;
import java.security.Principal;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.util.MimeType;

/**
 * The actuator endpoint {@code handover}, which returns the data of the operations page as JSON, and the page itself at
 * {@code handover/page}. With {@code management.endpoint.handover.access=unrestricted}, it also carries out the actions
 * that the data offers. It checks the operators' role itself, so that no chain of the application can admit other
 * users. Without such a role, those chains decide alone, and the page has buttons for all authenticated users.
 */
@WebEndpoint(id = "handover", defaultAccess = Access.READ_ONLY)
public final class HandoverEndpoint implements AutoCloseable {
    private static final Logger LOG = Loggers.of(HandoverEndpoint.class);

    /** The actuator has no token. An instance relies on the login at the peer that forwards an action. */
    private static final String KEY = "actuator";

    private static final long ACTION_SECONDS = 30;
    private static final MimeType HTML = MimeType.valueOf("text/html;charset=utf-8");
    private static final WebEndpointResponse<String> NOT_FOUND =
            new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
    private static final int FORBIDDEN = 403;
    private static final String NO_OPERATOR =
            "only a user who has the role in " + OperatorProperties.ROLE + " may do this";
    private static final String NO_LOGIN = "Only a user who has logged in gets them. Add spring-boot-starter-security,"
            + " and set " + OperatorProperties.ROLE + ". Without a login, post the actions with curl.";
    private static final int CONFLICT = 409;
    private static final int GATEWAY_TIMEOUT = 504;
    private static final MimeType TEXT = MimeType.valueOf("text/plain;charset=utf-8");
    private static final MimeType JSON = MimeType.valueOf("application/json");

    private final OpsModel model;
    private final @Nullable OpsAccess access;
    private final @Nullable String role;
    private final ObjectProvider<PageEvents> events;

    /**
     * @param acts whether actions are allowed
     * @param role the role that each call needs; null for none
     */
    public HandoverEndpoint(OpsModel model, boolean acts, @Nullable String role, ObjectProvider<PageEvents> events) {
        this.model = model;
        access = acts ? model.allowActions(KEY) : null;
        this.role = role;
        this.events = events;
        if (acts && role == null) {
            LOG.warn(
                    "The actuator endpoint handover is unrestricted, and its actions need no role. Every user who"
                            + " reaches it is an operator, and can pause jobs or switch releases. Set {}; see"
                            + " docs/operations/monitor.md#a-login-that-works-without-the-database",
                    OperatorProperties.ROLE);
        }
    }

    private boolean refuses(SecurityContext security) {
        return role != null && !security.isUserInRole(role);
    }

    @ReadOperation(produces = "application/json")
    WebEndpointResponse<String> status(SecurityContext security) {
        if (refuses(security)) {
            return new WebEndpointResponse<>(NO_OPERATOR, FORBIDDEN, TEXT);
        }
        OpsSnapshot now = model.currentSnapshot().join();
        return new WebEndpointResponse<>((access == null ? now : access.offering(now)).toJson());
    }

    /** Returns the page, or a part that the page requests relative to its own address. */
    @ReadOperation(produces = {"text/html", "application/json", "text/event-stream", "text/plain"})
    Object part(@Selector String name, SecurityContext security) {
        if (refuses(security)) {
            return new WebEndpointResponse<>(NO_OPERATOR, FORBIDDEN, TEXT);
        }
        boolean known = security.getPrincipal() != null;
        return switch (name) {
            case "page" -> new WebEndpointResponse<>(page(), WebEndpointResponse.STATUS_OK, HTML);
            case "status.json" ->
                new WebEndpointResponse<>(
                        offered(known, model.currentSnapshot().join()).toJson(), WebEndpointResponse.STATUS_OK, JSON);
            case "dependencies.json" ->
                new WebEndpointResponse<>(model.dependencies().toJson(), WebEndpointResponse.STATUS_OK, JSON);
            case "dependencies.mmd" ->
                new WebEndpointResponse<>(model.dependencies().toMermaid(), WebEndpointResponse.STATUS_OK, TEXT);
            case "events" -> {
                PageEvents open = events.getIfAvailable();
                Object stream = open == null ? null : open.open(snapshot -> offered(known, snapshot));
                yield stream == null ? NOT_FOUND : stream; // without events, the page polls every two seconds
            }
            default -> NOT_FOUND;
        };
    }

    @WriteOperation
    @SuppressWarnings("deprecation") // Spring Boot 3.5 knows optional parameters only by Spring's own annotation
    WebEndpointResponse<Map<String, String>> perform(
            @Selector String action,
            String subject,
            @org.springframework.lang.Nullable String target,
            @org.springframework.lang.Nullable String confirm,
            SecurityContext security) {
        if (refuses(security)) {
            return new WebEndpointResponse<>(Map.of("refused", NO_OPERATOR), FORBIDDEN);
        }
        Principal user = security.getPrincipal();
        String confirmation = confirm == null ? "" : confirm;
        try {
            CompletableFuture<String> done = access == null
                    ? model.perform(action, subject, target, confirmation)
                    : access.perform(
                            action, subject, target, confirmation, user == null ? "anonymous" : user.getName());
            return new WebEndpointResponse<>(Map.of(
                    "done",
                    Timers.SHARED
                            .orTimeout(done, ACTION_SECONDS, TimeUnit.SECONDS)
                            .join()));
        } catch (IllegalArgumentException | CompletionException e) {
            return failed(Futures.unwrapped(e));
        }
    }

    private static WebEndpointResponse<Map<String, String>> failed(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return new WebEndpointResponse<>(
                    Map.of("unknown", "unknown after " + ACTION_SECONDS + " s; the timeline shows whether it was done"),
                    GATEWAY_TIMEOUT);
        }
        String reason = Passwords.masked(failure.getMessage() == null ? failure.toString() : failure.getMessage());
        if (failure instanceof IllegalArgumentException) {
            return new WebEndpointResponse<>(Map.of("refused", reason), WebEndpointResponse.STATUS_BAD_REQUEST);
        }
        HandoverException.Retry retry = failure instanceof HandoverException known ? known.retry() : null;
        if (retry == HandoverException.Retry.MAY_APPLY_TWICE) {
            return new WebEndpointResponse<>(Map.of("unknown", reason), GATEWAY_TIMEOUT);
        }
        return retry == null
                ? new WebEndpointResponse<>(Map.of("failed", reason), WebEndpointResponse.STATUS_INTERNAL_SERVER_ERROR)
                : new WebEndpointResponse<>(Map.of("refused", reason), CONFLICT);
    }

    /**
     * Returns the page with two additions in its head. The security policy is there because an endpoint cannot set
     * headers. The second one tells the page that actions accept JSON.
     */
    private static String page() {
        String policy = OpsPage.CONTENT_SECURITY_POLICY.replace("; frame-ancestors 'none'", "");
        return OpsPage.html()
                .replaceFirst(
                        "<head>",
                        "<head><meta http-equiv=\"Content-Security-Policy\" content=\"" + policy.replace("$", "\\$")
                                + "\"><meta name=\"handover-actions\" content=\"json\">");
    }

    private OpsSnapshot offered(boolean known, OpsSnapshot all) {
        if (access == null) {
            return all.withoutActions("Set management.endpoint.handover.access=unrestricted to allow actions.");
        }
        return known ? access.offering(all) : all.withoutActions(NO_LOGIN);
    }

    @Override
    public void close() {
        if (access != null) {
            access.close();
        }
    }
}

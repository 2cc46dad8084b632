package dev.handover.netty.ops;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.handover.HandoverException;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Passwords;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsHealth;
import dev.handover.ops.OpsModel;
import dev.handover.ops.OpsPage;
import dev.handover.ops.OpsSnapshot;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The paths of the operations port, and who may use them. */
final class OpsRoutes {
    private static final String ACTIONS = "/actions/";
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    /** The paths for load balancers and Prometheus, which never need the token. */
    private static final Set<String> PROBES = Set.of("/leader", "/in-sync", "/ready", "/traffic", "/live", "/metrics");

    private static final long WRONG_TOKEN_MILLIS = 250;
    private static final long ACTION_SECONDS = 30;
    private static final int MAX_PARAMETERS = 16;
    private static final String DONE = "done";
    private static final String REFUSED = "refused";
    private static final String UNKNOWN = "unknown";
    private static final Pattern LAG = Pattern.compile("([0-9]{1,9})(ms|s|m)?");

    private final OpsModel model;
    private final @Nullable Supplier<String> metrics;
    private final byte @Nullable [] token;
    private final @Nullable OpsAccess access;
    private final boolean loopback;
    private final Executor scraper;

    OpsRoutes(
            OpsModel model,
            @Nullable Supplier<String> metrics,
            byte @Nullable [] token,
            @Nullable OpsAccess access,
            InetSocketAddress address,
            Executor scraper) {
        this.model = model;
        this.metrics = metrics;
        this.token = token;
        this.access = access;
        loopback = address.getAddress().isLoopbackAddress();
        this.scraper = scraper;
    }

    /** Returns what the page shows. Without a token, no action could be carried out, so none is offered. */
    OpsSnapshot snapshot() {
        return shown(model.snapshot(), access);
    }

    static OpsSnapshot shown(OpsSnapshot snapshot, @Nullable OpsAccess access) {
        return access == null
                ? snapshot.withoutActions(
                        "The operations port has no token. Give it one with OpsServer.Builder.actions.")
                : access.offering(snapshot);
    }

    /** Returns why a request is refused before it is handled; null if it is not. */
    @Nullable
    OpsAnswer refuse(FullHttpRequest request) {
        String host = request.headers().get(HttpHeaderNames.HOST);
        if (loopback && host != null && !isLocal(host)) {
            // The name of a foreign site may have been pointed at this port, so that a browser on this machine reads it
            // for that site (DNS rebinding).
            return OpsAnswer.text(
                            HttpResponseStatus.MISDIRECTED_REQUEST,
                            "this port answers only requests to 127.0.0.1 or localhost, not to the requested host")
                    .withOutcome(REFUSED);
        }
        boolean read =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        if (!read && !(request.method().equals(HttpMethod.POST) && request.uri().startsWith(ACTIONS))) {
            return OpsAnswer.text(HttpResponseStatus.METHOD_NOT_ALLOWED, "GET or HEAD");
        }
        boolean isProbe = PROBES.contains(new QueryStringDecoder(request.uri()).rawPath());
        return loopback || !read || isProbe ? null : refuseReading(request);
    }

    /** A browser asks for the token as a password, and then sends it by itself. So actions do not accept that form. */
    private @Nullable OpsAnswer refuseReading(FullHttpRequest request) {
        if (token == null) {
            return OpsAnswer.text(
                    HttpResponseStatus.FORBIDDEN,
                    "this port is not on loopback and has no token, so it serves only health checks and metrics."
                            + " Give it one with OpsServer.Builder.actions");
        }
        return isToken(credentials(request, BEARER)) || isToken(password(request))
                ? null
                : OpsAnswer.text(
                                HttpResponseStatus.UNAUTHORIZED,
                                "give the token of the operations port: in a browser as the password of any user,"
                                        + " otherwise as 'Authorization: Bearer TOKEN'")
                        .after(WRONG_TOKEN_MILLIS);
    }

    private boolean isToken(String given) {
        return token != null && MessageDigest.isEqual(token, given.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns what follows this scheme in the header {@code Authorization}; empty if it has another one. */
    private static String credentials(FullHttpRequest request, String scheme) {
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        return authorization.startsWith(scheme) ? authorization.substring(scheme.length()) : "";
    }

    /** Returns the password of a basic login; empty if there is none, or it is malformed. */
    private static String password(FullHttpRequest request) {
        try {
            String login = new String(Base64.getDecoder().decode(credentials(request, BASIC)), StandardCharsets.UTF_8);
            return login.substring(login.indexOf(':') + 1);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** Called on the event loop; completes on any thread. */
    CompletableFuture<OpsAnswer> answer(FullHttpRequest request) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri(), StandardCharsets.UTF_8, true, MAX_PARAMETERS);
        try {
            if (request.method().equals(HttpMethod.POST)) {
                return actOrRefuse(request, uri.path().substring(ACTIONS.length()));
            }
            String group = first(uri.parameters(), "group");
            OpsHealth health = model.health();
            return switch (uri.path()) {
                case "/leader" -> health(health.leader(group));
                case "/in-sync" -> inSync(health, group, first(uri.parameters(), "lag"));
                case "/ready" -> health(health.ready(group));
                case "/traffic" -> health(health.traffic(first(uri.parameters(), "service")));
                case "/live" -> health(health.live());
                case "/metrics" -> metrics();
                case "/", "/index.html" -> completedFuture(OpsAnswer.of("text/html; charset=utf-8", OpsPage.html()));
                case "/dependencies.json" ->
                    completedFuture(OpsAnswer.of(
                            "application/json", model.dependencies().toJson()));
                case "/dependencies.mmd" ->
                    completedFuture(OpsAnswer.of(
                            "text/plain; charset=utf-8", model.dependencies().toMermaid()));
                case "/status.json" ->
                    model.currentSnapshot()
                            .thenApply(now -> OpsAnswer.of(
                                    "application/json", shown(now, access).toJson()));
                default ->
                    completedFuture(OpsAnswer.text(
                            HttpResponseStatus.NOT_FOUND,
                            "there are /leader /in-sync /ready /live /metrics /status.json /events /dependencies.json"
                                    + " /traffic /dependencies.mmd and the page at /"));
            };
        } catch (IllegalArgumentException e) {
            return completedFuture(OpsAnswer.text(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage())));
        }
    }

    private static CompletableFuture<OpsAnswer> inSync(OpsHealth health, @Nullable String group, @Nullable String lag) {
        if (lag == null) {
            return health(health.inSync(group, -1));
        }
        Matcher wanted = LAG.matcher(lag);
        if (!wanted.matches()) {
            throw new IllegalArgumentException(
                    "lag is a number of entries such as 100, or a time such as 250ms, 2s or 1m");
        }
        long number = Long.parseLong(wanted.group(1));
        String unit = wanted.group(2);
        return health(
                unit == null
                        ? health.inSync(group, number)
                        : health.inSync(
                                group,
                                switch (unit) {
                                    case "ms" -> Duration.ofMillis(number);
                                    case "s" -> Duration.ofSeconds(number);
                                    default -> Duration.ofMinutes(number);
                                }));
    }

    private static CompletableFuture<OpsAnswer> health(CompletableFuture<OpsHealth.Answer> asked) {
        return asked.thenApply(answer -> OpsAnswer.text(
                answer.ok() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, answer.detail()));
    }

    private CompletableFuture<OpsAnswer> metrics() {
        Supplier<String> scrape = metrics;
        if (scrape == null) {
            return completedFuture(OpsAnswer.text(
                    HttpResponseStatus.NOT_FOUND, "this port has no metrics: set OpsServer.Builder.metrics"));
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> OpsAnswer.of("text/plain; version=0.0.4; charset=utf-8", scrape.get()), scraper);
        } catch (RejectedExecutionException e) {
            return completedFuture(
                    OpsAnswer.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "too many concurrent scrapes"));
        }
    }

    private CompletableFuture<OpsAnswer> actOrRefuse(FullHttpRequest request, String name) {
        try {
            return act(request, name);
        } catch (IllegalArgumentException e) {
            return completedFuture(OpsAnswer.text(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage()))
                    .withOutcome(REFUSED));
        }
    }

    private CompletableFuture<OpsAnswer> act(FullHttpRequest request, String name) {
        OpsAnswer refusal = refuseAction(request);
        if (refusal != null) {
            return completedFuture(refusal.withOutcome(REFUSED));
        }
        Map<String, List<String>> form = new QueryStringDecoder(
                        request.content().toString(StandardCharsets.UTF_8),
                        StandardCharsets.UTF_8,
                        false,
                        MAX_PARAMETERS)
                .parameters();
        String subject = first(form, "subject");
        String target = first(form, "target");
        String confirmed = first(form, "confirm");
        if (subject == null) {
            throw new IllegalArgumentException("the form has no subject");
        }
        CompletableFuture<OpsAnswer> answer = Objects.requireNonNull(access, "there is a token")
                .perform(
                        name,
                        subject,
                        target == null || target.isEmpty() ? null : target,
                        confirmed == null ? "" : confirmed,
                        "the token's holder")
                .thenApply(done -> OpsAnswer.text(HttpResponseStatus.OK, done).withOutcome(DONE));
        return Timers.SHARED.orTimeout(answer, ACTION_SECONDS, TimeUnit.SECONDS).exceptionally(OpsRoutes::failed);
    }

    /**
     * Returns why an action is refused; null if it is allowed. Browsers send the token only for the page itself. The
     * origin is checked as well, for other clients that keep tokens.
     */
    private @Nullable OpsAnswer refuseAction(FullHttpRequest request) {
        if (token == null) {
            return OpsAnswer.text(
                    HttpResponseStatus.FORBIDDEN, "actions are off: this port was started without a token");
        }
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        String host = request.headers().get(HttpHeaderNames.HOST);
        String site = request.headers().get("Sec-Fetch-Site");
        boolean foreign = origin != null
                && (host == null || !origin.equals("http://" + host) && !origin.equals("https://" + host));
        if (foreign || site != null && !site.equals("same-origin") && !site.equals("none")) {
            return OpsAnswer.text(HttpResponseStatus.FORBIDDEN, "requested by another site");
        }
        if (!isToken(credentials(request, BEARER))) {
            return OpsAnswer.text(HttpResponseStatus.UNAUTHORIZED, "wrong token")
                    .after(WRONG_TOKEN_MILLIS);
        }
        CharSequence type = HttpUtil.getMimeType(request);
        return type != null && HttpHeaderValues.APPLICATION_X_WWW_FORM_URLENCODED.contentEqualsIgnoreCase(type)
                ? null
                : OpsAnswer.text(HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE, "a form is expected");
    }

    private static OpsAnswer failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof TimeoutException) {
            return OpsAnswer.text(
                            HttpResponseStatus.GATEWAY_TIMEOUT,
                            "unknown after " + ACTION_SECONDS + " s; the timeline shows whether it was done")
                    .withOutcome(UNKNOWN);
        }
        String reason = Passwords.masked(cause.getMessage() == null ? cause.toString() : cause.getMessage());
        if (cause instanceof IllegalArgumentException) {
            return OpsAnswer.text(HttpResponseStatus.BAD_REQUEST, reason).withOutcome(REFUSED);
        }
        return cause instanceof HandoverException known && known.retry() == HandoverException.Retry.MAY_APPLY_TWICE
                ? OpsAnswer.text(HttpResponseStatus.GATEWAY_TIMEOUT, reason).withOutcome(UNKNOWN)
                : OpsAnswer.text(HttpResponseStatus.CONFLICT, reason).withOutcome(REFUSED);
    }

    private static boolean isLocal(String host) {
        String name = host.startsWith("[") ? host.substring(0, host.indexOf(']') + 1) : host.replaceFirst(":.*", "");
        String bare = name.startsWith("[") && name.length() > 2 ? name.substring(1, name.length() - 1) : name;
        return bare.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(bare)
                || NetUtil.isValidIpV6Address(bare);
    }

    private static @Nullable String first(Map<String, List<String>> parameters, String name) {
        List<String> values = parameters.get(name);
        return values == null || values.isEmpty() ? null : values.get(0);
    }
}

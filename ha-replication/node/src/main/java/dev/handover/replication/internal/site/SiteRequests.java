package dev.handover.replication.internal.site;

import dev.handover.GroupId;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.site.internal.Loss;
import dev.handover.replication.site.internal.SiteLink;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Answers the requests of operators' tools about the second site. Any thread. */
public final class SiteRequests {
    private static final long TIMEOUT_SECONDS = 20;

    private SiteRequests() {}

    /**
     * Executes a request.
     *
     * @param argument {@code status}, {@code switch}, {@code plan}, {@code follow}, or {@code take-over} and the last
     *     index of the plan
     */
    public static CompletableFuture<Map<String, Object>> done(
            GroupId group, @Nullable ReplicaSite site, @Nullable SiteStart start, String argument) {
        if (site == null || start == null) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "this node knows no other site; set otherSite (handover.other-site, --other-site) on both sites"));
        }
        Environment environment = site.environment();
        return environment
                .timers()
                .orTimeout(
                        ApplicationFutures.of(environment, request(group, site, start, argument)),
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    private static CompletableFuture<Map<String, Object>> request(
            GroupId group, ReplicaSite site, SiteStart start, String argument) {
        if (argument.matches("take-over [0-9]{1,18}")) {
            long shownIndex = Long.parseLong(argument.substring(argument.indexOf(' ') + 1));
            return site.request(link -> link.takeOver(shownIndex)).thenApply(SiteRequests::fields);
        }
        return switch (argument) {
            case "status" -> CompletableFuture.completedFuture(fields(site.status()));
            case "plan" -> site.request(SiteLink::plan).thenApply(SiteRequests::fields);
            case "switch" -> site.request(SiteLink::switchOver).thenApply(detail -> Map.of("detail", detail));
            case "follow" -> start.follow(group).thenApply(done -> Map.of("detail", "restart the nodes of this site"));
            default ->
                CompletableFuture.failedFuture(
                        new IllegalArgumentException("'" + argument + "' is nothing that a site can do here"));
        };
    }

    private static Map<String, Object> fields(SiteStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Duration age = status.age();
        fields.put("state", status.state().id());
        fields.put("ageMillis", age == null ? "" : age.toMillis());
        fields.put("otherLeader", status.otherLeader() == null ? "" : status.otherLeader());
        fields.put("current", status.isCurrent());
        fields.put("detail", status.detail());
        return fields;
    }

    private static Map<String, Object> fields(Loss loss) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("lastIndex", loss.lastIndex());
        fields.put("since", loss.since());
        fields.put("copies", loss.copies());
        return fields;
    }
}

package dev.handover.spring.internal.actuator;

import dev.handover.GroupId;
import dev.handover.internal.Timers;
import dev.handover.ops.OpsHealth;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.actuator.HealthReport.Status;
import dev.handover.spring.internal.lifecycle.NodeElections;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reports the health of each group to load balancers. DOWN is not a failure: it means "ask another instance". The other
 * replicas confirm each answer, which takes at most as long as the timeout of the {@code OpsHealth} model.
 */
public final class LoadBalancerHealth implements HealthComponents {
    private static final long LONGEST_SECONDS = 60; // a safeguard; the model's own timeout is shorter

    private final Supplier<? extends Collection<GroupId>> groups;
    private final Function<String, CompletableFuture<OpsHealth.Answer>> question;

    private LoadBalancerHealth(
            Supplier<? extends Collection<GroupId>> groups,
            Function<String, CompletableFuture<OpsHealth.Answer>> question) {
        this.groups = groups;
        this.question = question;
    }

    /** Returns the health that is UP where this instance leads. */
    public static LoadBalancerHealth leader(HaNode node, NodeElections elections, OpsModel model) {
        return new LoadBalancerHealth(
                () -> elections.served(node), group -> model.health().leader(group));
    }

    /** Returns the health that is UP where this instance is in sync. */
    public static LoadBalancerHealth inSync(HaNode node, OpsModel model) {
        return new LoadBalancerHealth(node::groups, group -> model.health().inSync(group, -1));
    }

    @Override
    public Map<String, Supplier<HealthReport>> components() {
        Map<String, Supplier<HealthReport>> components = new LinkedHashMap<>();
        groups.get().forEach(group -> components.put(group.value(), () -> ask(group.value())));
        return components;
    }

    private HealthReport ask(String group) {
        try {
            OpsHealth.Answer answer = Timers.SHARED
                    .orTimeout(question.apply(group), LONGEST_SECONDS, TimeUnit.SECONDS)
                    .join();
            return HealthReport.of(answer.ok() ? Status.UP : Status.DOWN).with("answer", answer.detail());
        } catch (CompletionException e) {
            return HealthReport.of(Status.DOWN).with("error", e.toString());
        }
    }
}

package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.TransferRefusedException;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.takeover.partition.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets operators drain an instance for maintenance, and resume it. */
final class OpsDrains {
    /**
     * Time-out of a drain. It is shorter than the 30 s that an operator's request may take, so that the response has
     * the reason of a failure.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Time-out if nothing can be transferred. It is long enough for the other nodes to learn that this one drains. */
    private static final Duration SHORT = Duration.ofSeconds(1);

    private OpsDrains() {}

    /** Returns whether the node leads no group, or another node could lead one of the groups that it leads. */
    private static boolean mayGive(HaNode node) {
        boolean leads = false;
        for (GroupId group : node.groups()) {
            GroupStatus status = node.status(group).orElse(null);
            if (status != null && status.role() == Role.LEADER) {
                leads = true;
                if (!ReplicaLimits.heirs(status).isEmpty()) {
                    return true;
                }
            }
        }
        return !leads;
    }

    static List<OpsHandler> of(HaNode node) {
        String name = node.id().value();
        return List.of(
                node.isDraining()
                        ? handler("resume", name, List.of(), "lets this node lead again", target -> node.resume()
                                .thenApply(done -> "may lead again"))
                        : handler(
                                "drain",
                                name,
                                List.of(),
                                "transfers all leaderships of this node, which accepts none until it is resumed or"
                                        + " restarted",
                                target -> orResume(node.drain(mayGive(node) ? TIMEOUT : SHORT), node::resume)
                                        .thenApply(done -> "no longer leads any group")));
    }

    /** Returns the actions for partitions. {@code node} has joined their groups. */
    static List<OpsHandler> of(Partitions partitions, HaNode node) {
        String name = partitions.name();
        List<String> self = List.of(node.id().value());
        return List.of(
                partitions.isDraining()
                        ? handler("resume", name, self, "lets the instance lead its share again", target -> partitions
                                .resume()
                                .thenApply(done -> "gets its share again; the table shows when"))
                        : handler(
                                "drain",
                                name,
                                self,
                                "transfers all partitions of the instance, which accepts none until it is resumed or"
                                        + " restarted",
                                target -> orResume(
                                                partitions.drain(mayGive(node) ? TIMEOUT : SHORT), partitions::resume)
                                        .thenApply(done -> "no longer leads any partition")));
    }

    /** Ends a drain that is refused, because the operator is told that nothing was done. */
    private static CompletableFuture<Void> orResume(CompletableFuture<Void> drain, Runnable resume) {
        return drain.exceptionallyCompose(failure -> {
            if (!(RegisterGroups.cause(failure) instanceof TransferRefusedException refused)) {
                return CompletableFuture.failedFuture(failure);
            }
            resume.run(); // applies at once, and its result would wait for the store
            return CompletableFuture.failedFuture(new TransferRefusedException(String.valueOf(refused.getMessage())
                    .replace("draining continues until it is resumed", "the drain was ended")));
        });
    }

    private static OpsHandler handler(
            String action,
            String subject,
            List<String> targets,
            String help,
            Function<@Nullable String, CompletionStage<String>> run) {
        return new OpsHandler(new OpsAction(action, subject, targets, help), run);
    }
}

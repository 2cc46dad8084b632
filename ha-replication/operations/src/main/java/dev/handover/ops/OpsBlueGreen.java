package dev.handover.ops;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.SwitchStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A blue-green service for operators, with the actions that are possible now: {@code switch} and {@code rehearse}
 * (a dry run) without an open switch; {@code abort}, and {@code approve} if the plan requires it, during a switch that
 * can still be rolled back; {@code back} while the way back is open; and {@code keep} for a stand-in.
 */
record OpsBlueGreen(BlueGreen service, Function<String, SwitchPlan> plans) implements OpsService {
    @Override
    public OpsItem item() {
        SwitchStatus status = service.status();
        boolean open = status.isSwitching();
        TreeMap<String, Double> figures = new TreeMap<>();
        figures.put("generation", (double) status.generation());
        SwitchStatus.WayBack way = status.wayBack();
        String wayBack = "The way back is "
                + (way.isOpen() ? "open, to " + way.colour() + " " + way.version() : "closed: " + way.obstacle());
        String state = status.live() == null ? "not known yet" : status.live() + " is live";
        OpsLevel level = OpsLevel.WARN;
        String problem = service.outage().orElse("");
        if (!problem.isEmpty()) {
            level = OpsLevel.BAD;
            state = "nothing is live";
        } else if (!status.standIn().isEmpty()) {
            problem = status.standIn();
            state = status.live() + " stands in";
        } else if (open || service.regression().isEmpty()) {
            level = status.step() == SwitchStep.ROLL_BACK ? OpsLevel.WARN : OpsLevel.OK;
            state += open ? ", " + status.step() + " to " + status.to() : "";
        } else {
            problem = service.regression().orElse("");
            state += ", and worse";
        }
        return new OpsItem("services", service.service(), level, state, figures, (problem + "\n" + wayBack).strip());
    }

    @Override
    public List<OpsHandler> handlers() {
        SwitchStatus status = service.status();
        List<OpsHandler> all = new ArrayList<>();
        if (status.mayAbort()) {
            all.add(handler(
                    "abort",
                    List.of(),
                    "ends the switch to " + status.to() + "; " + status.from() + " is live afterwards",
                    target -> service.abort("requested by an operator").thenApply(OpsBlueGreen::describeSwitch)));
            if (!status.approvals().isEmpty()) {
                List<String> steps =
                        status.approvals().stream().map(SwitchStep::name).toList();
                all.add(handler(
                        "approve", steps, "allows the switch to begin this step", target -> approve(steps, target)));
            }
        } else if (status.live() != null && !status.isSwitching()) {
            List<String> others = service.colours().stream()
                    .filter(colour -> !colour.equals(status.live()))
                    .toList();
            if (!others.isEmpty()) {
                all.add(handler(
                        "switch",
                        others,
                        "makes this colour live without interrupting clients; a new version is rolled back if it is worse",
                        target -> begin(others, target, plans)));
                all.add(handler(
                        "rehearse",
                        others,
                        "runs all steps of a switch up to the gate, without switching",
                        target -> begin(
                                others, target, colour -> plans.apply(colour).asDryRun())));
            }
        }
        all.addAll(orders(status));
        return all;
    }

    private List<OpsHandler> orders(SwitchStatus status) {
        List<OpsHandler> all = new ArrayList<>();
        SwitchStatus.WayBack way = status.wayBack();
        if (way.isOpen()) {
            all.add(handler(
                    "back",
                    List.of(),
                    "returns to " + way.colour() + " " + way.version()
                            + " at once, and rejects the version that is left",
                    target -> service.beginRollBack().thenApply(OpsBlueGreen::describeSwitch)));
        }
        if (!status.standIn().isEmpty() && !status.isSwitching()) {
            all.add(handler(
                    "keep",
                    List.of(),
                    "makes the version that stands in the wanted one",
                    target -> service.keepStandIn()
                            .thenApply(now -> now.wanted() + " " + now.wantedVersion() + " is wanted")));
        }
        return all;
    }

    private OpsHandler handler(
            String name, List<String> targets, String help, Function<@Nullable String, CompletionStage<String>> run) {
        return new OpsHandler(new OpsAction(name, service.service(), targets, help), run);
    }

    private CompletionStage<String> begin(
            List<String> offered, @Nullable String target, Function<String, SwitchPlan> plan) {
        String colour = theOnly(offered, target);
        return colour == null
                ? CompletableFuture.failedFuture(new IllegalArgumentException("choose one of " + offered))
                : service.begin(plan.apply(colour)).thenApply(OpsBlueGreen::describeSwitch);
    }

    private CompletionStage<String> approve(List<String> offered, @Nullable String target) {
        String step = theOnly(offered, target);
        return step == null
                ? CompletableFuture.failedFuture(new IllegalArgumentException("choose one of " + offered))
                : service.approve(SwitchStep.valueOf(step)).thenApply(status -> step + " is approved");
    }

    private static @Nullable String theOnly(List<String> offered, @Nullable String target) {
        return target == null && offered.size() == 1 ? offered.get(0) : target;
    }

    private static String describeSwitch(SwitchStatus status) {
        return "the switch to " + status.to() + " is in step " + status.step() + ", " + status.live()
                + " is live; the timeline shows its progress";
    }
}

package dev.handover.ops.internal.overview;

import dev.handover.NodeId;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.internal.colours.ReleaseView;
import dev.handover.replication.internal.colours.ReleaseView.Counts;
import dev.handover.replication.internal.colours.ReleaseView.Signal;
import dev.handover.replication.internal.colours.ReleaseView.Step;
import dev.handover.replication.internal.colours.ReleaseView.Switch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** The tables {@code releases}, {@code colours}, {@code steps} and {@code signals} of a blue-green service. */
public final class ReleaseRows {
    private static final List<SwitchStep> TRIAL = List.of(
            SwitchStep.PREPARE,
            SwitchStep.WARM,
            SwitchStep.GATE,
            SwitchStep.SWITCH,
            SwitchStep.BAKE,
            SwitchStep.COMMIT,
            SwitchStep.DRAIN);

    /** A signal is marked if its share of failures, refusals and fallbacks has grown by more. This decides nothing. */
    private static final double MARKED = 0.05;

    private final ReleaseView view;
    private final List<Row> rows = new ArrayList<>();

    private ReleaseRows(ReleaseView view) {
        this.view = view;
    }

    public static List<Row> of(ReleaseView view, Function<NodeId, String> hosts) {
        ReleaseRows tables = new ReleaseRows(view);
        Row release = tables.add("releases")
                .with("live", view.live())
                .with("wayBack", view.wayBack())
                .with("obstacle", view.obstacle())
                .with("first", view.isFirst())
                .with("gone", !view.condition().outage().isEmpty());
        for (ReleaseView.Running one : view.instances()) {
            tables.add("colours")
                    .with("colour", one.colour())
                    .with("version", one.version())
                    .with("standing", one.standing())
                    .with("node", one.node())
                    .with("host", hosts.apply(one.node()))
                    .with("problem", one.problem());
        }
        List<Step> history = view.history();
        int first = 0;
        for (int end = 1; end <= history.size(); end++) {
            if (end == history.size() && view.last() != null) {
                tables.lastSwitch(release, history.subList(first, end), view.last());
            } else if (history.get(end - 1).step().isLast()) {
                tables.changes(history.subList(first, end));
                first = end;
            }
        }
        return tables.rows;
    }

    private Row add(String table) {
        Row row = new Row(table).with("service", view.service());
        rows.add(row);
        return row;
    }

    private void lastSwitch(Row release, List<Step> steps, Switch last) {
        Step latest = steps.get(steps.size() - 1);
        boolean isOpen = !last.step().isLast();
        Step failure = steps.stream().filter(ReleaseRows::isFailure).findFirst().orElse(null);
        String reason = last.waitsFor().isEmpty() ? latest.reason() : last.waitsFor();
        release.with("from", last.from())
                .with("to", last.to())
                .with("step", last.step())
                .with("at", latest.at())
                .with("left", isOpen ? last.left() : null)
                .with("held", last.awaitsApproval())
                .with("failed", failure != null)
                .with("aborted", failure != null && failure.isAbort())
                .with("reason", failure == null ? reason : failure.reason());
        release.with("summary", withoutFigures(release.text("reason")));
        for (int i = 0; i < steps.size(); i++) {
            Step next = i + 1 < steps.size() ? steps.get(i + 1) : null;
            if (!steps.get(i).step().isLast()) {
                add("steps")
                        .with("step", steps.get(i).step())
                        .with(
                                "state",
                                next == null
                                        ? "now"
                                        : !next.equals(failure) ? "done" : next.isAbort() ? "aborted" : "failed");
            }
        }
        if (isOpen && last.trial()) {
            TRIAL.stream()
                    .filter(step -> step.compareTo(last.step()) > 0)
                    .forEach(step -> add("steps").with("step", step).with("state", "later"));
        }
        last.signals().stream()
                .sorted(Comparator.comparing((Signal signal) -> !isWorse(signal))
                        .thenComparingLong(signal -> -signal.fresh().all()))
                .forEach(this::signal);
        changes(steps);
    }

    private static String withoutFigures(String reason) {
        return reason.replaceAll("; (before|since|compared): [^;]*", "");
    }

    private static boolean isFailure(Step step) {
        return step.step() == SwitchStep.ROLL_BACK || step.step() == SwitchStep.ABORTED;
    }

    private void signal(Signal signal) {
        Row row = add("signals").with("name", signal.name()).with("worse", isWorse(signal));
        counts(row, "old", signal.old());
        counts(row, "new", signal.fresh());
    }

    private static void counts(Row row, String side, Counts counts) {
        row.with(side + "All", counts.all())
                .with(side + "Failed", counts.failed())
                .with(side + "Refused", counts.refused())
                .with(side + "Fallbacks", counts.fallbacks())
                .with(
                        side + "P99Micros",
                        counts.p99() == null ? null : counts.p99().toNanos() / 1000);
    }

    private static boolean isWorse(Signal signal) {
        return badShare(signal.fresh()) > badShare(signal.old()) + MARKED;
    }

    private static double badShare(Counts counts) {
        long fallbacks = Objects.requireNonNullElse(counts.fallbacks(), 0L);
        return (double) (counts.failed() + counts.refused() + fallbacks) / Math.max(1, counts.all());
    }

    private void changes(List<Step> steps) {
        boolean isTrial =
                steps.stream().anyMatch(step -> step.step() == SwitchStep.GATE || step.step() == SwitchStep.BAKE);
        for (Step step : steps) {
            String from = step.from();
            String to = step.to();
            String text =
                    switch (step.step()) {
                        case SWITCH -> to + " went live in place of " + from + (isTrial ? "" : ": " + step.reason());
                        case COMMIT -> isTrial ? to + " was committed" : "";
                        case ROLL_BACK -> to + " was rolled back to " + from + ": " + withoutFigures(step.reason());
                        case ABORTED -> to + " did not go live: " + step.reason();
                        default -> "";
                    };
            if (!text.isEmpty()) {
                rows.add(Changes.change(step.at(), isFailure(step) ? "bad" : "ok", "release", text)
                        .with("service", view.service()));
            }
        }
    }
}

package dev.handover.ops;

import dev.handover.continuity.ActionReport;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.ErrorBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows the error budgets of a node, and the last runs of the application's actions. */
final class OpsBudgets {
    private static final int MAX_RUNS = 10;

    private OpsBudgets() {}

    static List<OpsItem> items(Continuity continuity) {
        List<OpsItem> items = new ArrayList<>();
        continuity.budgets().forEach(budget -> items.add(item(budget)));
        List<String> lines = new ArrayList<>(continuity.blockedActions());
        boolean isBlocked = !lines.isEmpty();
        continuity.actionReports().stream()
                .limit(MAX_RUNS)
                .map(ActionReport::toString)
                .forEach(lines::add);
        if (!lines.isEmpty()) {
            items.add(new OpsItem(
                    "actions of the application",
                    "whole cluster",
                    isBlocked ? OpsLevel.BAD : OpsLevel.OK,
                    isBlocked ? "to be acknowledged" : "none is blocked",
                    new TreeMap<>(),
                    String.join("\n", lines)));
        }
        return items;
    }

    private static OpsItem item(ErrorBudget budget) {
        SortedMap<String, Double> figures = new TreeMap<>();
        figures.put("left %", 100 * budget.left());
        figures.put("burn rate", budget.burnRate());
        figures.values().removeIf(figure -> figure.isNaN());
        ErrorBudget.State state = budget.state();
        OpsLevel level =
                switch (state) {
                    case BURNING -> OpsLevel.BAD;
                    case DRAINING -> OpsLevel.WARN;
                    case OK, UNKNOWN -> OpsLevel.OK;
                };
        String words = state.name().toLowerCase(Locale.ROOT);
        return new OpsItem("error budgets", budget.name(), level, words, figures, budget.toString());
    }
}

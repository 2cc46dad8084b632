package dev.handover.metrics;

import java.util.ArrayList;
import java.util.List;

/** The dashboard for Grafana 9 or later: twelve panels for a person on call, and one for each meter in a closed row. */
final class Dashboard {
    private static final String SOURCE = "\"datasource\": {\"type\": \"prometheus\", \"uid\": \"$source\"}";
    private static final String NEUTRAL = "\"color\": {\"mode\": \"fixed\", \"fixedColor\": \"text\"}";
    private static final String ZERO_IS_GOOD =
            """
        "thresholds": {"mode": "absolute", "steps": [{"color": "green", "value": null}, \
        {"color": "red", "value": 1}]}""";
    private static final String OPEN_OR_CLOSED =
            """
        "mappings": [{"type": "value", "options": {"0": {"text": "closed", "color": "orange"}, \
        "1": {"text": "open", "color": "green"}}}]""";
    private static final String SECONDS = "\"unit\": \"s\"";

    /** @param query {@code @} stands for the filter of the service */
    private record Panel(String title, String help, String query, String legend, String defaults) {}

    private static final List<Panel> FIGURES = List.of(
            new Panel(
                    "What is live?",
                    "Instances of the live colour",
                    "count by (colour, version) (handover_switch_live{@} == 1)",
                    "{{colour}} {{version}}",
                    NEUTRAL),
            new Panel(
                    "Way back",
                    "Whether the previous version is ready",
                    "max by (service) (handover_switch_way_back{@})",
                    "{{service}}",
                    OPEN_OR_CLOSED),
            new Panel(
                    "Failing jobs",
                    "Jobs whose last run has failed",
                    "sum(max by (job, leadership, method) (handover_job_consecutive_failures{@}) > bool 0)",
                    "jobs",
                    ZERO_IS_GOOD),
            new Panel(
                    "Open breakers",
                    "Guards that refuse calls on at least one instance",
                    "sum(max by (job, name) (resilience4j_circuitbreaker_state{@, state=~\"open|forced_open\"}))",
                    "guards",
                    ZERO_IS_GOOD),
            new Panel(
                    "Without a leader",
                    "Groups of running instances that none of them leads",
                    "sum(max by (job, group) (handover_leads{@}) == bool 0)",
                    "groups",
                    ZERO_IS_GOOD),
            new Panel(
                    "Restorable for",
                    "How far back all groups can be restored. The database alone keeps only the newest state",
                    "min(max by (job, group) (handover_archive_reach_seconds{@} >= 0))",
                    "archive",
                    SECONDS + ", " + NEUTRAL));

    private static final List<Panel> GRAPHS = List.of(
            new Panel(
                    "Releases",
                    "Live instances of each version",
                    "sum by (colour, version) (handover_switch_live{@})",
                    "{{colour}} {{version}}",
                    ""),
            new Panel(
                    "Failed runs in a row",
                    "Jobs that succeed are left out",
                    "max by (method) (handover_job_consecutive_failures{@}) > 0",
                    "{{method}}",
                    ""),
            new Panel(
                    "Time since a job last succeeded",
                    "The ten longest",
                    "topk(10, time() - max by (method) (handover_job_last_success_seconds{@} > 0))",
                    "{{method}}",
                    SECONDS),
            new Panel(
                    "Failed calls of guards",
                    "Per second, over all instances. A breaker that is disabled counts none",
                    "sum by (name) (rate(resilience4j_circuitbreaker_calls_seconds_count{@, kind=\"failed\"}[5m]))",
                    "{{name}}",
                    ""),
            new Panel(
                    "Calls that breakers refuse",
                    "Per second, over all instances",
                    "sum by (name) (rate(resilience4j_circuitbreaker_not_permitted_calls_total{@}[5m]))",
                    "{{name}}",
                    ""),
            new Panel(
                    "Failovers",
                    "Groups that got a new leader after a failure, in five minutes",
                    "sum(increase(" + PrometheusFiles.name(HandoverMeter.TAKE_OVER) + "_count{@}[5m]))",
                    "failovers",
                    ""));

    private Dashboard() {}

    static String json() {
        List<String> panels = new ArrayList<>();
        List<String> folded = new ArrayList<>();
        for (int i = 0; i < FIGURES.size(); i++) {
            panels.add(json(FIGURES.get(i), 1000 + i, true, 4 * i, 0));
        }
        for (int i = 0; i < GRAPHS.size(); i++) {
            panels.add(json(GRAPHS.get(i), 1100 + i, false, i % 3 * 8, 4 + i / 3 * 7));
        }
        for (HandoverMeter meter : HandoverMeter.values()) {
            int i = folded.size();
            folded.add(json(of(meter), i + 1, false, i % 3 * 8, 19 + i / 3 * 7));
        }
        return """
            {
              "title": "Handover", "uid": "handover", "schemaVersion": 37, "refresh": "10s",
              "time": {"from": "now-3h", "to": "now"}, "tags": ["handover"],
              "templating": {"list": [
                {"name": "source", "type": "datasource", "query": "prometheus"},
                %s,
                %s
              ]},
              "panels": [
            %s,
                {"id": 1200, "type": "row", "title": "Replication, and all other meters", "collapsed": true,
                 "gridPos": {"h": 1, "w": 24, "x": 0, "y": 18}, "panels": [
            %s
                ]}
              ]
            }
            """
                .formatted(
                        variable("job", "service"),
                        variable("group", "group"),
                        String.join(",\n", panels),
                        String.join(",\n", folded));
    }

    private static String variable(String name, String label) {
        return """
            {"name": "%1$s", "label": "%2$s", "type": "query", %3$s, "includeAll": true, "multi": true, \
            "allValue": ".*", "refresh": 2, "query": {"query": "label_values(handover_leads, %1$s)"}}"""
                .formatted(name, label, SOURCE);
    }

    private static Panel of(HandoverMeter meter) {
        String name = PrometheusFiles.name(meter);
        String filter = meter.tags().contains("group") ? "{@, group=~\"$group\"}" : "{@}";
        String query =
                switch (PrometheusFiles.type(meter)) {
                    case TIMER -> name + "_max" + filter;
                    case COUNTER -> "increase(" + name + filter + "[5m])";
                    default -> meter.name().endsWith("_INDEX") ? "rate(" + name + filter + "[1m])" : name + filter;
                };
        return new Panel(meter.id(), meter.help(), query, "{{" + String.join("}} {{", meter.tags()) + "}}", "");
    }

    private static String json(Panel panel, int id, boolean isFigure, int x, int y) {
        return """
                {"id": %d, "type": "%s", "title": "%s", "description": "%s",
                 "gridPos": {%s, "x": %d, "y": %d}, %s,
                 "fieldConfig": {"defaults": {%s}}, "options": {%s},
                 "targets": [{"refId": "A", "expr": "%s", "legendFormat": "%s", "instant": %s}]}\
            """
                .formatted(
                        id,
                        isFigure ? "stat" : "timeseries",
                        panel.title(),
                        panel.help(),
                        isFigure ? "\"h\": 4, \"w\": 4" : "\"h\": 7, \"w\": 8",
                        x,
                        y,
                        SOURCE,
                        panel.defaults(),
                        isFigure ? "\"textMode\": \"value_and_name\"" : "",
                        panel.query().replace("@", "job=~\"$job\"").replace("\"", "\\\""),
                        panel.legend(),
                        isFigure);
    }
}

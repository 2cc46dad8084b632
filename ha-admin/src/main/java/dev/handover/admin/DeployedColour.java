package dev.handover.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * How far the deployment of a colour has come. The tool shows this while it waits.
 *
 * @param ready number of new processes that have caught up and accept traffic
 * @param obstacles for each other process of the colour, a semicolon and why it does not count
 * @param hasEarlierProcess whether a process from before the deployment still runs
 */
record DeployedColour(int ready, String obstacles, boolean hasEarlierProcess) {
    /** @param reports those of the colour's running instances */
    static DeployedColour of(List<Properties> reports, List<String> earlierProcesses) {
        List<String> obstacles = new ArrayList<>();
        boolean hasEarlierProcess = false;
        for (Properties report : reports) {
            String why =
                    "true".equals(report.getProperty("refuses")) ? "it is not ready" : report.getProperty("unfit", "");
            if (earlierProcesses.contains(report.getProperty("process", ""))) {
                hasEarlierProcess = true;
                why = "it ran before";
            }
            if (!why.isEmpty()) {
                obstacles.add("; " + report.getProperty("node") + ": " + why);
            }
        }
        return new DeployedColour(reports.size() - obstacles.size(), String.join("", obstacles), hasEarlierProcess);
    }
}

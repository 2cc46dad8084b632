package dev.handover.takeover.bluegreen;

import dev.handover.replication.internal.colours.ColourClaims;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the runs of {@link dev.handover.jobs.Jobs} to the monitor. A job that the application reports itself is left
 * to it: each run would count twice, and a failure that the task catches would also count as a success.
 */
final class ScheduledRunReports implements ColourClaims.RunReports {
    private final TrafficMonitor traffic;
    private final String version;
    /** By job, the number of reports that have not come from here. */
    private final Map<String, Long> foreign = new ConcurrentHashMap<>();

    ScheduledRunReports(TrafficMonitor traffic, String version) {
        this.traffic = traffic;
        this.version = version.equals("unknown") ? "" : version;
        traffic.onRun(job -> foreign.computeIfPresent(job, (same, reports) -> reports + 1));
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void declare(String job) {
        foreign.putIfAbsent(job, 0L);
        traffic.declareJob(job);
    }

    @Override
    public synchronized void record(String job, long nanos, boolean failed) {
        if (foreign.getOrDefault(job, 0L) <= 0) {
            foreign.merge(job, -1L, Long::sum);
            traffic.recordRun(job, nanos, failed);
        }
    }
}

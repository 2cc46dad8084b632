package dev.handover.simulation;

import java.util.List;

/** The rule for the patience of jobs (R32) and the rules for their runs, weakened. */
final class JobMutations {

    static final List<NodeMutation> ALL = List.of(
            NodeMutation.of(
                    "r32-successor-does-not-wait",
                    PatientJobWorkload.class,
                    "Quorum",
                    "&& state.pledges.haveEnded()",
                    ""),
            NodeMutation.of(
                    "r32-released-while-at-work", PatientJobWorkload.class, "ReplicaDriver", "&& !work.isAtWork()", ""),
            NodeMutation.of(
                    "r32-believed-too-long",
                    PatientJobWorkload.class,
                    "JobTenure",
                    "lengthNanos / 5 * 4",
                    "lengthNanos * 2"),
            NodeMutation.of(
                    "release-moves-a-running-job",
                    HarmlessEvents.class,
                    "Alignment",
                    "&& !instance.node().internals().runs().of(log.group()).isFinishing()",
                    ""),
            NodeMutation.of(
                    "release-moves-a-running-partition",
                    HarmlessEvents.class,
                    "Balancer",
                    "runs.delays(Move.PREFERENCE, settings.intervalNanos())",
                    "false"),
            ofRuns("call-does-not-wait", "JobLeadership", "&& mayWait()", "&& false"),
            ofRuns("tick-does-not-wait", "ScheduleTerm", "due.minusNanos(1), OVERTAKEN", "due, OVERTAKEN"),
            ofRuns(
                    "period-begins-again",
                    "ScheduleTerm",
                    "Collections.min(List.of(position, latest))",
                    "interval.origin(start)"),
            ofRuns(
                    "tick-is-repeated",
                    "ScheduleTerm",
                    "advance(position);",
                    "advance(schedule instanceof Interval ? position : now().minusSeconds(30));"),
            ofRuns("frequent-tick-is-repeated", "ScheduleTerm", "record.leader().aheadMillis() +", ""),
            ofRuns("lost-run-has-no-pause", "AtLeastOnce", "progress.attempt() <= 1", "true"),
            ofRuns(
                    "timed-out-run-is-finished",
                    "ScheduledRuns",
                    "hasThrown || outcome == RunResult.Outcome.TIMED_OUT",
                    "hasThrown"),
            ofRuns("web-instance-leads", "Candidacy", "if (schedulesJobs)", "if (true)"),
            ofRuns("tick-overlaps", "Job", "isBusy() ? null : enter()", "enter()"),
            ofRuns("call-overlaps", "Job", "while (isExclusive &&", "while (!isExclusive &&"));

    private JobMutations() {}

    private static NodeMutation ofRuns(String name, String file, String before, String after) {
        return NodeMutation.of("jobs-" + name, JobCalendar.class, "jobs/internal/" + file, before, after);
    }
}

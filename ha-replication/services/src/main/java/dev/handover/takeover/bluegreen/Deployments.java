package dev.handover.takeover.bluegreen;

import dev.handover.SwitchRefusedException;
import dev.handover.takeover.internal.SwitchRequest;
import java.util.ArrayList;
import java.util.List;

/** Begins the trial of what a pipeline has deployed. Builds do not matter here, and it is never the way back. */
final class Deployments {
    private Deployments() {}

    /**
     * Returns the record with the trial. It is unchanged if the colour is live as wanted, as in a first deployment.
     *
     * @param instances how many must be in sync. The tool has counted them, but the store still lists one that was
     *     just killed
     * @param earlier ids of the processes that ran before the deployment
     * @throws SwitchRefusedException if the trial cannot begin, or not yet
     */
    static SwitchRecord trial(
            String service,
            SwitchRecord record,
            SwitchPlan plan,
            long instances,
            List<String> earlier,
            Evidence evidence) {
        boolean isLive = record.live().equals(plan.to());
        List<String> waits = new ArrayList<>();
        for (InstanceReport report : evidence.reports().values()) {
            String why = earlier.contains(report.process().toString())
                    ? "it ran before, and must be replaced"
                    : evidence.refusesTraffic(report.node()) ? "it is not ready" : report.unfit();
            if (report.colour().equals(plan.to()) && !why.isEmpty()) {
                waits.add(report.node() + ": " + why);
            }
        }
        int inSync = evidence.inSyncEverywhere(plan.to()).size();
        if (inSync < instances) {
            waits.add(inSync + " of " + instances + " instances are in sync");
        } else if (waits.isEmpty()) {
            waits.addAll(Checks.ready(plan.to(), Long.MAX_VALUE, evidence));
        }
        if (!waits.isEmpty()) {
            throw new SwitchRefusedException("[" + service + "] " + SwitchRequest.DEPLOYING + Checks.words(waits));
        } else if (!isLive || record.open() != null) {
            return SwitchCore.open(service, record, plan, evidence.self().value(), evidence);
        }
        String standIn = Orders.standIn(service, record, evidence);
        if (!standIn.isEmpty()) {
            throw new SwitchRefusedException("[" + service + "] no trial is possible, because " + standIn);
        }
        return record;
    }
}

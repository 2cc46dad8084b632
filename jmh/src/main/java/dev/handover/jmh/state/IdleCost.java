package dev.handover.jmh.state;

import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.turns.Usage;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Measures what a deployment costs while it has no work. */
final class IdleCost {
    static final List<String> COLUMNS = List.of(
            "system",
            "CPU of all, % of a core",
            "disk writes of all, B/s",
            "resident MiB of an instance",
            "threads of an instance",
            "live heap of an instance, MiB");

    private final Deployment deployment;
    private final Usage before;
    private final long writtenBefore;

    /** Begins the measurement. */
    IdleCost(Deployment deployment) throws IOException {
        this.deployment = deployment;
        before = Usage.of(deployment.processes());
        writtenBefore = writtenBytes();
    }

    /** Ends the measurement, and returns a row of the table. */
    List<String> end() throws IOException {
        Usage used = Usage.of(deployment.processes()).since(before);
        long residentMiB = 0;
        long threads = 0;
        for (ProcessStats instance : deployment.instances()) {
            residentMiB += instance.residentMiB();
            threads += instance.threads();
        }
        return List.of(
                deployment.title(),
                String.format(Locale.ROOT, "%.1f", used.percentOfACore(used.workMillis())),
                String.format(Locale.ROOT, "%,.0f", (writtenBytes() - writtenBefore) * 1e9 / used.nanos()),
                Long.toString(residentMiB / deployment.instances().size()),
                Long.toString(threads / deployment.instances().size()));
    }

    private long writtenBytes() throws IOException {
        long sum = 0;
        for (ProcessStats process : deployment.processes()) {
            sum += process.writtenBytes();
        }
        return sum;
    }
}

package dev.handover.jmh;

import dev.handover.jmh.cluster.ClusterBenchmark;
import dev.handover.jmh.cluster.FaultBenchmark;
import dev.handover.jmh.elections.ElectionBenchmark;
import dev.handover.jmh.elections.FiguresBenchmark;
import dev.handover.jmh.groups.ManyGroups;
import dev.handover.jmh.groups.ReadKinds;
import dev.handover.jmh.shared.LargeMap;
import dev.handover.jmh.sites.SiteBenchmark;
import dev.handover.jmh.snapshots.SnapshotBenchmark;
import dev.handover.jmh.state.StateBenchmark;
import dev.handover.jmh.web.WebBenchmark;
import java.util.Arrays;

/**
 * Entry point of the jar. {@code state} compares shared state with other systems, {@code web} compares stores of HTTP
 * sessions, {@code cluster} compares replicated logs, {@code groups} measures many groups on three nodes, {@code reads}
 * measures every kind of read, {@code snapshots} measures the cost of snapshots, {@code sites} measures two sites,
 * {@code elections} compares elections, {@code figures} checks the manual's failover times, and
 * {@code shared} measures a large shared map. All other arguments are passed
 * to JMH.
 */
public final class Main {
    private Main() {}

    /** Runs a benchmark; see {@code cluster --help}, or {@code -h} for JMH. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length > 0 && ClusterBenchmark.COMMANDS.contains(arguments[0])) {
            ClusterBenchmark.main(arguments);
        } else if (arguments.length > 0 && arguments[0].equals(StateBenchmark.COMMAND)) {
            StateBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals(WebBenchmark.COMMAND)) {
            WebBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals(FaultBenchmark.COMMAND)) {
            FaultBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals(SiteBenchmark.COMMAND)) {
            SiteBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals(ElectionBenchmark.COMMAND)) {
            ElectionBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals(FiguresBenchmark.COMMAND)) {
            FiguresBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals("groups")) {
            ManyGroups.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals("reads")) {
            ReadKinds.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals("snapshots")) {
            SnapshotBenchmark.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else if (arguments.length > 0 && arguments[0].equals("shared")) {
            LargeMap.main(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else {
            org.openjdk.jmh.Main.main(Arrays.copyOf(arguments, arguments.length));
        }
    }
}

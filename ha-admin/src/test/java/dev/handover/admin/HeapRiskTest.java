package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.continuity.Risk;
import dev.handover.harness.Child;
import dev.handover.harness.FullCollection;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node in a process of its own leaks memory, under each of the usual collectors. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class HeapRiskTest {
    @TempDir
    Path directory;

    @Test
    void shouldFindALeakUntilItsMemoryIsReleased() throws Exception {
        leak("-XX:+UseG1GC", 1);
    }

    @Test
    void shouldFindItWithOtherCollectors() throws Exception {
        leak("-XX:+UseSerialGC", 1);
        leak("-XX:+UseParallelGC", 1);
        leak("-XX:+UseZGC", 8); // it counts whole pages with their garbage, so its reports vary by 12 MiB
    }

    /** @param scale multiplies the heap of 128 MiB, and the leak */
    private void leak(String collector, int scale) throws Exception {
        Path own = Files.createTempDirectory(directory, "node");
        Child child = Program.of(Program.JAVA, "-XX:TieredStopAtLevel=1", "-Xmx" + 128 * scale + "m", collector)
                .with("-cp", System.getProperty("java.class.path"), Leaking.class.getName(), own.toString())
                .with(String.valueOf(scale))
                .start();
        try (child) {
            child.awaitExit(Duration.ofSeconds(90));
        }
        // The part for old objects has at least two thirds of the heap.
        assertThat(child.output())
                .as(collector)
                .contains("steady: []", "released: []", "'jcmd " + child.pid() + " GC.class_histogram'")
                .containsPattern(
                        "leaking: \\[warning: heap grows, node a: .* full in about ([34][0-9] hours|[2-5] days)")
                .containsPattern(scale == 1 ? "-Xmx2[3-5][0-9]m" : "-Xmx" + 256 * scale + "m");
    }

    /** Runs for 33 hours of its clock without a leak, and as long with one of 1 MiB an hour, times the scale. */
    static final class Leaking {
        private static final List<byte[]> KEPT = new ArrayList<>();

        public static void main(String[] arguments) {
            try (AdminCluster nodes = RiskWatch.cluster(Path.of(arguments[0]))) {
                RiskWatch watch = new RiskWatch(nodes);
                nodes.run(
                        "a",
                        () -> nodes.byHand(HaNode.builder(NodeId.of("a"))
                                .voters("self")
                                .transport(NettyTransport.listen("127.0.0.1", 0))
                                .dataDirectory(Path.of(arguments[0]))));
                System.out.println("steady: " + day(watch, 0));
                System.out.println("leaking: " + day(watch, 3 * 64 * Integer.parseInt(arguments[1])));
                KEPT.clear();
                FullCollection.run();
                System.out.println("released: " + watch.risks("a", Risk.Kind.HEAP_GROWS));
            }
        }

        private static List<Risk> day(RiskWatch watch, int piecesInThreeHours) {
            List<Risk> risks = List.of();
            for (int step = 0; step < 33 * 6; step++) {
                if (step % 18 == 0) {
                    IntStream.range(0, piecesInThreeHours).forEach(i -> KEPT.add(new byte[16 << 10]));
                    FullCollection.run();
                }
                watch.nodes().pass(Duration.ofMinutes(10));
                risks = watch.risks("a", Risk.Kind.HEAP_GROWS);
            }
            return risks;
        }
    }
}

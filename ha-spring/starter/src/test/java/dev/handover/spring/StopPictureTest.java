package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.jobs.Jobs;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.testkit.InMemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Compares the picture of a stop in the manual with the defaults, the manifest, and a simulated stop. */
class StopPictureTest {
    private static final String PAGE = "operations/deploy.md";

    @Test
    void shouldShowTheTimesOfTheSlowestStop() throws IOException {
        long transfer = new Binder(new MapConfigurationPropertySource(Map.of()))
                .bindOrCreate("handover", HandoverProperties.class)
                .handOverTimeout()
                .toSeconds();
        long phase = new LifecycleProperties().getTimeoutPerShutdownPhase().toSeconds();
        long drains = transfer + inManifest("HANDOVER_STOPDELAY, value: (\\d+)s");
        long killed = inManifest("terminationGracePeriodSeconds: (\\d+)");
        List<Long> run = stopWithARunThatIgnoresItsInterrupt();

        assertThat(PageSource.block(PAGE, "text", "seconds after SIGTERM")
                        .lines()
                        .filter(line -> line.contains("#")))
                .containsExactly(
                        bar("idle groups move", 0, transfer),
                        bar("stop delay", transfer, drains),
                        bar("requests end", drains, drains + phase),
                        bar("Spring's schedulers end", drains + phase, drains + 2 * phase),
                        bar("the node closes", drains + 2 * phase, killed),
                        bar("a run finishes", 0, run.get(0)),
                        bar("it is interrupted", run.get(0), run.get(1)),
                        bar("its election moves", run.get(1), run.get(1) + transfer));
    }

    private static long inManifest(String pattern) throws IOException {
        Matcher found = Pattern.compile(pattern).matcher(ProjectFiles.page(PAGE));
        assertThat(found.find()).as(pattern).isTrue();
        return Long.parseLong(found.group(1));
    }

    /** Three characters are five seconds. */
    private static String bar(String step, long from, long to) {
        String drawn = " ".repeat((int) from * 3 / 5) + "#".repeat((int) (to - from) * 3 / 5);
        return "%-25s%-56s%d to %d".formatted(step, drawn, from, to);
    }

    /** Returns after how many seconds the run is interrupted, and the stop no longer waits for it. */
    private static List<Long> stopWithARunThatIgnoresItsInterrupt() {
        List<Long> nanos = new ArrayList<>();
        try (var cluster = InMemoryCluster.simulate(1, 1, () -> command -> new byte[0])) {
            String only = cluster.leader();
            var clock = cluster.node(only).internals().environment();
            List<String> runs = new ArrayList<>();
            Jobs.recurring(cluster.node(only), "report")
                    .fixedDelay(Duration.ofHours(1))
                    .execute(run -> {
                        runs.add(only);
                        try {
                            cluster.sleep(Duration.ofHours(1));
                        } catch (InterruptedException e) {
                            nanos.add(clock.nanoTime());
                            cluster.sleep(Duration.ofHours(1));
                        }
                    });
            cluster.await("a run", () -> !runs.isEmpty());
            long begunNanos = clock.nanoTime();
            cluster.stop(only);
            nanos.add(clock.nanoTime());
            return nanos.stream()
                    .map(time -> Duration.ofNanos(time - begunNanos).toSeconds())
                    .toList();
        }
    }
}

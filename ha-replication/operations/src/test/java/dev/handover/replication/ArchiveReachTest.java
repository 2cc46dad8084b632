package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The dashboard's tile "Restorable for" agrees with the operations page. */
@Timeout(60)
class ArchiveReachTest {
    private static final Duration AGE = Duration.ofSeconds(30);

    private final Pods pods = new Pods(true);

    @AfterEach
    void close() {
        pods.close();
    }

    @Test
    void shouldBeZeroIfTheDatabaseKeepsOnlyTheNewestState() throws Exception {
        assertThat(reachSeconds(builder -> {})).isZero();
    }

    @Test
    void shouldGrowWithAnArchiveBesideTheTable() throws Exception {
        Path volume = pods.simulator.newProcess("volume").mount(new SimulatedDisk());
        FileArchiveStore archive = FileArchiveStore.open(Files.createDirectories(volume.resolve("archive")));

        assertThat(reachSeconds(builder -> builder.archive(archive))).isGreaterThanOrEqualTo(AGE.toSeconds());
    }

    private double reachSeconds(Consumer<HaNode.Builder> settings) throws Exception {
        Pods.Observed observed = pods.observe(pods.start(settings));
        pods.simulator.sleep(AGE);
        return observed.meters()
                .get("handover.archive.reach")
                .tag("group", Pods.SHARED.value())
                .gauge()
                .value();
    }
}

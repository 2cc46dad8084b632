package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.ErrorBudget;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Targets;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.RestoreRequest;
import dev.handover.replication.internal.recover.TableRestore;
import dev.handover.shared.SharedState;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What disposable instances find after a time in which none has run. */
@Tag(Tier.SLOW)
@Timeout(300)
class AllInstancesGoneTest {
    private static final ColouredFleet.Build BLUE = new ColouredFleet.Build("blue", 1, ColouredFleet.Defect.NONE);
    private static final ColouredFleet.Build GREEN = new ColouredFleet.Build("green", 2, ColouredFleet.Defect.NONE);

    private ColouredFleet fleet;

    @BeforeEach
    void begin() {
        fleet = new ColouredFleet(Store.DISPOSABLE, 1);
    }

    @AfterEach
    void end() {
        fleet.close();
    }

    @Test
    void shouldCountAnOutageFromTheLastSignOfLife() {
        fleet.targets =
                Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(30)).withAvailability(99.9);
        startBlue();
        fleet.simulator.sleep(Duration.ofSeconds(20));
        long killedNanos = fleet.simulator.nowNanos();
        fleet.stop("blue", true);
        fleet.simulator.sleep(Duration.ofMinutes(5));
        Continuity next = startBlue().node.continuity();
        Duration outage = Duration.ofNanos(fleet.simulator.nowNanos() - killedNanos);
        fleet.simulator.sleep(Duration.ofMinutes(2));

        assertThat(next.knownProofs())
                .filteredOn(proof -> proof.failure() == Failure.KILLED)
                .singleElement()
                .satisfies(proof -> {
                    assertThat(proof.state()).isEqualTo(Proof.State.MISSED);
                    assertThat(proof.recovery()).isCloseTo(outage, Duration.ofSeconds(5));
                });
        assertThat(next.budgets().get(0).badEvents()).isEqualTo(6);

        fleet.stop("blue", false);
        ErrorBudget later = startBlue().node.continuity().budgets().get(0);
        fleet.simulator.sleep(Duration.ofMinutes(2));
        assertThat(later.badEvents()).as("after an orderly stop").isZero();
        assertThat(later.left()).isLessThan(1);
    }

    @Test
    void shouldServeWithAHigherGenerationAfterTheDatabaseWasRestored() {
        BlueGreen blue = startBlue().service;
        SimulatedDatabase.Backup backup = fleet.database.backup();
        fleet.start(GREEN, 1);
        fleet.simulator.sleep(Duration.ofSeconds(20));
        fleet.await("the switch", blue.switchTo(blue.plan("green"))::isDone);
        assertThat(blue.isLive()).isFalse();
        long highest = blue.status().generation();
        fleet.stop("blue", false);
        fleet.stop("green", false);
        fleet.database.restore(backup);

        BlueGreen restored = startBlue().service;
        fleet.simulator.sleep(Duration.ofSeconds(2));
        assertThat(restored.status().generation()).isGreaterThan(highest);
    }

    @Test
    void shouldDeleteAReplacedStateAfterThirtyDaysAndAnAbandonedRehearsalAfterOne() throws IOException {
        startWithData();
        fleet.stop("blue", false);
        DataSource source = fleet.database.dataSource(fleet.simulator.world());
        try (DatabaseStore store = new DatabaseStore(source, "shop");
                ArchiveStore table = new DatabaseArchiveStore(source, "shop")) {
            RestoreRequest request =
                    new RestoreRequest(RestoreHistory.groups(table).get(0), false, false, false, List.of());
            TableRestore.plan(store, table, WantedState.newest(ArchiveSettings.of(table)), request, remark -> {})
                    .carryOut("operator", SharedState::restoreCleanup, group -> progress -> {});
            ReplacedStates scratch = new ReplacedStates(table, "rehearsal");
            scratch.asScratch();
            scratch.putIfAbsent("copy", InputStream.nullInputStream());
        }

        assertThat(rowsAfter(Duration.ofDays(29)))
                .anyMatch(name -> name.startsWith("_replaced/"))
                .noneMatch(name -> name.contains("rehearsal"));
        assertThat(rowsAfter(Duration.ofDays(1))).isNotEmpty().noneMatch(name -> name.startsWith("_"));
    }

    private List<String> rowsAfter(Duration pause) {
        fleet.simulator.sleep(pause);
        startWithData();
        fleet.simulator.sleep(Duration.ofMinutes(2));
        fleet.stop("blue", false);
        return List.copyOf(fleet.database.rowNames(ArchiveTable.NAME, "shop"));
    }

    /** Elections alone are not archived. */
    private void startWithData() {
        SharedState.join(startBlue().node).map("prices").put("tea", "4.50");
    }

    private ColouredFleet.Pod startBlue() {
        fleet.start(BLUE, 1);
        ColouredFleet.Pod pod = fleet.of("blue").get(0);
        fleet.await(
                "service",
                () -> pod.service.isLive()
                        && pod.node.groups().stream()
                                .allMatch(group ->
                                        pod.node.status(group).orElseThrow().role() == Role.LEADER));
        return pod;
    }
}

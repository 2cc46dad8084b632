package dev.handover.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Registration;
import dev.handover.TestEnvironment;
import dev.handover.replication.HaNode;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Jobs of disposable instances, whose database goes back. */
class RestoredJobsTest {
    private final Simulator simulator = new Simulator(Long.getLong("seed", 1));
    private final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final Registration environment = TestEnvironment.use(simulator.world());
    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(200_000));
    private final List<Long> minutes = new ArrayList<>();
    private SimulatedDatabase.Backup backup;

    @AfterEach
    void endSimulation() {
        try {
            simulator.close();
        } finally {
            environment.close();
        }
    }

    @Test
    void shouldNotRepeatARunThatIsLostWithItsLeaderAndItsClaim() {
        List.of("a", "b", "c").forEach(this::start);
        simulator.sleep(Duration.ofSeconds(170));
        backup = database.backup();
        simulator.sleep(Duration.ofSeconds(30));
        database.restore(backup);
        database.start();
        simulator.sleep(Duration.ofSeconds(170));

        assertThat(minutes).containsExactly(3L, 6L);
    }

    private void start(String name) {
        SimulatedProcess process = simulator.newProcess(name);
        HaNode node = HaNode.builder()
                .database(database.dataSource(process), "shop")
                .transport(network.transport(process, name, 7101))
                .temporaryDirectory(process.mount(new SimulatedDisk()))
                .start();
        Jobs.recurring(node, "billing").cron("0 3,6 * * * *", ZoneOffset.UTC).execute(run -> {
            minutes.add(Duration.between(Simulator.BEGINNING, run.due()).toMinutes());
            if (minutes.size() == 1) {
                database.stop();
                simulator.world().timers().execute(process::kill);
            }
        });
    }
}

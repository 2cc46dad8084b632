package dev.handover.replication.database;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.TestEnvironment;
import dev.handover.coordination.Member;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;

/** A simulated database, and stores in processes of their own. */
abstract class DatabaseScenario {
    static final String CLUSTER = "shop";

    final Simulator simulator = new Simulator(Long.getLong("seed", 1));
    final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final Registration environment = TestEnvironment.use(simulator.world());
    private int processes;

    @AfterEach
    void endSimulation() {
        try {
            simulator.close();
        } finally {
            environment.close();
        }
    }

    DatabaseStore open() {
        return new DatabaseStore(database.dataSource(simulator.newProcess("p" + ++processes)), CLUSTER);
    }

    static SimulatedProcess process(DatabaseStore store) {
        return (SimulatedProcess) store.environment();
    }

    void pass(long seconds) {
        simulator.sleep(Duration.ofSeconds(seconds));
    }

    List<String> rows() {
        return database.rowNames(StoreTable.NAME, CLUSTER);
    }

    static Member member(String node, int port, String... groups) {
        Map<GroupId, UUID> logs = new TreeMap<>();
        for (String group : groups) {
            logs.put(GroupId.of(group), new UUID(1, port));
        }
        return new Member(NodeId.of(node), "host", port, 1, 1, logs, Map.of());
    }

    DatabaseStore announced(String node) throws Exception {
        DatabaseStore store = open();
        Await.get(store.membership().announce(member(node, 7101)));
        return store;
    }

    static void put(DatabaseStore store, String name, String text) throws Exception {
        Await.get(
                store.registers().change(name, present -> Decision.store(text.getBytes(StandardCharsets.UTF_8), true)));
    }

    static String text(Register register) {
        return register.content() == null ? "" : new String(register.content(), StandardCharsets.UTF_8);
    }

    static List<String> rollbacksOf(DatabaseStore store) {
        List<String> seen = new ArrayList<>();
        store.registers().watchRollbacks(seen::add);
        return seen;
    }
}

package dev.handover.disposable;

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.GroupId;
import dev.handover.continuity.Incident;
import dev.handover.harness.Child;
import dev.handover.netty.NettyTransport;
import dev.handover.ops.OpsModel;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An application that runs a {@link Workload}. It takes commands on stdin, so that they also arrive while its network
 * is cut. Its arguments are {@code URL LEASE_SECONDS DIRECTORY}.
 */
public final class Instance {
    static final String CLUSTER = "orders";
    /** The argument that switches write-through off. */
    static final String FROM_MEMORY = "from-memory";

    static final GroupId STATE = GroupId.of("state");
    static final GroupId JOB = GroupId.of("job");
    /** The system property for default time-outs in any tier. */
    static final String DEFAULTS = "instance.defaults";

    private static final int POOL_SIZE = 4;

    private final HikariDataSource pool = new HikariDataSource();
    private final List<Connection> taken = new ArrayList<>();
    private final HaNode node;
    private final SharedState state;
    private final Workload workload;

    private Instance(String[] arguments) {
        HaNode.Builder builder = disposable(arguments);
        // The other tiers must also pass on a busy machine.
        if (!Boolean.getBoolean("handover.test.long") && !Boolean.getBoolean(DEFAULTS)) {
            builder.failureTimeout(Duration.ofSeconds(4)).commandTimeout(Duration.ofSeconds(30));
        }
        node = builder.start();
        Workload.print("node", node.id(), node.address().getHostString());
        state = SharedState.join(node, STATE.value());
        workload = new Workload(node, state);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            workload.stop();
            node.close();
        }));
    }

    private HaNode.Builder disposable(String[] arguments) {
        pool.setJdbcUrl(arguments[0]);
        pool.setMaximumPoolSize(POOL_SIZE);
        pool.setMinimumIdle(1);
        HaNode.Builder builder = HaNode.builder()
                .database(pool, CLUSTER)
                .transport(NettyTransport.listen())
                .temporaryDirectory(Path.of(arguments[2]));
        if (List.of(arguments).contains(FROM_MEMORY)) {
            builder.writeThrough(false);
        }
        long lease = Long.parseLong(arguments[1]);
        return lease == 0 ? builder : builder.storeLease(Duration.ofSeconds(lease));
    }

    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        Instance instance = new Instance(arguments);
        instance.workload.start();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Workload.print("answer", instance.answer(line.split(" ", -1)));
        }
    }

    private Object answer(String[] command) throws Exception {
        return switch (command[0]) {
            case "leads" -> status(GroupId.of(command[1])).role().leads();
            case "role" -> status(STATE).role();
            case "unsettled" -> unsettled(STATE, command[1]) + unsettled(JOB, command[1]);
            case "live" -> OpsModel.of(node).health().live().get().ok();
            case "store" -> readsStore();
            case "keys" -> String.join(",", state.map(Workload.MAP).view().keySet());
            case "incidents" ->
                node.continuity().incidents().stream()
                        .map(Incident::troubles)
                        .map(String::valueOf)
                        .collect(Collectors.joining());
            case "pause" -> workload.pauseMillis(Long.parseLong(command[1]));
            case "borrowed" -> pool.getHikariPoolMXBean().getActiveConnections();
            case "exhaust" -> exhaustPool();
            default -> throw new IllegalArgumentException(command[0]);
        };
    }

    private GroupStatus status(GroupId group) {
        return node.status(group).orElseThrow();
    }

    /** Returns the status of the group, unless it has a leader and this many copies, and misses none. */
    private String unsettled(GroupId group, String copies) {
        GroupStatus status = status(group);
        boolean settled = status.fault() == null
                && node.isConnectedWithLeader(group)
                && status.configuration() != null
                && status.redundancy() != null
                && status.configuration().inSync().size() == Integer.parseInt(copies)
                && status.configuration().inSync().stream().allMatch(copy -> node.members().stream()
                        .anyMatch(member -> member.node().equals(copy.node())))
                && (!status.role().leads() || status.redundancy().missing().isEmpty());
        return settled ? "" : group + ": " + status + " ";
    }

    /** Returns whether a request to the database succeeds now, so that the node has a working connection. */
    private boolean readsStore() {
        return node.records()
                .read("none")
                .handle((found, failure) -> failure == null)
                .join();
    }

    /** Takes every connection that the node has left in the pool, and keeps it. */
    private int exhaustPool() throws SQLException {
        pool.getHikariConfigMXBean().setConnectionTimeout(1000);
        while (pool.getHikariPoolMXBean().getActiveConnections() < POOL_SIZE) {
            try {
                taken.add(pool.getConnection());
            } catch (SQLTransientConnectionException e) {
                System.err.println("the node's archive may have taken the last connection: " + e);
            }
        }
        return taken.size();
    }
}

package dev.handover.disposable;

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.HandoverException;
import dev.handover.harness.Child;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/**
 * An application with default settings, for {@link ApplicationsOnPostgres}. Its arguments are a database's URL and a
 * directory. It takes commands on stdin.
 */
public final class LoneApplication {
    // System properties that change the defaults.
    static final String FROM_MEMORY = "instance.from-memory";
    static final String QUICK_RESTART = "instance.quick-restart";
    static final String LEASE_SECONDS = "instance.lease";

    private final HikariDataSource pool = new HikariDataSource();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HaNode node;
    private final SharedState state;
    private final SharedMap<String, String> map;

    private LoneApplication(String url, Path directory) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(18);
        pool.setMinimumIdle(1);
        long begun = System.nanoTime();
        HaNode.Builder builder = HaNode.builder();
        if (Boolean.getBoolean(FROM_MEMORY)) {
            builder.writeThrough(false);
        }
        node = builder.database(pool, Instance.CLUSTER)
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .temporaryDirectory(directory)
                .quickRestart(Boolean.getBoolean(QUICK_RESTART))
                .storeLease(Duration.ofSeconds(Long.getLong(LEASE_SECONDS, 30)))
                .closeOnShutdown()
                .start();
        state = SharedState.join(node);
        map = state.map("numbers");
        map.put("started", "");
        Workload.print("serves", (System.nanoTime() - begun) / 1_000_000);
    }

    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        LoneApplication application = new LoneApplication(arguments[0], Path.of(arguments[1]));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Workload.print("answer", application.answer(line.split(" ", -1)));
        }
    }

    private Object answer(String[] command) throws Exception {
        return switch (command[0]) {
            case "count" -> {
                int writers = command.length > 1 ? Integer.parseInt(command[1]) : 4;
                Collections.<Runnable>nCopies(writers, this::count).forEach(threads::execute);
                yield "";
            }
            case "members" ->
                node.groups().stream()
                        .mapToInt(group -> node.status(group)
                                .orElseThrow()
                                .configuration()
                                .inSync()
                                .size())
                        .min()
                        .orElse(0);
            case "load" -> load(Integer.parseInt(command[1]));
            case "documents" -> documents().size();
            case "draw" -> draw(Long.parseLong(command[1]));
            case "drawn" -> state.counter("drawn").get();
            case "disconnect" -> {
                pool.close();
                yield "";
            }
            case "keys" -> String.join(",", map.view().keySet());
            default -> throw new IllegalArgumentException(command[0]);
        };
    }

    private void count() {
        while (true) {
            try {
                long number = state.counter("number").add(1);
                Workload.print("number", number);
                map.put(String.valueOf(number), "");
                Workload.print("put", number);
                Thread.sleep(2);
            } catch (HandoverException | InterruptedException e) {
                Workload.print("failed", e);
                return;
            }
        }
    }

    private SharedMap<String, String> documents() {
        return state.map("documents");
    }

    /** Writes documents of 100 kB of random text. Returns the largest size of the archive's content meanwhile. */
    private long load(int megabytes) throws SQLException {
        long largest = 0;
        for (int i = 0; i < 10 * megabytes; i++) {
            byte[] noise = new byte[75_000];
            ThreadLocalRandom.current().nextBytes(noise);
            documents().put("d" + i, Base64.getEncoder().encodeToString(noise));
            largest = i % 50 == 0 ? Math.max(largest, archivedBytes()) : largest;
        }
        return largest;
    }

    private long archivedBytes() throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement statement =
                        connection.prepareStatement("SELECT SUM(LENGTH(content)) FROM handover_archive");
                ResultSet sum = statement.executeQuery()) {
            return sum.next() ? sum.getLong(1) : 0;
        }
    }

    /** Draws numbers for this time, or until a call fails. Returns each as {@code ,NUMBER@MILLIS}. */
    private String draw(long millis) throws InterruptedException {
        StringBuilder drawn = new StringBuilder();
        long begun = System.nanoTime();
        try {
            do {
                Thread.sleep(20);
                long number = state.counter("drawn").add(1);
                drawn.append(',').append(number).append('@').append(System.nanoTime() / 1_000_000);
            } while (System.nanoTime() - begun < millis * 1_000_000);
        } catch (HandoverException e) {
            Workload.print("failed", e);
        }
        return drawn.toString();
    }
}

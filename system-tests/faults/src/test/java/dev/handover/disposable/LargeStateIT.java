package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Child;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's table of losses for disposable instances, row by row, with up to 200 MB of state in PostgreSQL. */
@Tag(Tier.LONG)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LargeStateIT extends ApplicationsOnPostgres {
    private static final int MEGABYTES = Integer.getInteger("losses.megabytes", Repetitions.of(20, 200));
    /** The store lease limits a loss, however slow the machine is. */
    private static final long LEASE_MILLIS = 30_000;

    /** Each event directly follows a bulk load of this size. */
    private static final String BURST = "load " + MEGABYTES / 10;

    private String[] options;
    private boolean writesThrough;
    private List<Child> running;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNoMoreThanTheManualSays(boolean through) throws SQLException {
        writesThrough = through;
        options = new String[] {"-Xmx1500m", "-D" + LoneApplication.FROM_MEMORY + "=" + !through};
        running = new ArrayList<>(startInSync(3, options));
        rewriteState();

        awaitMembers(running.get(2), 3);
        killAtOnce(running.subList(0, 2));
        running.subList(0, 2).clear();
        assertThat(ask(running.get(0), "documents")).isEqualTo(String.valueOf(10 * MEGABYTES));
        ask(running.get(0), BURST);
        String drawn = ask(running.get(0), "draw 2000");
        killAtOnce(running);
        checkNext("two of three are killed, and then the last", drawn, 0);

        drawn = loadWithPartner();
        running.forEach(Child::terminate);
        running.forEach(Child::awaitExit);
        checkNext("all shut down gracefully", drawn, 0);

        drawn = loadWithPartner();
        killAtOnce(running);
        // SlowDatabaseTest demands the manual's 2 s without write-through, in simulated time.
        checkNext("all are killed at once", drawn, LEASE_MILLIS);

        drawn = loadWithPartner() + killWhileTableIsLocked();
        checkNext("all are killed while the table is locked", drawn, LEASE_MILLIS);

        drawn = loadWithPartner();
        running.forEach(child -> ask(child, "disconnect"));
        checkNext("all lose the database", drawn + ask(running.get(0), "draw 40000"), LEASE_MILLIS);
    }

    private void rewriteState() {
        long largest = 0;
        for (int round = 0; round < 4; round++) {
            largest = Math.max(largest, Long.parseLong(ask(running.get(0), "load " + MEGABYTES)));
        }
        figure("write-through %s: the table has at most %d MB", writesThrough, largest / 1_000_000);
        assertThat(largest / 1_000_000).isLessThan(3 * MEGABYTES + 100);
    }

    private String loadWithPartner() {
        running.add(start(options));
        awaitMembers(running.get(0), 2);
        String drawn = ask(running.get(0), "draw 3000");
        ask(running.get(0), BURST);
        return drawn + ask(running.get(0), "draw 100");
    }

    private String killWhileTableIsLocked() throws SQLException {
        try (Connection connection = DriverManager.getConnection(postgres.url(database));
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("LOCK TABLE handover_archive");
            String drawn = ask(running.get(0), "draw 40000");
            killAtOnce(running);
            return drawn;
        }
    }

    /** @param drawn the acknowledged numbers, each with its time */
    private void checkNext(String event, String drawn, long mayLoseMillis) {
        Child next = start(options);
        running = new ArrayList<>(List.of(next));
        long kept = Long.parseLong(ask(next, "drawn"));
        LongSummaryStatistics lost = new LongSummaryStatistics();
        for (String one : drawn.substring(1).split(",", -1)) {
            String[] numberAndMillis = one.split("@", -1);
            if (Long.parseLong(numberAndMillis[0]) > kept) {
                lost.accept(Long.parseLong(numberAndMillis[1]));
            }
        }
        long lostMillis = lost.getCount() == 0 ? 0 : 1 + lost.getMax() - lost.getMin();
        figure(
                "write-through %s, %s: %d ms are lost; the next serves after %s ms",
                writesThrough, event, lostMillis, printed("serves").get(all.size() - 1));
        assertThat(lostMillis).as(event).isLessThanOrEqualTo(writesThrough ? 0 : mayLoseMillis);
        assertThat(ask(next, "documents")).isEqualTo(String.valueOf(10 * MEGABYTES));
    }
}

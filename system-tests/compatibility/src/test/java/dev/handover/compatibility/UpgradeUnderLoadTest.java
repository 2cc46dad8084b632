package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disposable instances of the last release are replaced while they write, and all are killed on the way. */
@Timeout(240)
@Tag(Tier.OLD_RELEASES)
class UpgradeUnderLoadTest {
    private record Running(DatabaseInstance instance, SeverableDatabase access) {}

    private interface Start {
        DatabaseInstance on(DataSource database, Path directory) throws Exception;
    }

    @TempDir
    Path directory;

    private final DataSource database = StoredDatabase.newDatabase();
    private final Deque<Running> running = new ArrayDeque<>();
    private final List<String> sessions = new ArrayList<>();

    @AfterEach
    void stop() {
        running.forEach(one -> one.instance.close());
        running.clear();
    }

    private void killAll() {
        running.forEach(one -> one.access.sever());
        running.stream() // each waits for the database
                .map(one -> CompletableFuture.runAsync(one.instance::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        running.clear();
    }

    private DatabaseInstance add(Start start) throws Exception {
        SeverableDatabase access = new SeverableDatabase(database);
        DatabaseInstance instance = start.on(access.source(), Files.createTempDirectory(directory, "host"));
        running.add(new Running(instance, access));
        return instance;
    }

    /** Starts an instance and stops the oldest, while the youngest so far writes. No call may fail. */
    private void replaceOne(Start start) throws Exception {
        DatabaseInstance writer = running.getLast().instance;
        AtomicBoolean isReplaced = new AtomicBoolean();
        CompletableFuture<?> load = CompletableFuture.runAsync(
                () -> {
                    do {
                        sessions.add(writer.write());
                    } while (!isReplaced.get());
                },
                task -> new Thread(task).start());
        try {
            add(start);
            running.removeFirst().instance.close();
            Await.until("two in sync", () -> running.stream().allMatch(one -> one.instance.inSync() == 2));
        } finally {
            isReplaced.set(true);
        }
        load.join();
    }

    private void killAllAndCheck(Start next) throws Exception {
        sessions.add(running.getLast().instance.write());
        killAll();
        DatabaseInstance successor = add(next);
        assertThat(successor.count()).isEqualTo(sessions.size());
        for (int number = 1; number <= sessions.size(); number++) {
            assertThat(successor.session(sessions.get(number - 1))).isEqualTo("value " + number);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"defaults", "no write-through", "an archive"})
    void shouldLoseNothingOnceAllAreUpgraded(String before) throws Exception {
        Path archive = before.startsWith("an archive") ? Files.createDirectory(directory.resolve("archive")) : null;
        Start today = (source, host) -> new DatabaseNode(source, host, true, archive);
        try (ReleasedLibraries released = new ReleasedLibraries()) {
            Start earlier = (source, host) ->
                    released.startDisposable(source, host, !before.equals("no write-through"), archive);
            add(earlier);
            add(earlier);
            replaceOne(today);
            replaceOne(today);
            Await.until("the table has the state", () -> hasRows("shared/%"));

            killAllAndCheck(DatabaseNode::new);
        }
    }

    @Test
    void shouldLetTheLastReleaseContinueFromTodaysLeader() throws Exception {
        try (ReleasedLibraries released = new ReleasedLibraries()) {
            Start earlier = (source, host) -> released.startDisposable(source, host, true, null);
            DatabaseInstance old = add(earlier);
            DatabaseInstance today = add(DatabaseNode::new);
            Await.until("two in sync", () -> old.inSync() == 2 && today.inSync() == 2);
            old.handOver();
            Await.until("today's node leads", today::leads);

            killAllAndCheck(earlier);
            stop();
        }
    }

    private boolean hasRows(String pattern) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT name FROM handover_archive WHERE name LIKE '" + pattern + "'")) {
            return rows.next();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }
}

package dev.handover.compatibility;

import dev.handover.Await;
import dev.handover.replication.database.DatabaseStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/**
 * The tables of disposable instances, as scripts of H2. {@code compatibility/record} runs it with the classes of a
 * release, and {@link StoredDatabaseTest} opens them with those of today.
 */
final class StoredDatabase {
    /** After the last instance has stopped in order. */
    static final String CLOSED = "closed.sql";
    /** While an instance runs, which is what a kill leaves. */
    static final String RUNNING = "running.sql";
    /** While two instances run, whose leader has the long store lease. From preview 13 on. */
    static final String PAIR = "pair.sql";
    /** While the instance after that kill waits, and has stored for how long. From preview 9 on. */
    static final String WAITING = "waiting.sql";
    /** The last token of a lock, the epoch of the job, and the id of each session, one on each line. */
    static final String PROMISED = "promised.txt";

    private static final int WRITES = 12;
    /** Longer than the upload interval of the archive. {@link StoredDatabaseTest} fails if a write is missing. */
    private static final long ARCHIVED_MILLIS = 5000;

    private StoredDatabase() {}

    static DataSource newDatabase() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        return database;
    }

    static void execute(DataSource database, String command, Path script) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(command + " ?")) {
            statement.setString(1, script.toString());
            statement.execute();
        }
    }

    /** Argument: the directory for the scripts. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        DataSource database = newDatabase();
        List<String> promised = new ArrayList<>();
        try (DatabaseInstance instance = new DatabaseNode(database, directory.resolveSibling("temporary"))) {
            promised.add(String.valueOf(instance.nextToken()));
            promised.add(String.valueOf(Await.value("the job", instance::jobEpoch, epoch -> epoch > 0)));
            for (int i = 0; i < WRITES; i++) {
                promised.add(instance.write());
                if (i == WRITES / 2) {
                    instance.snapshot();
                }
            }
            Thread.sleep(ARCHIVED_MILLIS);
            execute(database, "SCRIPT NOPASSWORDS TO", directory.resolve(RUNNING));
            try (DatabaseInstance second = new DatabaseNode(database, directory.resolveSibling("temporary"))) {
                Await.until("two in sync", () -> second.inSync() == 2);
                Thread.sleep(ARCHIVED_MILLIS);
                execute(database, "SCRIPT NOPASSWORDS TO", directory.resolve(PAIR));
            }
        }
        execute(database, "SCRIPT NOPASSWORDS TO", directory.resolve(CLOSED));
        Files.write(directory.resolve(PROMISED), promised);
        recordWait(directory);
    }

    private static void recordWait(Path directory) throws Exception {
        DataSource database = newDatabase();
        execute(database, "RUNSCRIPT FROM", directory.resolve(RUNNING));
        FutureTask<DatabaseInstance> next =
                new FutureTask<>(() -> new DatabaseNode(database, directory.resolveSibling("temporary")));
        new Thread(next, "next instance").start();
        try (DatabaseStore store = new DatabaseStore(database, "shop")) {
            Await.despiteExceptions(
                    "a wait is stored",
                    () -> Await.get(store.records().read("restart-waits")).isPresent());
            execute(database, "SCRIPT NOPASSWORDS TO", directory.resolve(WAITING));
        } finally {
            Await.get(next).close();
        }
    }
}

package dev.handover.admin;

import dev.handover.admin.internal.settings.Setting;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.database.internal.SqlErrors;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/** Opens the configuration store and the archive in the database that the settings name. */
final class Database {
    static final String OPTION = "--database";
    static final String DRIVER = "--driver";
    static final String USERNAME = "HA_ADMIN_DATABASE_USERNAME";
    static final String PASSWORD = "HA_ADMIN_DATABASE_PASSWORD";

    private static final String STORE_TABLE = "handover_store";
    private static final String ARCHIVE_TABLE = "handover_archive";
    private static final int MAX_CLUSTERS = 10_000;
    private static final int DELETE_SECONDS = 600;
    /** The SQL states for a missing table. */
    private static final String NO_TABLE = "42P01|42S0[234]";

    private static final Pattern PASSWORD_IN_URL = Pattern.compile("(?i)[?&;](password\\d?|pwd)=|//[^/@?;]*:[^/@?;]*@");
    private static final Map<String, String> DRIVERS = Map.of(
            "mysql",
            "com.mysql:mysql-connector-j",
            "mariadb",
            "org.mariadb.jdbc:mariadb-java-client",
            "h2",
            "com.h2database:h2");

    private final Host host;
    private final String url;
    private final DataSource source;
    private final String cluster;

    /**
     * Checks the options, and finds the driver.
     *
     * @throws IllegalArgumentException if an option is missing or wrong; the message never has the URL
     */
    Database(Arguments arguments) throws IOException {
        host = arguments.host();
        url = arguments.required(OPTION);
        source = source(arguments);
        cluster = cluster(arguments);
    }

    private static DataSource source(Arguments arguments) throws IOException {
        String url = arguments.required(OPTION);
        if (!url.matches("(?s)jdbc:\\w+:.*")) {
            throw new IllegalArgumentException(
                    OPTION + " is no JDBC URL; write it as jdbc:postgresql://HOST:5432/DATABASE");
        } else if (hasPassword(url)) {
            throw new IllegalArgumentException(OPTION + " contains a password, which other users can see in the list of"
                    + " processes. Remove it, and set the environment variables " + USERNAME + " and " + PASSWORD);
        }
        Properties credentials = new Properties();
        Map.of("user", Setting.DATABASE_USERNAME, "password", Setting.DATABASE_PASSWORD)
                .forEach((property, setting) -> {
                    String value = arguments.get(setting.option());
                    if (value != null) {
                        credentials.setProperty(property, value);
                    }
                });
        return new DriverSource(driver(url, arguments), url, credentials);
    }

    static boolean hasPassword(String url) {
        return PASSWORD_IN_URL.matcher(url).find();
    }

    /** Adds {@code --cluster} if it is missing, and the configuration store has only one cluster. */
    static void findCluster(Arguments arguments) throws IOException {
        findCluster(arguments, STORE_TABLE);
    }

    private static void findCluster(Arguments arguments, String table) throws IOException {
        if (arguments.has("--cluster") || arguments.has("--node-cluster")) {
            return;
        }
        List<String> names;
        try (Connection connection = connect(source(arguments))) {
            names = clusters(connection, table);
        } catch (SQLException e) {
            throw new IllegalArgumentException("--cluster is missing, and " + unreadable(table, e), e);
        }
        if (names.size() > 1) {
            throw new IllegalArgumentException("--cluster is missing: choose one of " + names);
        }
        names.forEach(name -> arguments.found("--cluster", name, "the table " + table));
    }

    /** Returns whether the database answers, and no node has used it. */
    static boolean isUnused(Arguments arguments) throws IOException {
        try (Connection connection = connect(source(arguments))) {
            try {
                return clusters(connection, STORE_TABLE).isEmpty();
            } catch (SQLException e) {
                if (hasTable(connection, STORE_TABLE)) {
                    throw e;
                }
                return true;
            }
        } catch (SQLException e) {
            throw new IOException(unreadable(STORE_TABLE, e), e);
        }
    }

    /** Returns whether the database has an archive of the cluster. */
    static boolean hasArchive(Arguments arguments) throws IOException {
        findCluster(arguments);
        Database database = new Database(arguments);
        try (Connection connection = connect(database.source)) {
            return hasTable(connection, ARCHIVE_TABLE)
                    && clusters(connection, ARCHIVE_TABLE).contains(database.cluster);
        } catch (SQLException e) {
            throw new IOException(unreadable(ARCHIVE_TABLE, e), e);
        }
    }

    private static List<String> clusters(Connection connection, String table) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Statement statement = statement(connection)) {
            statement.setMaxRows(MAX_CLUSTERS);
            try (ResultSet rows =
                    statement.executeQuery("SELECT DISTINCT cluster_name FROM " + table + " ORDER BY 1")) {
                while (rows.next()) { // the column is binary except in PostgreSQL
                    names.add(
                            rows.getObject(1) instanceof byte[] bytes
                                    ? new String(bytes, StandardCharsets.UTF_8)
                                    : rows.getString(1));
                }
            }
        }
        return names;
    }

    private static boolean hasTable(Connection connection, String table) throws SQLException {
        DatabaseMetaData data = connection.getMetaData();
        String name = data.storesUpperCaseIdentifiers() ? table.toUpperCase(Locale.ROOT) : table;
        try (ResultSet tables = data.getTables(connection.getCatalog(), connection.getSchema(), name, null)) {
            return tables.next();
        }
    }

    /** Returns the name of the cluster in the database. Beside ZooKeeper, {@code --cluster} names the znode. */
    static String cluster(Arguments arguments) {
        boolean besideZooKeeper = arguments.has("--zookeeper");
        String name = besideZooKeeper || !arguments.has("--cluster")
                ? arguments.get("--node-cluster")
                : arguments.get("--cluster");
        if (name == null) {
            throw new IllegalArgumentException((besideZooKeeper ? "--node-cluster" : "--cluster")
                    + " is missing: the name that the nodes give to HaNode.Builder.database. With Spring Boot it is"
                    + " handover.cluster, or else spring.application.name");
        }
        return name;
    }

    private static Driver driver(String url, Arguments arguments) throws IOException {
        String jar = arguments.get(DRIVER);
        ClassLoader loader = Database.class.getClassLoader();
        if (jar != null) {
            if (!Files.isRegularFile(Path.of(jar))) {
                throw new IllegalArgumentException(DRIVER + " " + jar + " is no file; name the jar of the JDBC driver");
            }
            // It stays open, because the driver loads classes until the process ends.
            loader = new URLClassLoader(new URL[] {Path.of(jar).toUri().toURL()}, loader);
        }
        try {
            for (Driver driver : ServiceLoader.load(Driver.class, loader)) {
                if (driver.acceptsURL(url)) {
                    return driver;
                }
            }
        } catch (SQLException e) {
            throw new IllegalArgumentException("the driver refuses " + OPTION + ": " + SqlErrors.text(e), e);
        }
        String kind = url.split(":", 3)[1];
        throw new IllegalArgumentException(
                kind.equals("postgresql")
                        ? OPTION + " is malformed; write it as jdbc:postgresql://HOST:5432/DATABASE"
                        : (jar == null ? "ha-admin contains only the driver of PostgreSQL" : jar + " has no driver")
                                + ". For jdbc:" + kind + ", add " + DRIVER + " with the jar that the application uses"
                                + (DRIVERS.containsKey(kind) ? " (" + DRIVERS.get(kind) + ")" : ""));
    }

    /**
     * Connects to the configuration store.
     *
     * @param mayBeNew whether its table may be created. A command that only reads must not leave one in a wrong
     *     database
     */
    DatabaseStore store(boolean mayBeNew) throws IOException {
        return host.database(url, cluster, () -> {
            check(mayBeNew ? "" : STORE_TABLE);
            return new DatabaseStore(source, cluster);
        });
    }

    /** Returns the names of the clusters in the configuration store. */
    List<String> clusters() throws IOException {
        try (Connection connection = connect(source)) {
            try {
                return clusters(connection, STORE_TABLE);
            } catch (SQLException e) {
                if (String.valueOf(e.getSQLState()).matches(NO_TABLE)) {
                    return List.of();
                }
                throw e;
            }
        } catch (SQLException e) {
            throw new IOException(unreadable(STORE_TABLE, e), e);
        }
    }

    /** Deletes the rows of the cluster's nodes. */
    void deleteMembers() throws IOException {
        delete(STORE_TABLE, " AND name LIKE 'm/%'");
    }

    /** Deletes the cluster's archive and records. What the removal of its groups has left stays. */
    void deleteState() throws IOException {
        delete(ARCHIVE_TABLE, "");
        delete(STORE_TABLE, " AND name NOT LIKE 'g/%' AND name NOT LIKE 'r/forgotten:%'");
    }

    private void delete(String table, String condition) throws IOException {
        try (Connection connection = connect(source);
                PreparedStatement statement =
                        connection.prepareStatement("DELETE FROM " + table + " WHERE cluster_name = ?" + condition)) {
            statement.setQueryTimeout(DELETE_SECONDS);
            if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
                statement.setString(1, cluster);
            } else {
                statement.setBytes(1, cluster.getBytes(StandardCharsets.UTF_8));
            }
            statement.executeUpdate();
        } catch (SQLException e) {
            if (table.equals(ARCHIVE_TABLE) && String.valueOf(e.getSQLState()).matches(NO_TABLE)) {
                return; // nodes with data directories do not create it
            }
            throw new IOException(
                    "the rows of the table " + table + " cannot be deleted: " + SqlErrors.text(e)
                            + ". Repeat the command",
                    e);
        }
    }

    /** Opens the archive in the database. It needs no configuration store. */
    static ArchiveStore archive(Arguments arguments) throws IOException {
        findCluster(arguments, ARCHIVE_TABLE);
        Database database = new Database(arguments);
        database.check(ARCHIVE_TABLE);
        return new DatabaseArchiveStore(new JdbcSource(database.source), database.cluster, true);
    }

    /** Opens the archive in the database for a restore. Its table is created if it is missing. */
    ArchiveStore archiveToWrite() {
        return new DatabaseArchiveStore(source, cluster);
    }

    /** Checks the connection, and that the table can be read unless its name is empty. */
    private void check(String table) throws IOException {
        try (Connection connection = connect(source);
                Statement statement = statement(connection)) {
            if (!table.isEmpty()) {
                statement.execute("SELECT 1 FROM " + table + " WHERE 1 = 0");
            }
        } catch (SQLException e) {
            throw new IOException(unreadable(table, e), e);
        }
    }

    private static Connection connect(DataSource source) throws IOException {
        try {
            return source.getConnection();
        } catch (SQLException e) {
            throw new IOException(
                    "no connection to the database: " + SqlErrors.text(e) + ". Check " + OPTION
                            + ", and the environment variables " + USERNAME + " and " + PASSWORD
                            + ". If the database is lost, create an empty one for 'recover'",
                    e);
        }
    }

    private static Statement statement(Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        statement.setQueryTimeout((int) Store.TIMEOUT.toSeconds());
        return statement;
    }

    private static String unreadable(String table, SQLException failure) {
        return "the table " + table + " cannot be read: " + SqlErrors.text(failure) + ". Use the database, schema and"
                + " user of the application in " + OPTION + " and " + USERNAME
                + ". The first instance creates the table";
    }
}

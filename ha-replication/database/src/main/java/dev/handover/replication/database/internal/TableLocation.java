package dev.handover.replication.database.internal;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides once where a node's tables are. Statements then name the schema, because a pooled connection can have that of
 * its last user, such as a tenant's. Any thread.
 *
 * <p>The first connection can be a used one, too. Its schema is <i>configured</i> if the URL, the user or the pool's
 * settings name it. Any other was set either by a wrapper for all connections, or by an earlier user:
 *
 * <ol>
 *   <li>It is taken if it has the cluster, and the initial schema does not.
 *   <li>Otherwise, new connections are compared, if the pool can provide them. If they differ, users set the schema,
 *       and the initial one is taken. Without a comparison, a cluster that is in both is refused.
 *   <li>A cluster begins in a schema that is not configured only if it is in no other one. It then stores the row
 *       {@value #CLAIM}, which keeps it from beginning anywhere else.
 * </ol>
 */
final class TableLocation {
    static final String CLAIM = "schema-claim";

    private static final String IS_STATE = "name <> '" + CLAIM + "'";
    private static final int NEW_CONNECTIONS = 4;
    private static final String REMEDY = "Name the schema in the JDBC URL or in the pool's settings, or give Handover a"
            + " DataSource of its own (with Spring Boot: @HandoverDataSource)";

    private record Choice(Schemas schemas, boolean needsClaim) {}

    private final ApplicationPool pool;
    private final AtomicReference<@Nullable Choice> chosen = new AtomicReference<>();
    /** The first two schemas that were seen and are not configured. */
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    private final AtomicInteger comparisons = new AtomicInteger();
    /** The last role of PostgreSQL that had the rights to the tables; empty if there was none. */
    private volatile String role = "";

    TableLocation(ApplicationPool pool) {
        this.pool = pool;
    }

    /** Returns the choice, after {@link #enter} has succeeded. */
    Schemas schemas() {
        return Objects.requireNonNull(chosen.get()).schemas;
    }

    /** Prepares a connection for the node's tables. Returns false if it has to be exchanged for a new one. */
    boolean enter(JdbcConnection connection, String cluster) throws SQLException, DatabaseException {
        if (chosen.get() == null) {
            connection.checkEarlierTables(cluster);
            Choice choice = choose(connection, cluster);
            if (choice == null) {
                return false;
            }
            chosen.compareAndSet(null, choice);
        }
        String database = Schemas.databaseOf(connection);
        if (!database.equals(schemas().database())) {
            throw refusal("the DataSource has provided a connection to the database '" + database
                    + "', and the node's tables are in '" + schemas().database()
                    + "'. Give Handover a DataSource for one database. After a move, restart all instances");
        }
        String entitled = connection.useRoleFor(schemas().store(), role);
        if (!entitled.isEmpty()) {
            role = entitled;
        }
        return true;
    }

    private @Nullable Choice choose(JdbcConnection connection, String cluster) throws SQLException, DatabaseException {
        Schemas present = Schemas.present(connection);
        Schemas initial = Schemas.initial(connection);
        if (present.store().equals(initial.store())
                && !present.equals(initial)
                && !isInPoolSettings(present.archive())) {
            List<String> archives = Schemas.withArchive(connection); // a search path such as "tenant, public"
            if (!archives.contains(present.archive())) {
                present = initial;
            } else if (archives.contains(initial.archive())) {
                throw refusal("the connection finds " + present.archiveTable() + " before " + initial.archiveTable()
                        + ". Its search path may have been left on a pooled connection. " + REMEDY);
            }
        }
        if ((present.equals(initial) && !Schemas.wasSet(connection)) || isInPoolSettings(present.store())) {
            return checked(connection, cluster, present, true);
        }
        List<String> tables = Schemas.withStore(connection);
        if (hasCluster(connection, cluster, present, tables)
                && (present.equals(initial) || !hasCluster(connection, cluster, initial, tables))) {
            return new Choice(present, false);
        }
        if (seen.size() < 2) {
            seen.add(present.store());
        }
        if (comparisons.get() < NEW_CONNECTIONS && pool.replaceConnections()) {
            comparisons.incrementAndGet();
            return null;
        }
        if (comparisons.get() == 0
                && seen.size() == 1
                && !present.store().equals(initial.store())
                && hasCluster(connection, cluster, present, tables)) {
            throw refusal("the cluster '" + cluster + "' is both in '" + present.store() + "' and in '"
                    + initial.store() + "'. The former may have been left on a pooled connection. " + REMEDY);
        }
        return checked(connection, cluster, seen.size() > 1 ? initial : present, false);
    }

    private boolean isInPoolSettings(String schema) {
        return !schema.isEmpty()
                && Pattern.compile("(?iU)(?<![\\w-])" + Pattern.quote(schema) + "(?![\\w-])")
                        .matcher(pool.settings())
                        .find();
    }

    private static Choice checked(JdbcConnection connection, String cluster, Schemas schemas, boolean isConfigured)
            throws SQLException, DatabaseException {
        if (schemas.store().isEmpty()) {
            throw refusal("the connection has no schema for the table " + StoreTable.NAME
                    + ". Check that the schema exists, and that the user has the rights to it. " + REMEDY);
        }
        if (hasCluster(connection, cluster, schemas, Schemas.withStore(connection))) {
            return new Choice(schemas, false);
        }
        refuseSecondCluster(connection, cluster, schemas, isConfigured ? "NOT (" + IS_STATE + ")" : "1 = 1");
        return new Choice(schemas, !isConfigured);
    }

    /** Returns whether the row {@value #CLAIM} must be stored before any other. */
    boolean needsClaim() {
        return Objects.requireNonNull(chosen.get()).needsClaim;
    }

    /** Checks again after the claim was stored, because another node may have begun at the same time. */
    void claimed(JdbcConnection connection, String cluster) throws SQLException, DatabaseException {
        try {
            refuseSecondCluster(connection, cluster, schemas(), "1 = 1");
        } finally {
            connection.useRoleFor(schemas().store(), role);
        }
        chosen.set(new Choice(schemas(), false));
        JdbcConnection.LOG.warn(
                "the cluster '{}' begins in {}, and no setting names the schema of the connections. {}",
                cluster,
                schemas().storeTable(),
                REMEDY);
    }

    private static void refuseSecondCluster(JdbcConnection connection, String cluster, Schemas own, String condition)
            throws SQLException, DatabaseException {
        for (String other : Schemas.withStore(connection)) {
            if (!other.equals(own.store()) && hasRow(connection, cluster, other, condition)) {
                throw refusal("the connection has the schema '" + own.store() + "', but the cluster '" + cluster
                        + "' is in '" + other + "'. One of them may have been left on a pooled connection. " + REMEDY
                        + ". If that is another installation, give this one another cluster name. If the cluster's only"
                        + " row there is '" + CLAIM + "', it never began; delete that row");
            }
        }
    }

    private static boolean hasCluster(JdbcConnection connection, String cluster, Schemas schemas, List<String> tables)
            throws SQLException {
        return tables.contains(schemas.store()) && hasRow(connection, cluster, schemas.store(), IS_STATE);
    }

    private static boolean hasRow(JdbcConnection connection, String cluster, String schema, String condition)
            throws SQLException {
        Dialect dialect = connection.dialect();
        if (dialect == Dialect.POSTGRESQL && connection.useRoleFor(schema, "").isEmpty()) {
            return false;
        }
        try (PreparedStatement statement = connection.query("SELECT 1 FROM " + dialect.qualify(schema, StoreTable.NAME)
                + " WHERE cluster_name = ? AND " + condition + " LIMIT 1")) {
            dialect.setName(statement, 1, cluster);
            try (ResultSet row = connection.rows(statement)) {
                return row.next();
            }
        } catch (SQLException e) {
            if (!SqlErrors.isRefusal(e)) {
                throw e;
            }
            JdbcConnection.LOG.debug("the table in '{}' is not this user's: {}", schema, SqlErrors.text(e));
            return false;
        }
    }

    private static DatabaseException refusal(String message) {
        return new DatabaseException(DatabaseException.Kind.REFUSED, message);
    }
}

package dev.handover.replication.database.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Prevents a second cluster during an upgrade. With PostgreSQL and without auto-commit, an earlier release undid the
 * schema that the pool had set, and used the schema {@code public}. Its rows cannot be adopted, because they may just
 * as well be those of another installation.
 *
 * <p>Preview 4 did that. No stored sample has such tables; see {@code PostgresStoreIT}.
 */
final class EarlierTables {
    private static final String EARLIER = "public." + StoreTable.NAME;

    private EarlierTables() {}

    /** Returns the statement that marks a table as being in the schema for which it was meant. */
    static String mark(String table) {
        return "COMMENT ON TABLE " + table + " IS 'Handover''s configuration store'";
    }

    /** Refuses a connection whose cluster has rows in {@code public}, and none in the schema that the pool has set. */
    static void check(Connection connection, String cluster) throws SQLException, DatabaseException {
        String schema;
        boolean hasTable;
        try (PreparedStatement statement = connection.prepareStatement(
                        "SELECT quote_ident(current_schema), to_regclass('" + StoreTable.NAME + "') IS NOT NULL"
                                + " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, pg_settings s"
                                + " WHERE relname = '" + StoreTable.NAME
                                + "' AND nspname = 'public' AND current_schema <> 'public'"
                                + " AND s.name = 'search_path' AND s.source = 'session'"
                                + " AND obj_description(c.oid, 'pg_class') IS NULL"
                                + " AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')");
                ResultSet row = statement.executeQuery()) {
            if (!row.next()) {
                return;
            }
            schema = row.getString(1);
            hasTable = row.getBoolean(2);
        }
        if (hasRows(connection, EARLIER, cluster) && !(hasTable && hasRows(connection, StoreTable.NAME, cluster))) {
            throw new DatabaseException(
                    DatabaseException.Kind.REFUSED,
                    "the pool sets the schema " + schema + ", but the cluster '" + cluster + "' is in " + EARLIER
                            + ", where an earlier release has put it. If that is another installation, give this one"
                            + " another cluster name. Otherwise, drop Handover's empty tables in " + schema
                            + " if there are any, and run as the application's user: " + view(schema, StoreTable.NAME)
                            + "; "
                            + view(schema, "handover_archive"));
        }
    }

    private static String view(String schema, String table) {
        return "CREATE VIEW " + schema + "." + table + " AS TABLE public." + table;
    }

    private static boolean hasRows(Connection connection, String table, String cluster) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT 1 FROM " + table + " WHERE cluster_name = ? LIMIT 1")) {
            statement.setString(1, cluster);
            try (ResultSet row = statement.executeQuery()) {
                return row.next();
            }
        }
    }
}

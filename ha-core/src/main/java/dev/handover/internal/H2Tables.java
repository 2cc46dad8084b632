package dev.handover.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.UnaryOperator;

/**
 * Creates tables in H2, which shows a new table to other connections before it has its primary key. In that moment,
 * several instances can insert the same key, and each believes that it was the first. H2 then drops the table. So a
 * table is created under another name, and renamed when it is complete.
 */
public final class H2Tables {
    private H2Tables() {}

    /**
     * Creates a table unless it exists. Other connections may do the same at any time.
     *
     * @param table the name, of which only the schema may be quoted
     * @param definition returns the {@code CREATE TABLE} for a name
     */
    public static void create(Connection connection, String table, UnaryOperator<String> definition)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            String draft = table + "_draft_" + sessionId(statement);
            statement.execute("DROP TABLE IF EXISTS " + draft); // left by a crash
            statement.execute(definition.apply(draft));
            try {
                statement.execute("ALTER TABLE " + draft + " RENAME TO " + table);
            } catch (SQLException refused) {
                try {
                    statement.execute("DROP TABLE " + draft);
                    statement.execute("SELECT 1 FROM " + table + " WHERE 1 = 0"); // another connection was first
                } catch (SQLException missing) {
                    refused.addSuppressed(missing);
                    throw refused;
                }
            }
        }
    }

    private static int sessionId(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT SESSION_ID()")) {
            row.next();
            return row.getInt(1);
        }
    }
}

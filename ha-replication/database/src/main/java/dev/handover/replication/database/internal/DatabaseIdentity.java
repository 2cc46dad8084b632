package dev.handover.replication.database.internal;

import java.sql.SQLException;

/**
 * What distinguishes a database from one into which its dump was loaded. A standby and a clone of the files have the
 * identity of the original.
 *
 * @param name of the database and the schema; empty if unknown
 * @param server PostgreSQL's system identifier; empty if unknown. The identifiers of other servers change in a failover
 */
public record DatabaseIdentity(String name, String server) {
    /** The identity of a database that reveals none. */
    public static final DatabaseIdentity UNKNOWN = new DatabaseIdentity("", "");

    /** Asks the server that has these schemas. */
    static DatabaseIdentity of(JdbcConnection connection, Schemas schemas) throws SQLException {
        boolean hasIdentifier = connection.dialect() == Dialect.POSTGRESQL
                && !connection // managed services may withhold the function
                        .text("SELECT 1 WHERE has_function_privilege(to_regproc('pg_control_system'), 'EXECUTE')")
                        .isEmpty();
        return new DatabaseIdentity(
                schemas.name(),
                hasIdentifier ? connection.text("SELECT system_identifier FROM pg_control_system()") : "");
    }

    /** Returns whether a part differs that both identities have. */
    public boolean differsFrom(DatabaseIdentity other) {
        return differ(name, other.name) || differ(server, other.server);
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    @Override
    public String toString() {
        return "'" + name + "'" + (server.isEmpty() ? "" : " on the server " + server);
    }
}

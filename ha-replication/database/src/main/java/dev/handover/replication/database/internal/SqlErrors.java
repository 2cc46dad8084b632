package dev.handover.replication.database.internal;

import dev.handover.logging.internal.Passwords;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Turns the errors of drivers and pools into {@link DatabaseException}s. */
public final class SqlErrors {
    private static final int MAX_CAUSES = 10;

    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");
    /** A duplicate key, a serialization failure, a deadlock, and H2's concurrent update. */
    private static final Set<String> CONFLICT = Set.of("23505", "40001", "40P01", "90131");

    private static final Set<String> READ_ONLY = Set.of("25006", "90097");
    /** Classes of states: credentials, no such database, no such schema, rights or columns. */
    private static final Set<String> REFUSED_CONNECTIONS = Set.of("28", "3D", "3F", "42");
    /** Further states, or their classes, that recur: features, data, constraints, triggers, limits and a full disk. */
    private static final List<String> REFUSED_STATEMENTS =
            List.of("09", "0A", "21", "22", "23", "27", "2F", "38", "39", "44", "45", "53100", "54", "55000", "P0");

    private static final Set<String> NO_RIGHTS = Set.of("42501", "90096");
    /** The name of a prepared statement exists already, or does not exist. */
    private static final Set<String> OTHER_SESSION = Set.of("42P05", "26000");

    // Codes of MySQL and MariaDB, which have only the state HY000 for most errors.
    private static final Set<Integer> MYSQL_CONFLICT = Set.of(1020, 1062);
    private static final Set<Integer> MYSQL_READ_ONLY = Set.of(1290, 1836);
    private static final Set<Integer> MYSQL_NO_RIGHTS = Set.of(1044, 1142, 1143, 1227);
    private static final int MYSQL_PACKET_TOO_LARGE = 1153;
    /** Shortages, time-outs, killed statements and failed commits. */
    private static final Set<Integer> MYSQL_PASSING = Set.of(
            1030, 1037, 1038, 1040, 1041, 1105, 1135, 1180, 1181, 1203, 1205, 1226, 1317, 1412, 1598, 1615, 1927, 1969,
            3024, 3100, 3101, 3169, 4031);

    private SqlErrors() {}

    /** Returns the failure of an attempt to get a connection. */
    static DatabaseException ofConnecting(Exception error) {
        if (has(error, SqlErrors::isOfOtherSession)) {
            return otherSession(error);
        }
        return has(error, SqlErrors::refusesConnection)
                ? new DatabaseException(
                        DatabaseException.Kind.REFUSED,
                        "the database refuses the connection: " + text(error)
                                + "; check the URL, user and password of the DataSource")
                : new DatabaseException(
                        DatabaseException.Kind.UNAVAILABLE, "no connection to the database: " + text(error));
    }

    /**
     * Returns the failure of a statement.
     *
     * @param createTable the statement that creates the table, for the remedy
     */
    public static DatabaseException of(Exception error, String table, String createTable) {
        if (has(error, SqlErrors::isOfOtherSession)) {
            return otherSession(error);
        }
        DatabaseException.Kind kind = kind(error);
        String refusal = "the database refuses a statement for the table " + table + ": " + text(error);
        return new DatabaseException(
                kind,
                switch (kind) {
                    case READ_ONLY -> readOnly().reason() + ". It reports: " + text(error);
                    case NO_TABLE -> "the table " + table + " does not exist" + create(createTable);
                    case REFUSED ->
                        has(error, SqlErrors::lacksRights)
                                ? refusal
                                        + ". The user needs the rights SELECT, INSERT, UPDATE and DELETE on it."
                                        + " If it does not exist"
                                        + create(createTable)
                                : refusal + codes(error)
                                        + ". Remove that cause in the database. The table must be as after: "
                                        + createTable.replaceAll("\\s+", " ");
                    case CONFLICT, UNAVAILABLE -> "a statement for the table " + table + " has failed: " + text(error);
                });
    }

    /** Returns whether the server has rejected a statement, and would do so again. */
    static boolean isRefusal(SQLException error) {
        return kind(error) == DatabaseException.Kind.REFUSED || kind(error) == DatabaseException.Kind.NO_TABLE;
    }

    private static String codes(Exception error) {
        return error instanceof SQLException e
                ? " (SQLSTATE " + e.getSQLState() + (e.getErrorCode() == 0 ? "" : ", error " + e.getErrorCode()) + ")"
                : "";
    }

    private static DatabaseException otherSession(Exception error) {
        return new DatabaseException(
                DatabaseException.Kind.REFUSED,
                "the connection has changed its session, as it does behind PgBouncer in transaction mode: "
                        + text(error) + "; add prepareThreshold=0 to the JDBC URL");
    }

    private static String create(String createTable) {
        return " (disposable instances need both handover_store and handover_archive,"
                + " see docs/operations/database.md), create it"
                + " with: " + createTable.replaceAll("\\s+", " ");
    }

    /** Returns the refusal of a server that accepts no changes. */
    public static DatabaseException readOnly() {
        return new DatabaseException(
                DatabaseException.Kind.READ_ONLY,
                "the database is read-only, as a standby is, so its answers may be outdated;"
                        + " connect the DataSource to the primary server");
    }

    /** Returns whether the error or one of its causes meets a condition, because a pool wraps its driver's errors. */
    private static boolean has(Exception error, Predicate<SQLException> condition) {
        Throwable cause = error;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof SQLException e && e.getSQLState() != null && condition.test(e)) {
                return true;
            }
        }
        return false;
    }

    private static DatabaseException.Kind kind(Exception error) {
        if (has(error, e -> NO_TABLE.contains(e.getSQLState()))) {
            return DatabaseException.Kind.NO_TABLE;
        }
        if (has(error, e -> CONFLICT.contains(e.getSQLState()) || MYSQL_CONFLICT.contains(e.getErrorCode()))) {
            return DatabaseException.Kind.CONFLICT;
        }
        if (has(error, e -> READ_ONLY.contains(e.getSQLState()) || MYSQL_READ_ONLY.contains(e.getErrorCode()))) {
            return DatabaseException.Kind.READ_ONLY;
        }
        return has(error, SqlErrors::refusesStatement)
                ? DatabaseException.Kind.REFUSED
                : DatabaseException.Kind.UNAVAILABLE;
    }

    private static boolean isOfOtherSession(SQLException error) {
        return OTHER_SESSION.contains(error.getSQLState());
    }

    private static boolean lacksRights(SQLException error) {
        return NO_RIGHTS.contains(error.getSQLState()) || MYSQL_NO_RIGHTS.contains(error.getErrorCode());
    }

    private static boolean refusesConnection(SQLException error) {
        return lacksRights(error)
                || (REFUSED_CONNECTIONS.stream().anyMatch(error.getSQLState()::startsWith)
                        && !MYSQL_PASSING.contains(error.getErrorCode()));
    }

    private static boolean refusesStatement(SQLException error) {
        int code = error.getErrorCode();
        boolean ofMySqlServer = (code >= 1000 && code < 2000) || (code >= 3000 && code < 5000);
        return refusesConnection(error)
                || REFUSED_STATEMENTS.stream().anyMatch(error.getSQLState()::startsWith)
                || code == MYSQL_PACKET_TOO_LARGE
                || (error.getSQLState().equals("HY000") && ofMySqlServer && !MYSQL_PASSING.contains(code));
    }

    /** Returns the messages of an error and its causes in one line, without the passwords that URLs may contain. */
    public static String text(Exception error) {
        StringBuilder text = new StringBuilder();
        Throwable cause = error;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.getClass().getName() : cause.getMessage();
            int statement = message.indexOf("; SQL statement:"); // H2 appends it
            message = statement < 0 ? message : message.substring(0, statement);
            if (text.indexOf(message) < 0) {
                text.append(i == 0 ? "" : ": ").append(message);
            }
        }
        return Passwords.masked(text.toString()).replaceAll("\\s+", " ");
    }
}

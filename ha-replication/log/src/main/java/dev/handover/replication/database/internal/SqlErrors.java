package dev.handover.replication.database.internal;

import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;

/** Turns the errors of drivers and pools into {@link DatabaseException}s. */
public final class SqlErrors {
    private static final int MOST_CAUSES = 10;
    private static final Pattern PASSWORD = Pattern.compile("(?i)(password\\d?|pwd)=[^&;\\s]*");
    private static final Pattern USER_INFO = Pattern.compile("(//[^/:@\\s]*):[^@\\s]*@");

    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");
    /** A duplicate key, a serialization failure, a deadlock, and H2's concurrent update. */
    private static final Set<String> CONFLICT = Set.of("23505", "40001", "40P01", "90131");

    private static final Set<String> READ_ONLY = Set.of("25006", "90097");
    /** Classes of states: credentials, no such database, no such schema, rights or columns. */
    private static final Set<String> REFUSED = Set.of("28", "3D", "3F", "42");

    private static final String H2_NO_RIGHTS = "90096";
    private static final int MARIADB_RECORD_CHANGED = 1020;
    private static final int MARIADB_DUPLICATE_KEY = 1062;
    private static final int MARIADB_READ_ONLY = 1290;

    private SqlErrors() {}

    /** Returns the failure of an attempt to get a connection. */
    static DatabaseException ofConnecting(Exception error) {
        boolean refused = kind(error) == DatabaseException.Kind.REFUSED;
        return refused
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
        DatabaseException.Kind kind = kind(error);
        return switch (kind) {
            case READ_ONLY -> readOnly();
            case NO_TABLE ->
                new DatabaseException(kind, "the table " + table + " does not exist" + create(createTable));
            case REFUSED ->
                new DatabaseException(
                        kind,
                        "the database refuses a statement for the table " + table + ": " + text(error)
                                + ". The user needs the rights SELECT, INSERT, UPDATE and DELETE on it. If it does not"
                                + " exist" + create(createTable));
            case CONFLICT, UNAVAILABLE ->
                new DatabaseException(kind, "a statement for the table " + table + " has failed: " + text(error));
        };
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

    /** A pool wraps the error of its driver, so the first cause that has a known state decides. */
    private static DatabaseException.Kind kind(Exception error) {
        Throwable cause = error;
        for (int i = 0; cause != null && i < MOST_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof SQLException e && e.getSQLState() != null) {
                DatabaseException.Kind kind = kind(e.getSQLState(), e.getErrorCode());
                if (kind != DatabaseException.Kind.UNAVAILABLE) {
                    return kind;
                }
            }
        }
        return DatabaseException.Kind.UNAVAILABLE;
    }

    private static DatabaseException.Kind kind(String state, int code) {
        if (NO_TABLE.contains(state)) {
            return DatabaseException.Kind.NO_TABLE;
        }
        if (CONFLICT.contains(state) || code == MARIADB_DUPLICATE_KEY || code == MARIADB_RECORD_CHANGED) {
            return DatabaseException.Kind.CONFLICT;
        }
        if (READ_ONLY.contains(state) || code == MARIADB_READ_ONLY) {
            return DatabaseException.Kind.READ_ONLY;
        }
        return state.equals(H2_NO_RIGHTS) || (state.length() > 2 && REFUSED.contains(state.substring(0, 2)))
                ? DatabaseException.Kind.REFUSED
                : DatabaseException.Kind.UNAVAILABLE;
    }

    /** Returns the messages of an error and its causes in one line, without the passwords that URLs may contain. */
    public static String text(Exception error) {
        StringBuilder text = new StringBuilder();
        Throwable cause = error;
        for (int i = 0; cause != null && i < MOST_CAUSES; i++, cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.getClass().getName() : cause.getMessage();
            int statement = message.indexOf("; SQL statement:"); // H2 appends it
            message = statement < 0 ? message : message.substring(0, statement);
            if (text.indexOf(message) < 0) {
                text.append(i == 0 ? "" : ": ").append(message);
            }
        }
        String hidden = PASSWORD.matcher(text).replaceAll("$1=***");
        return USER_INFO.matcher(hidden).replaceAll("$1:***@").replaceAll("\\s+", " ");
    }
}

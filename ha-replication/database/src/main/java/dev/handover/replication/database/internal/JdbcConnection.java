package dev.handover.replication.database.internal;

import dev.handover.internal.H2Tables;
import dev.handover.logging.internal.Loggers;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * A connection from a {@link JdbcSource}, on which each statement is committed by itself and has a time limit, whatever
 * its last user has left on it. Closing restores the settings that it had.
 */
public final class JdbcConnection implements AutoCloseable {
    static final Logger LOG = Loggers.of(JdbcConnection.class);
    private static final Pattern HOST =
            Pattern.compile("^[^/?;]*//(?:[^/@?;]*@)?(?:address=\\(host=)?(?:\\[([^]]+)]|([^:/,;?)]+))");
    private static final int VALID_SECONDS = 2;
    private static final int LOCK_SECONDS = 1;
    /** PostgreSQL's states for a table, or its row type, that another connection is creating. */
    private static final Set<String> CREATED_MEANWHILE = Set.of("23505", "42P07", "42710");

    private static final String INVALID_VALUE = "22023";

    private static final String H2_REMOTE_SESSION = "SELECT SESSION_START FROM INFORMATION_SCHEMA.SESSIONS"
            + " WHERE SESSION_ID = SESSION_ID() AND SERVER IS NOT NULL";

    @FunctionalInterface
    private interface Step {
        void run() throws SQLException;
    }

    private final Connection connection;
    private final Deque<Step> restore = new ArrayDeque<>();
    private final int statementSeconds;
    private final Dialect dialect;
    private final String url;
    private final OwnStatements own;
    /** The setting with which the driver of PostgreSQL came; 0 if it is unknown. */
    private int prepareThreshold;

    private boolean hadAutoCommit = true;
    /** The role with which the session of PostgreSQL came, and its present one. */
    private String givenRole = "";

    private String role = "";
    /** Whether a pooler may give each statement another session of PostgreSQL, so that each must set the role. */
    private boolean sharesSessions;
    /** Whether the server was found to run no change from an earlier connection. */
    private boolean mayChange;
    /** When the session with a server of H2 began; empty for other connections, which never reconnect silently. */
    private String h2Session = "";

    private boolean readsVariables;
    private volatile boolean aborted;
    private volatile boolean committing;

    private JdbcConnection(Connection connection, OwnStatements own, Duration statementLimit, Duration silenceLimit)
            throws SQLException, DatabaseException {
        this.connection = connection;
        this.own = own;
        statementSeconds = (int) Math.max(1, statementLimit.toSeconds());
        DatabaseMetaData about = connection.getMetaData();
        url = String.valueOf(about.getURL());
        String product = about.getDatabaseProductName();
        String greeting = about.getDatabaseProductVersion();
        Dialect named = product.equals("MySQL") ? null : Dialect.of(product, greeting);
        int silenceBefore = connection.getNetworkTimeout();
        connection.setNetworkTimeout(Runnable::run, (int) silenceLimit.toMillis());
        restore.push(() -> connection.setNetworkTimeout(Runnable::run, silenceBefore));
        try {
            dialect = named != null ? named : Dialect.of(product, serverVersion(connection, greeting));
        } catch (SQLException | DatabaseException e) {
            quietly("restore", restore.pop());
            throw e;
        }
    }

    /** Takes a connection, and closes it if that fails. */
    static JdbcConnection of(Connection connection, OwnStatements own, Duration statementLimit, Duration silenceLimit)
            throws SQLException, DatabaseException {
        try {
            return new JdbcConnection(connection, own, statementLimit, silenceLimit);
        } catch (SQLException | DatabaseException | RuntimeException e) {
            quietly("close", connection::close);
            throw e;
        }
    }

    /** A proxy such as ProxySQL greets with a version of its own, and may answer the plainest query for it, too. */
    private static String serverVersion(Connection connection, String greeting) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT CONCAT(@@version, '') LIMIT 1")) {
            row.next();
            return Dialect.imitatesMySql(greeting) ? greeting : row.getString(1);
        }
    }

    /** Returns whether a connection works, and closes it if not. */
    static boolean isValidOrClose(Connection connection) throws SQLException {
        boolean isValid = false;
        try {
            isValid = connection.isValid(VALID_SECONDS);
            return isValid;
        } finally {
            if (!isValid) {
                quietly("close", connection::close);
            }
        }
    }

    /** Sets what the statements rely on. */
    void adjust() throws SQLException {
        if (dialect == Dialect.POSTGRESQL) {
            PostgresSession.setPrepareThreshold(connection, 0).ifPresent(before -> {
                restore.push(() -> PostgresSession.setPrepareThreshold(connection, before));
                prepareThreshold = before;
            });
        }
        endTransaction();
        if (dialect != Dialect.H2 && connection.isReadOnly()) { // H2 has no such setting
            connection.setReadOnly(false);
            restore.push(() -> connection.setReadOnly(true));
        }
        // Every other level reads what is committed when a single statement begins. PostgreSQL has no dirty reads.
        if (dialect != Dialect.POSTGRESQL
                && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            restore.push(() -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED));
        }
        sharesSessions = dialect == Dialect.POSTGRESQL && !PostgresSession.isDirect(connection);
        if (prepareThreshold > 0 && !sharesSessions) {
            PostgresSession.setPrepareThreshold(
                    connection, prepareThreshold); // planning costs as much as a small write
        }
        if (dialect == Dialect.POSTGRESQL) {
            givenRole = text("SELECT current_setting('role')");
            role = givenRole;
            restore.push(() -> setRole(givenRole));
        } else if (dialect.isMySqlFamily()) {
            setVariable("autocommit", "1"); // the driver does not know of a statement that has changed it
            setVariable("sql_select_limit", "18446744073709551615"); // missing rows would look like lost changes
        } else {
            h2Session = text(H2_REMOTE_SESSION);
        }
        if (dialect == Dialect.MYSQL) { // it cannot limit the wait for a row in a single statement
            setVariable("innodb_lock_wait_timeout", String.valueOf(LOCK_SECONDS));
            setVariable("lock_wait_timeout", String.valueOf(LOCK_SECONDS));
        }
    }

    /** Lets changes on MySQL or MariaDB read a variable. With a binary log of statements, the server warns of each. */
    void allowVariablesInChanges() {
        readsVariables = true;
    }

    /** Ends what an earlier user has left open, also after a {@code BEGIN} of which the pool does not know. */
    private void endTransaction() throws SQLException {
        hadAutoCommit = connection.getAutoCommit();
        if (dialect != Dialect.POSTGRESQL) {
            execute("ROLLBACK"); // switching would commit it. Settings stay
        } else if (hadAutoCommit) {
            connection.setAutoCommit(false);
            connection.rollback(); // the driver sends it only in a transaction, so the server logs no warning
        } else {
            PostgresSession.endTransaction(connection);
        }
        connection.setAutoCommit(true);
        restore.push(() -> connection.setAutoCommit(hadAutoCommit));
    }

    private void setVariable(String name, String number) throws SQLException {
        String before = text("SELECT @@" + name + " + 0 LIMIT 1");
        if (!before.equals(number)) {
            restore.push(() -> execute("SET " + name + " = " + before));
            execute("SET " + name + " = " + number);
        }
    }

    void checkEarlierTables(String cluster) throws SQLException, DatabaseException {
        if (dialect == Dialect.POSTGRESQL && !hadAutoCommit) {
            EarlierTables.check(connection, cluster);
        }
    }

    /**
     * Sets a role of PostgreSQL that has the rights to the store's table in a schema, because the connection may have
     * come with that of a tenant.
     *
     * @return the role; empty if there is none, and the connection has the one with which it came
     */
    String useRoleFor(String schema, String preferred) throws SQLException {
        if (dialect != Dialect.POSTGRESQL) {
            return "";
        }
        String entitled = text(PostgresSession.ENTITLED_ROLE, preferred, givenRole, schema);
        setRole(entitled.isEmpty() ? givenRole : entitled);
        return entitled;
    }

    private void setRole(String next) throws SQLException {
        if (!next.equals(role) && !sharesSessions) {
            try {
                text("SELECT set_config('role', ?, false)", next);
            } catch (SQLException e) {
                abort(); // the application must not get a connection with other rights
                throw e;
            }
        }
        role = next;
    }

    private String withRole(String sql) {
        return sharesSessions ? PostgresSession.setLocalRole(role) + "; " + sql : sql;
    }

    /** Runs a statement that begins with the setting of the role, and skips the result of that. */
    private static PreparedStatement afterRole(PreparedStatement statement) throws SQLException {
        statement.execute();
        statement.getMoreResults();
        return statement;
    }

    private static String lockLimits(long rowSeconds, long tableSeconds) {
        return "innodb_lock_wait_timeout = " + rowSeconds + ", lock_wait_timeout = " + tableSeconds;
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Runs a query, and returns its first column. Nulls are empty. */
    List<String> texts(String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<String> texts = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    texts.add(Objects.requireNonNullElse(rows.getString(1), ""));
                }
            }
            return texts;
        }
    }

    /** Runs a query, and returns its first value; empty if there is none. */
    String text(String sql, String... parameters) throws SQLException {
        return texts(sql, parameters).stream().findFirst().orElse("");
    }

    String url() {
        return url;
    }

    /** Returns the first host in a JDBC URL; empty if it has none. */
    static String hostOf(String url) {
        Matcher found = HOST.matcher(url);
        return found.find() ? Objects.requireNonNullElse(found.group(1), found.group(2)) : "";
    }

    /** Returns the dialect of the database. */
    public Dialect dialect() {
        return dialect;
    }

    /** Returns the host of the database; empty if it is embedded. */
    public String host() {
        return hostOf(url);
    }

    /** Prepares a query, for {@link #rows}. */
    public PreparedStatement query(String sql) throws SQLException {
        return prepare(withRole(own.asQuery(sql)));
    }

    /** Runs a statement from {@link #query}, and returns its rows. */
    public ResultSet rows(PreparedStatement query) throws SQLException {
        return sharesSessions ? afterRole(query).getResultSet() : query.executeQuery();
    }

    /**
     * Prepares a change, which must contain {@link Dialect#writeSettings}. Only its waits for locks are limited,
     * whatever the driver's settings are: a commit that is cancelled while it waits for a standby succeeds without the
     * standby.
     */
    public PreparedStatement change(String sql) throws SQLException {
        String settings = "SET STATEMENT max_statement_time = 0, " + lockLimits(LOCK_SECONDS, LOCK_SECONDS) + " FOR ";
        String text = withRole(own.asChange(dialect == Dialect.MARIADB ? settings + sql : sql));
        return limit(
                readsVariables
                        ? connection.prepareStatement(text, Statement.RETURN_GENERATED_KEYS)
                        : connection.prepareStatement(text),
                0);
    }

    /**
     * Returns a term that an {@code INSERT} may add to a number, without changing it. MySQL and MariaDB then return in
     * place of a generated key whether they were writable, which saves {@link #commit} a query. They become read-only
     * only between statements.
     */
    public String showsWritable() {
        return readsVariables ? " + 0 * LAST_INSERT_ID(CASE WHEN " + dialect.isReadOnly() + " THEN 0 ELSE 1 END)" : "";
    }

    private boolean hasShownWritable(PreparedStatement change) throws SQLException {
        if (!readsVariables) {
            return false;
        }
        try (ResultSet keys = change.getGeneratedKeys()) {
            return keys.next() && keys.getLong(1) == 1;
        }
    }

    /**
     * Returns a further condition for {@link Dialect#writeSettings}, with which PostgreSQL compresses large values with
     * LZ4. Its default method takes most of the time of such a commit. Empty if the server has no LZ4.
     */
    public String quickCompression() throws SQLException {
        String use = "set_config('default_toast_compression', 'lz4', true)";
        try {
            return dialect == Dialect.POSTGRESQL
                            && text("SELECT " + use + " WHERE current_setting('default_toast_compression', true) <> ''")
                                    .equals("lz4")
                    ? " AND " + use + " <> ''"
                    : "";
        } catch (SQLException e) {
            if (INVALID_VALUE.equals(e.getSQLState())) {
                return ""; // it was built without the library
            }
            throw e;
        }
    }

    private PreparedStatement prepare(String sql) throws SQLException {
        return limit(connection.prepareStatement(sql), statementSeconds);
    }

    private PreparedStatement limit(PreparedStatement statement, int seconds) throws SQLException {
        if (dialect != Dialect.H2) { // H2 would keep the limit for the session, and limits lock waits
            statement.setQueryTimeout(seconds);
        }
        return statement;
    }

    /** Runs a statement from {@link #change}, and returns the number of changed rows. */
    public int commit(PreparedStatement change) throws SQLException {
        mayChange = mayChange || !own.runsChange(this);
        if (!mayChange) {
            throw new SQLException("the server answers queries, but has not committed an earlier change of this node;"
                    + " check its synchronous standbys, its quorum and its disk");
        }
        int rows;
        committing = true;
        try {
            own.changeBegins();
            rows = sharesSessions ? afterRole(change).getUpdateCount() : change.executeUpdate();
            own.changeSucceeded();
        } finally {
            committing = false;
        }
        if (dialect == Dialect.POSTGRESQL) {
            PostgresSession.requireReplicated(change);
        } else if (dialect.isMySqlFamily() && !hasShownWritable(change) && isReadOnly()) {
            // A privileged user can write there. A condition in the change would be false on the replicas.
            aborted = true;
            throw new SQLException(SqlErrors.readOnly().reason());
        } else if (!h2Session.isEmpty() && hasReconnected() && CommitSafety.endWriteDelay(this)) {
            // With AUTO_SERVER, the driver opens the file again behind the same connection when its server has ended.
            throw new SQLException("H2 has opened its file again, and may have lost this change");
        }
        return rows;
    }

    private boolean hasReconnected() throws SQLException {
        String before = h2Session;
        h2Session = text(H2_REMOTE_SESSION);
        return !h2Session.equals(before);
    }

    /** Lets the following changes take effect only with {@link #endTransaction(boolean)}. */
    void beginTransaction() throws SQLException {
        connection.setAutoCommit(false);
    }

    /** Commits the changes, or rolls them back. */
    void endTransaction(boolean commits) throws SQLException {
        try {
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
            connection.setAutoCommit(true);
        } catch (SQLException e) {
            abort(); // restoring the settings would commit what is left
            throw e;
        }
    }

    /** Asks whether the server accepts no changes, as a standby or a former primary. */
    public boolean isReadOnly() throws SQLException {
        return text("SELECT CASE WHEN " + dialect.isReadOnly() + " THEN 1 ELSE 0 END")
                .equals("1");
    }

    /** Asks whether the server runs a statement that came on a connection which this one replaces. */
    public boolean runsEarlierStatement() throws SQLException {
        return own.runsAny(this);
    }

    /**
     * Creates a table unless it exists. Other processes may do so at the same time.
     *
     * @param qualified the table's name with its schema
     * @param definition returns the {@code CREATE TABLE IF NOT EXISTS} for a name
     */
    public void createTable(String table, String qualified, UnaryOperator<String> definition) throws DatabaseException {
        String sql = definition.apply(qualified);
        try {
            if (dialect == Dialect.H2) {
                H2Tables.create(connection, qualified, definition);
                return;
            }
            try (PreparedStatement statement = query(sql)) {
                statement.execute();
            }
        } catch (SQLException e) {
            if (!CREATED_MEANWHILE.contains(String.valueOf(e.getSQLState()))) {
                throw SqlErrors.of(e, table, sql);
            }
        }
    }

    /** Asks the server whether the connection still works. */
    public boolean isUsable() {
        try {
            return !aborted && connection.isValid(VALID_SECONDS);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("a connection to the database cannot be checked: {}", SqlErrors.text(e));
            return false;
        }
    }

    /**
     * Breaks the connection, so that a pool does not hand it out again. A change in MariaDB runs on until it is
     * answered or the limit for silence is reached. Any thread. May block.
     */
    public void abort() {
        aborted = true;
        // MariaDB's driver would kill the session, and the server would then commit without waiting for a standby.
        if (!committing || dialect != Dialect.MARIADB) {
            quietly("abort", () -> connection.abort(Runnable::run));
        }
    }

    /** Restores the settings and returns the connection. On a broken one this fails, and a pool then discards it. */
    @Override
    public void close() {
        while (!restore.isEmpty()) {
            quietly("restore", restore.pop());
        }
        quietly("close", connection::close);
    }

    private static void quietly(String what, Step step) {
        try {
            step.run();
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot {} a connection to the database: {}", what, SqlErrors.text(e));
        }
    }
}

package dev.handover.testkit.internal.database;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.internal.Environment;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.testkit.internal.SimulatedProcess;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The data source of one simulated process. It provides the library's ports, and no JDBC connections. */
public final class SimulatedDataSource
        implements DataSource, StoreTable.Source, ArchiveTable.Source, Environment.Holder {
    private final SimulatedDatabase database;
    private final SimulatedProcess process;

    SimulatedDataSource(SimulatedDatabase database, SimulatedProcess process) {
        this.database = database;
        this.process = process;
    }

    @Override
    public Environment environment() {
        return process;
    }

    @Override
    public StoreTable open(String cluster) throws DatabaseException {
        return new SimulatedStoreTable(database, database.connect(process), cluster);
    }

    @Override
    public ArchiveTable openArchive(String cluster) throws DatabaseException {
        if (database.lacksArchiveConnection(process)) {
            throw new DatabaseException(DatabaseException.Kind.UNAVAILABLE, "the pool has no connection");
        }
        return new SimulatedArchiveTable(database, database.connect(process), cluster);
    }

    private static SQLFeatureNotSupportedException noJdbc() {
        return new SQLFeatureNotSupportedException("a simulated database has no JDBC connections");
    }

    @Override
    public Connection getConnection() throws SQLException {
        throw noJdbc();
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw noJdbc();
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter writer) throws SQLException {
        throw noJdbc();
    }

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw noJdbc();
    }

    @Override
    public java.util.logging.Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw noJdbc();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw noJdbc();
        }
        return type.cast(this);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }

    @Override
    public String toString() {
        return "SimulatedDataSource[" + process + "]";
    }
}

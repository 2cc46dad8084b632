package dev.handover.admin;

import dev.handover.internal.Environment;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Opens a new connection of a driver for each call, within the tool's time limit. */
final class DriverSource implements DataSource {
    private final Driver driver;
    private final String url;
    private final Properties credentials;

    DriverSource(Driver driver, String url, Properties credentials) {
        this.driver = driver;
        this.url = url;
        this.credentials = credentials;
    }

    /** Connects on another thread, because drivers have no common setting that limits the wait for a frozen server. */
    @Override
    public Connection getConnection() throws SQLException {
        Environment environment = Environment.SYSTEM; // a driver waits in real time
        Executor thread =
                task -> environment.newThread("connect to the database", task).start();
        CompletableFuture<Connection> connecting = CompletableFuture.supplyAsync(this::connect, thread);
        try {
            return environment.get(connecting, getLoginTimeout(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof SQLException failure ? failure : new SQLException(cause);
        } catch (TimeoutException e) {
            throw new SQLTimeoutException("no answer within " + getLoginTimeout() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", e);
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("the credentials come from the environment");
    }

    private Connection connect() {
        try {
            return driver.connect(url, credentials);
        } catch (SQLException e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public int getLoginTimeout() {
        return (int) Store.TIMEOUT.toSeconds();
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw new SQLFeatureNotSupportedException("the time limit is fixed");
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        throw new SQLFeatureNotSupportedException("nothing is logged");
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return driver.getParentLogger();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("this is no " + type.getName());
        }
        return type.cast(this);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}

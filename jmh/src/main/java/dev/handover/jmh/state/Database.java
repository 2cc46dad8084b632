package dev.handover.jmh.state;

import dev.handover.jmh.servers.MariaDbServer;
import dev.handover.jmh.servers.PostgresServer;
import dev.handover.jmh.servers.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Locale;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The database of disposable instances and of the table. */
enum Database {
    POSTGRESQL("PostgreSQL"),
    MARIADB("MariaDB");

    /** Passes the choice to the JVMs of the instances. */
    static final String PROPERTY = "database";

    private final String title;

    Database(String title) {
        this.title = title;
    }

    static Database named(String name) {
        return Arrays.stream(values())
                .filter(database -> database.option().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("database '" + name + "' is unknown; take one of "
                        + Arrays.stream(values()).map(Database::option).toList()));
    }

    static Database ofThisInstance() {
        return named(System.getProperty(PROPERTY, POSTGRESQL.option()));
    }

    String option() {
        return name().toLowerCase(Locale.ROOT);
    }

    String title() {
        return title;
    }

    Server start(int port, Path directory) throws IOException {
        return this == MARIADB ? new MariaDbServer(port, directory) : new PostgresServer(port, directory);
    }

    /** Returns a data source without a pool. */
    DataSource at(int port) {
        if (this == POSTGRESQL) {
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setUrl(PostgresServer.url(port));
            return source;
        }
        try {
            return new MariaDbDataSource(MariaDbServer.url(port));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}

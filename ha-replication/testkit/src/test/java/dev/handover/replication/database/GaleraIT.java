package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;

/** Debian's MariaDB, as a Galera cluster of one server and without Galera. */
@Timeout(180)
@Tag(Tier.EXTENDED)
class GaleraIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWarnOnlyOfGalera(boolean isGalera) {
        int port = FreePort.next();
        program("/usr/bin/mariadb-install-db").succeed();
        Program server = program("/usr/sbin/mariadbd")
                .with("--port=" + port, "--bind-address=127.0.0.1", "--skip-grant-tables")
                .with("--socket=" + directory.resolve("socket"));
        if (isGalera) {
            server.with("--wsrep-on=ON", "--wsrep-provider=/usr/lib/galera/libgalera_smm.so", "--binlog-format=ROW")
                    .with("--wsrep-cluster-address=gcomm://", "--wsrep-node-address=127.0.0.1")
                    .with("--wsrep-provider-options=gcache.size=4M;gmcast.listen_addr=tcp://127.0.0.1:"
                            + FreePort.next());
        }
        try (Child running = server.start()) {
            running.awaitLine("mariadbd: ready for connections");

            String log = Program.java(GaleraIT.class)
                    .with("jdbc:mariadb://127.0.0.1:" + port + "/test")
                    .succeed();

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("is a Galera cluster"))
                    .hasSize(isGalera ? 1 : 0);
        }
    }

    private Program program(String file) {
        // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
        return Program.of(file, "--no-defaults", "--datadir=" + directory.resolve("data"), "--tmpdir=" + directory)
                .with("--user=" + System.getProperty("user.name"), "--skip-name-resolve", "--innodb-log-file-size=8M")
                .in(directory);
    }

    /** Uses the database at this URL as a store. */
    public static void main(String[] arguments) throws Exception {
        try (DatabaseStore store = new DatabaseStore(new MariaDbDataSource(arguments[0]), "shop")) {
            Await.get(store.groups());
        }
    }
}

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.fencing.JdbcFence;
import dev.handover.jobs.Jobs;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneId;

/** Bills each customer once in each run. Kill the instance that bills: another one finishes the run. */
public class NightlyJob {
    public static void main(String[] args) throws Exception { // the JDBC URL, and a cron for a trial
        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(args[0]);
        JdbcFence fence = new JdbcFence(database, "billing"); // refuses a former leader
        HaNode node = HaNode.builder()
                .database(database, "billing")
                .transport(NettyTransport.listen())
                .closeOnShutdown()
                .start();
        Jobs.recurring(node, "billing")
                .cron(args.length > 1 ? args[1] : "0 0 2 * * *", ZoneId.of("Europe/Berlin")) // or fixedDelay
                .catchUp(Duration.ofHours(6))
                .execute(run -> {
                    for (int customer = 1; customer <= 8; customer++) {
                        String id = run.due().toInstant() + "/" + customer; // the same in every attempt
                        if (fence.inTransaction(run.leading().epoch(), connection -> bill(connection, id))) {
                            System.out.println("billed " + id);
                            Thread.sleep(1000);
                        }
                    }
                });
        node.awaitClosed();
    }

    static boolean bill(Connection connection, String id) throws SQLException {
        try (var create = connection.createStatement()) {
            create.execute("CREATE TABLE IF NOT EXISTS recipe_bill (id VARCHAR(40) PRIMARY KEY)");
        }
        try (var insert = connection.prepareStatement(
                "INSERT INTO recipe_bill SELECT ? WHERE NOT EXISTS (SELECT 1 FROM recipe_bill WHERE id = ?)")) {
            insert.setString(1, id);
            insert.setString(2, id);
            return insert.executeUpdate() == 1;
        }
    }
}

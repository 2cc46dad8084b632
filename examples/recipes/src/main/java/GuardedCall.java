import dev.handover.guard.Guard;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Asks a database for a price. Pause or kill the database: the breaker opens, and the fallback answers at once. */
public class GuardedCall {
    public static void main(String[] args) throws Exception { // the JDBC URL
        Guard prices = Guard.named("prices") // without these settings, the defaults are safe
                .circuitBreaker(breaker -> breaker.slidingWindowSize(10)) // Resilience4j's own
                .bulkhead(4)
                .timeLimit(Duration.ofSeconds(1))
                .retry(2)
                .build();
        ExecutorService executor = Executors.newCachedThreadPool(); // the bulkhead limits the calls
        while (true) {
            prices.idempotent()
                    .submit(executor, () -> price(args[0]))
                    .exceptionally(failure -> "list price, because " + failure.getMessage())
                    .thenAccept(System.out::println);
            Thread.sleep(200);
        }
    }

    static String price(String url) throws SQLException {
        Properties settings = new Properties(); // a socket ignores interrupts, so the driver needs a time-out
        settings.put("NETWORK_TIMEOUT", "5000"); // H2's; for PostgreSQL, socketTimeout in seconds
        try (var connection = DriverManager.getConnection(url, settings);
                var row = connection.createStatement().executeQuery("SELECT 4.50")) {
            row.next();
            return "price " + row.getString(1);
        }
    }
}

package parts;

import dev.handover.archive.s3.internal.S3StoreProvider;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardMetrics;
import dev.handover.jobs.Jobs;
import dev.handover.logging.internal.Loggers;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.metrics.PrometheusMetrics;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.h2.jdbcx.JdbcDataSource;

/** Uses each part that needs a library, without Spring, and prints its result or why it is refused. */
public class Parts {
    public static void main(String[] arguments) throws Exception { // ZooKeeper's address, and a free port
        Loggers.of(Parts.class).warn("{} on {} line", "all\nof it", 1, new IOException("its\ncause"));
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:parts;DB_CLOSE_DELAY=-1");
        try (HaNode node = builder().database(database, "parts").start()) {
            use("map", () -> SharedState.join(node).map("stock").putIfAbsent("tea", "7"));
            use("cron", () -> job(node, "alone").get());
            use("prometheus", () -> new PrometheusMetrics(node).scrape().length());
            new HandoverMetrics(node).bindTo(new SimpleMeterRegistry());
        }
        use("guard", () -> guard());
        use("s3", () -> new S3StoreProvider().open("s3://bucket/parts?region=local&endpoint=http://127.0.0.1:" + arguments[1]));
        use("store", () -> moveJob(arguments[0]));
        use("election", () -> elect(arguments[0]));
        System.exit(0);
    }

    static void use(String part, Callable<?> use) throws Exception {
        try {
            System.out.println(part + " works: " + use.call());
        } catch (IllegalStateException | IOException e) {
            System.out.println(part + ": " + e.getMessage());
        }
    }

    static HaNode.Builder builder() throws IOException {
        return HaNode.builder().transport(NettyTransport.listen("127.0.0.1", 0));
    }

    static CompletableFuture<String> job(HaNode node, String answer) {
        CompletableFuture<String> ran = new CompletableFuture<>();
        Jobs.recurring(node, "tick").cron("* * * * * *", ZoneOffset.UTC).execute(run -> ran.complete(answer));
        return ran;
    }

    static String guard() throws InterruptedException {
        Guard guard = Guard.named("stock").retry(2).build();
        new GuardMetrics(guard.registry()).bindTo(new SimpleMeterRegistry());
        while (!guard.status().breaker().equals("open")) {
            guard.idempotent().stageOrElse(() -> CompletableFuture.failedFuture(new IOException()), e -> 0).join();
        }
        while (!guard.status().breaker().equals("closed")) {
            guard.callOrElse(() -> 1, e -> 0);
            Thread.sleep(50);
        }
        return "opened and closed";
    }

    static String moveJob(String servers) throws Exception {
        var store = ZooKeeperConfigurationStore.builder(servers).cluster("parts" + ProcessHandle.current().pid());
        HaNode first = builder().configurationStore(store.build()).start();
        job(first, "first").get();
        try (HaNode second = builder().configurationStore(store.build()).start()) {
            CompletableFuture<String> moved = job(second, "moved");
            first.close();
            return moved.get();
        }
    }

    static long elect(String servers) throws Exception {
        try (LeaderElection election = LeaderElection.builder(servers, "/election").candidate("a").start()) {
            CompletableFuture<Long> epoch = new CompletableFuture<>();
            election.runWhileLeading(leading -> epoch.complete(leading.epoch()));
            return epoch.get();
        }
    }
}

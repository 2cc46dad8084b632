package dev.handover.jmh.elections;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.jobs.Jobs;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.utils.CloseableUtils;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * One instance, with the arguments {@code SYSTEM STORE CLUSTER DIRECTORY}. It takes its work from its standard input: a
 * number of jobs, one task that works all the time, {@link Writes}, or a {@link Colour}. Times are those of the
 * monotonic clock, which all processes of a host share.
 */
public final class Candidate {

    static final String LATCH = "latch";
    static final String ELECTION = "election";
    static final String DISKS = "disks";
    static final String DISPOSABLE = "disposable";
    static final String DATABASE = "database";
    static final String ONE_TASK = "0";
    static final int SESSION_MILLIS = 10_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Candidate() {}

    /** Runs until its standard input ends. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            Runtime.getRuntime().halt(1); // otherwise the benchmark would wait for an answer
        });
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String system = arguments[0];
        Writes writes = null;
        Colour colour = null;
        if (system.equals(LATCH) || system.equals(ELECTION)) {
            System.out.println("= started");
            in.readLine();
            CuratorFramework client = CuratorFrameworkFactory.newClient(
                    arguments[1], SESSION_MILLIS, SESSION_MILLIS, new ExponentialBackoffRetry(100, 3));
            client.start();
            if (system.equals(LATCH)) {
                latch(client, "/" + arguments[2]);
            } else {
                election(client, "/" + arguments[2]);
            }
        } else {
            long startNanos = System.nanoTime();
            HaNode node = node(system, arguments[1], arguments[2], Path.of(arguments[3]));
            System.out.println("= started");
            String work = in.readLine();
            if (Writes.WORK.equals(work)) {
                writes = new Writes(node, startNanos, TIMEOUT);
            } else if (Colour.BLUE.equals(work) || Colour.GREEN.equals(work)) {
                colour = new Colour(node, work, TIMEOUT);
            } else {
                join(node, Integer.parseInt(work));
            }
        }
        System.out.println("= ready");
        if (writes != null) {
            writes.serve(in);
        } else if (colour != null) {
            colour.serve(in);
        }
        in.transferTo(Writer.nullWriter());
        Runtime.getRuntime().halt(0);
    }

    private static HaNode node(String system, String store, String cluster, Path directory) {
        HaNode.Builder builder = system.equals(DISKS)
                ? HaNode.builder(NodeId.of(String.valueOf(directory.getFileName())))
                        .dataDirectory(directory)
                : HaNode.builder().temporaryDirectory(directory);
        if (system.equals(DATABASE)) {
            PGSimpleDataSource database = new PGSimpleDataSource();
            database.setUrl(store);
            builder.database(database, cluster);
        } else {
            builder.configurationStore(ZooKeeperConfigurationStore.builder(store + "/" + cluster)
                    .cluster("handover")
                    .sessionTimeout(Duration.ofMillis(SESSION_MILLIS))
                    .build());
        }
        return builder.transport(NettyTransport.listen("127.0.0.1", 0))
                .closeOnShutdown()
                .start();
    }

    private static void join(HaNode node, int jobs) throws Exception {
        if (jobs == 0) {
            node.leadership("work").runWhileLeading(leading -> work(leading::isValid));
        }
        for (int i = 0; i < jobs; i++) {
            Jobs.recurring(node, "job-" + i)
                    .cron("0 0 2 1 1 *", ZoneId.of("UTC"))
                    .execute(run -> {});
        }
        awaitInSync(node, TIMEOUT);
    }

    static void awaitInSync(HaNode node, Duration timeout) throws Exception {
        for (GroupId group : node.groups()) {
            node.log(group).orElseThrow().awaitInSync(timeout).get();
        }
    }

    private static void election(CuratorFramework client, String path) throws Exception {
        String name = "process-" + ProcessHandle.current().pid();
        LeaderElection election = LeaderElection.builder(client, path)
                .candidate(name)
                .fastTakeOver(new InetSocketAddress("127.0.0.1", 0))
                .start();
        election.runWhileLeading(leading -> work(leading::isValid));
        while (election.candidates().stream().noneMatch(one -> one.name().equals(name))) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static void latch(CuratorFramework client, String path) throws Exception {
        LeaderLatch latch = new LeaderLatch(client, path);
        latch.start();
        Thread worker = new Thread(() -> {
            try {
                while (true) {
                    latch.await();
                    work(latch::hasLeadership);
                }
            } catch (InterruptedException | EOFException e) {
                Thread.currentThread().interrupt(); // the latch is closed
            }
        });
        worker.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            CloseableUtils.closeQuietly(latch);
            client.close();
        }));
        while (latch.getOurPath() == null) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Makes a step every millisecond, each after a check. Reports when the first and the last one began. */
    private static void work(BooleanSupplier leads) {
        long last = System.nanoTime();
        System.out.println("= begin " + last);
        for (long now = last;
                !Thread.currentThread().isInterrupted() && leads.getAsBoolean();
                now = System.nanoTime()) {
            last = now;
            LockSupport.parkNanos(1_000_000);
        }
        System.out.println("= end " + last);
    }
}

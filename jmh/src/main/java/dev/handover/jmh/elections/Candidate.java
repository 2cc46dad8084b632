package dev.handover.jmh.elections;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.jobs.Jobs;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.InputStreamReader;
import java.io.Writer;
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

/**
 * One instance, with the arguments {@code SYSTEM CONNECT_STRING DIRECTORY}. It takes a number of jobs from its standard
 * input, where 0 means one task that works all the time. Times are those of the monotonic clock, which all processes
 * of a host share.
 */
public final class Candidate {

    static final String LATCH = "latch";
    static final String DISKS = "disks";
    static final int SESSION_MILLIS = 10_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Candidate() {}

    /** Runs until its standard input ends. */
    public static void main(String[] arguments) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        if (arguments[0].equals(LATCH)) {
            System.out.println("= started");
            in.readLine();
            latch(arguments[1]);
        } else {
            HaNode node = node(arguments[0].equals(DISKS), arguments[1], Path.of(arguments[2]));
            System.out.println("= started");
            join(node, Integer.parseInt(in.readLine()));
        }
        System.out.println("= ready");
        in.transferTo(Writer.nullWriter());
        Runtime.getRuntime().halt(0);
    }

    private static HaNode node(boolean hasDisk, String servers, Path directory) {
        HaNode.Builder builder = hasDisk
                ? HaNode.builder(NodeId.of(String.valueOf(directory.getFileName())))
                        .dataDirectory(directory)
                : HaNode.builder().temporaryDirectory(directory);
        return builder.configurationStore(ZooKeeperConfigurationStore.builder(servers)
                        .sessionTimeout(Duration.ofMillis(SESSION_MILLIS))
                        .build())
                .transport(NettyTransport.listen("127.0.0.1", 0))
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
        for (GroupId group : node.groups()) {
            node.log(group).orElseThrow().awaitInSync(TIMEOUT).get();
        }
    }

    private static void latch(String servers) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.newClient(
                servers.substring(0, servers.indexOf('/')),
                SESSION_MILLIS,
                SESSION_MILLIS,
                new ExponentialBackoffRetry(100, 3));
        client.start();
        LeaderLatch latch = new LeaderLatch(client, servers.substring(servers.indexOf('/')));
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

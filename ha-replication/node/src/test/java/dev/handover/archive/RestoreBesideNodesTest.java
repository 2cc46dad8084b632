package dev.handover.archive;

import static dev.handover.archive.internal.reader.RestoreTestArchive.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restore looks for nodes that still run, with real sockets. */
@Timeout(120)
class RestoreBesideNodesTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Instant BEGIN = Instant.ofEpochMilli(RestoreTestArchive.BEGIN_MILLIS);

    @TempDir
    Path data;

    private final InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore();
    private final ConfigurationStore store = zooKeeper.connect();

    @AfterEach
    void close() {
        store.close();
        zooKeeper.close();
    }

    private Restore restore(RestoreTestArchive archive) {
        return Restore.from(archive, GROUP).keys(archive.keys()).timeout(LONG);
    }

    private void assertRefused(Restore restore, String... parts) {
        assertThatThrownBy(() -> restore.plan(store, List.of()))
                .isInstanceOf(RestoreRefusedException.class)
                .hasMessageContainingAll(parts);
    }

    @Test
    void shouldOverwriteNoDirectoryAndNoLivingGroup() throws Exception {
        RestoreTestArchive archive = RestoreTest.archive();
        Path own = data.resolve("orders/mine");
        Files.createDirectories(own);
        RestorePlan plan = restore(archive).plan(store, List.of());
        assertThatThrownBy(() -> plan.carryOut(data, progress -> {}))
                .isInstanceOf(RestoreRefusedException.class)
                .hasMessageContaining("orders exists already, and is not overwritten");
        assertThat(own).exists();
        assertThat(zooKeeper.configuration(GROUP)).isEmpty();

        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = new InetSocketAddress(node.getInetAddress(), node.getLocalPort());
            assertThatThrownBy(() -> restore(archive).plan(store, List.of(address)))
                    .isInstanceOf(RestoreRefusedException.class)
                    .hasMessageContaining("listens at");
        }
        try (ConfigurationStore other = zooKeeper.connect()) {
            other.membership()
                    .announce(new Member(
                            NodeId.of("c"), "localhost", 7101, 1, 1, Map.of(GROUP, new UUID(3, 3)), Map.of()))
                    .get(20, TimeUnit.SECONDS);
            assertThatThrownBy(() -> plan.carryOut(data.resolve("new"), progress -> {}))
                    .as("a node has started after the plan")
                    .isInstanceOf(RestoreRefusedException.class)
                    .hasMessageContaining("node c runs")
                    .hasMessageContainingAll("stop it, and run this again", "stays announced for some seconds")
                    .hasMessageNotContaining("log verify");
            assertRefused(restore(archive), "node c runs");
        }
        assertThat(data.resolve("new")).isEmptyDirectory();
        assertThat(zooKeeper.configuration(GROUP)).isEmpty();
    }

    /** Its session has ended, but it may only be suspended, or cut off from the configuration store. */
    @Test
    void shouldLookForTheLastLeaderWhereItWas() throws Exception {
        RestoreTestArchive archive = RestoreTest.archive();
        try (ServerSocket leader = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + leader.getLocalPort();
            CommittedPosition noted = new CommittedPosition(archive.lineage, 9, 95, 9, BEGIN, address, Map.of());
            store.records()
                    .compareAndSet(CommittedPosition.recordName(GROUP), -1, noted.encode())
                    .get(20, TimeUnit.SECONDS);
            assertRefused(
                    restore(archive), "a process listens at " + address, "Stop it first", "add --stopped " + address);
            restore(archive)
                    .stopped(List.of(InetSocketAddress.createUnresolved("127.0.0.1", leader.getLocalPort())))
                    .plan(store, List.of());
        }
        RestorePlan plan = restore(archive).plan(store, List.of());
        assertThat(plan.warnings())
                .as("its host has answered that nobody listens")
                .isEmpty();
    }

    /** As a host that is switched off or suspended: a listener whose queue is full drops what comes. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldWarnOfALastLeaderThatDoesNotAnswer() throws Exception {
        RestoreTestArchive archive = RestoreTest.archive();
        List<Socket> queue = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            fill(silent, queue);
            String address = "127.0.0.1:" + silent.getLocalPort();
            CommittedPosition noted = new CommittedPosition(archive.lineage, 9, 95, 9, BEGIN, address, Map.of());
            store.records()
                    .compareAndSet(CommittedPosition.recordName(GROUP), -1, noted.encode())
                    .get(20, TimeUnit.SECONDS);
            assertThat(restore(archive).plan(store, List.of()).warnings())
                    .singleElement()
                    .asString()
                    .contains(address + ", which does not answer", "switch it off for good");
        } finally {
            for (Socket one : queue) {
                one.close();
            }
        }
    }

    private static void fill(ServerSocket silent, List<Socket> queue) throws IOException {
        try {
            while (true) {
                Socket next = new Socket();
                queue.add(next);
                next.connect(silent.getLocalSocketAddress(), 300);
            }
        } catch (SocketTimeoutException e) {
            assertThat(queue).hasSizeGreaterThan(1);
        }
    }
}

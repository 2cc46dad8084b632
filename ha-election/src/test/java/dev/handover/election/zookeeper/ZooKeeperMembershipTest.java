package dev.handover.election.zookeeper;

import static dev.handover.election.zookeeper.Samples.member;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.internal.NodeIdInUseException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
class ZooKeeperMembershipTest {
    @TempDir
    Path directory;

    private final List<ZooKeeperConfigurationStore> stores = new ArrayList<>();
    private EmbeddedZooKeeper server;

    @BeforeEach
    void startServer() throws Exception {
        server = EmbeddedZooKeeper.builder().dataDirectory(directory).start();
        server.awaitServing(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() {
        stores.forEach(ZooKeeperConfigurationStore::close);
        server.close();
    }

    private ZooKeeperConfigurationStore open() {
        ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.builder(server.connectString())
                .cluster("handover")
                .build();
        stores.add(store);
        return store;
    }

    @Test
    void shouldTellWhoIsThereSortedAndWhoChanges() throws Exception {
        List<List<Member>> seen = new CopyOnWriteArrayList<>();
        open().membership().watch(seen::add);
        Await.until("nobody is there", () -> seen.contains(List.<Member>of()));
        ZooKeeperConfigurationStore b = open();
        Await.get(b.membership().announce(member("b", 7102)));
        Await.get(open().membership().announce(member("a", 7101)));
        Await.until("both are there", () -> last(seen).equals(List.of(member("a", 7101), member("b", 7102))));
        Await.get(b.membership().announce(member("b", 7202)));
        Await.until("b has moved", () -> last(seen).equals(List.of(member("a", 7101), member("b", 7202))));
        b.close();
        Await.until("b has gone", () -> last(seen).equals(List.of(member("a", 7101))));
    }

    @Test
    void shouldKeepMembersForASessionTimeoutAfterItsOwnOutage() throws Exception {
        loseAMemberInAnOutage(false);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldDropAMemberHoweverOftenItReconnects() throws Exception {
        loseAMemberInAnOutage(true);
    }

    private void loseAMemberInAnOutage(boolean keepsReconnecting) throws Exception {
        ZooKeeperConfigurationStore late = open();
        Await.get(late.membership().announce(member("a", 7101)));
        String address = server.connectString();
        try (TcpProxy proxy = new TcpProxy(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
                var watching = ZooKeeperConfigurationStore.builder(proxy.connectString())
                        .sessionTimeout(Duration.ofSeconds(keepsReconnecting ? 4 : 2))
                        .build()) {
            List<List<Member>> later = new CopyOnWriteArrayList<>();
            watching.membership().watch(later::add);
            Await.until("a is there", () -> !later.isEmpty());

            proxy.refuse(true);
            proxy.cut();
            late.close();
            Await.get(open().membership().announce(member("b", 7102)));
            proxy.refuse(false);

            Await.until("it is connected again", () -> last(later).contains(member("b", 7102)));
            Await.despiteExceptions("a has not returned", () -> {
                // ZooKeeper answers in order, so the list and its members are read before the next cut.
                for (int read = 0; read < 10; read++) {
                    Await.get(watching.groups());
                }
                boolean isGone = last(later).equals(List.of(member("b", 7102)));
                if (keepsReconnecting && !isGone) {
                    proxy.cut();
                }
                return isGone;
            });
            assertThat(later).contains(List.of(member("a", 7101), member("b", 7102)));
        }
    }

    @Test
    void shouldTakeOverWhatItsFormerProcessHasLeft() throws Exception {
        AtomicReference<List<Member>> seen = new AtomicReference<>();
        open().membership().watch(seen::set);
        ZooKeeperConfigurationStore former = open(); // not closed: killed processes do not close
        Await.get(former.membership().announce(member("a", 7101)));
        ZooKeeperConfigurationStore next = open();
        Await.get(next.membership().announce(member("a", 7111)));
        Await.until("the new process is found", () -> List.of(member("a", 7111)).equals(seen.get()));
        former.close(); // the end of its session must not take the new one's znode with it
        Await.get(open().membership().announce(member("b", 7102)));
        Await.until("both are there", () -> List.of(member("a", 7111), member("b", 7102))
                .equals(seen.get()));
    }

    @Test
    void shouldNotReplaceAnotherProcessThatRuns() throws Exception {
        AtomicReference<List<Member>> seen = new AtomicReference<>();
        ZooKeeperConfigurationStore first = open();
        first.membership().watch(seen::set);
        Await.get(first.membership().announce(member("a", 7101), other -> completedFuture(true)));
        ZooKeeperConfigurationStore second = open();
        List<Member> askedAbout = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> refused = second.membership().announce(member("a", 7111), other -> {
            askedAbout.add(other);
            return new CompletableFuture<Boolean>().completeOnTimeout(true, 50, TimeUnit.MILLISECONDS);
        });
        assertThatThrownBy(() -> Await.get(refused))
                .hasRootCauseInstanceOf(NodeIdInUseException.class)
                .rootCause()
                .hasMessageContainingAll("node id 'a' is in use", ":7101", "give this process another id");
        assertThat(askedAbout).containsExactly(member("a", 7101));
        assertThatThrownBy(() ->
                        Await.get(second.membership().announce(member("a", 7111), other -> completedFuture(false))))
                .as("it is not announced later, either")
                .hasRootCauseInstanceOf(NodeIdInUseException.class);
        Await.get(second.membership().announce(member("b", 7102)));
        Await.until("the first one is undisturbed", () -> List.of(member("a", 7101), member("b", 7102))
                .equals(seen.get()));
    }

    /** With a copied data directory, its boot would condemn the log of the first one. */
    @Test
    void shouldNotRecordTheBootOfASecondProcess() throws Exception {
        NodeId a = NodeId.of("a");
        GroupId group = GroupId.of("orders");
        ReplicaId replica = new ReplicaId(a, UUID.randomUUID());
        ConfigurationStore first = open().forNode(a, "default");
        Await.get(first.membership().announce(member("a", 7101), other -> completedFuture(true)));
        assertThat(Await.get(first.recordBoot(group, replica, 1))).isZero();

        ConfigurationStore second = open().forNode(a, "default");
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        CompletableFuture<Member> asked = new CompletableFuture<>();
        second.membership().announce(member("a", 7111), other -> {
            asked.complete(other);
            return running;
        });
        Await.get(asked);
        CompletableFuture<Long> boot = second.recordBoot(group, replica, 1);
        running.complete(true);
        assertThatThrownBy(() -> Await.get(boot)).hasRootCauseInstanceOf(NodeIdInUseException.class);
        assertThat(Await.get(open().forNode(a, "default").recordBoot(group, replica, 2)))
                .as("the log of the first one can be used again")
                .isEqualTo(1);
    }

    /** Two applications that share a ZooKeeper: the last one is announced, as in earlier releases. */
    @Test
    void shouldLetAnotherProcessWithOtherGroupsRun() throws Exception {
        AtomicReference<List<Member>> seen = new AtomicReference<>();
        ZooKeeperConfigurationStore first = open();
        first.membership().watch(seen::set);
        Await.get(first.membership().announce(member("a", 7101), other -> completedFuture(true)));
        ConfigurationStore second = open().forNode(NodeId.of("a"), "default");

        CompletableFuture<Void> without =
                second.membership().announce(withGroups(7111), other -> completedFuture(true));
        Await.get(open().membership().announce(member("b", 7102)));
        Await.until("b is there", () -> List.of(member("a", 7101), member("b", 7102))
                .equals(seen.get()));
        assertThat(without).as("it has no group, and might be a copy").isNotDone();

        Member payments = withGroups(7111, "payments");
        Await.get(second.membership().announce(payments, other -> completedFuture(true)));
        Await.until("the second one is found", () -> List.of(payments, member("b", 7102))
                .equals(seen.get()));
        Await.get(without);
        assertThat(Await.get(
                        second.recordBoot(GroupId.of("payments"), new ReplicaId(NodeId.of("a"), UUID.randomUUID()), 1)))
                .isZero();
    }

    @Test
    void shouldRefuseAGroupThatAnotherProcessHasAnnouncedBefore() throws Exception {
        ConfigurationStore first = open().forNode(NodeId.of("a"), "default");
        Await.get(first.membership().announce(withGroups(7101, "orders"), other -> completedFuture(true)));
        ConfigurationStore second = open().forNode(NodeId.of("a"), "default");
        Await.get(second.membership().announce(withGroups(7111, "payments"), other -> completedFuture(true)));

        first.membership().announce(withGroups(7101, "orders", "payments"), other -> completedFuture(true));
        ReplicaId replica = new ReplicaId(NodeId.of("a"), UUID.randomUUID());
        assertThatThrownBy(() -> Await.get(first.recordBoot(GroupId.of("payments"), replica, 1)))
                .hasRootCauseInstanceOf(NodeIdInUseException.class)
                .rootCause()
                .hasMessageContainingAll(":7111", "has joined [payments], too");
        assertThat(Await.get(second.recordBoot(GroupId.of("payments"), replica, 1)))
                .as("the second one has the group alone")
                .isZero();
    }

    private static Member withGroups(int port, String... groups) {
        Map<GroupId, UUID> logs = new TreeMap<>();
        for (String group : groups) {
            logs.put(GroupId.of(group), new UUID(1, port));
        }
        return new Member(NodeId.of("a"), "127.0.0.1", port, 1, 1, logs, Map.of());
    }

    @Test
    void shouldReplaceAnotherProcessThatHasEnded() throws Exception {
        Await.get(open().membership().announce(member("a", 7101))); // its session lives on
        ZooKeeperConfigurationStore next = open();
        AtomicReference<List<Member>> seen = new AtomicReference<>();
        next.membership().watch(seen::set);
        Await.get(next.membership().announce(member("a", 7111), other -> completedFuture(false)));
        Await.until("the new one is found", () -> List.of(member("a", 7111)).equals(seen.get()));
    }

    @Test
    void shouldAnnounceAgainWhenTheZnodeWasDeleted() throws Exception {
        AtomicReference<List<Member>> seen = new AtomicReference<>();
        ZooKeeperConfigurationStore store = open();
        store.membership().watch(seen::set);
        Await.get(store.membership().announce(member("a", 7101)));
        ZooKeeper raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        try {
            long created = raw.exists("/handover/nodes/a", false).getCzxid();
            raw.delete("/handover/nodes/a", -1);
            Await.until("it is there again", () -> {
                var stat = raw.exists("/handover/nodes/a", false);
                return stat != null && stat.getCzxid() > created;
            });
        } finally {
            raw.close();
        }
    }

    @Test
    void shouldLeaveOutWhatCannotBeRead() throws Exception {
        AtomicReference<List<Member>> seen = new AtomicReference<>();
        ZooKeeperConfigurationStore store = open();
        Await.get(store.membership().announce(member("a", 7101)));
        ZooKeeper raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        try {
            raw.create("/handover/nodes/x", new byte[] {1}, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            store.membership().watch(seen::set);
            Await.until(
                    "the readable one is told", () -> List.of(member("a", 7101)).equals(seen.get()));
        } finally {
            raw.close();
        }
        assertThat(seen.get()).hasSize(1);
    }

    private static List<Member> last(List<List<Member>> seen) {
        return seen.get(seen.size() - 1);
    }
}

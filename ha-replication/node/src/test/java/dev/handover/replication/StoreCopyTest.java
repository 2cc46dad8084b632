package dev.handover.replication;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.TestEnvironment;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.MovedGroup;
import dev.handover.replication.recovery.internal.StoreCopy;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is copied between two stores, and when that is refused. */
@Simulated
@Timeout(30)
class StoreCopyTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final ReplicaId A = new ReplicaId(NodeId.of("a"), new UUID(1, 1));
    private static final ReplicaId B = new ReplicaId(NodeId.of("b"), new UUID(2, 2));

    private final InMemoryConfigurationStore old = new InMemoryConfigurationStore(TestEnvironment.current());
    private final InMemoryConfigurationStore next = new InMemoryConfigurationStore(TestEnvironment.current());
    private final ConfigurationStore from = old.connect();
    private final ConfigurationStore to = next.connect();

    @BeforeEach
    void store() throws Exception {
        get(from.recordBoot(GROUP, A, 7));
        get(from.recordBoot(GROUP, B, 3));
        get(from.recordBoot(GROUP, B, 2)); // a copied directory, which is condemned
        change(from, GROUP, ConfigurationStore.NOT_EXISTING, 5, List.of(A, B));
        get(from.records().compareAndSet("r", RecordStore.NOT_EXISTING, "one".getBytes(US_ASCII)));
    }

    @AfterEach
    void close() {
        old.close();
        next.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(10, TimeUnit.SECONDS);
    }

    private static void change(ConfigurationStore store, GroupId group, int version, long epoch, List<ReplicaId> inSync)
            throws Exception {
        get(store.compareAndSet(
                group,
                version,
                new Configuration(
                        new UUID(9, 9), epoch, A, inSync, 1, 1, UUID.randomUUID(), "a leads", 0, List.of(), 0)));
    }

    private static Configuration read(ConfigurationStore store) throws Exception {
        return get(store.read(GROUP)).orElseThrow().configuration();
    }

    @Test
    void shouldCopyEverythingAndLeaveAMark() throws Exception {
        assertThat(StoreCopy.run(from, to, LIMIT)).isEqualTo(new StoreCopy.Result(List.of(GROUP), 1));
        Configuration copy = read(to);
        assertThat(copy.leader()).isEqualTo(A);
        assertThat(copy.inSync()).containsExactly(A, B);
        Configuration mark = read(from);
        assertThat(MovedGroup.isMark(mark)).isTrue();
        assertThat(mark.epoch())
                .as("a replica that has seen it can use the copy")
                .isBetween(6L, copy.epoch() - 1);
        assertThat(get(to.bootCounters(GROUP))).isEqualTo(Map.of(A, 7L, B, ConfigurationStore.CONDEMNED));
        assertThat(get(to.records().read("r")).orElseThrow().content()).isEqualTo("one".getBytes(US_ASCII));
        assertThat(StoreCopy.run(from, to, LIMIT).groups()).as("once more").isEmpty();
        assertThat(read(to)).isEqualTo(copy);
    }

    @Test
    void shouldReturnWithoutWhatWasRemovedMeanwhile() throws Exception {
        GroupId removed = GroupId.of("removed");
        change(from, removed, ConfigurationStore.NOT_EXISTING, 1, List.of(A));
        StoreCopy.run(from, to, LIMIT);
        get(to.forget(removed, 0));
        get(to.records().delete("r", 0));
        get(to.records().compareAndSet("s", RecordStore.NOT_EXISTING, new byte[1]));

        StoreCopy.run(to, from, LIMIT);
        assertThat(read(from).inSync()).containsExactly(A, B);
        assertThat(get(from.read(removed))).isEmpty();
        assertThat(get(from.records().names())).containsExactly("s");
        assertThat(get(from.recordBoot(GROUP, A, 8)))
                .as("the same counters are no copied directory")
                .isEqualTo(7);
    }

    /** It stopped before it had marked the old store, in which nodes have run since. */
    @Test
    void shouldTakeTheNewestStateAfterAnInterruptedCopy() throws Exception {
        Optional<VersionedConfiguration> before = old.backup(GROUP);
        StoreCopy.run(from, to, LIMIT);
        old.restore(GROUP, before);
        change(from, GROUP, before.orElseThrow().version(), 6, List.of(A)); // b has less now
        StoreCopy.run(from, to, LIMIT);
        assertThat(read(to).inSync()).containsExactly(A);
        assertThat(MovedGroup.isMark(read(from))).isTrue();
    }

    /** It stopped between two marks, and nodes have used the new store since for the group that was moved. */
    @Test
    void shouldFinishACopyWithoutTouchingWhatIsInUse() throws Exception {
        GroupId second = GroupId.of("second");
        change(from, second, ConfigurationStore.NOT_EXISTING, 1, List.of(A));
        Optional<VersionedConfiguration> before = old.backup(second);
        StoreCopy.run(from, to, LIMIT);
        old.restore(second, before);
        change(to, GROUP, 0, 8, List.of(B, A));
        get(to.records().compareAndSet("r", 0, "newer".getBytes(US_ASCII)));

        assertThat(StoreCopy.run(from, to, LIMIT)).isEqualTo(new StoreCopy.Result(List.of(second), 0));
        assertThat(read(to).epoch()).isEqualTo(8);
        assertThat(get(to.records().read("r")).orElseThrow().content()).isEqualTo("newer".getBytes(US_ASCII));
        assertThat(MovedGroup.isMark(get(from.read(second)).orElseThrow().configuration()))
                .isTrue();
    }

    @Test
    void shouldRefuseWhileANodeRunsWithAGroup() throws Exception {
        get(to.membership().announce(new Member(NodeId.of("w"), "host3", 7101, 1, 1, Map.of(), Map.of())));
        get(from.membership().announce(new Member(A.node(), "host1", 7101, 1, 1, Map.of(GROUP, A.logId()), Map.of())));
        assertRefused("node a runs with groups [g]", "Stop all nodes first");
    }

    @Test
    void shouldRefuseWhenThereIsNothingToCopyOrAnotherClusterThere() throws Exception {
        change(to, GroupId.of("other"), ConfigurationStore.NOT_EXISTING, 4, List.of(A));
        assertRefused("group other is in use in ZooKeeper, in epoch 4");
        assertThatThrownBy(() ->
                        StoreCopy.run(new InMemoryConfigurationStore(TestEnvironment.current()).connect(), to, LIMIT))
                .isInstanceOf(RecoveryRefusedException.class)
                .hasMessageContaining("has no group to copy");
        StoreCopy.run(from, new InMemoryConfigurationStore(TestEnvironment.current()).connect(), LIMIT);
        assertThatThrownBy(() -> StoreCopy.run(from, to, LIMIT))
                .isInstanceOf(RecoveryRefusedException.class)
                .hasMessageContaining("group g was moved to ZooKeeper");
    }

    private void assertRefused(String... reasons) throws Exception {
        Configuration before = read(from);
        assertThatThrownBy(() -> StoreCopy.run(from, to, LIMIT))
                .isInstanceOf(RecoveryRefusedException.class)
                .hasMessageContainingAll(reasons);
        assertThat(read(from)).as("nothing was changed").isEqualTo(before);
        assertThat(get(to.read(GROUP))).isEmpty();
    }
}

package dev.handover.coordination;

import static dev.handover.coordination.ConfigurationStore.CONDEMNED;
import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** What every {@link ConfigurationStore} keeps. */
public abstract class ConfigurationStoreContract {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final UUID LINEAGE = new UUID(5, 6);
    private static final ReplicaId A = new ReplicaId(NodeId.of("a"), new UUID(7, 8));
    private static final ReplicaId B = new ReplicaId(NodeId.of("b"), new UUID(9, 10));

    /** The store as one process sees it, and its connection, which a test can break. */
    protected interface Client {
        ConfigurationStore store();

        /** The name under which it announces itself. */
        NodeId node();

        /** Nothing gets through any more. */
        void cut() throws Exception;

        /** Everything gets through again. */
        void mend() throws Exception;
    }

    /** Connects another process to the store of this test, which is empty at first. Operations take some seconds at most. */
    protected abstract Client connect() throws Exception;

    private static Configuration configuration(long epoch, ReplicaId leader) {
        return new Configuration(
                LINEAGE, epoch, leader, List.of(A, B), 1, 1, UUID.randomUUID(), "test " + epoch, 0, List.of(), 0);
    }

    @Test
    void shouldCreateChangeAndRead() throws Exception {
        ConfigurationStore store = connect().store();
        assertThat(Await.get(store.read(GROUP))).isEmpty();
        Configuration first = configuration(1, A);
        assertThat(Await.get(store.compareAndSet(GROUP, NOT_EXISTING, first)))
                .isEqualTo(new CasOutcome.Applied(new VersionedConfiguration(first, 0)));
        Configuration second = configuration(2, B);
        assertThat(Await.get(store.compareAndSet(GROUP, 0, second)))
                .isEqualTo(new CasOutcome.Applied(new VersionedConfiguration(second, 1)));
        assertThat(Await.get(store.read(GROUP))).contains(new VersionedConfiguration(second, 1));
        assertThat(Await.get(store.read(GroupId.of("other")))).isEmpty();
    }

    @Test
    void shouldTellTheWinnerOnConflict() throws Exception {
        ConfigurationStore store = connect().store();
        Configuration first = configuration(1, A);
        Configuration other = configuration(1, B);
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, first));
        CasOutcome conflict = new CasOutcome.Conflict(new VersionedConfiguration(first, 0));
        assertThat(Await.get(store.compareAndSet(GROUP, NOT_EXISTING, other))).isEqualTo(conflict);
        assertThat(Await.get(store.compareAndSet(GROUP, 7, other))).isEqualTo(conflict);
        assertThat(Await.get(store.compareAndSet(GroupId.of("none"), 7, other)))
                .isEqualTo(new CasOutcome.Conflict(null));
    }

    @Test
    void shouldRecognizeItsOwnProposalWhenItIsProposedAgain() throws Exception {
        ConfigurationStore store = connect().store();
        Configuration first = configuration(1, A);
        Configuration second = configuration(2, B);
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, first));
        assertThat(Await.get(store.compareAndSet(GROUP, NOT_EXISTING, first)))
                .isEqualTo(new CasOutcome.Applied(new VersionedConfiguration(first, 0)));
        Await.get(store.compareAndSet(GROUP, 0, second));
        assertThat(Await.get(store.compareAndSet(GROUP, 0, second)))
                .isEqualTo(new CasOutcome.Applied(new VersionedConfiguration(second, 1)));
    }

    @Test
    void shouldLetExactlyOneOfTwoWritersWinEachVersion() throws Exception {
        ConfigurationStore store = connect().store();
        ConfigurationStore other = connect().store();
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        for (int version = 0; version < 20; version++) {
            CompletableFuture<CasOutcome> one = store.compareAndSet(GROUP, version, configuration(version + 2, A));
            CompletableFuture<CasOutcome> two = other.compareAndSet(GROUP, version, configuration(version + 2, B));
            List<CasOutcome> outcomes = List.of(Await.get(one), Await.get(two));
            VersionedConfiguration winner = Await.get(store.read(GROUP)).orElseThrow();
            assertThat(winner.version()).isEqualTo(version + 1);
            assertThat(outcomes)
                    .containsExactlyInAnyOrder(new CasOutcome.Applied(winner), new CasOutcome.Conflict(winner));
        }
    }

    @Test
    void shouldSayWhenNobodyKnowsAndStoreTheProposalOnce() throws Exception {
        Client client = connect();
        ConfigurationStore witness = connect().store();
        Configuration first = configuration(1, A);
        Await.get(witness.compareAndSet(GROUP, NOT_EXISTING, first));
        assertThat(Await.get(client.store().read(GROUP))).isPresent();
        client.cut();
        Configuration second = configuration(2, B);
        CompletableFuture<CasOutcome> cas = client.store().compareAndSet(GROUP, 0, second);
        assertThatThrownBy(() -> Await.get(client.store().read(GROUP)))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(IOException.class);
        assertThat(Await.get(cas)).isInstanceOf(CasOutcome.InDoubt.class);
        client.mend();
        VersionedConfiguration stored = new VersionedConfiguration(second, 1);
        Await.until("proposed again (R10)", () -> Await.get(client.store().compareAndSet(GROUP, 0, second))
                .equals(new CasOutcome.Applied(stored)));
        assertThat(Await.get(witness.read(GROUP))).contains(stored);
    }

    @Test
    void shouldNotStoreLateWhatHasLost() throws Exception {
        Client client = connect();
        ConfigurationStore witness = connect().store();
        Await.get(witness.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        assertThat(Await.get(client.store().read(GROUP))).isPresent();
        client.cut();
        CompletableFuture<CasOutcome> late = client.store().compareAndSet(GROUP, 0, configuration(2, B));
        Configuration winner = configuration(2, A);
        VersionedConfiguration stored = new VersionedConfiguration(winner, 1);
        assertThat(Await.get(witness.compareAndSet(GROUP, 0, winner))).isEqualTo(new CasOutcome.Applied(stored));
        client.mend();
        CasOutcome outcome = Await.get(late);
        assertThat(outcome.equals(new CasOutcome.Conflict(stored)) || outcome instanceof CasOutcome.InDoubt)
                .as(outcome.toString())
                .isTrue();
        assertThat(Await.get(witness.read(GROUP))).contains(stored);
    }

    @Test
    void shouldWatchInOrderFromTheBeginningUntilClosed() throws Exception {
        ConfigurationStore store = connect().store();
        ConfigurationStore writer = connect().store();
        List<Long> seen = new CopyOnWriteArrayList<>();
        Registration registration =
                store.watch(GROUP, stored -> seen.add(stored.configuration().epoch()));
        Await.get(writer.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        Await.until("the first configuration is seen", () -> seen.contains(1L));
        for (int version = 0; version < 50; version++) {
            Await.get(writer.compareAndSet(GROUP, version, configuration(version + 2, A)));
        }
        Await.until("the last configuration is seen", () -> seen.contains(51L));
        assertThat(seen).isSorted().doesNotHaveDuplicates();

        List<Long> late = new CopyOnWriteArrayList<>();
        store.watch(GROUP, stored -> late.add(stored.configuration().epoch()));
        Await.until("a late listener gets what is there", () -> late.contains(51L));
        registration.close();
        registration.close();
        int before = seen.size();
        Await.get(writer.compareAndSet(GROUP, 50, configuration(52, A)));
        Await.until("the other listener is still served", () -> late.contains(52L));
        assertThat(seen).hasSize(before);
    }

    @Test
    void shouldSeeTheLastChangeAfterAGap() throws Exception {
        Client client = connect();
        ConfigurationStore writer = connect().store();
        List<Long> seen = new CopyOnWriteArrayList<>();
        Await.get(writer.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        client.store().watch(GROUP, stored -> seen.add(stored.configuration().epoch()));
        Await.until("the first configuration is seen", () -> seen.contains(1L));
        client.cut();
        Await.get(writer.compareAndSet(GROUP, 0, configuration(2, B)));
        Await.get(writer.compareAndSet(GROUP, 1, configuration(3, A)));
        client.mend();
        Await.until("the last configuration is seen", () -> seen.contains(3L));
        assertThat(seen).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void shouldRecordBootsPerIdentity() throws Exception {
        ConfigurationStore store = connect().store();
        ConfigurationStore nextProcess = connect().store();
        assertThat(Await.get(store.recordBoot(GROUP, A, 1))).isZero();
        assertThat(Await.get(nextProcess.recordBoot(GROUP, A, 2))).isEqualTo(1);
        assertThat(Await.get(nextProcess.recordBoot(GROUP, A, 2)))
                .as("repeated by the same process")
                .isEqualTo(1);
        assertThat(Await.get(store.recordBoot(GROUP, A, 2)))
                .as("rolled back by one")
                .isEqualTo(2);
        assertThat(Await.get(store.recordBoot(GROUP, A, 3)))
                .as("the refused start has raised the counter on disk, and its supervisor starts it again")
                .isEqualTo(CONDEMNED);
        ReplicaId wiped = new ReplicaId(A.node(), UUID.randomUUID());
        assertThat(Await.get(store.recordBoot(GROUP, wiped, 1))).as("new log").isZero();
        assertThat(Await.get(nextProcess.recordBoot(GROUP, A, 9)))
                .as("refused for good")
                .isEqualTo(CONDEMNED);
        assertThat(Await.get(store.recordBoot(GroupId.of("other"), A, 1))).isZero();
    }

    @Test
    void shouldAcceptOneStartOfACopiedVolume() throws Exception {
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            answers.add(connect().store().recordBoot(GROUP, A, 1));
        }
        int accepted = 0;
        for (CompletableFuture<Long> answer : answers) {
            accepted += Await.get(answer) == 0 ? 1 : 0;
        }
        assertThat(accepted).isEqualTo(1);
    }

    @Test
    void shouldForgetAGroupOnlyAsItIsKnown() throws Exception {
        ConfigurationStore store = connect().store();
        Await.get(store.recordBoot(GROUP, A, 1));
        Await.get(store.recordBoot(GROUP, B, 1));
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        Await.get(store.compareAndSet(GROUP, 0, configuration(2, B)));
        assertThat(Await.get(store.startedNodes(GROUP))).containsExactly(A.node(), B.node());
        assertThat(Await.get(store.groups())).containsExactly(GROUP);
        for (int other : List.of(NOT_EXISTING, 0)) {
            assertThatThrownBy(() -> Await.get(store.forget(GROUP, other)))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("has changed")
                    .hasMessageContaining("Nothing was removed");
        }
        assertThat(Await.get(store.forget(GROUP, 1))).isNotEmpty();
        assertThat(Await.get(store.read(GROUP))).isEmpty();
        assertThat(Await.get(store.groups())).isEmpty();
        assertThat(Await.get(store.startedNodes(GROUP))).isEmpty();
        assertThat(Await.get(store.forget(GROUP, NOT_EXISTING)))
                .as("there is nothing")
                .isEmpty();
        assertThat(Await.get(store.recordBoot(GROUP, A, 1)))
                .as("it starts empty")
                .isZero();
        assertThat(Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A))))
                .isInstanceOf(CasOutcome.Applied.class);
    }

    @Test
    void shouldKeepTheSpareReplica() throws Exception {
        ConfigurationStore store = connect().store();
        Configuration next = configuration(1, A).withSpare(1);

        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, next));

        assertThat(Await.get(connect().store().read(GROUP)).orElseThrow().configuration())
                .isEqualTo(next);
    }

    @Test
    void shouldTellWhichNodesAreThere() throws Exception {
        List<List<Member>> seen = new CopyOnWriteArrayList<>();
        connect().store().membership().watch(seen::add);
        Client one = connect();
        Client two = connect();
        Member first = member(one, 7101);
        Member second = member(two, 7102);
        Await.get(one.store().membership().announce(first));
        Await.get(two.store().membership().announce(second));
        Await.until("both are there", () -> last(seen).size() == 2 && last(seen).containsAll(List.of(first, second)));
        Member moved = member(two, 7202);
        Await.get(two.store().membership().announce(moved));
        Await.until(
                "one has moved", () -> last(seen).contains(moved) && last(seen).size() == 2);
        two.store().close();
        Await.until("it has gone", () -> last(seen).equals(List.of(first)));
    }

    private static Member member(Client client, int port) {
        return new Member(client.node(), "127.0.0.1", port, 1, 1, Map.of(GROUP, A.logId()), Map.of());
    }

    private static List<Member> last(List<List<Member>> seen) {
        return seen.isEmpty() ? List.of() : seen.get(seen.size() - 1);
    }

    @Test
    void shouldRefuseWhatMakesNoSense() throws Exception {
        ConfigurationStore store = connect().store();
        assertThatThrownBy(() -> store.compareAndSet(GROUP, -2, configuration(1, A)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-2");
        assertThatThrownBy(() -> store.recordBoot(GROUP, A, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("boot counter 0");
    }

    @Test
    void shouldCompleteEverythingAfterItsEnd() throws Exception {
        Client client = connect();
        Await.get(client.store().read(GROUP));
        client.cut();
        CompletableFuture<CasOutcome> open = client.store().compareAndSet(GROUP, NOT_EXISTING, configuration(1, A));
        client.store().close();
        client.store().close();
        assertThat(Await.get(open)).isInstanceOf(CasOutcome.InDoubt.class);
        assertThatThrownBy(() -> Await.get(client.store().read(GROUP)))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining("closed");
        assertThat(Await.get(client.store().compareAndSet(GROUP, NOT_EXISTING, configuration(1, A))))
                .isEqualTo(new CasOutcome.InDoubt("the store is closed"));
    }
}

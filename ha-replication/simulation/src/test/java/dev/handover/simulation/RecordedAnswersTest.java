package dev.handover.simulation;

import static dev.handover.simulation.Bank.LARGE;
import static dev.handover.simulation.Bank.SMALL;
import static dev.handover.simulation.Bank.Trait.LIMIT;
import static dev.handover.simulation.Bank.Trait.NO_RECORDS;
import static dev.handover.simulation.Bank.Trait.OUTBOX;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.Configuration;
import dev.handover.Tier;
import dev.handover.replication.Consistency;
import dev.handover.replication.LogPosition;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.simulation.Bank.Pod;
import dev.handover.simulation.Bank.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No caller, read or outbox learns an outcome before its record is committed (O1). */
@Tag(Tier.SLOW)
class RecordedAnswersTest {
    private final Bank bank = new Bank(1, Store.DISPOSABLE);

    @AfterEach
    void end() {
        bank.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void shouldTellNothingBeforeTheRecordIsCommitted(String versionOfFollower) {
        Pod leader = bank.start("a", "1", OUTBOX).ready();
        Pod follower = bank.start("b", versionOfFollower, OUTBOX).ready();
        List<Byte> delivered = new ArrayList<>();
        leader.account.outbox.deliver(messages -> messages.forEach(message -> delivered.add(message.payload()[0])));
        follower.book(SMALL);
        bank.await(
                "the first message is delivered",
                () -> leader.account.outbox.backlog().messages() == 0);

        CompletableFuture<byte[]> answer = applyWithoutRecord(follower, LARGE);
        List<CompletableFuture<Long>> reads = waitingReads(leader);
        bank.simulator.sleep(ofMillis(800));

        assertThat(answer).isNotDone();
        assertThat(reads).noneMatch(CompletableFuture::isDone);
        assertThat(delivered).containsExactly((byte) SMALL);
        assertThat(bank.ended(leader.log.read(Consistency.LOCAL, () -> leader.account.total)))
                .isCompletedWithValue((long) SMALL + LARGE);
        assertThat(follower.total())
                .as("a read on the follower, which need not wait")
                .isEqualTo(SMALL);
        assertThat(answer).isNotDone();

        bank.database.thaw();
        assertThat(bank.ended(answer)).isCompleted();
        reads.forEach(read -> assertThat(bank.ended(read)).isCompletedWithValue((long) SMALL + LARGE));
        bank.await("the message is delivered", () -> delivered.contains((byte) LARGE));
    }

    @Test
    void shouldEndAllWaitsIfNoRecordIsCommitted() {
        Pod leader = bank.start("a", "1").ready();
        bank.start("b", "1").ready();
        leader.book(SMALL);

        List<CompletableFuture<?>> calls = new ArrayList<>(List.of(applyWithoutRecord(leader, LARGE)));
        calls.addAll(waitingReads(leader));
        bank.simulator.sleep(ofSeconds(6));

        assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    /** Both copies of the command are committed together, so the second one finds the answer in its session. */
    @Test
    void shouldNotAnswerARepeatedCommandBeforeTheRecord() {
        Pod leader = bank.start("a", "1").ready();
        Pod follower = bank.start("b", "1").ready();
        follower.book(SMALL);
        long lastIndex = leader.log.status().lastIndex();
        leader.account.blocksNanos = ofMillis(200).toNanos();

        bank.decisions = (id, isAccepted) -> bank.database.freeze();
        CompletableFuture<byte[]> answer = follower.log.submit(new byte[] {LARGE, 0, 0, 0, 0});
        bank.simulator.sleep(ofMillis(20));
        bank.network.resetConnections("a", "b");
        bank.simulator.sleep(ofMillis(800));

        assertThat(leader.log.status().appliedIndex()).as("both copies").isEqualTo(lastIndex + 2);
        assertThat(answer).isNotDone();
        bank.decisions = (id, isAccepted) -> {};
        bank.database.thaw();
        assertThat(bank.ended(answer)).isCompleted();
        assertThat(follower.total()).isEqualTo(SMALL + LARGE);
    }

    /** The follower has the record, and never passes the command to its state machine. */
    @Test
    void shouldGiveTheReasonOfARejectionAfterAFailover() {
        Pod leader = bank.start("a", "1", LIMIT).ready();
        Pod follower = bank.start("b", "2").ready();
        follower.book(SMALL);

        CompletableFuture<byte[]> answer = applyWithoutRecord(follower, LARGE);
        bank.simulator.sleep(ofMillis(20));
        leader.process.kill();
        bank.database.thaw();

        assertThatThrownBy(bank.ended(answer)::join)
                .cause()
                .isInstanceOf(CommandRejectedException.class)
                .hasMessage("not " + LARGE);
        follower.hasEverything();
    }

    /** The successor records nothing, or its difference is accepted. So no record stops the old leader. */
    @ParameterizedTest
    @EnumSource(names = {"NO_RECORDS", "ACCEPTS"})
    void shouldNotTellWhatASuccessorHasDecidedOtherwise(Trait trait) {
        Pod leader = bank.start("a", "1").ready();
        Pod strict = bank.start("b", "2", LIMIT, trait).ready();
        leader.book(SMALL);
        strict.hasEverything();
        strict.account.blocksNanos = ofMillis(200).toNanos();

        CompletableFuture<byte[]> answer = commitWithoutRecord(leader);
        CompletableFuture<Long> read = leader.read();
        bank.simulator.sleep(ofMillis(20));
        leader.process.pause();
        bank.await("b leads", () -> strict.log.status().role().leads());
        leader.process.resume();

        assertThatThrownBy(bank.ended(answer)::join).hasCauseInstanceOf(CommandRejectedException.class);
        assertThat(bank.ended(read)).isCompletedExceptionally();
        strict.hasEverything();
    }

    @Test
    void shouldLeaveTheLastCommandOfADeadLeaderToItsSuccessor() {
        Pod leader = bank.start("a", "1").ready();
        Pod follower = bank.start("b", "1").ready();
        leader.book(SMALL);

        CompletableFuture<byte[]> unused = commitWithoutRecord(leader);
        bank.database.freeze();
        leader.process.kill();
        bank.simulator.sleep(ofSeconds(2));

        assertThat(follower.log.status().commitIndex())
                .isGreaterThan(follower.log.status().appliedIndex());
        assertThat(follower.account.total).isEqualTo(SMALL);
        bank.database.thaw();
        bank.await("the successor applies it", () -> follower.account.total == SMALL + LARGE);
    }

    @Test
    void shouldAwaitTheRecordOnASiteThatHasLostItsLink() {
        try (Bank sites = new Bank(1, Store.VOTERS)) {
            sites.settings = builder -> builder.otherSite("x=x:7101,y=y:7101");
            Pod leader = sites.launch("a", "1", Set.of());
            sites.await("a has started", () -> leader.log != null);
            sites.settings =
                    builder -> builder.voters("x=x:7101").otherSite("a=a:7101").secondSite(true);
            List<Pod> copies =
                    List.of(sites.start("x", "1").ready(), sites.start("y", "1").ready());
            leader.book(SMALL);
            leader.account.blocksNanos = ofMillis(200).toNanos();

            CompletableFuture<byte[]> unused = leader.log.submit(new byte[] {LARGE});
            sites.simulator.sleep(ofMillis(150));
            copies.forEach(copy -> sites.network.cutOneWay("a", copy.name));
            sites.simulator.sleep(ofSeconds(2));

            assertThat(copies).allSatisfy(copy -> {
                assertThat(copy.log.status().commitIndex())
                        .isGreaterThan(copy.log.status().appliedIndex());
                assertThat(copy.account.total).isEqualTo(SMALL);
            });
            sites.network.heal();
            copies.forEach(copy -> sites.await("the record arrives", () -> copy.account.total == SMALL + LARGE));
        }
    }

    @Test
    void shouldConfirmTheLeadershipWhileARecordIsOutstanding() {
        Pod leader = bank.start("a", "1").ready();
        bank.start("b", "1").ready();
        leader.book(SMALL);

        CompletableFuture<byte[]> answer = applyWithoutRecord(leader, LARGE);
        bank.simulator.sleep(ofSeconds(2));

        assertThat(bank.ended(leader.log.leadership().confirmedAsync()).join()).isPresent();
        assertThat(answer).isNotDone();
    }

    @Test
    void shouldRepeatAReadThatHasBecomeTooOldForItsBound() {
        Pod leader = bank.start("a", "1").ready();
        bank.start("b", "1").ready();
        leader.book(SMALL);

        CompletableFuture<byte[]> unused = applyWithoutRecord(leader, LARGE);
        CompletableFuture<Long> ranNanos = leader.log.read(ofMillis(300), bank.simulator::nowNanos);
        bank.simulator.sleep(ofMillis(800));
        long thawedNanos = bank.simulator.nowNanos();
        bank.database.thaw();

        assertThat(bank.ended(ranNanos).join()).isGreaterThanOrEqualTo(thawedNanos);
    }

    @Test
    void shouldPassOnTheLeadersAnswerBeforeASlowFollowerHasAppliedTheCommand() {
        Pod leader = bank.start("a", "1").ready();
        Pod follower = bank.start("b", "1").ready();
        bank.start("c", "1").ready();
        leader.book(SMALL);
        follower.hasEverything();
        follower.account.blocksNanos = ofMillis(400).toNanos();

        follower.book(SMALL);

        assertThat(follower.account.total).isEqualTo(SMALL);
    }

    @Test
    void shouldRecordMoreReasonsThanOneRecordHolds() {
        Pod leader = bank.start("a", "1", LIMIT).ready();
        Pod follower = bank.start("b", "2").ready();
        leader.book(SMALL);
        for (int left = 3000; left > 0; left--) {
            CompletableFuture<byte[]> unused = leader.log.submit(new byte[] {LARGE});
        }
        leader.book(SMALL);

        follower.hasEverything();
    }

    /**
     * The archive may end with a rejected command whose record is only among the inherited rows. A restart that does
     * not see those rows applies that command with its own rules. Its thread can continue at once, as this task does.
     */
    @Test
    void shouldShowInheritedEntriesBeforeTheRestartContinues() {
        Pod killed = bank.start("a", "1").ready();
        killed.trickle(3);
        killed.process.kill();
        Pod next = bank.launch("b", "2", Set.of());
        bank.simulator.sleep(ofSeconds(1));
        Replica replica = next.node.internals().runtime().replica(Bank.GROUP);
        Configuration known = replica.standing().configuration();
        long index = replica.board().lastIndex() + 1;
        LogEntry entry = LogEntry.barrier(index, known.epoch(), Long.MAX_VALUE, new byte[0]);
        var rows = new Effect.WriteThrough(known.epoch(), index == 1 ? 0 : known.epoch(), List.of(entry));

        CompletableFuture<Long> seen = new CompletableFuture<>();

        replica.post(new Event.Inherited(known.lineage(), rows));
        replica.node().loop().run(() -> seen.complete(replica.board().lastIndex()));

        assertThat(bank.ended(seen)).isCompletedWithValue(index);
    }

    @Test
    void shouldSwitchRecordsOffAndOnInRollingRestarts() {
        List<Pod> pods = new ArrayList<>(
                List.of(bank.start("a", "1").ready(), bank.start("b", "1").ready()));
        for (Trait[] traits : List.of(new Trait[] {NO_RECORDS}, new Trait[0])) {
            for (int i = 0; i < pods.size(); i++) {
                pods.get(i).snapshot();
                pods.set(i, pods.get(i).restart("1", traits).ready());
                pods.forEach(pod -> pod.trickle(1));
                pods.forEach(Pod::hasEverything);
            }
            long lastIndex = pods.get(0).log.status().lastIndex();
            pods.get(0).book(SMALL);
            pods.get(0).hasEverything();
            assertThat(pods.get(0).log.status().lastIndex() - lastIndex).isEqualTo(traits.length == 0 ? 2 : 1);
        }
        assertThat(bank.hasFoundADifference()).isFalse();
    }

    /** Returns when the leader has applied the command. The database then answers nothing until it is thawed. */
    private CompletableFuture<byte[]> applyWithoutRecord(Pod caller, int amount) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        bank.decisions = (id, isAccepted) -> {
            if (applied.complete(null)) {
                bank.database.freeze();
            }
        };
        CompletableFuture<byte[]> answer = caller.log.submit(new byte[] {(byte) amount, 0, 0, 0, 0});
        bank.ended(applied);
        return answer;
    }

    /** Returns while the leader applies a large amount, which its followers know to be committed. */
    private CompletableFuture<byte[]> commitWithoutRecord(Pod leader) {
        leader.account.blocksNanos = ofMillis(200).toNanos();
        CompletableFuture<byte[]> answer = leader.log.submit(new byte[] {LARGE});
        bank.simulator.sleep(ofMillis(150));
        leader.account.blocksNanos = 0;
        return answer;
    }

    private static List<CompletableFuture<Long>> waitingReads(Pod pod) {
        return List.of(
                pod.read(),
                pod.log.read(ofSeconds(10), () -> pod.account.total),
                pod.log.read(LogPosition.START, () -> pod.account.total));
    }
}

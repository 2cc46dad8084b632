package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.entry;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static dev.handover.replication.protocol.internal.SpareBench.D;
import static dev.handover.replication.protocol.internal.SpareBench.FIVE;
import static dev.handover.replication.protocol.internal.SpareBench.FOUR;
import static dev.handover.replication.protocol.internal.SpareBench.THREE;
import static dev.handover.replication.protocol.internal.SpareBench.elected;
import static dev.handover.replication.protocol.internal.SpareBench.leader;
import static dev.handover.replication.protocol.internal.SpareBench.lose;
import static dev.handover.replication.protocol.internal.SpareBench.member;
import static dev.handover.replication.protocol.internal.SpareBench.promise;
import static dev.handover.replication.protocol.internal.SpareBench.proposals;
import static dev.handover.replication.protocol.internal.SpareBench.spared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How a member that may have been the spare one becomes leader (R23, R26). Here, B replaces A in epoch 6. */
class TailRecoveryTest {
    private static List<String> written(CoreBench bench) {
        return bench.all(Effect.WriteEntries.class).stream()
                .flatMap(write -> write.entries().stream())
                .map(one -> one.index() + "@" + one.epoch())
                .toList();
    }

    /** Returns the promise of a log that ends at the given position, with the entries after the previous one. */
    private static Message.Promise offer(
            long lastIndex, long lastEpoch, long prevIndex, long prevEpoch, LogEntry... entries) {
        return new Message.Promise(6, lastIndex, lastEpoch, 0, prevIndex, prevEpoch, List.of(entries));
    }

    // ---- the proposal

    @Test
    void shouldProposeOnlyWhileItReachesAnotherMemberAndKeepTheSetWhole() {
        CoreBench bench = member(B, THREE, 1);
        lose(bench, C);
        for (int i = 0; i < 20; i++) {
            bench.tick(100);
        }
        assertThat(proposals(bench)).as("A is silent, but connected").isEmpty();
        lose(bench, A);
        bench.connect(C);
        bench.receive(C, new Message.ReadIndexReply(-1, -1));
        bench.tick(10);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B, C);
    }

    @Test
    void shouldLetOthersGoFirstIfItKnowsThatItLacksCommittedEntries() {
        CoreBench bench = member(B, THREE, 1);
        bench.receive(A, append(5, 9, 5, 9));
        lose(bench, A);
        bench.tick(1);
        bench.tick(124);
        assertThat(proposals(bench)).isEmpty();
        bench.tick(1);
        assertThat(proposals(bench)).hasSize(1);
    }

    /** The proposal may be dropped in doubt and stored later. Without A, the target would ask for no promise. */
    @Test
    void shouldKeepTheSetWholeInTheTransferOfALeaderWhoseDiskStalls() {
        CoreBench bench = leader(THREE);
        bench.propose("k");
        for (int i = 0; i < 12; i++) {
            bench.acknowledge(B);
            bench.acknowledge(C);
            bench.tick(50);
        }
        assertThat(proposals(bench).get(0).leader()).isEqualTo(B);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B, C);
    }

    // ---- the promise

    @Test
    void shouldDelayItsStopUntilTheSuccessorOfALostLeaderHasItsPromise() {
        CoreBench bench = stopsAndLosesItsLeader();
        bench.tick(200);
        bench.receive(B, new Message.Prepare(6, 1, 1));
        bench.persist();

        assertThat(bench.sent(Message.Promise.class)).hasSize(1);
        assertThat(bench.all(Effect.Stopped.class)).isEmpty();
    }

    @Test
    void shouldDelayItsStopForASuccessorForAtMostTheDrainTimeout() {
        CoreBench bench = stopsAndLosesItsLeader();
        bench.tick(1900);
        assertThat(bench.all(Effect.Stopped.class)).isEmpty();
        bench.tick(100);
        assertThat(bench.all(Effect.Stopped.class)).hasSize(1);
    }

    @Test
    void shouldNotDelayItsStopForAMemberThatStopsTooOrIsGone() {
        CoreBench beside = member(C, THREE, 1);
        beside.receive(B, new Message.Readiness(Message.ReadinessState.STOPPING, 0));
        beside.tick(1000); // B does not repeat it
        beside.step(new Event.Stop());
        lose(beside, A);
        assertThat(beside.all(Effect.Stopped.class)).hasSize(1);

        CoreBench alone = stopsAndLosesItsLeader();
        lose(alone, B);
        assertThat(alone.all(Effect.Stopped.class)).hasSize(1);
    }

    @Test
    void shouldDelayItsStopForAMemberThatHasStoppedAndJoinedAgain() {
        CoreBench bench = member(C, THREE, 1);
        bench.receive(B, new Message.Readiness(Message.ReadinessState.STOPPING, 0));
        bench.step(new Event.ConfigurationSeen(stored(spared(7, A, A, B, C)))); // A has removed and admitted B
        bench.persist();
        bench.step(new Event.Stop());
        lose(bench, A);
        assertThat(bench.all(Effect.Stopped.class)).isEmpty();
    }

    private static CoreBench stopsAndLosesItsLeader() {
        CoreBench bench = member(C, THREE, 1);
        bench.step(new Event.Stop());
        lose(bench, A);
        return bench;
    }

    @Test
    void shouldAskAtOnceAndDoNothingElseBeforeAPromise() {
        CoreBench bench = member(B, THREE, 1, 1);
        lose(bench, A);
        bench.grantCas();
        assertThat(bench.sent(Message.Prepare.class))
                .as("before its own epoch is durable")
                .containsExactly(new Message.Prepare(6, 2, 1));
        bench.persist();
        bench.receive(C, new Message.Join(6, LINEAGE, 1, 1, 1, false));
        bench.step(new Event.Read(List.of(9L)));
        assertThat(bench.core.status().asksToWait()).isTrue();
        for (int i = 0; i < 40; i++) {
            bench.tick(50);
        }
        bench.propose("k");

        assertThat(bench.core.status().asksToWait()).isFalse();
        assertThat(bench.last(Effect.Rejected.class).reason()).isEqualTo(Effect.Rejection.NOT_LEADER);
        assertThat(written(bench)).isEmpty();
        assertThat(bench.sent(Message.Append.class)).isEmpty();
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        assertThat(proposals(bench)).as("its own failover").hasSize(1);
        assertThat(bench.sent(Message.Prepare.class)).as("with each heartbeat").hasSize(41);
    }

    @Test
    void shouldAskForAPromiseAfterATransferToo() {
        CoreBench bench = member(B, THREE, 1);
        bench.receive(A, new Message.Transferred(stored(spared(6, B, A, B, C))));
        bench.persist();
        assertThat(written(bench)).isEmpty();
        bench.receive(A, offer(2, 5, 1, 1, entry(2, 5)));
        assertThat(written(bench)).containsExactly("2@5", "3@6");
    }

    @Test
    void shouldAskAMemberAsSoonAsItIsConnected() {
        CoreBench bench = elected(THREE, 1);
        bench.forget();
        bench.connect(A);
        assertThat(bench.all(Effect.Send.class))
                .containsExactly(new Effect.Send(A.node(), new Message.Prepare(6, 1, 1)));
    }

    @Test
    void shouldAppendAndSendItsBarrierAfterOnePromiseOfFive() {
        CoreBench bench = elected(FIVE, 1, 1);
        bench.receive(D, promise(6, 2, 1));
        assertThat(written(bench)).containsExactly("3@6");
        assertThat(bench.sent(Message.Append.class)).as("to C, D and E").hasSize(3);
    }

    @Test
    void shouldIgnoreAPromiseOfAnotherEpoch() {
        CoreBench bench = elected(THREE, 1);
        bench.receive(C, promise(5, 1, 1));
        bench.receive(C, promise(7, 1, 1));
        assertThat(written(bench)).isEmpty();
    }

    @Test
    void shouldIgnoreAPromiseOfALearnerOrOfAWipedDisk() {
        CoreBench bench = elected(THREE, 1);
        bench.receive(D, promise(6, 1, 1));
        bench.receive(new ReplicaId(C.node(), new UUID(1, 2)), promise(6, 0, 0));
        assertThat(written(bench)).isEmpty();
    }

    @Test
    void shouldIgnoreTheEntriesOfAPromiseThatComesAfterItsBarrier() {
        CoreBench bench = elected(FIVE, 1);
        bench.receive(C, promise(6, 1, 1));
        bench.receive(D, offer(2, 5, 1, 1, entry(2, 5)));
        assertThat(written(bench)).containsExactly("2@6");
    }

    // ---- the copy

    @Test
    void shouldKeepAMoreRecentLogRatherThanTakeALongerOne() {
        CoreBench bench = elected(THREE, 1, 3);
        bench.receive(C, offer(3, 2, 1, 1, entry(2, 2), entry(3, 2)));
        assertThat(written(bench)).containsExactly("3@6");
    }

    @Test
    void shouldGiveUpALongerLogForAMoreRecentOne() {
        CoreBench bench = elected(THREE, 1, 2, 2);
        bench.receive(C, offer(2, 3, 1, 1, entry(2, 3)));
        assertThat(bench.last(Effect.TruncateLog.class).fromIndex()).isEqualTo(2);
        assertThat(written(bench)).containsExactly("2@3", "3@6");
    }

    @Test
    void shouldCopyOnlyAfterAnEntryInWhichTheLogsAgree() {
        CoreBench bench = elected(THREE, 1, 3);
        bench.receive(C, offer(3, 4, 2, 2, entry(3, 4)));
        assertThat(written(bench)).isEmpty();
        assertThat(bench.sent(Message.Prepare.class)).last().isEqualTo(new Message.Prepare(6, 1, 1));
        bench.receive(C, offer(3, 4, 1, 1, entry(2, 2), entry(3, 4)));
        assertThat(written(bench)).containsExactly("2@2", "3@4", "4@6");
    }

    @Test
    void shouldAskOnceForEachPartHoweverOftenItArrives() {
        CoreBench bench = elected(THREE, 1);
        bench.forget();
        bench.receive(C, offer(3, 1, 1, 1, entry(2, 1)));
        bench.receive(C, offer(3, 1, 1, 1, entry(2, 1)));
        assertThat(written(bench)).containsExactly("2@1");
        assertThat(bench.sent(Message.Prepare.class)).containsExactly(new Message.Prepare(6, 2, 1));
    }

    @Test
    void shouldKeepToOneSourceUntilItHasGone() {
        CoreBench bench = elected(FIVE, 1);
        Message.Promise contradicting = offer(2, 3, 1, 1, entry(2, 3));
        bench.receive(C, offer(3, 2, 1, 1, entry(2, 2)));
        bench.receive(D, contradicting);
        assertThat(written(bench)).containsExactly("2@2");
        lose(bench, C);
        bench.receive(D, contradicting);
        assertThat(written(bench)).containsExactly("2@2", "2@3", "3@6");
    }

    @Test
    void shouldGiveWayToAMemberThatHasCompactedWhatItLacks() {
        CoreBench bench = elected(THREE, 1);
        bench.forget();
        bench.receive(C, offer(40, 5, Message.Promise.COMPACTED, 0));
        bench.receive(C, offer(40, 5, Message.Promise.COMPACTED, 0));
        assertThat(proposals(bench)).hasSize(1);
        Configuration next = bench.grantCas();
        assertThat(next.leader()).isEqualTo(C);
        assertThat(next.inSync()).containsExactly(A, B, C);
        assertThat(bench.sent(Message.Transferred.class)).hasSize(1);
        assertThat(bench.core.status().role()).isEqualTo(Role.FOLLOWER);
        assertThat(written(bench)).isEmpty();
    }

    /** The old leader had sent it, and it became durable only now. */
    @Test
    void shouldContinueItsCopyAfterASnapshotThatArrivesMeanwhile() {
        CoreBench bench = elected(THREE, 1);
        bench.receive(C, offer(41, 5, 1, 1, entry(2, 5)));
        bench.step(new Event.SnapshotReceived(new SnapshotPosition(40, 5, 0), LINEAGE));
        bench.receive(C, offer(41, 5, 2, 5, entry(3, 5)));
        assertThat(bench.sent(Message.Prepare.class)).last().isEqualTo(new Message.Prepare(6, 40, 5));
        bench.receive(C, offer(41, 5, 40, 5, entry(41, 5)));
        assertThat(written(bench)).containsExactly("2@5", "41@5", "42@6");
    }

    // ---- all small cases

    /** Returns all logs of up to this number of entries in the epochs 1 to 4. */
    private static List<long[]> logs(int longest) {
        List<long[]> logs = new ArrayList<>();
        logs.add(new long[0]);
        for (int i = 0; i < logs.size(); i++) {
            long[] log = logs.get(i);
            for (long epoch = Math.max(1, lastEpoch(log)); epoch <= 4 && log.length < longest; epoch++) {
                long[] longer = Arrays.copyOf(log, log.length + 1);
                longer[log.length] = epoch;
                logs.add(longer);
            }
        }
        return logs;
    }

    private static long lastEpoch(long[] log) {
        return log.length == 0 ? 0 : log[log.length - 1];
    }

    /** I2: returns whether both logs can exist in one group. */
    private static boolean fit(long[] one, long[] other) {
        for (int i = 0; i < one.length; i++) {
            for (int k = 0; k < other.length; k++) {
                boolean begins = (i == 0 || one[i - 1] != one[i]) && (k == 0 || other[k - 1] != other[k]);
                if (one[i] == other[k] && begins && !Arrays.equals(one, 0, i, other, 0, k)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the more recent log, followed by the barrier of epoch 6. */
    private static List<Long> completed(long[] one, long[] other) {
        boolean first =
                lastEpoch(one) != lastEpoch(other) ? lastEpoch(one) > lastEpoch(other) : one.length > other.length;
        return LongStream.concat(LongStream.of(first ? one : other), LongStream.of(6))
                .boxed()
                .toList();
    }

    /** Lets B take over. After each round, it receives all earlier promises again, the newest first. */
    private static void takeOverWithEchoes(CoreGroup group) {
        lose(group.get(B), A);
        for (int rounds = 0; group.round(); rounds++) {
            assertThat(rounds).as("rounds without an end").isLessThan(100);
            for (int i = group.delivered.size() - 1; i >= 0; i--) {
                CoreGroup.Sent sent = group.delivered.get(i);
                if (sent.message() instanceof Message.Promise) {
                    group.get(B).receive(sent.from(), sent.message());
                }
            }
        }
    }

    @Test
    void shouldEndWithTheMoreRecentOfAnyTwoSmallLogs() {
        int cases = 0;
        for (long[] own : logs(4)) {
            for (long[] other : logs(4)) {
                if (fit(own, other)) {
                    cases++;
                    CoreGroup group = new CoreGroup(THREE);
                    group.start(B, own);
                    group.start(C, other);
                    takeOverWithEchoes(group);
                    assertThat(group.log(B))
                            .as("%s and %s", Arrays.toString(own), Arrays.toString(other))
                            .isEqualTo(completed(own, other))
                            .isEqualTo(group.log(C));
                    assertThat(group.get(B).core.status().role()).isEqualTo(Role.LEADER);
                }
            }
        }
        assertThat(cases).isGreaterThan(1000);
    }

    /** An entry that two of three logs hold may be committed, if the third is no more recent than it. */
    @Test
    void shouldLoseNothingThatMayBeCommittedWhenTwoMembersAnswerWithAnySmallLogs() {
        for (long[] own : logs(2)) {
            for (long[] first : logs(3)) {
                for (long[] second : logs(2)) {
                    if (fit(own, first) && fit(own, second) && fit(first, second)) {
                        CoreGroup group = new CoreGroup(FOUR);
                        group.start(B, own);
                        group.start(C, first);
                        group.start(D, second);
                        takeOverWithEchoes(group);
                        assertThat(group.get(B).core.status().role()).isEqualTo(Role.LEADER);
                        List<Long> log = group.log(B);
                        assertThat(log).isEqualTo(group.log(C)).isEqualTo(group.log(D));
                        List<Long> safe = mayBeCommitted(List.of(own, first, second));
                        assertThat(log.subList(0, Math.min(log.size(), safe.size())))
                                .as(Arrays.deepToString(new long[][] {own, first, second}))
                                .isEqualTo(safe);
                    }
                }
            }
        }
    }

    /** I3: returns the longest beginning that the more recent of each two of these logs has. */
    private static List<Long> mayBeCommitted(List<long[]> logs) {
        List<Long> common = completed(logs.get(0), logs.get(1));
        for (int i = 0; i < 2; i++) {
            List<Long> other = completed(logs.get(i), logs.get(2));
            int same = 0;
            while (same < Math.min(common.size(), other.size())
                    && common.get(same) < 6
                    && common.get(same).equals(other.get(same))) {
                same++;
            }
            common = common.subList(0, same);
        }
        return common;
    }
}

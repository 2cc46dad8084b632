package dev.handover.simulation;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.jobs.internal.RunResult;
import dev.handover.jobs.internal.RunResult.Outcome;
import java.util.Comparator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that is restored to the time before a run does not cause that run again. */
class RestoredRunsTest extends JobScenario {
    private static final String RECORD = "schedule:jobs:bill:" + Integer.toHexString("bill".hashCode());

    private final RecordStore store = cluster.records();

    private VersionedRecord stored() {
        return store.read(RECORD).join().orElseThrow();
    }

    /** With ZooKeeper and with a database, the running instances write back the newest value that they have seen. */
    private void restore(VersionedRecord backup) {
        VersionedRecord repaired = cluster.members.stream()
                .map(member -> member.seen.getOrDefault(RECORD, backup))
                .max(Comparator.comparingInt(VersionedRecord::version))
                .orElse(backup);
        store.compareAndSet(RECORD, stored().version(), repaired.content()).join();
        cluster.members.forEach(member -> member.storeRestored = cluster.now());
    }

    @ParameterizedTest
    @ValueSource(ints = {7202, 7230, 7600})
    void shouldRepeatNoRunWhenLeaderAndStoreAreLostTogether(int second) {
        startTwo();
        at(7000); // a first run is announced to the followers
        VersionedRecord backup = stored();
        cluster.slowConfirmations = 1; // the follower's reading at the tick precedes the claim
        at(second);
        cluster.storeAnswers = false;
        cluster.kill(cluster.leader(), ofMinutes(10));
        restore(backup);
        cluster.storeAnswers = true;
        at(10900);

        assertThat(bill.runs).containsExactly("i1 3600", "i1 7201", "i2 10800");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void shouldReportARunWhoseClaimNoSurvivorHasSeen(int minutes) {
        var follower = startTwo();
        at(7000);
        VersionedRecord backup = stored();
        at(7202);
        cluster.storeAnswers = false;
        cluster.kill(cluster.leader(), ofMinutes(minutes));
        follower.seen.remove(RECORD); // its next poll would have brought the claim
        restore(backup);
        cluster.storeAnswers = true;
        at(10900);

        assertThat(bill.runs).containsExactly("i1 3600", "i1 7200", "i2 10800");
        assertThat(follower.status(bill).runs())
                .extracting(RunResult::outcome)
                .containsExactly(Outcome.SUCCEEDED, Outcome.MISSED, Outcome.SUCCEEDED);
    }

    @Test
    void shouldKeepATickOfAFailoverAfterAnEarlierRestore() {
        startTwo();
        at(7000);
        restore(stored());
        at(7190);
        cluster.leader().isStuck = true;
        at(7210);
        cluster.kill(cluster.leader(), ZERO);
        at(7300);

        assertThat(bill.runs).containsExactly("i1 3600", "i2 7210");
    }

    @ParameterizedTest
    @ValueSource(ints = {7210, 9000})
    void shouldRepeatNoRunWhenTheFirstLeaderAfterARestoreWritesNothing(int second) {
        cluster.lead(start());
        at(7000);
        VersionedRecord backup = stored();
        at(second);
        cluster.stop(cluster.leader());
        restore(backup);
        var first = start();
        first.isStuck = true;
        start();
        cluster.lead(first);
        at(second + 1);
        cluster.kill(first, ZERO);
        at(10900);

        assertThat(bill.runs).containsExactly("i1 3600", "i1 7200", "i3 10800");
    }

    @Test
    void shouldWatchTheRecordOnlyAroundATick() {
        var follower = startTwo();
        at(3800);
        VersionedRecord last = stored();
        store.compareAndSet(RECORD, last.version(), last.content()).join();
        at(3801);

        assertThat(follower.seen.get(RECORD).version()).isEqualTo(last.version());
    }
}

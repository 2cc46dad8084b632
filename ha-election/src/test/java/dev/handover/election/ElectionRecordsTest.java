package dev.handover.election;

import static dev.handover.election.LeaderElectionTest.awaitFollowing;
import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.TcpProxy;
import dev.handover.evidence.internal.ChainCheck;
import dev.handover.evidence.internal.HashedRecord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Candidates record in local files how the leadership changed. */
@Timeout(60)
@Tag(Tier.SYSTEM)
class ElectionRecordsTest {
    @TempDir
    Path directory;

    private Ensemble ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = new Ensemble(directory.resolve("zookeeper"));
    }

    @AfterEach
    void stop() throws Exception {
        ensemble.close();
    }

    private LeaderElection.Builder recording(CuratorFramework client, String name) {
        return LeaderElection.builder(client, "/jobs/billing")
                .candidate(name)
                .recordFailovers(directory.resolve("records"));
    }

    /** Waits for that many records, which are a whole chain. */
    private static List<Map<String, Object>> records(LeaderElection election, int count) throws Exception {
        Path file = election.failoverRecords().orElseThrow();
        Await.until(
                count + " records of " + election.candidate(),
                () -> Files.exists(file) && Files.readAllLines(file).size() >= count);
        ChainCheck check = ChainCheck.read(Files.readString(file));
        assertThat(check.finding()).isNull();
        assertThat(check.records()).hasSize(count);
        return check.records().stream().map(HashedRecord::fields).toList();
    }

    private static long millis(Map<String, Object> record, String field) {
        return TimeUnit.MICROSECONDS.toMillis((Long) record.get(field));
    }

    @Test
    void shouldRecordAReleaseAndALostSession() throws Exception {
        TcpProxy proxy = ensemble.proxy();
        LeaderElection a = ensemble.start(recording(ensemble.client(), "a"));
        long first = awaitLeading(a).epoch();
        LeaderElection b = ensemble.start(recording(ensemble.client(proxy.connectString(), Ensemble.SESSION), "b"));
        awaitFollowing(b, "a");
        Await.until("a sees b", () -> a.candidates().size() == 2);
        assertThat(a.failoverRecords())
                .hasValueSatisfying(file -> assertThat(file).doesNotExist());
        Await.get(a.yield());

        Map<String, Object> released = records(b, 1).get(0);
        assertThat(released)
                .containsEntry("failure", "hand-over")
                .containsEntry("kind", "planned")
                .containsEntry("election", "/jobs/billing")
                .containsEntry("from", "a")
                .containsEntry("to", "b")
                .containsEntry("detail", "'a' has yielded")
                .containsEntry("observer", "b")
                .containsEntry("result", "survived");
        assertThat((Long) released.get("epoch")).isGreaterThan(first);
        assertThat(records(a, 1).get(0)).containsEntry("from", "a").containsEntry("observer", "a");

        awaitLeading(b);
        Await.until("a is back in the queue", () -> a.candidates().size() == 2);
        long cut = System.nanoTime();
        proxy.refuse(true);
        proxy.cut();
        awaitLeading(a);
        Map<String, Object> lost = records(a, 2).get(1);
        long known = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - cut);
        assertThat(lost)
                .containsEntry("failure", "unobserved")
                .containsEntry("kind", "real")
                .containsEntry("from", "b")
                .containsEntry("to", "a");
        long beat = Ensemble.SESSION.toMillis() / 6;
        assertThat(millis(lost, "recoveryMicros")) // from the last renewal of the lease, up to a beat before the cut
                .isBetween(Ensemble.SESSION.toMillis() / 2, known + 2 * beat);
    }

    @Test
    void shouldRecordTheEndOfAProcess() throws Exception {
        Duration session = Duration.ofMinutes(5); // its end is no help
        InetSocketAddress any = new InetSocketAddress("127.0.0.1", 0);
        LeaderElection a = ensemble.start(recording(ensemble.client(ensemble.connectString(), session), "a")
                .fastTakeOver(any));
        awaitLeading(a);
        LeaderElection b = ensemble.start(recording(ensemble.client(ensemble.connectString(), session), "b")
                .fastTakeOver(any));
        awaitFollowing(b, "a");
        Await.until("b watches", () -> LivenessTest.isConnected("handover-election-b-liveness"));
        long begin = System.nanoTime();
        a.liveness().close();
        awaitLeading(b);

        Map<String, Object> killed = records(b, 1).get(0);
        assertThat(killed).containsEntry("failure", "killed").containsEntry("from", "a");
        assertThat(millis(killed, "recoveryMicros"))
                .isLessThanOrEqualTo(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    @Test
    void shouldKeepTheTimeUnknownThatNobodySaw() {
        List<LeaderChange> changes = new ArrayList<>();
        LeaderChanges observer = new LeaderChanges(changes::add);
        LastChange left = change(3, "a", "'a' has left");
        observer.observe(view(left, null), 0); // begins while nobody leads
        observer.observe(view(change(4, "b", "'a' has left"), "b"), 5);
        observer.observe(view(change(5, "c", "'b' has handed it over: its task failed"), "c"), 9); // no vacancy seen

        assertThat(changes).extracting(LeaderChange::from).containsExactly("a", "b");
        assertThat(changes).extracting(LeaderChange::end).containsOnly(LeaderChange.End.RELEASED);
        assertThat(changes).extracting(LeaderChange::withoutLeaderNanos).containsOnlyNulls();
        assertThat(changes.get(0).fields("/jobs/billing", "b"))
                .containsEntry("result", "not measured")
                .containsEntry("recoveryMicros", null);
    }

    private static LastChange change(long epoch, String leader, String reason) {
        return new LastChange(epoch, leader, new UUID(0, epoch), "", Instant.EPOCH, reason, null);
    }

    private static View view(LastChange change, String leader) {
        Records.LeaderNode node =
                leader == null ? null : new Records.LeaderNode(change.epoch(), leader, change.instance(), "");
        return new View(1, 0, change, 1, 1, node, 1, null, 0, 0, List.of(), List.of());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void shouldKeepOtherUsersOutOfADirectoryThatItCreates() throws Exception {
        Path records = directory.resolve("records");

        new FailoverFile(records, "/jobs/billing", "a", null).close();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(records)))
                .endsWith("---");
    }

    @Test
    void shouldRefuseADirectoryThatCannotBeOne() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "");

        assertThatThrownBy(() -> LeaderElection.builder(ensemble.client(), "/jobs/billing")
                        .candidate("a")
                        .recordFailovers(file.resolve("records"))
                        .start())
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.resolve("records").toString())
                .hasMessageContaining("recordFailovers(...)");
        assertThat(FailoverFile.fileName("/jobs/billing", "a")).isEqualTo("jobs%2Fbilling~a.jsonl");
        assertThat(FailoverFile.fileName("/" + "ü".repeat(200), "a")).hasSizeLessThan(220);
    }
}

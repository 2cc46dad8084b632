package dev.handover.continuity.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.availability.AvailabilityFile;
import dev.handover.continuity.internal.availability.AvailabilityProbe;
import dev.handover.event.HaEvent.TakeOver;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.internal.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a failover begins, if node b has suspected the leader a before, and has lost to a later epoch. */
class LeaderHistoryTest {
    private static final GroupId GROUP = GroupId.of("shared");
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final String SILENT = "nothing was heard from the leader for 2000 ms";
    private static final long MILLI = 1_000_000;

    @TempDir
    Path directory;

    private final LeaderHistory history = new LeaderHistory(GROUP, B, true);

    private final ColourOutages colours = new ColourOutages(Environment.SYSTEM, null); // has no service

    @BeforeEach
    void suspectAndLose() {
        history.leads(4, A, "added [b/1]");
        step(2000, TakeOverStep.SUSPECTED, 4, SILENT);
        step(2100, TakeOverStep.LOST, 6, "");
    }

    @Test
    void shouldForgetASuspicionThatTheLeaderHasOutlived() {
        history.leads(6, A, "added [c/1]");
        step(37_000, TakeOverStep.SUSPECTED, 6, "a refuses connections: its process is gone");

        assertThat(failover(37_100, A, B).measured().servingMicros()).isEqualTo(100_000);
    }

    @Test
    void shouldNotMeasureALaterFailoverThatItHasNotNoticed() {
        history.leads(6, A, "added [c/1]");

        assertThat(failover(37_100, A, C).measured()).isNull();
    }

    @Test
    void shouldKeepTheSuspicionIfTheLeaderStaysSilent() {
        history.leads(6, A, "added [c/1]");
        step(4100, TakeOverStep.SUSPECTED, 6, SILENT);

        assertThat(failover(4200, A, B).measured().servingMicros()).isEqualTo(4_200_000);
    }

    @Test
    void shouldKeepTheSuspicionIfTheWinnerNeverServes() {
        history.leads(6, C, "take-over from a/1");
        step(37_000, TakeOverStep.SUSPECTED, 6, SILENT);

        assertThat(failover(37_100, C, B).measured().servingMicros()).isEqualTo(37_100_000);
    }

    private void step(long millis, TakeOverStep step, long epoch, String detail) {
        Duration silence = Duration.ofMillis(detail.equals(SILENT) ? 2000 : 0);
        history.stepped(
                new TakeOver(Instant.ofEpochMilli(millis), B, GROUP, step, epoch, millis * MILLI, detail, silence));
    }

    private Failover failover(long millis, NodeId from, NodeId to) {
        String reason = "take-over from " + from + "/1";
        history.leads(7, to, reason);
        history.led(new EpochStart(new Failover.Identity(GROUP, 7, millis), 10, 9, reason, millis * MILLI));
        PeerConnections peers = new PeerConnections();
        peers.connected(from);
        AvailabilityFile file = new AvailabilityFile(Environment.SYSTEM, B, directory);
        AvailabilityProbe reads = new AvailabilityProbe(Environment.SYSTEM, group -> null, Duration.ofSeconds(1), file);
        List<Failover> due = new ArrayList<>();
        history.collect(AuditTrail.begin(0), peers, reads, colours, (millis + 5000) * MILLI, due);
        assertThat(due).hasSize(1);
        return due.get(0);
    }

    @Test
    void shouldMeasureARestartFromTheStartOfAnInstanceThatHasMetNoLeader() {
        String reason = "restarted with the state of 2027-01-04T08:00:00Z";
        history.joined(1000 * MILLI);
        history.joined(45_000 * MILLI);
        history.leads(7, B, reason);
        history.led(new EpochStart(new Failover.Identity(GROUP, 7, 45_000), 10, 9, reason, 45_000 * MILLI));
        AvailabilityFile file = new AvailabilityFile(Environment.SYSTEM, B, directory);
        AvailabilityProbe reads = new AvailabilityProbe(Environment.SYSTEM, group -> null, Duration.ofSeconds(1), file);
        List<Failover> due = new ArrayList<>();
        history.collect(AuditTrail.begin(0), new PeerConnections(), reads, colours, 50_000 * MILLI, due);

        assertThat(due).singleElement().satisfies(restart -> {
            assertThat(restart.from()).isEqualTo(A);
            assertThat(restart.measured().recoveryMicros()).isEqualTo(44_000_000);
            assertThat(restart.mayHaveLostWrites()).isTrue();
        });
    }

    @Test
    void shouldNotTakeARestoreForAKilledLeader() {
        String reason = "restarted with the state of 2027-01-04T08:00:00Z";
        history.joined(0);
        history.leads(6, NodeId.of("restore"), "restored from the archive; nothing is lost");
        history.leads(7, B, reason);
        history.led(new EpochStart(new Failover.Identity(GROUP, 7, 45_000), 10, 9, reason, 45_000 * MILLI));
        AvailabilityFile file = new AvailabilityFile(Environment.SYSTEM, B, directory);
        AvailabilityProbe reads = new AvailabilityProbe(Environment.SYSTEM, group -> null, Duration.ofSeconds(1), file);
        List<Failover> due = new ArrayList<>();
        history.collect(AuditTrail.begin(0), new PeerConnections(), reads, colours, 50_000 * MILLI, due);

        assertThat(due).isEmpty();
    }
}

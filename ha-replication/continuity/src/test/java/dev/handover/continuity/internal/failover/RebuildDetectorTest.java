package dev.handover.continuity.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.event.HaEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A rebuild takes from the first connection with the new log until the replica is in sync. */
class RebuildDetectorTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final UUID LINEAGE = new UUID(1, 1);

    private final PeerConnections peers = new PeerConnections();
    private final RebuildDetector rebuilds = new RebuildDetector(A, peers);
    private long epoch = 1;

    /** @param log of b; 0 while it is not in sync */
    private List<Failover> inSync(long log, long second) {
        ReplicaId leader = new ReplicaId(A, new UUID(0, 9));
        List<ReplicaId> replicas = new ArrayList<>(List.of(leader));
        if (log != 0) {
            replicas.add(new ReplicaId(B, new UUID(0, log)));
        }
        Configuration configuration =
                new Configuration(LINEAGE, epoch++, leader, replicas, 1, 1, new UUID(0, epoch), "", 0, List.of(), 0);
        return rebuilds.changed(
                new HaEvent.ConfigurationChanged(Instant.EPOCH, A, GROUP, configuration), nanos(second));
    }

    private void connected(long second) {
        peers.connected(B);
        rebuilds.connected(GROUP, B, nanos(second));
    }

    private void lost(long second) {
        peers.lost(B, nanos(second));
        rebuilds.lost(GROUP, B, nanos(second));
    }

    private static long nanos(long second) {
        return TimeUnit.SECONDS.toNanos(second);
    }

    private static void assertTook(List<Failover> rebuilt, long seconds) {
        assertThat(rebuilt)
                .singleElement()
                .extracting(Failover::measured)
                .extracting(Measured::recoveryMicros)
                .isEqualTo(TimeUnit.SECONDS.toMicros(seconds));
    }

    @Test
    void shouldNotTakeAnotherHistoryOfTheOtherSiteForARebuild() {
        for (long turn = 1; turn <= 2; turn++) {
            ReplicaId other = new ReplicaId(NodeId.OTHER_SITE, new UUID(0, turn));
            Configuration following = new Configuration(
                    LINEAGE,
                    turn * Configuration.EPOCHS_PER_TURN,
                    other,
                    List.of(other),
                    1,
                    1,
                    new UUID(0, turn),
                    "",
                    0,
                    List.of(),
                    0);
            assertThat(rebuilds.changed(new HaEvent.ConfigurationChanged(Instant.EPOCH, A, GROUP, following), turn))
                    .isEmpty();
        }
    }

    @Test
    void shouldNotCountTheTimeSwitchedOffAfterAnOrderlyStop() {
        connected(0);
        inSync(1, 0);
        inSync(0, 100); // leaves, and is still connected
        lost(101);
        connected(4000);

        assertTook(inSync(2, 4007), 7);
    }

    @Test
    void shouldNotCountItAfterACrash() {
        connected(0);
        inSync(1, 0);
        lost(100);
        inSync(0, 101);
        connected(4000);
        lost(4001); // with a disk that was still the old one
        connected(9000);

        assertTook(inSync(2, 9007), 7);
    }

    @Test
    void shouldCountAShortInterruptionOfARebuild() {
        connected(0);
        inSync(1, 0);
        inSync(0, 100);
        lost(100);
        connected(200);
        lost(250);
        connected(252);

        assertTook(inSync(2, 300), 100);
    }

    @Test
    void shouldCountARebuildOnAConnectionThatWasNeverLost() {
        connected(0);
        inSync(1, 0);
        inSync(0, 100);

        assertTook(inSync(2, 130), 30);
    }

    @Test
    void shouldRecordNothingForARestartWithTheSameLog() {
        connected(0);
        inSync(1, 0);
        inSync(0, 100);
        lost(101);
        connected(200);

        assertThat(inSync(1, 201)).isEmpty();
    }
}

package dev.handover.election;

import static dev.handover.election.LeaderElectionTest.awaitFollowing;
import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.TcpProxy;
import dev.handover.leadership.Leadership;
import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One server imitates the faults of an ensemble that would give two valid leaders without the lease. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class ElectionLeaseTest {
    private static final String PATH = "/jobs/billing";

    @TempDir
    Path directory;

    private Ensemble ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = new Ensemble(directory);
    }

    @AfterEach
    void stop() throws Exception {
        ensemble.close();
    }

    /** A server that has lost its quorum also answers reads and commits nothing. */
    @Test
    void shouldExpireWhileOnlyReadsSucceed() throws Exception {
        CuratorFramework client = ensemble.client();
        Leadership.Leading leading = awaitLeading(ensemble.candidate(client, "a"));

        client.setACL().withACL(ZooDefs.Ids.READ_ACL_UNSAFE).forPath(ViewReader.lease(PATH));

        Await.until("the leadership expires without committed writes", () -> !leading.isValid());
    }

    /** After a pause, the leader of an ensemble expires sessions early, which also deletes the znode. */
    @Test
    void shouldDelayTheSuccessorOfALeaderThatHasMissedTheLossOfItsZnode() throws Exception {
        TcpProxy proxy = ensemble.proxy();
        CuratorFramework proxied = ensemble.client(proxy.connectString(), Ensemble.SESSION);
        proxied.blockUntilConnected();
        Leadership.Leading leading = awaitLeading(ensemble.candidate(proxied, "a"));
        CuratorFramework client = ensemble.client();
        LeaderElection b = ensemble.candidate(client, "b");
        awaitFollowing(b, "a");

        proxy.loseAnswers(true);
        client.delete().quietly().forPath(ViewReader.leader(PATH));

        awaitLeading(b);
        assertThat(leading.isValid()).as("a is valid while b leads").isFalse();
        proxy.loseAnswers(false);
        proxy.cut(); // a reconnects, so that closing it waits for no answer
    }
}

package dev.handover.election;

import dev.handover.election.zookeeper.internal.NewZnodes;
import dev.handover.logging.internal.Loggers;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state that the parts of one candidacy share. It is used only on the election's thread, unless a comment says
 * otherwise.
 */
final class CandidacyState {
    /** The logger of all parts. */
    static final Logger LOG = Loggers.of("dev.handover.election.Candidacy");

    final String path;
    final CandidacySettings settings;
    final UUID instance;
    final ElectionThread loop;
    final ListenerThreads callbacks;
    final ProblemLog problems;
    final ElectionConnection connection;
    final Listeners listeners;
    final NewZnodes newZnodes;

    // read by any thread
    final LeadershipClaim claim = new LeadershipClaim();
    volatile @Nullable View view;
    volatile boolean closed;
    /** Whether the application lets this process lead. Any thread writes it. */
    volatile boolean eligible = true;
    /** What this candidate waits for while there is no leader. */
    volatile String step = "";

    /** Whether the leadership is being released. */
    boolean releasing;
    /** Before this time, this candidate does not apply for the leadership. */
    long abstainsUntilNanos = System.nanoTime();

    CandidacyState(CuratorFramework curator, String path, CandidacySettings settings, UUID instance) {
        this.path = path;
        this.settings = settings;
        this.instance = instance;
        newZnodes = new NewZnodes(settings.access(), path);
        problems = new ProblemLog(settings.name() + " of " + path);
        connection = new ElectionConnection(curator, problems);
        String thread = "handover-election-" + settings.name();
        loop = new ElectionThread(thread);
        callbacks = new ListenerThreads(thread + "-callbacks");
        listeners = new Listeners(callbacks, claim::current);
    }

    void know(View seen) {
        view = seen;
        LeaderChanges changes = settings.changes();
        if (changes != null) {
            changes.observe(seen, System.nanoTime());
        }
    }

    String candidateNode(ZooKeeper zooKeeper) {
        return ViewReader.candidates(path) + "/" + candidateName(zooKeeper.getSessionId());
    }

    String candidateName(long session) {
        return settings.name() + "~" + instance + "~" + Long.toHexString(session);
    }

    /** Returns whether this candidate has left the election, or is about to leave it. */
    boolean hasLeft() {
        return abstainsUntilNanos - System.nanoTime() > TimeUnit.HOURS.toNanos(1);
    }

    /**
     * Returns an operation that fails if the election's znodes were deleted and created again. They may then have the
     * same versions as before, but this candidate enters the new election only after it has read it.
     */
    Op asSeen(ZooKeeper zooKeeper) {
        return Op.check(candidateNode(zooKeeper), -1);
    }

    /**
     * Returns the operation that ends the lease, so that other candidates need not wait. It may be used only when this
     * candidate no longer believes that it leads.
     */
    Op endOfLease(long epoch) {
        return Op.setData(ViewReader.lease(path), Records.encode(ElectionLease.ended(epoch, instance)), -1);
    }

    void doubt(String reason) {
        claim.doubt(reason);
        listeners.notifyOfChanges();
    }
}

package dev.handover.election.zookeeper.internal;

import dev.handover.election.zookeeper.internal.BlankMember.Advice;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.Vote;
import org.slf4j.Logger;

/**
 * ZooKeeper's peer, except that it takes part in elections without data only as {@link BlankMember} allows. ZooKeeper
 * itself lets every empty server vote, or none without a file that an operator creates.
 */
final class EnsemblePeer extends QuorumPeer {
    private static final Logger LOG = Loggers.of(EnsemblePeer.class);
    private static final long NO_DATA = -1; // last transaction of a database that ZooKeeper does not trust
    private static final long ASK_MILLIS = 200;
    private static final long ASK_SLOWLY_MILLIS = 1000; // the member that answers logs each question
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path directory;
    private final Log log;
    private final ZKDatabase database;
    private final List<EnsembleMember> others;
    private final BlankMember blank;
    private volatile String hindrance = "";

    EnsemblePeer(Path directory, EnsembleMember self, Collection<EnsembleMember> members) throws IOException {
        this.directory = directory;
        log = new Log(directory);
        database = new ZKDatabase(log);
        others = members.stream().filter(member -> member.id() != self.id()).toList();
        blank = new BlankMember(self.id(), members.size());
        setDaemon(true); // otherwise inherited from the thread that builds the server
        setMyid(self.id());
        setTxnFactory(log);
        setZKDatabase(database);
    }

    /** Returns in words why it waits; empty if it does not wait. */
    String hindrance() {
        return hindrance;
    }

    void closeLog() throws IOException {
        log.close();
    }

    @Override
    protected Election makeLEStrategy() {
        Election election = super.makeLEStrategy();
        return getLastLoggedZxid() == NO_DATA ? new Admission(election) : election;
    }

    /** Runs before the first election of a member without data. */
    private final class Admission implements Election {
        private final Election election;

        Admission(Election election) {
            this.election = election;
        }

        @Override
        public Vote lookForLeader() throws InterruptedException {
            setCurrentVote(new Vote(getMyId(), NO_DATA, 0, NO_DATA)); // the answer to members that ask
            long begun = System.nanoTime();
            try (Ballots ballots = new Ballots(others)) {
                while (isRunning()) {
                    Map<Integer, EnsembleVote> answers = ballots.ask();
                    boolean awaitsAll = System.nanoTime() - begun < TIMEOUT_NANOS;
                    Advice advice = blank.advise(answers, awaitsAll);
                    EnsembleVote leader = blank.leader(answers.values());
                    if (advice == Advice.VOTE) {
                        return vote();
                    }
                    if (advice == Advice.FOLLOW && leader != null) {
                        return follow(leader);
                    }
                    explain(answers);
                    Thread.sleep(awaitsAll ? ASK_MILLIS : ASK_SLOWLY_MILLIS);
                }
                return getCurrentVote();
            } finally {
                hindrance = "";
            }
        }

        private Vote vote() throws InterruptedException {
            try {
                if (getCurrentEpoch() < 0) {
                    setCurrentEpoch(0);
                }
                if (getAcceptedEpoch() < 0) {
                    setAcceptedEpoch(0);
                }
                initConfigInZKDatabase();
                database.setlastProcessedZxid(0);
                log.save(database.getDataTree(), database.getSessionWithTimeOuts(), true);
            } catch (IOException e) {
                database.setlastProcessedZxid(NO_DATA);
                throw new IllegalStateException("cannot initialize the database in " + directory, e);
            }
            LOG.info("Member {} starts with an empty database in {}", getMyId(), directory);
            return election.lookForLeader();
        }

        private Vote follow(EnsembleVote leader) {
            LOG.info("Member {} has no data in {} and copies it from leader {}", getMyId(), directory, leader.leader());
            setPeerState(ServerState.FOLLOWING);
            return new Vote(leader.leader(), leader.zxid(), leader.electionEpoch(), leader.peerEpoch());
        }

        private void explain(Map<Integer, EnsembleVote> answers) {
            if (!blank.hasSeenData()) {
                return;
            }
            TreeSet<Integer> silent = new TreeSet<>();
            others.forEach(member -> silent.add(member.id()));
            silent.removeAll(answers.keySet());
            String why = "member " + getMyId() + " has no data in " + directory
                    + " although others have: it copies theirs, and votes only then, because it may have lost writes that no majority holds now; start member "
                    + silent + " with its data";
            if (!silent.isEmpty() && !why.equals(hindrance)) {
                hindrance = why;
                LOG.warn("The embedded ZooKeeper waits: {}", why);
            }
        }

        @Override
        public void shutdown() {
            election.shutdown();
        }
    }

    /**
     * Prevents ZooKeeper from trusting an empty database, unless there is ZooKeeper's own sign for this: a file named
     * {@code initialize}.
     */
    private static final class Log extends FileTxnSnapLog {
        private final Path initialize;

        Log(Path directory) throws IOException {
            super(directory.toFile(), directory.toFile());
            initialize = directory.resolve("initialize");
        }

        @Override
        public long restore(DataTree tree, Map<Long, Integer> sessions, PlayBackListener listener) throws IOException {
            if (findMostRecentSnapshot() == null && getLastLoggedZxid() == NO_DATA) {
                if (Files.notExists(initialize)) {
                    tree.lastProcessedZxid = NO_DATA;
                    return NO_DATA;
                }
                forgetEpoch(CURRENT_EPOCH_FILENAME);
                forgetEpoch(ACCEPTED_EPOCH_FILENAME);
            }
            return super.restore(tree, sessions, listener);
        }

        /** Deletes the stored epoch of an untrusted database, which ZooKeeper would now take for damage. */
        private void forgetEpoch(String name) throws IOException {
            Path file = getSnapDir().toPath().resolve(name);
            if (Files.exists(file) && Files.readString(file).strip().equals(String.valueOf(NO_DATA))) {
                FileSystemRules.current().delete(file);
            }
        }
    }
}

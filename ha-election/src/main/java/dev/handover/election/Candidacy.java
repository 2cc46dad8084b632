package dev.handover.election;

import dev.handover.Registration;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * One candidate's part in an election. All decisions are made on one thread, from the state that was read last. Events
 * of Curator and watches only cause another read, so a lost event delays a decision by at most a sixth of the session
 * timeout.
 */
final class Candidacy implements LeadershipSource {
    private static final String CREATING = "creating the election's znodes";
    private static final String ENTERING = "entering the election";

    private final CuratorFramework curator;
    private final ConnectionStateListener connectionListener = (changed, now) -> connection(now);
    private final CandidacyState state;
    private final ElectionClient client;
    private final OwnLeadership leadership;
    private final LeadershipBid bid;
    private final LeadershipRelease release;
    private final Expectations expectations;
    private final Beat beat;
    private final ElectionNamespace namespace;
    private boolean entering;
    private boolean creating;

    Candidacy(CuratorFramework curator, String path, CandidacySettings settings, UUID instance, Tasks tasks) {
        this.curator = curator;
        state = new CandidacyState(curator, path, settings, instance);
        client = new ElectionClient(state, this::read, this::observed, this::unread);
        leadership = new OwnLeadership(state, client);
        bid = new LeadershipBid(state, client, leadership);
        expectations = new Expectations(path, state.loop, settings.operationTimeout(), this::current);
        release = new LeadershipRelease(state, client, tasks, expectations);
        beat = new Beat(state.loop, this::beatMillis, this::read);
        namespace = new ElectionNamespace(state, client, this::stayOut);
    }

    void start() {
        curator.getConnectionStateListenable().addListener(connectionListener, Runnable::run);
        state.loop.execute(beat);
        state.loop.execute(this::watchDeadline);
    }

    /** Waits briefly for ZooKeeper, and returns the refusal if the election belongs to another namespace. */
    @Nullable
    String awaitRefusal() {
        return namespace.awaitRefusal();
    }

    @Override
    public Leadership current() {
        return state.claim.current();
    }

    @Override
    public Registration listen(Consumer<? super Leadership> listener) {
        return state.listeners.add(listener);
    }

    @Nullable
    View view() {
        return state.view;
    }

    /** Returns why there is no leader; empty while there is one. */
    Optional<String> vacancy() {
        return Vacancy.reason(state.claim.current(), state.view, state.step);
    }

    /** Gives the leadership to the named candidate, or to the next one if the name is null. */
    CompletableFuture<Void> release(String reason, @Nullable String next) {
        return release.release(reason, next);
    }

    void setEligible(boolean eligible) {
        if (state.eligible != eligible) {
            state.eligible = eligible;
            state.loop.execute(this::read);
        }
    }

    CompletableFuture<Void> pause(Pause pause) {
        return release.pause(pause);
    }

    CompletableFuture<Void> resume(String owner) {
        return release.resume(owner);
    }

    /** Releases the leadership if this candidate has it, leaves the election and ends the threads. */
    void close() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        state.loop.execute(() -> release.leave(left));
        String refusal = Uninterruptible.uninterruptibly(
                left, state.settings.taskTimeout().plus(state.settings.operationTimeout()));
        if (refusal != null) {
            CandidacyState.LOG.warn(
                    "{} of {}: could not leave in order, so the next leader has to wait: {}",
                    state.settings.name(),
                    state.path,
                    refusal);
        }
        state.claim.close();
        state.closed = true;
        state.step = "'" + state.settings.name() + "' has left the election and reads it no more";
        curator.getConnectionStateListenable().removeListener(connectionListener);
        bid.close();
        state.loop.close();
        expectations.close();
        state.listeners.notifyOfChanges();
        state.callbacks.close();
    }

    /** Deletes what {@link #close} had to leave in ZooKeeper. Call it when no task runs. Does not block. */
    void leaveLate() {
        try {
            if (release.hasRemains()) {
                release.leaveLate(curator.getZookeeperClient().getZooKeeper());
            }
        } catch (Exception e) {
            CandidacyState.LOG.debug("{} of {}: its client has ended", state.settings.name(), state.path, e);
        }
    }

    // ---- reading

    /**
     * Returns the time between two reads. A candidate reads as often as the leader renews its lease, and the leader may
     * have another session time-out.
     */
    private long beatMillis() {
        long own = Tenure.beat(state.connection.timeoutMillis()).toMillis();
        View seen = state.view;
        ElectionLease.Seen lease = seen == null || seen.isLedBy(state.instance) ? null : seen.lease();
        return lease == null || lease.lease().millis() == 0
                ? own
                : Math.min(own, Math.max(lease.lease().millis() * 2 / 7, 10));
    }

    private void read() {
        ZooKeeper zooKeeper = state.connection.handle();
        if (zooKeeper == null) {
            state.doubt(state.connection.describe());
            return;
        }
        leadership.renew(zooKeeper);
        state.newZnodes.decide(zooKeeper, () -> {}); // nothing is created before the answer to the read
        client.read(zooKeeper);
    }

    private void unread(ZooKeeper zooKeeper, Code code) {
        if (code == Code.NONODE) {
            leadership.end("the znodes of the election were deleted");
            create(zooKeeper);
        } else {
            String reason = "reading " + state.path + " from ZooKeeper ended with " + code;
            if (ZooKeeperRefusals.isLasting(code) && code != Code.MARSHALLINGERROR) {
                reason = ZooKeeperRefusals.explain("read", state.path, code);
                state.problems.warn(ElectionClient.READING, reason);
                state.claim.explain(reason); // replaces any earlier reason
            }
            state.doubt(reason);
        }
    }

    private void observed(ZooKeeper zooKeeper, View seen) {
        if (!namespace.admits(zooKeeper, seen)) {
            leadership.end("its session has ended, or the znodes of the election were deleted");
            return;
        }
        state.know(seen);
        beat.adjust(); // a new session or leader may have a shorter time-out
        bid.observe(seen);
        Records.LeaderNode leader = seen.leader();
        boolean ours = seen.isLedBy(state.instance);
        if (leader != null && ours && seen.leaderSession() == seen.session()) {
            if (!state.releasing) {
                leadership.discover(leader.epoch(), seen.session());
                leadership.renew(zooKeeper);
            }
        } else {
            LastChange change = seen.change();
            leadership.end(
                    leader == null
                            ? "its znode was deleted"
                            : change == null || change.epoch() < leader.epoch() // changed between the two reads
                                    ? "'" + leader.name() + "' leads"
                                    : change.reason());
            state.claim.follow(leader == null || ours ? null : leader.name(), seen.epoch());
            if (ours) {
                dropFormer(zooKeeper, seen);
            }
        }
        state.claim.answered(seen.sentNanos());
        enter(zooKeeper, seen);
        if (leader != null && !ours && !state.hasLeft()) {
            state.abstainsUntilNanos = System.nanoTime(); // another one has led, so this candidate may apply again
            client.succeeded();
        }
        if (!bid.considerIfVacant(seen)) {
            release.obeyPause(seen);
        }
        if (!state.eligible) {
            release.withdraw(zooKeeper, seen);
        }
        bid.watch(state.settings.liveness() == null || leader == null || ours ? null : leader);
        expectations.observe(seen);
        state.listeners.notifyOfChanges();
    }

    // ---- taking part

    private void create(ZooKeeper zooKeeper) {
        if (creating) {
            return;
        }
        creating = true;
        LastingZnodes.create(
                zooKeeper,
                state.path,
                state.newZnodes.acl(),
                (code, node) -> state.loop.execute(() -> {
                    creating = false;
                    if (code == Code.OK) {
                        state.problems.resolved(CREATING);
                        read();
                    } else {
                        refused(CREATING, "create", node, code);
                    }
                }));
    }

    /** Warns if the problem will not pass by itself, and tries again later. */
    private void refused(String subject, String what, String node, Code code) {
        String reason = ZooKeeperRefusals.explain(what, node, code);
        if (ZooKeeperRefusals.isLasting(code)) {
            state.problems.warn(subject, reason);
        }
        retryBecause(reason);
    }

    private void stayOut(String subject, String reason) {
        state.problems.warn(subject, reason);
        retryBecause(reason);
    }

    private void retryBecause(String reason) {
        state.claim.doubt(reason);
        state.claim.explain(reason);
        state.listeners.notifyOfChanges();
        client.retryLater();
    }

    private void enter(ZooKeeper zooKeeper, View seen) {
        String name = state.candidateName(seen.session());
        if (state.settings.observes() || !state.eligible) {
            return; // an observer never enters, and so never applies for the leadership
        }
        if (seen.hasEntered(name) || entering || state.closed || state.hasLeft()) {
            return;
        }
        entering = true;
        Candidate self = new Candidate(
                state.settings.name(), state.instance, state.settings.priority(), state.settings.zone(), 0);
        zooKeeper.create(
                ViewReader.candidates(state.path) + "/" + name,
                Records.encode(self),
                state.newZnodes.acl(),
                CreateMode.EPHEMERAL,
                (rc, p, context, created) -> state.loop.execute(() -> {
                    entering = false;
                    Code code = Code.get(rc);
                    if (code == Code.OK || code == Code.NODEEXISTS) {
                        state.problems.resolved(ENTERING);
                        read();
                    } else if (code == Code.NONODE) {
                        client.retry(code);
                    } else {
                        refused(ENTERING, "create", p, code);
                    }
                }),
                null);
    }

    /**
     * Deletes the leader's znode if it belongs to an earlier session of this process. There is no leader then, and the
     * others need not wait for the end of that session.
     */
    private void dropFormer(ZooKeeper zooKeeper, View seen) {
        if (seen.hasEntered(state.candidateName(seen.session()))) { // else it is done after the next read
            client.write(
                    zooKeeper,
                    List.of(
                            state.asSeen(zooKeeper),
                            Op.check(state.path, seen.changeVersion()),
                            state.endOfLease(seen.epoch()),
                            Op.delete(ViewReader.leader(state.path), -1)),
                    client::retry);
        }
    }

    // ---- time and connection

    private void connection(ConnectionState now) {
        if (now.isConnected()) {
            state.loop.execute(this::read);
            return;
        }
        state.claim.suspend("the connection to ZooKeeper is " + now);
        state.listeners.notifyOfChanges();
    }

    /** Receives the reason why there is no connection. May be called by any thread. */
    void found(String reason) {
        state.loop.execute(() -> {
            state.connection.found(reason);
            state.claim.explain("no session with ZooKeeper: " + reason);
            state.listeners.notifyOfChanges();
        });
    }

    /** Notifies the listeners, and so interrupts the task, when a leadership expires without any event. */
    private void watchDeadline() {
        Tenure held = state.claim.tenure();
        long again = Tenure.beat(state.connection.timeoutMillis()).toNanos();
        if (held != null) {
            if (held.isValid()) {
                again = Math.min(again, held.leftNanos() + 1);
            } else {
                state.listeners.notifyOfChanges();
            }
        }
        state.loop.later(again, this::watchDeadline);
    }
}

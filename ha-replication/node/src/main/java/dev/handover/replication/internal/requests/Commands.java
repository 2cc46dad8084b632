package dev.handover.replication.internal.requests;

import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.OutcomeUnknownException;
import dev.handover.OverloadedException;
import dev.handover.RedundancyException;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.UndecodableCommand;
import dev.handover.replication.internal.calls.CallerSession;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.calls.MarkedAnswer;
import dev.handover.replication.internal.calls.OversizedReply;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.releases.CheckHost;
import dev.handover.replication.internal.releases.CommandChecks;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.values.StoreProblem;
import dev.handover.replication.protocol.internal.Effect.Rejection;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.Proposed;
import dev.handover.replication.protocol.internal.Sessions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands of callers on this node, from their arrival on the event loop to their answers. Assigns their session
 * and number, sends them to the leader, repeats them if necessary, and receives their results (R17). Belongs to the
 * event loop.
 */
public final class Commands {
    /**
     * The replica whose callers submit the commands. Used on the event loop, except for the methods of {@link
     * CallerSession.Owner}.
     */
    public interface Owner extends CallerSession.Owner {
        Completions completions();

        /** Returns why this leader accepts no commands, if its disk is nearly full; empty otherwise. */
        String lacksRoom();

        /** Returns the exception for commands while the other site leads; null otherwise. Any thread. */
        @Nullable
        HandoverException siteRefusal();

        /** Returns that exception if the leader has refused a command for this reason; null otherwise. */
        @Nullable
        HandoverException siteRefusal(Message.Reply reply);
    }

    private static final int MAX_BUNCH = 1024;
    private static final int MAX_FORWARD_BYTES = 512 * 1024;

    private final ReplicaContext replica;
    private final Owner owner;
    private final NodeOptions options;
    /** Sessions that have something to send, each once. */
    private List<CallerSession> ready = new ArrayList<>();

    private List<CallerSession> sending = new ArrayList<>();
    private final CallerSession own;
    private final List<Submission> bunch = new ArrayList<>();
    private final Forwarding forwarding = new Forwarding();
    /** Commands that were sent to another node, by the tags under which it answers. */
    private final LongMap<Submission> forwarded = new LongMap<>();

    private final SentCommands sent = new SentCommands();
    private final CommandQueue queue;
    private final CommandChecks checks;
    private final long firstSequence;
    private final byte[] openPayload;
    private final long sessionRestNanos;
    /** Size of a message with several commands. A larger command is sent alone. */
    private final int maxForwardBytes;

    /** All commands that are not resolved, in a list ordered by deadline. */
    private @Nullable Submission firstDue;

    private @Nullable Submission lastDue;

    /** Node to which commands are sent; null while no serving leader is known. */
    private @Nullable NodeId target;

    /** Set after a refusal: nothing is sent before the next tick. */
    private boolean waiting;
    /** How often the group has begun a new history while this replica was running. */
    private int history;
    /** Size of the commands that the present {@link #flush} has taken. */
    private long bunchedBytes;
    /** Whether the present {@link #flush} has held back a command that other builds must check first. */
    private boolean heldUnchecked;

    Commands(ReplicaContext replica, Owner owner, NodeOptions options, CheckHost host, StateMachine machine) {
        checks = new CommandChecks(replica, host, machine, this::fail);
        firstSequence = checks.isActive() ? UndecodableCommand.FIRST_CHECKED_SEQUENCE : 1;
        this.replica = replica;
        this.owner = owner;
        this.options = options;
        queue = new CommandQueue(options.timeouts().command().toNanos());
        maxForwardBytes = Math.min(MAX_FORWARD_BYTES, options.protocol().maxAppendBytes());
        own = new CallerSession(owner, false, null, this::ready);
        openPayload = Sessions.openPayload(options.timeouts().session().toMillis());
        // Clocks of nodes may run at different speeds, and the log's clock follows its leaders'. Half of the time is
        // left for that.
        sessionRestNanos = options.timeouts().session().toNanos() / 2;
    }

    private void ready(CallerSession session) {
        ready.add(session);
    }

    /** The session of {@link ReplicatedLog#submit}. */
    public CallerSession own() {
        return own;
    }

    /** Returns the part that asks other builds about commands. Any thread. */
    public CommandChecks checks() {
        return checks;
    }

    SentCommands sent() {
        return sent;
    }

    /** Creates a session for one caller on this node. Any thread. */
    public CallerSession newSession() {
        return new CallerSession(owner, true, null, this::ready);
    }

    /** Creates a session for {@link ReplicatedLog#onEventLoop}. Any thread. */
    public CallerSession newSession(EventLoopPort port) {
        return new CallerSession(owner, false, port, this::ready);
    }

    /** Accepts a caller's command. */
    void arrived(Submission submission) {
        track(submission);
        queue.add(submission);
    }

    /** Notes that a caller no longer waits for this future. Later commands must not take effect before its command. */
    public void stopWaiting(CallerSession session, Object future) {
        session.stopWaiting();
        for (Submission s = firstDue; s != null; s = s.nextDue) {
            if (s.isQueued() && s.completes(future)) {
                fail(s, queuedInVain());
                return;
            }
        }
    }

    private void track(Submission submission) {
        submission.tag = replica.nextTag();
        Submission after = lastDue;
        while (after != null && after.deadlineNanos - submission.deadlineNanos > 0) {
            after = after.previousDue;
        }
        Submission before = after == null ? firstDue : after.nextDue;
        submission.previousDue = after;
        submission.nextDue = before;
        if (after == null) {
            firstDue = submission;
        } else {
            after.nextDue = submission;
        }
        if (before == null) {
            lastDue = submission;
        } else {
            before.previousDue = submission;
        }
    }

    private void resolve(Submission submission, boolean isAnswered) {
        submission.resolved = true;
        if (submission.forwarded) {
            forwarded.remove(submission.tag);
        }
        notUnderWay(submission);
        Submission previous = submission.previousDue;
        Submission next = submission.nextDue;
        if (previous == null) {
            firstDue = next;
        } else {
            previous.nextDue = next;
        }
        if (next == null) {
            lastDue = previous;
        } else {
            next.previousDue = previous;
        }
        submission.previousDue = null;
        submission.nextDue = null;
        if (submission.opens) {
            if (submission.session.opening == submission) {
                submission.session.opening = null;
            }
            return;
        }
        queue.remove(submission, isAnswered, replica.nowNanos());
        submission.letGo();
        submission.leave();
    }

    /**
     * Sends commands to this node from now on, which may be this one itself, or nowhere if it is null. Commands that
     * are in progress on another node are sent again.
     */
    void leaderIs(@Nullable NodeId leader) {
        if (!Objects.equals(target, leader)) {
            queue.leaderChanged();
        }
        target = leader;
        waiting = false;
        sendAgain(null, leader);
    }

    /** Lets waiting commands be sent again, because the cause of the refusal may have ended. */
    void situationChanged() {
        waiting = false;
    }

    /** Sends the commands again that were sent to this node, because they may be lost. */
    public void sendAgainTo(NodeId peer) {
        sendAgain(peer, null);
    }

    private void sendAgain(@Nullable NodeId only, @Nullable NodeId except) {
        NodeId self = replica.self().node();
        for (Submission s = firstDue; s != null; s = s.nextDue) {
            if (!s.sent) {
                continue;
            }
            NodeId to = s.sentTo == null ? self : s.sentTo;
            if (only != null ? to.equals(only) : !to.equals(except)) {
                notUnderWay(s);
                s.session.rescanCommands();
            }
        }
    }

    /**
     * Sends a command again that this replica had accepted as leader. Its leadership has ended or was renewed, so the
     * command may be lost.
     */
    void lostHere(Submission submission) {
        if (!submission.resolved && submission.sent && submission.sentTo == null) {
            notUnderWay(submission);
            submission.session.rescanCommands();
        }
    }

    private void notUnderWay(Submission submission) {
        if (submission.sent) {
            sent.remove(submission);
            submission.sent = false;
            if (!submission.opens) {
                submission.session.underWay--;
            }
        }
    }

    /**
     * Sends what can be sent. Proposals for this node's own core are added to the list.
     *
     * @param maxBytes approximate limit. Sessions that get nothing of it come first the next time
     */
    void flush(long nowNanos, List<Proposed> proposals, long maxBytes) {
        NodeId leader = target;
        if (leader == null || waiting || firstDue == null) {
            return;
        }
        for (Submission late = queue.advance(nowNanos); late != null; late = queue.advance(nowNanos)) {
            fail(late, queuedInVain());
        }
        boolean here = leader.equals(replica.self().node());
        boolean onlyChecked = checks.advance(nowNanos);
        heldUnchecked = false;
        forwarding.leader = leader;
        forwarding.blocked = false;
        List<CallerSession> now = ready;
        ready = sending;
        sending = now;
        bunchedBytes = 0;
        int waitingSessions = 0;
        for (CallerSession session : now) {
            if (bunchedBytes > 0 && bunchedBytes >= maxBytes) {
                ready.add(waitingSessions++, session);
                continue;
            }
            session.listed = false;
            if (session.firstUnsent == null) {
                continue;
            }
            if (!hasSession(session, nowNanos)) {
                Submission opening = session.opening;
                if (opening != null && !opening.sent) {
                    sendUnit(List.of(opening), session, here, proposals);
                }
            } else if (session.maySend()) {
                sendUnit(bunch(session, maxBytes - bunchedBytes, onlyChecked), session, here, proposals);
            }
            session.list();
        }
        now.clear();
        bunch.clear();
        forwarding.end();
        waiting |= forwarding.blocked;
        if (heldUnchecked) {
            checks.ask(firstDue, nowNanos);
        }
    }

    /** Returns whether commands can be sent in the session; if not, begins to open it. */
    private boolean hasSession(CallerSession session, long nowNanos) {
        if (session.history != history) {
            session.history = history;
            session.forgetId();
        }
        if (session.id != 0) {
            // An ordered session keeps its old id until that is known to have expired. Under another id, a late copy of
            // a command with an unknown outcome would not be invalid, and could be applied after the next command.
            boolean idle = !session.ordered && session.underWay == 0 && session.first == session.firstUnsent;
            if (!idle || nowNanos - session.aliveNanos < sessionRestNanos) {
                return true;
            }
            session.forgetId();
        }
        if (session.opening == null) {
            Submission opening = new Submission(
                    session,
                    LogEntry.Kind.OPEN_SESSION,
                    nowNanos + options.timeouts().command().toNanos(),
                    null);
            opening.payload(openPayload);
            session.opening = opening;
            track(opening);
        }
        return false;
    }

    /** Returns the commands of a session that are to be sent. The list is valid until the next call. */
    private List<Submission> bunch(CallerSession session, long maxBytes, boolean onlyChecked) {
        bunch.clear();
        long bytes = 0;
        Submission s = session.firstUnsent;
        while (s != null) {
            if (!s.sent) {
                if (onlyChecked && s.isUnchecked()) {
                    heldUnchecked = true;
                    break; // later commands of the session must not overtake it
                }
                boolean isFull = session.ordered && (bunch.size() == MAX_BUNCH || bytes + s.size() > maxForwardBytes);
                if (!bunch.isEmpty() && (isFull || bytes >= maxBytes)) {
                    break;
                }
                if (s.sessionId == 0) {
                    s.sessionId = session.id;
                    s.sequence = session.nextSequence++;
                }
                bytes += s.size();
                bunch.add(s);
            }
            s = s.nextInSession;
        }
        session.firstUnsent = s;
        bunchedBytes += bytes;
        return bunch;
    }

    private void sendUnit(List<Submission> unit, CallerSession session, boolean here, List<Proposed> proposals) {
        long answeredBelow = session.answeredBelow();
        if (here) {
            session.toldAnsweredBelow = answeredBelow;
            for (Submission s : unit) {
                leaves(s, null);
                proposals.add(s);
            }
        } else if (session.ordered) {
            long bytes = 0;
            for (Submission s : unit) {
                bytes += s.size();
            }
            forwarding.startUnit(bytes);
            for (Submission s : unit) {
                forwarding.add(s, proposalOf(s, answeredBelow));
            }
        } else {
            for (Submission s : unit) {
                forwarding.startUnit(s.size());
                forwarding.add(s, proposalOf(s, answeredBelow));
            }
        }
    }

    private static Proposal proposalOf(Submission s, long answeredBelow) {
        return s.proposal(s.isOfCurrentSession() ? answeredBelow : 0);
    }

    private static void leaves(Submission submission, @Nullable NodeId to) {
        submission.sent = true;
        submission.sentTo = to;
        submission.copies++;
        if (!submission.opens) {
            submission.session.underWay++;
            submission.session.keepsOrder |= !submission.blocks;
        }
    }

    /** Collects messages to a leader on another node, each of limited size. A unit is never divided. */
    private final class Forwarding {
        private @Nullable NodeId leader;
        private final List<Submission> submissions = new ArrayList<>();
        private final List<Proposal> proposals = new ArrayList<>();
        private long bytes;
        private boolean blocked;

        void startUnit(long unitBytes) {
            if (bytes + unitBytes > maxForwardBytes || proposals.size() >= MAX_BUNCH) {
                end();
            }
        }

        void add(Submission submission, Proposal proposal) {
            submissions.add(submission);
            proposals.add(proposal);
            bytes += submission.size();
        }

        void end() {
            if (proposals.isEmpty()) {
                return;
            }
            NodeId to = leader;
            if (!blocked && to != null && replica.send(to, new Message.Forward(List.copyOf(proposals)))) {
                for (Submission s : submissions) {
                    leaves(s, to);
                    sent.add(s);
                    if (!s.forwarded) {
                        s.forwarded = true;
                        forwarded.put(s.tag, s);
                    }
                }
            } else {
                blocked = true; // no connection, or its buffer is full: sent again at the next tick
                for (Submission s : submissions) {
                    s.session.rescanCommands();
                }
            }
            submissions.clear();
            proposals.clear();
            bytes = 0;
        }
    }

    /** Handles a refusal by the core, which has not appended the command. */
    void rejected(Submission submission, Rejection reason) {
        if (!submission.resolved) {
            refused(submission, reason);
        }
    }

    /** Handles an answer from the node to which the command was sent. */
    void reply(NodeId from, Message.Reply reply) {
        Submission submission = forwarded.get(OversizedReply.tagOf(reply));
        if (submission == null) {
            return; // answered or timed out before
        }
        switch (reply.status()) {
            case APPLIED -> applied(submission, reply);
            case SESSION_EXPIRED -> expired(submission);
            case OVERLOADED -> refused(submission, Rejection.OVERLOADED);
            case TOO_FEW_IN_SYNC -> {
                HandoverException elsewhere = owner.siteRefusal(reply);
                Rejection reason = Rejection.TOO_FEW_IN_SYNC;
                refused(submission, reason, () -> elsewhere != null ? elsewhere : exceptionFor(reason));
            }
            case NOT_LEADER -> {
                if (from.equals(submission.sentTo)) {
                    notUnderWay(submission);
                    submission.session.rescanCommands();
                    waiting = true;
                }
            }
        }
    }

    private void applied(Submission submission, Message.Reply reply) {
        submission.session.acknowledged(reply.index()); // before the caller gets the answer
        if (submission.opens) {
            opened(submission, idOf(reply.result()));
            return;
        }
        answered(submission);
        HandoverException failure = OversizedReply.is(reply)
                ? OversizedReply.exception(replica.label(), reply)
                : MarkedAnswer.rejection(reply.result());
        owner.completions().end(submission, failure == null ? MarkedAnswer.answer(reply.result()) : null, failure);
    }

    private static long idOf(byte[] result) {
        return result.length == Long.BYTES ? ByteBuffer.wrap(result).getLong() : 0;
    }

    /** Resolves a command that was applied. Its caller has the answer, or is about to get it. */
    void answered(Submission submission) {
        if (!submission.resolved) {
            resolve(submission, true);
            submission.session.aliveNanos = replica.nowNanos();
        }
    }

    /** Notes that the session is open, and sends its commands. */
    void opened(Submission opening, long sessionId) {
        if (!opening.resolved) {
            answered(opening);
            opening.session.id = sessionId;
            opening.session.nextSequence = firstSequence;
            opening.session.rescanCommands();
        }
    }

    /** Handles a command whose session was unknown when the command was to be applied. */
    void expired(Submission submission) {
        if (submission.resolved) {
            return;
        }
        CallerSession session = submission.session;
        if (session.id == submission.sessionId) {
            session.forgetId();
        }
        if (submission.copies > 1) {
            fail(
                    submission,
                    new OutcomeUnknownException(replica.label()
                            + " the session of the command expired while its outcome was being asked for:"
                            + " an earlier copy may have been applied. Raise sessionTimeout, now "
                            + options.timeouts().session()));
            return;
        }
        // The only copy was refused, so the command was certainly not applied, and can be sent again in another
        // session.
        notUnderWay(submission);
        submission.copies = 0;
        submission.sessionId = 0;
        submission.sequence = 0;
        if (session.ordered) {
            session.rescanCommands();
        } else {
            session.remove(submission);
            session.append(submission);
        }
    }

    private void refused(Submission submission, Rejection reason) {
        refused(submission, reason, () -> exceptionFor(reason));
    }

    private void refused(Submission submission, Rejection reason, Supplier<HandoverException> failure) {
        notUnderWay(submission);
        submission.copies = Math.max(0, submission.copies - 1);
        submission.refused(reason);
        submission.session.rescanCommands();
        boolean decided = reason == Rejection.OVERLOADED || reason == Rejection.TOO_FEW_IN_SYNC;
        if (!decided || submission.copies > 0) {
            waiting = true;
        } else if (submission.opens) {
            CallerSession session = submission.session;
            resolve(submission, false);
            for (Submission s = session.first; s != null; ) {
                Submission next = s.nextInSession;
                if (s.copies == 0) {
                    fail(s, failure.get());
                }
                s = next;
            }
        } else {
            fail(submission, failure.get());
        }
    }

    private void fail(Submission submission, HandoverException reason) {
        // Only answeredBelow of a later batch makes its copies invalid.
        submission.session.keepsOrder |= !submission.isQueued();
        resolve(submission, false);
        owner.completions().end(submission, null, reason);
    }

    /** Returns whether no command is in progress or waits to be sent. */
    boolean isEmpty() {
        return firstDue == null && !waiting;
    }

    /** Sends again what was refused before, and fails commands whose deadline has passed. */
    void tick(long nowNanos) {
        waiting = false;
        while (firstDue != null && firstDue.deadlineNanos - nowNanos <= 0) {
            Submission late = firstDue;
            fail(late, late.copies > 0 ? unknown("within " + options.timeouts().command()) : notSent(late));
        }
    }

    /**
     * Gives up all sessions, because the group has a new history. The entry that opened one may be lost, and its index
     * may become the id of another caller's session. Commands that may be in a log fail; the others are sent.
     */
    public void historyChanged() {
        history++;
        for (Submission s = firstDue; s != null; ) {
            Submission next = s.nextDue;
            if (s.copies > 0) {
                fail(s, unknown("before the group began a new history"));
            }
            s = next;
        }
    }

    /** Fails the commands that no leader has received, if the other site leads. The others may still be answered. */
    public void refuseUnsent() {
        HandoverException elsewhere = firstDue == null ? null : owner.siteRefusal();
        for (Submission s = firstDue; elsewhere != null && s != null; ) {
            Submission next = s.nextDue;
            if (s.copies == 0) {
                fail(s, elsewhere);
            }
            s = next;
        }
    }

    private HandoverException notSent(Submission late) {
        Rejection refusal = late.refusal();
        if (refusal == Rejection.OVERLOADED || refusal == Rejection.TOO_FEW_IN_SYNC) {
            return exceptionFor(refusal);
        } else if (replica.self().node().equals(target)
                && !replica.extensions().backlog().isEmpty()) {
            return exceptionFor(Rejection.OVERLOADED); // this leader has held it back (D6)
        } else if (target != null && late.isQueued()) {
            return queuedInVain();
        }
        HandoverException unanswered = target == null ? null : checks.unanswered(late);
        if (unanswered != null) {
            return unanswered;
        }
        return replica.notLeader(" no leader accepted the command within "
                + options.timeouts().command() + "; it was not applied, try again");
    }

    private OverloadedException queuedInVain() {
        String backlog = replica.extensions().backlog();
        return new OverloadedException(replica.label() + " the command was not applied: behind the earlier commands of"
                + " this instance, it would not have been answered within "
                + options.timeouts().command()
                + databaseProblem()
                + (backlog.isEmpty() ? ". Write less at once, and try again" : ", because " + backlog));
    }

    private OutcomeUnknownException unknown(String when) {
        return new OutcomeUnknownException(replica.label()
                + " the command was sent to a leader, which has not answered " + when
                + "; it may have been applied, or may still be" + databaseProblem() + " (" + replica.situation() + ")");
    }

    /** Returns a further sentence if this disposable node cannot use the database; empty otherwise. */
    private String databaseProblem() {
        StoreProblem problem = options.hasStoreLease() ? replica.storeProblem() : null;
        return problem == null ? "" : ". The database " + problem.cause() + ". Writes continue when " + problem.until();
    }

    private HandoverException exceptionFor(Rejection reason) {
        HandoverException elsewhere = owner.siteRefusal();
        if (elsewhere != null) {
            return elsewhere;
        }
        String noRoom = reason == Rejection.OVERLOADED ? owner.lacksRoom() : "";
        if (!noRoom.isEmpty()) {
            return new OverloadedException(
                    replica.label() + " the disk is nearly full; the command was not applied: " + noRoom);
        }
        String backlog = reason == Rejection.OVERLOADED ? replica.extensions().backlog() : "";
        if (!backlog.isEmpty()) {
            return new OverloadedException(replica.label() + " the command was not applied: " + backlog);
        }
        String database = reason == Rejection.OVERLOADED ? databaseProblem() : "";
        if (!database.isEmpty()) {
            return new OverloadedException(replica.label() + " the command was not applied" + database);
        }
        return reason == Rejection.TOO_FEW_IN_SYNC
                ? new RedundancyException(replica.label()
                        + " fewer replicas are in sync than minInSync asks for; the command was not applied"
                        + Refusals.sentence(replica.awaited()) + " (" + replica.situation() + ")")
                : new OverloadedException(
                        replica.label() + " the leader has too many commands in progress, or its disk is nearly full"
                                + (options.hasStoreLease()
                                        ? ", or the archive or the database is behind (see the leader's log)"
                                        : "")
                                + "; the command was not applied: send less, and try again");
    }

    /**
     * Fails all commands, because this replica stops. Those that may be in the log have an unknown outcome; the others
     * get the reason.
     */
    void end(HandoverException reason) {
        checks.responder().end();
        while (firstDue != null) {
            Submission left = firstDue;
            fail(left, left.copies > 0 ? unknown("before this replica stopped") : reason);
        }
    }
}

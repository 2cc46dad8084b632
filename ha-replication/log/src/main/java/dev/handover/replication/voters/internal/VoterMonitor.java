package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.VoterList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Watches which voters answer. Only {@link #status} and {@link #listen} may be called on any thread. */
final class VoterMonitor {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    /** A restart of a voter takes less. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Time for which a first start waits for the next voter without a warning. */
    private static final long FIRST_START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeId self;
    private final List<NodeId> setting;
    private final Consumer<Runnable> thread;
    private final UnaryOperator<String> withArguments;
    /** What the connected voters have said of themselves. */
    private final Map<NodeId, Here> heard = new TreeMap<>();

    private final List<Consumer<Reachability>> listeners = new CopyOnWriteArrayList<>();
    private volatile VoterStatus status;
    private @Nullable VoterList list;
    private ClusterGate.Findings findings = ClusterGate.Findings.NONE;
    private boolean hasTracesOfRecovery;
    private String reported = "";
    private boolean reportedEarly;
    private boolean differenceReported;
    private long changedNanos;

    /** @param withArguments completes the commands in a reason */
    VoterMonitor(
            Environment environment,
            NodeId self,
            List<NodeId> setting,
            Consumer<Runnable> thread,
            UnaryOperator<String> withArguments) {
        this.withArguments = withArguments;
        this.self = self;
        this.setting = setting;
        this.thread = thread;
        changedNanos = environment.nanoTime();
        status = present();
    }

    VoterStatus status() {
        return status;
    }

    Registration listen(Consumer<Reachability> listener) {
        thread.accept(() -> {
            listeners.add(listener);
            listener.accept(reachability());
        });
        return () -> listeners.remove(listener);
    }

    void onPresence(NodeId from, Here here) {
        heard.put(from, here);
    }

    void found(ClusterGate.Findings next) {
        findings = next;
    }

    /** Notes that {@code ha-admin recover} has changed this node's directory at some time. */
    void foundTracesOfRecovery() {
        hasTracesOfRecovery = true;
    }

    void disconnected(NodeId peer) {
        heard.remove(peer);
    }

    /** Looks at the present voters. Called several times a minute, and after each message. */
    void checkVoters(@Nullable VoterList newest, long now) {
        list = newest;
        VoterStatus next = present();
        if (!next.equals(status)) {
            boolean decided = status.canDecide();
            status = next;
            changedNanos = now;
            if (!decided || !next.canDecide()) { // also when the reason has changed
                listeners.forEach(listener -> listener.accept(reachability()));
            }
        }
        String problem = next.problem();
        boolean early = isFirstStart(next) && now - changedNanos < FIRST_START_NANOS;
        boolean isNew = !problem.equals(reported) || reportedEarly && !early;
        if (isNew && (problem.isEmpty() || now - changedNanos >= TIMEOUT_NANOS)) {
            reported = problem;
            reportedEarly = early;
            if (problem.isEmpty()) {
                LOG.info("[{}] all voters answer: {}", self, next.voters());
            } else {
                Loggers.log(LOG, early ? Level.INFO : Level.WARN, "[{}] {}", self, problem);
            }
        }
        if (!differenceReported && now - changedNanos >= TIMEOUT_NANOS) {
            String difference = difference();
            differenceReported = !difference.isEmpty();
            if (differenceReported) {
                LOG.warn("[{}] {}", self, difference);
            }
        }
    }

    private boolean isFirstStart(VoterStatus now) {
        return list == null
                && now.missing().containsValue(VoterReasons.FOUNDING)
                && List.of(VoterReasons.FOUNDING, VoterReasons.NOT_CONNECTED)
                        .containsAll(now.missing().values());
    }

    /** Returns how this node's setting differs from the list in force, with the remedy; empty if it does not. */
    String difference() {
        List<NodeId> voters = status.voters();
        return voters.equals(setting) || self.isTool()
                ? ""
                : "the setting of this node names the voters " + setting + ", but the voters are " + voters
                        + ". The list changes when all new voters and most present ones have the same new setting."
                        + " If that is not intended, correct the setting of this node";
    }

    private Reachability reachability() {
        VoterStatus now = status;
        return new Reachability(now.canDecide(), now.canDecide() ? "voters " + now.voters() : now.problem());
    }

    private VoterStatus present() {
        VoterList known = list;
        List<NodeId> voters = known == null
                ? setting
                : known.seats().stream().map(VoterList.Seat::node).toList();
        TreeMap<NodeId, String> missing = new TreeMap<>();
        List<NodeId> disconnected = new ArrayList<>();
        boolean isInterrupted = false;
        for (NodeId voter : voters) {
            String reason = whyItIsMissing(voter);
            if (!reason.isEmpty()) {
                missing.put(voter, withArguments.apply(reason));
            }
            if (reason.equals(VoterReasons.NOT_CONNECTED)) {
                disconnected.add(voter);
            }
            isInterrupted |= reason.equals(VoterReasons.INTERRUPTED);
        }
        return new VoterStatus(voters, missing, disconnected, isInterrupted);
    }

    /** Returns an empty text if the voter answers. */
    private String whyItIsMissing(NodeId voter) {
        String objection = findings.objections().get(voter);
        Here here = heard.get(voter);
        if (objection != null) {
            return objection;
        } else if (here == null) {
            return self.isTool() && !setting.contains(voter) ? VoterReasons.NOT_GIVEN : VoterReasons.NOT_CONNECTED;
        }
        String reason = here.votes()
                ? ""
                : VoterReasons.ofSilent(
                        voter, here, heard, list, self.isTool() ? List.of() : setting, findings.orphans());
        return reason.contains(RecoverLine.ADVICE) && isRecoveryInterrupted() ? VoterReasons.INTERRUPTED : reason;
    }

    /** A recovery that has ended has given this voter a seat. */
    private boolean isRecoveryInterrupted() {
        Here own = heard.get(self);
        VoterList known = list;
        return hasTracesOfRecovery
                && own != null
                && (known == null
                        || known.seats().stream().noneMatch(seat -> seat.voter().equals(own.voter())));
    }
}

package dev.handover.replication.internal.replica;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import dev.handover.replication.internal.UndecodableCommand;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.internal.StoppedEntry;
import org.slf4j.Logger;

/** Passes what the applier has done for one group, and what it needs, to the event loop. On the applier thread. */
final class ApplierFeedback implements GroupApplier.Owner {
    private static final Logger LOG = Loggers.of(Replica.class);

    private final Replica replica;
    private final NodeLoop loop;
    private final CoreSteps steps;

    ApplierFeedback(Replica replica, CoreSteps steps) {
        this.replica = replica;
        this.steps = steps;
        loop = replica.node().loop();
    }

    /**
     * Notes that the applier has applied everything up to the index, with this many bytes since the last call, and has
     * answered these callers on the node where their command was applied. If no caller waits for it, the core is
     * notified with the next event, which may be a tick.
     */
    @Override
    public void applied(long index, long bytes, GroupApplier.Answers answers) {
        if (steps.applied(index, bytes, !answers.isEmpty())) {
            // The applier helps the event loop when it has nothing more to apply.
            loop.postQuietly(new Worker.RunnableTask(new Applied(replica, answers)));
        }
    }

    /** A class instead of a lambda, because linking a lambda would delay a failover. */
    record Applied(Replica replica, GroupApplier.Answers answers) implements Runnable {
        @Override
        public void run() {
            replica.driver().applied(answers);
        }
    }

    /** Notes that the applier begins with this entry. */
    @Override
    public void appliesNow(long index) {
        steps.appliesNow(index);
    }

    @Override
    public void applicationFailed(String text, Throwable cause) {
        String reason = Passwords.masked(text);
        LOG.warn("{} {}", replica.label(), reason, cause);
        SnapshotPosition entry = replica.appliedState().failedOn();
        if (entry != null && cause.getCause() instanceof UndecodableCommand) {
            leaveIfRetired(entry.epoch());
        }
        Configuration known = replica.standing().configuration();
        if (entry == null
                || known == null
                || !replica.node().options().isDisposable()
                || known.isInSync(replica.self())
                || replica.node().connected().contains(known.leader().node())) {
            replica.post(new Event.ApplicationFailed(reason));
            return;
        }
        // Noted first, because the process may end as soon as it sees the fault. The store limits the wait.
        new StoppedEntry(entry.index(), entry.epoch())
                .write(replica.node().configurationStore(), replica.group(), known)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.warn("{} cannot note the entry for 'ha-admin log skip'", replica.label(), failure);
                    }
                    replica.post(new Event.ApplicationFailed(reason));
                });
    }

    /**
     * R7: spares the live colour the wait for a silent member. Other replicas stay in sync, because their leader may be
     * about to stop at the same entry.
     */
    private void leaveIfRetired(long epoch) {
        NodeId leader = replica.standing().leader();
        if (leader != null
                && !leader.equals(replica.self().node())
                && !leader.equals(NodeId.OTHER_SITE)
                && replica.calls().checks().responder().isWaived()) {
            replica.shutdown().stopped().thenRun(() -> replica.send(leader, new Message.Goodbye(epoch)));
        }
    }

    @Override
    public void dismissed(String reason) {
        loop.tryRun(() -> replica.shutdown().dismiss("The application failed: " + reason));
    }

    @Override
    public void prove(Runnable ended) {
        replica.calls().reads().prove(ended);
    }

    @Override
    public void watchTime() {
        loop.run(replica::touch);
    }
}

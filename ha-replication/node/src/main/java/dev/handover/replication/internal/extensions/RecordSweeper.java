package dev.handover.replication.internal.extensions;

import dev.handover.Registration;
import dev.handover.continuity.internal.profile.NodeRecords;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.node.NodeRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Has {@link NodeRecords} delete the records of nodes that are gone: those of other nodes every two minutes, and those
 * of this node when it is disposable and stops in order. What fails is left to a later sweep of any node. Any thread.
 */
final class RecordSweeper {
    private static final Logger LOG = Loggers.of(RecordSweeper.class);
    private static final long SWEEP_MINUTES = 2;
    private static final long STOP_MILLIS = 1000;

    private final NodeRuntime node;
    private final Environment environment;
    private volatile @Nullable NodeRecords records;
    private volatile Registration timer = () -> {};
    private volatile CompletableFuture<Void> sweep = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> ownDeletion = CompletableFuture.completedFuture(null);

    RecordSweeper(NodeRuntime node) {
        this.node = node;
        environment = node.environment();
    }

    void start() {
        try {
            records = new NodeRecords(
                    node.self(),
                    node.options().isDisposable(),
                    node.configurationStore().records());
            timer = environment.timers().every(SWEEP_MINUTES, TimeUnit.MINUTES, this::sweep);
        } catch (RuntimeException e) {
            LOG.debug("[{}] the configuration store keeps no records: {}", node.self(), e.toString());
        }
    }

    private void sweep() {
        NodeRecords known = records;
        if (known == null || !sweep.isDone() || node.members().isEmpty()) {
            return; // without members, the registry has not been read
        }
        try {
            sweep = logged(known.sweep(node.peers()::isPresent));
        } catch (UnsupportedOperationException e) {
            LOG.debug("[{}] the records of nodes that are gone stay: {}", node.self(), e.toString());
            timer.close();
        }
    }

    /** Begins to delete the records of this node if it is disposable. */
    void stops() {
        NodeRecords known = records;
        if (known == null || !node.options().isDisposable()) {
            return;
        }
        try {
            ownDeletion = logged(known.deleteOwn());
        } catch (UnsupportedOperationException e) {
            LOG.debug("[{}] its records stay: {}", node.self(), e.toString());
        }
    }

    private CompletableFuture<Void> logged(CompletableFuture<Void> deletion) {
        return deletion.exceptionally(
                failure -> { // an outage of the store is reported elsewhere
                    LOG.debug("[{}] could not delete records of nodes: {}", node.self(), failure.toString());
                    return null;
                });
    }

    /** Ends the sweeps, and waits up to a second for the deletion of this node's records. */
    void close() {
        timer.close();
        if (!ownDeletion.isDone()) {
            environment.join(
                    environment.timers().completeOnTimeout(ownDeletion, null, STOP_MILLIS, TimeUnit.MILLISECONDS));
        }
    }
}

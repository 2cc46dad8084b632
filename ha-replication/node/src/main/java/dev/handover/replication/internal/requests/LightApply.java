package dev.handover.replication.internal.requests;

import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a few small commands to a state machine of the library, for callers that block or are on other nodes. No code
 * of the application runs for this, and it takes less time than waking the applier.
 */
final class LightApply extends Task {
    private static final int MAX_ENTRIES = 64;
    private static final int MAX_BYTES = 16 << 10;

    private final GroupApplier.Task task;

    private LightApply(GroupApplier.Task task) {
        this.task = task;
    }

    /** Posts the task if it is of this kind, and returns whether it has. On the event loop. */
    static boolean post(NodeContext node, GroupApplier.Task task) {
        return task.applier().stateMachine() instanceof HostedStateMachine
                && areSmallCommands(task.entries())
                && haveNoCallbacks(task.waiting())
                && node.loop().postLight(node.applier(), new LightApply(task));
    }

    private static boolean areSmallCommands(@Nullable List<LogEntry> entries) {
        if (entries == null || entries.size() > MAX_ENTRIES) {
            return false;
        }
        long bytes = 0;
        for (LogEntry entry : entries) {
            if (entry.kind() != LogEntry.Kind.COMMAND) {
                return false;
            }
            bytes += entry.payloadLength();
        }
        return bytes <= MAX_BYTES;
    }

    private static boolean haveNoCallbacks(@Nullable Origin @Nullable [] waiting) {
        for (int i = 0; waiting != null && i < waiting.length; i++) {
            if (waiting[i] instanceof Submission submission && !submission.blocks) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isLight() {
        return !task.applier().hasWaitingCallbacks();
    }

    @Override
    public void run() {
        task.run();
    }
}

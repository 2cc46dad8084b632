package dev.handover.replication.internal.node;

import dev.handover.replication.internal.context.AnswerObserver;
import dev.handover.replication.storage.internal.Journals;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The parts of a node that a test replaces before the start. Null stands for the real one. */
public final class TestHooks {
    /** Ends the process in a drill. */
    public @Nullable Runnable exit;

    public NodeRuntime.@Nullable LogStores logStores;
    public @Nullable Journals journals;

    /** Returns milliseconds since 1970. */
    public @Nullable LongSupplier wallClock;

    public @Nullable AnswerObserver answerObserver;
}

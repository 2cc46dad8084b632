package dev.handover.replication.internal.store;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.recovery.internal.CommitQuestion;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Answers a {@link CommitQuestion} if this node leads the group. A lost answer is not repeated, because the tool asks
 * again. Any thread.
 */
public final class CommitAnswers {
    private static final Logger LOG = Loggers.of(CommitAnswers.class);

    private final NodeId self;
    private final NodeLoop loop;
    private final Function<GroupId, @Nullable CommittedPosition> committed;
    private final AtomicReference<@Nullable Registration> watch = new AtomicReference<>();

    /**
     * Creates an object that answers nothing before {@link #start}.
     *
     * @param committed returns what a group has committed; null if this node does not lead it. Called on the event loop
     */
    public CommitAnswers(NodeId self, NodeLoop loop, Function<GroupId, @Nullable CommittedPosition> committed) {
        this.self = self;
        this.loop = loop;
        this.committed = committed;
    }

    public void start(ConfigurationStore store) {
        RecordStore records;
        try {
            records = store.records();
        } catch (UnsupportedOperationException e) {
            return; // no tool can ask through this store
        }
        watch.set(records.watch(
                CommitQuestion.RECORD,
                found -> found.ifPresent(record ->
                        CommitQuestion.unanswered(record).ifPresent(question -> answer(records, record, question)))));
    }

    private void answer(RecordStore records, VersionedRecord record, CommitQuestion question) {
        loop.run(() -> {
            CommittedPosition position = committed.apply(question.group());
            if (position != null) {
                records.compareAndSet(CommitQuestion.RECORD, record.version(), question.answeredWith(position))
                        .whenComplete((outcome, failure) ->
                                LOG.debug("[{}] told a tool {}: {} {}", self, position, outcome, failure));
            }
        });
    }

    public void close() {
        Registration registration = watch.getAndSet(null);
        if (registration != null) {
            registration.close();
        }
    }
}

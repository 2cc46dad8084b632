package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.ReplicatedLog;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;

/** Keeps a setting of the node up to date for replicas that come and go. Used on the loop. */
final class GroupSetting<T> {
    private static final Logger LOG = Loggers.of(GroupSetting.class);

    private final BiConsumer<GroupId, T> setter;
    private IdentityHashMap<ReplicatedLog, T> applied = new IdentityHashMap<>();

    GroupSetting(BiConsumer<GroupId, T> setter) {
        this.setter = setter;
    }

    /** Sets the value for those of the replicas that do not have it yet. */
    void apply(List<ReplicatedLog> logs, T value) {
        IdentityHashMap<ReplicatedLog, T> next = new IdentityHashMap<>();
        for (ReplicatedLog log : logs) {
            try {
                if (!value.equals(applied.get(log))) {
                    setter.accept(log.group(), value);
                }
                next.put(log, value);
            } catch (IllegalStateException e) {
                LOG.debug("{} is not joined at present: {}", log.group(), e.getMessage());
            }
        }
        applied = next;
    }
}

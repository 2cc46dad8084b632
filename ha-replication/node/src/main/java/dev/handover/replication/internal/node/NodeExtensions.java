package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Passes each call to all extensions of a node, in the order in which they were added. */
final class NodeExtensions implements NodeExtension {
    private final List<NodeExtension> extensions = new CopyOnWriteArrayList<>();

    void add(NodeExtension extension) {
        extensions.add(extension);
    }

    @Override
    public void start() {
        for (NodeExtension extension : extensions) {
            extension.start();
        }
    }

    @Override
    public void beforeJoin(GroupId group) {
        for (NodeExtension extension : extensions) {
            extension.beforeJoin(group);
        }
    }

    @Override
    public GroupExtension groupJoined(Replica replica) {
        return new OfGroup(extensions.stream()
                .map(extension -> extension.groupJoined(replica))
                .toArray(GroupExtension[]::new));
    }

    @Override
    public void paused(Duration time) {
        for (NodeExtension extension : extensions) {
            extension.paused(time);
        }
    }

    @Override
    public void beforeClose() {
        for (NodeExtension extension : extensions) {
            extension.beforeClose();
        }
    }

    @Override
    public void groupsStop(Supplier<List<GroupId>> awaitInSync) {
        for (NodeExtension extension : extensions) {
            extension.groupsStop(awaitInSync);
        }
    }

    @Override
    public void beforeThreadsEnd() {
        for (NodeExtension extension : extensions) {
            extension.beforeThreadsEnd();
        }
    }

    @Override
    public void close() {
        for (NodeExtension extension : extensions) {
            extension.close();
        }
    }

    private static final class OfGroup implements GroupExtension {
        /** An array, so that a commit allocates no iterator. */
        private final GroupExtension[] parts;

        OfGroup(GroupExtension[] parts) {
            this.parts = parts;
        }

        @Override
        public void starts(List<NodeId> connected) {
            for (GroupExtension extension : parts) {
                extension.starts(connected);
            }
        }

        @Override
        public CompletableFuture<?> beforeBoot() {
            return CompletableFuture.allOf(
                    Arrays.stream(parts).map(GroupExtension::beforeBoot).toArray(CompletableFuture[]::new));
        }

        @Override
        public void committed(List<LogEntry> entries) {
            for (GroupExtension extension : parts) {
                extension.committed(entries);
            }
        }

        @Override
        public void led(LogEntry barrier, long appliedIndex) {
            for (GroupExtension extension : parts) {
                extension.led(barrier, appliedIndex);
            }
        }

        @Override
        public void execute(Effect.OfTable effect) {
            for (GroupExtension extension : parts) {
                extension.execute(effect);
            }
        }

        @Override
        public void leaves() {
            for (GroupExtension extension : parts) {
                extension.leaves();
            }
        }

        @Override
        public void left() {
            for (GroupExtension extension : parts) {
                extension.left();
            }
        }

        @Override
        public long neededFrom() {
            long first = Long.MAX_VALUE;
            for (GroupExtension extension : parts) {
                first = Math.min(first, extension.neededFrom());
            }
            return first;
        }

        @Override
        public String awaited() {
            for (GroupExtension extension : parts) {
                String why = extension.awaited();
                if (!why.isEmpty()) {
                    return why;
                }
            }
            return "";
        }

        @Override
        public Duration restartDelay() {
            return Arrays.stream(parts).map(GroupExtension::restartDelay).reduce(Duration.ZERO, Duration::plus);
        }

        @Override
        public boolean awaitsRestart() {
            return Arrays.stream(parts).anyMatch(GroupExtension::awaitsRestart);
        }

        @Override
        public Intake intake(long nowNanos) {
            for (GroupExtension extension : parts) {
                Intake intake = extension.intake(nowNanos);
                if (intake != Intake.OPEN) {
                    return intake;
                }
            }
            return Intake.OPEN;
        }

        @Override
        public long roomBytes() {
            long room = Long.MAX_VALUE;
            for (GroupExtension extension : parts) {
                room = Math.min(room, extension.roomBytes());
            }
            return room;
        }

        @Override
        public String backlog() {
            return Arrays.stream(parts).map(GroupExtension::backlog).collect(Collectors.joining());
        }

        @Override
        public @Nullable Backup backup() {
            for (GroupExtension extension : parts) {
                Backup found = extension.backup();
                if (found != null) {
                    return found;
                }
            }
            return null;
        }

        @Override
        public void describe(Map<String, Object> status) {
            for (GroupExtension extension : parts) {
                extension.describe(status);
            }
        }

        @Override
        public @Nullable CompletableFuture<Map<String, Object>> answer(Message.AdminRequest request) {
            for (GroupExtension extension : parts) {
                CompletableFuture<Map<String, Object>> found = extension.answer(request);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
    }
}

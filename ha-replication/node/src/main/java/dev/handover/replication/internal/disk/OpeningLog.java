package dev.handover.replication.internal.disk;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.StorageFinding;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.internal.OpeningListener;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Reports the progress of opening a log. The progress is logged after a second and every second from then on, and
 * findings become events.
 */
public final class OpeningLog implements OpeningListener {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment environment;
    private final GroupId group;
    private final NodeId node;
    private final Consumer<HaEvent> events;
    private final String label;
    private final long begun;
    private long told;

    public OpeningLog(Environment environment, GroupId group, NodeId node, Consumer<HaEvent> events) {
        this.environment = environment;
        begun = environment.nanoTime();
        told = begun;
        this.group = group;
        this.node = node;
        this.events = events;
        label = "[" + group + " " + node + "]";
    }

    @Override
    public void progress(long bytes, long ofBytes) {
        long now = environment.nanoTime();
        if (now - told >= EVERY_NANOS) {
            told = now;
            LOG.info(
                    "{} opening the log: {} of {} MiB read and verified after {} s",
                    label,
                    bytes >> 20,
                    ofBytes >> 20,
                    TimeUnit.NANOSECONDS.toSeconds(now - begun));
        }
    }

    @Override
    public void snapshotUnusable(String message) {
        found(StorageFinding.SNAPSHOT_UNUSABLE, message);
    }

    @Override
    public void tailCut(String message) {
        found(StorageFinding.TAIL_CUT, message);
    }

    @Override
    public void damaged(String message) {
        found(
                StorageFinding.LOG_DAMAGED,
                "the log was damaged: " + message
                        + ". A new one takes its place, and is filled by the other replicas; if this was the last copy, keep what was set aside. Check the disk");
    }

    @Override
    public void copyIncomplete(String message) {
        found(
                StorageFinding.LOG_DAMAGED,
                "this data directory was copied while its node was running, or after the node was killed, and the copy is incomplete: "
                        + message
                        + ". A new log takes its place, and is filled by the other replicas. If no other replica is in sync, stop this node and put the original directory back. To copy a data directory, stop its node first");
    }

    private void found(StorageFinding finding, String message) {
        events.accept(new HaEvent.Storage(environment.now(), node, group, finding, message));
    }
}

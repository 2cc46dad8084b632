package dev.handover.spring.internal.lifecycle;

import dev.handover.GroupId;
import dev.handover.jobs.internal.JobLeadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.internal.values.Move;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The leaderships of {@code @LeaderOnly} methods that this application joins and transfers. A stop ends their calls
 * first, so that they do not overlap with those of the next leader. Any thread.
 */
public final class RunningJobs {

    private final Thread starter = Thread.currentThread();
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final List<JobLeadership> all = new ArrayList<>();
    private boolean suspended;

    /** The ends of the jobs in one stop. None of the futures fails. */
    record Ends(Map<GroupId, CompletableFuture<?>> ofGroups, CompletableFuture<?> ofAll) {}

    public synchronized void add(JobLeadership leadership) {
        all.add(leadership);
        if (suspended) {
            leadership.suspend(Duration.ZERO, new CompletableFuture<>(), Duration.ZERO);
        }
    }

    /** Completes when the application has joined its groups. */
    public CompletableFuture<Void> joined() {
        return joined;
    }

    /** Returns whether the calling thread has yet to join the groups, and would wait for them in vain. */
    public boolean isStarting() {
        return !joined.isDone() && Thread.currentThread() == starter;
    }

    /**
     * Makes all leaderships invalid until {@link #resume}, and ends their calls.
     *
     * @param grace how long calls may go on before they are interrupted
     * @param limit how long to wait for them after that
     */
    synchronized Ends suspend(JobGracePeriod grace, Duration limit) {
        suspended = true;
        Map<GroupId, CompletableFuture<?>> ofGroups = new TreeMap<>();
        List<CompletableFuture<?>> ends = new ArrayList<>();
        List<CompletableFuture<?>> graces = new ArrayList<>();
        CompletableFuture<Boolean> runsEnded = new CompletableFuture<>();
        for (JobLeadership leadership : all) {
            CompletableFuture<?> end = leadership.suspend(grace.ofRuns(), runsEnded, limit);
            ends.add(end);
            graces.add(leadership.whenIdle(Move.STOP, grace.ofRuns()));
            graces.add(leadership.whenIdle(Move.TRANSFER, grace.ofOtherCalls()));
            if (leadership.source() instanceof GroupLeadership group) {
                ofGroups.merge(group.log().group(), end, (one, other) -> CompletableFuture.allOf(one, other));
            }
        }
        // Other calls may be endless. They get more than their own time only while a scheduled run may need them.
        CompletableFuture.allOf(graces.toArray(CompletableFuture[]::new)).thenRun(() -> runsEnded.complete(false));
        return new Ends(ofGroups, CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)));
    }

    /** Completes when the present calls under that leadership have ended, or after this time. A stop waits itself. */
    public synchronized CompletableFuture<Void> whenIdle(LeadershipSource source, Duration limit) {
        return CompletableFuture.allOf(all.stream()
                .filter(leadership -> !suspended && leadership.source().equals(source))
                .map(leadership -> leadership.whenIdle(Move.TRANSFER, limit))
                .toArray(CompletableFuture[]::new));
    }

    synchronized void resume() {
        suspended = false;
        all.forEach(JobLeadership::resume);
    }
}

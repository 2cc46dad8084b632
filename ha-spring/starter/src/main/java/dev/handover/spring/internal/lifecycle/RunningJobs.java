package dev.handover.spring.internal.lifecycle;

import dev.handover.jobs.internal.JobLeadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.internal.runs.Move;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * The leaderships of {@code @LeaderOnly} methods that this application joins and transfers. A stop ends their calls
 * first, so that they do not overlap with those of the next leader. As a lifecycle, it waits for them before Spring
 * closes connections and destroys beans, on whichever thread they run. Any thread.
 */
public final class RunningJobs implements SmartLifecycle {

    private final Thread starter = Thread.currentThread();
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final List<JobLeadership> all = new ArrayList<>();
    private boolean suspended;
    private volatile CompletableFuture<?> stopped = CompletableFuture.completedFuture(null);

    /**
     * The ends of the jobs in one stop. None of the futures fails.
     *
     * @param ofElections by the id of a group, or by a source of leadership that is no group
     * @param hasCalls whether the stop has found a call in progress
     */
    record Ends(Map<Object, CompletableFuture<?>> ofElections, CompletableFuture<?> ofAll, boolean hasCalls) {}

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
        Map<Object, CompletableFuture<?>> ofElections = new LinkedHashMap<>();
        List<CompletableFuture<?>> ends = new ArrayList<>();
        List<CompletableFuture<?>> graces = new ArrayList<>();
        CompletableFuture<Boolean> runsEnded = new CompletableFuture<>();
        for (JobLeadership leadership : all) {
            CompletableFuture<?> end = leadership.suspend(grace.ofRuns(), runsEnded, limit);
            ends.add(end);
            graces.add(leadership.whenIdle(Move.STOP, grace.ofRuns()));
            graces.add(leadership.whenIdle(Move.TRANSFER, grace.ofOtherCalls()));
            LeadershipSource source = leadership.source();
            Object election = source instanceof GroupLeadership group
                    ? group.internals().log().group()
                    : source;
            ofElections.merge(election, end, (one, other) -> CompletableFuture.allOf(one, other));
        }
        // Other calls may be endless. They get more than their own time only while a scheduled run may need them.
        CompletableFuture.allOf(graces.toArray(CompletableFuture[]::new)).thenRun(() -> runsEnded.complete(false));
        return new Ends(
                ofElections, CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)), !runsEnded.isDone());
    }

    /** Completes when the present calls under that leadership have ended, or after this time. A stop waits itself. */
    public synchronized CompletableFuture<Void> whenIdle(LeadershipSource source, Duration limit) {
        return CompletableFuture.allOf(all.stream()
                .filter(leadership -> !suspended && leadership.source().equals(source))
                .map(leadership -> leadership.whenIdle(Move.TRANSFER, limit))
                .toArray(CompletableFuture[]::new));
    }

    /** Completes when the present calls under that leadership have ended, also if they outlast the stop. */
    public synchronized CompletableFuture<Void> whenReturned(LeadershipSource source) {
        return CompletableFuture.allOf(all.stream()
                .filter(leadership -> leadership.source().equals(source))
                .map(JobLeadership::whenReturned)
                .toArray(CompletableFuture[]::new));
    }

    synchronized void resume() {
        suspended = false;
        all.forEach(JobLeadership::resume);
    }

    /** Sets what {@link #stop} waits for. Each of its steps has a time limit. */
    void stopsWith(CompletableFuture<?> handedOver) {
        stopped = handedOver;
    }

    /** Returns the phase after that of the schedulers. In an earlier one, both waits for a run would add up. */
    @Override
    public int getPhase() {
        return ExecutorConfigurationSupport.DEFAULT_PHASE - 1;
    }

    @Override
    public void start() {}

    @Override
    public boolean isRunning() {
        return !stopped.isDone();
    }

    /** Blocks, so that Spring's time-out for a phase does not cut the grace period. */
    @Override
    public void stop() {
        stopped.join();
    }
}

package dev.handover.jobs.internal;

import dev.handover.leadership.LeadershipSource;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The instances of a cluster, as the jobs of one of them see them. Nothing blocks. Any thread. */
public interface JobFleet {
    String self();

    /** Returns the version of this instance's application; empty if it is unknown. */
    String version();

    /** Returns the instances that run, as last read; empty before that. */
    Set<String> members();

    /** Returns when this instance last noticed that the store has lost changes; null if it never has. */
    @Nullable
    Instant storeRestored();

    /** Returns the instance on which a run of this job has outlasted its leadership; null if there is none. */
    @Nullable
    String whereRunHangs(String job);

    /** Returns whether any of them has joined the group. */
    boolean hasMembers(String group);

    /** Returns why a job must not move this leadership; null if it may. */
    @Nullable
    String whyFixed(LeadershipSource source);

    /** Returns the instances that could lead now and would be allowed to run jobs; null if only the source knows. */
    @Nullable
    List<String> successors(LeadershipSource source);

    /** Returns how much that instance should lead, compared with the others. */
    int rank(LeadershipSource source, String instance);

    /** Transfers the leadership, and keeps priorities from bringing it back. */
    CompletableFuture<?> transfer(LeadershipSource source, String successor);
}

package dev.handover.replication.internal.values;

import dev.handover.Registration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The runs of jobs that are in progress on one node, by their election. A colour that has ceased to be live keeps an
 * election until its runs have ended, and begins no further one. One lock covers both, so an election that was once
 * found idle stays idle until it has moved. Any thread.
 */
public final class ColourRuns {
    /**
     * One run.
     *
     * @param election the id of its group, or its source of leadership if that is no group
     * @param dependents the names of all jobs and listeners that need this election
     */
    public record Run(Object election, String job, Collection<String> dependents) {}

    private final Predicate<Object> isYielding;
    private final Runnable onFinished;
    private final Map<Object, List<Run>> present = new HashMap<>(); // guarded by this

    /**
     * @param isYielding whether an election belongs to another colour
     * @param onFinished called when the last run of such an election has ended
     */
    ColourRuns(Predicate<Object> isYielding, Runnable onFinished) {
        this.isYielding = isYielding;
        this.onFinished = onFinished;
    }

    /** Returns whether the election belongs to another colour, so that no further run may begin here. */
    public boolean isYielding(Object election) {
        return isYielding.test(election);
    }

    /**
     * Counts a run until the registration is closed, once.
     *
     * @param hasBegun whether it continues a run that is being counted, and may therefore begin while that one lasts
     * @return null if the run must not begin
     */
    public synchronized @Nullable Registration begin(Run run, boolean hasBegun) {
        if (isYielding(run.election) && !(hasBegun && has(run.election))) {
            return null;
        }
        present.computeIfAbsent(run.election, first -> new ArrayList<>()).add(run);
        return () -> {
            if (endsLast(run) && isYielding(run.election)) {
                onFinished.run();
            }
        };
    }

    private synchronized boolean endsLast(Run run) {
        return present.computeIfPresent(run.election, (same, runs) -> runs.remove(run) && runs.isEmpty() ? null : runs)
                == null;
    }

    synchronized boolean has(Object election) {
        return present.containsKey(election);
    }

    synchronized List<Run> all() {
        return present.values().stream().flatMap(List::stream).toList();
    }
}

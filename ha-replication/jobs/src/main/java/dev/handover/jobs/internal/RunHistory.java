package dev.handover.jobs.internal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last runs of a job, which each leader continues.
 *
 * @param serial orders the histories of one job without a clock; 0 in the records of releases that keep none
 * @param runs the newest first. The latest failure stays among them, however many runs have succeeded since
 * @param failures since the last success
 */
record RunHistory(long serial, List<RunResult> runs, int failures, LastRun last) {
    static final int MAX_RUNS = 10;
    static final RunHistory NONE = new RunHistory(0, List.of(), 0, LastRun.NONE);

    /** Exceeds the number of runs that a leader can have left unrecorded. */
    private static final long TERM_STEP = 1L << 32;

    RunHistory with(RunResult result) {
        List<RunResult> all = new ArrayList<>(runs);
        all.add(0, result);
        if (all.size() > MAX_RUNS) {
            boolean keepsOldest = all.get(MAX_RUNS).outcome().isFailure()
                    && all.stream().limit(MAX_RUNS).noneMatch(run -> run.outcome()
                            .isFailure());
            all.remove(keepsOldest ? MAX_RUNS - 1 : MAX_RUNS);
        }
        int inARow = result.outcome().isFailure() ? Math.max(failures, failures + 1) : failures;
        return new RunHistory(
                serial + 1, List.copyOf(all), result.outcome() == RunResult.Outcome.SUCCEEDED ? 0 : inARow, last);
    }

    RunHistory with(LastRun figures) {
        return new RunHistory(serial, runs, failures, figures);
    }

    boolean hasRunSince(Instant time) {
        return runs.stream()
                .anyMatch(run -> run.outcome() != RunResult.Outcome.MISSED
                        && !run.start().isBefore(time));
    }

    /** Returns this history as a new leader continues it. */
    RunHistory continued() {
        return new RunHistory(serial + TERM_STEP, runs, failures, last);
    }

    /** Returns what is known after reading a record. */
    RunHistory merge(RunHistory stored) {
        if (stored.serial != 0) {
            return stored.serial > serial || (stored.serial == serial && !stored.runs.equals(runs)) ? stored : this;
        }
        boolean hasSucceeded =
                isAfter(stored.last.success(), last.start()) && isAfter(stored.last.success(), last.success());
        return hasSucceeded || isAfter(stored.last.start(), last.start())
                ? new RunHistory(serial, runs, hasSucceeded ? 0 : failures, stored.last)
                : this;
    }

    private static boolean isAfter(@Nullable Instant one, @Nullable Instant other) {
        return one != null && (other == null || one.isAfter(other));
    }

    String encode() {
        StringBuilder text = new StringBuilder(last.encode() + "serial=" + serial + "\nfailures=" + failures + "\n");
        for (int i = 0; i < runs.size(); i++) {
            text.append(RecordText.line("run." + i, runs.get(i).encode()));
        }
        return text.toString();
    }

    static RunHistory decode(Map<String, String> values) {
        return new RunHistory(
                Long.parseLong(values.getOrDefault("serial", "0")),
                RecordText.numbered(values, "run.").stream()
                        .limit(MAX_RUNS)
                        .map(RunResult::decode)
                        .toList(),
                Integer.parseInt(values.getOrDefault("failures", "0")),
                LastRun.decode(values));
    }
}

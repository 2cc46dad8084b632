package dev.handover.jobs.internal;

import dev.handover.logging.internal.Passwords;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * How one run has ended. Texts have one line of bounded length, and are empty if they are unknown.
 *
 * @param start of a run that was missed, or lost with its process, when it was due
 * @param version of the application
 */
public record RunResult(
        Instant start, String instance, String version, Duration duration, Outcome outcome, String error) {
    /** Causes can form a circle. */
    private static final int MAX_CAUSES = 20;

    /** Handover's own errors end with their remedy, which can be a long statement. */
    private static final int LONGEST_ERROR = 1_500;

    /** The kinds of ends. */
    public enum Outcome {
        SUCCEEDED,
        /** It has thrown. */
        FAILED,
        /** It has reached its time limit. */
        TIMED_OUT,
        /** Its process has ended, or it was interrupted and is not made up for. */
        LOST,
        /** It has never begun. */
        MISSED,
        /** A stop or a change of the leader has ended it, and the next run continues its work. */
        INTERRUPTED;

        public boolean isFailure() {
            return this != SUCCEEDED && this != INTERRUPTED;
        }
    }

    public RunResult {
        instance = RecordText.firstLine(instance);
        version = RecordText.firstLine(version);
        error = RecordText.firstLine(Passwords.masked(error), LONGEST_ERROR);
    }

    /** Returns the first lines of an exception and of its root cause. */
    static String describe(Throwable thrown) {
        try {
            List<String> lines = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .dropWhile(e -> (e instanceof CompletionException || e instanceof UndeclaredThrowableException)
                            && e.getCause() != null)
                    .map(e -> RecordText.firstLine(Passwords.masked(e.toString()), LONGEST_ERROR))
                    .toList();
            String root = lines.get(lines.size() - 1);
            return lines.get(0).contains(root) ? lines.get(0) : lines.get(0) + ", caused by " + root;
        } catch (RuntimeException e) { // the run must end whatever the application's exception does
            return thrown.getClass().getName() + ", whose message throws "
                    + e.getClass().getName();
        }
    }

    String encode() {
        return RecordText.join(start, instance, version, duration, outcome, error);
    }

    /** An outcome that only a later release knows is shown as a failure. */
    static RunResult decode(String text) {
        List<String> fields = RecordText.split(text, 6);
        Outcome outcome = Arrays.stream(Outcome.values())
                .filter(known -> known.name().equals(fields.get(4)))
                .findAny()
                .orElse(Outcome.FAILED);
        return new RunResult(
                Instant.parse(fields.get(0)),
                fields.get(1),
                fields.get(2),
                Duration.parse(fields.get(3)),
                outcome,
                fields.get(5));
    }
}

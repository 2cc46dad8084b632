package dev.handover.jobs.internal;

import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds instances for the jobs that get no thread here, with a {@link ThreadSearch} for each. An answer proves only one
 * free thread, so each move makes all answers void. Any thread.
 */
final class FreeThreads {
    /** An instance that has not answered by then is busy, and one that has may be busy again. */
    private static final Duration ANSWER_TIME = Duration.ofSeconds(8);
    /** By then, the successor has begun the job. */
    private static final Duration SETTLING = Duration.ofMillis(500);

    /** @param silentNanos when it was last seen without an answer */
    private record Question(String id, long askedNanos, long silentNanos) {}

    private final JobListing listing;
    private final Environment environment;

    // Guarded by this:
    private final Map<String, Question> questions = new HashMap<>();
    private long movedNanos;

    FreeThreads(JobListing listing, Environment environment) {
        this.listing = listing;
        this.environment = environment;
        movedNanos = environment.nanoTime() - ANSWER_TIME.toNanos();
    }

    /** Returns those of the candidates that can begin the job now; null while they have yet to answer. */
    synchronized @Nullable List<String> among(List<String> candidates, String job) {
        CatalogEntry entry = listing.store().catalog().entries().get(job);
        if (entry == null || isWithin(SETTLING, movedNanos)) {
            return null;
        }
        long now = environment.nanoTime();
        Question asked = questions.get(job);
        if (asked == null || !isWithin(ANSWER_TIME, asked.silentNanos)) {
            ThreadSearch search = new ThreadSearch(
                    Integer.toHexString(environment.randomUuid().hashCode()), List.of());
            questions.put(job, new Question(search.id(), now, now));
            listing.search(job, earlier -> search);
            return null;
        } else if (!entry.search().id().equals(asked.id)) {
            return null;
        }
        List<String> free =
                candidates.stream().filter(entry.search().free()::contains).toList();
        if (free.isEmpty()) {
            questions.put(job, new Question(asked.id, asked.askedNanos, now));
        }
        return free.isEmpty() && isWithin(ANSWER_TIME, asked.askedNanos) ? null : free;
    }

    /** Notes that a job begins or ends its move. */
    synchronized void moved() {
        questions.clear();
        movedNanos = environment.nanoTime();
    }

    /** Returns whether a job has just moved, so that further ones may follow. */
    synchronized boolean isMoving() {
        return isWithin(ANSWER_TIME, movedNanos);
    }

    private boolean isWithin(Duration time, long sinceNanos) {
        return environment.nanoTime() - sinceNanos < time.toNanos();
    }
}

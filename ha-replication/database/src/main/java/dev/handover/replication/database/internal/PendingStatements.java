package dev.handover.replication.database.internal;

import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.InDoubtException;
import dev.handover.replication.register.internal.Register;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The requests that wait for a statement. Used on the store's thread. */
final class PendingStatements {
    /** A read of one register. */
    record Read(String name, CompletableFuture<Register> future) {}

    /** A query for the rows with a prefix, or only for the database's time if the prefix is empty. */
    record Listing(String prefix, CompletableFuture<StoreTable.Snapshot> future) {}

    /** A statement of its own, which is sent once. */
    record Chore(CompletableFuture<?> future, Consumer<Consumer<DatabaseException>> send) {}

    private record Deadline(CompletableFuture<?> future, long nanos) {}

    final List<Read> reads = new ArrayList<>();
    final List<Listing> listings = new ArrayList<>();
    final List<PendingChange<?>> changes = new ArrayList<>();
    final Queue<Chore> chores = new ArrayDeque<>();
    /** Registers whose content is needed, with the time from which to read them. */
    final SortedMap<String, Long> news = new TreeMap<>();

    /** All requests, the oldest first. */
    private final Queue<Deadline> deadlines = new ArrayDeque<>();

    /** Lets a request fail at this time, which is not before that of earlier requests. */
    void limit(CompletableFuture<?> future, long deadlineNanos) {
        deadlines.add(new Deadline(future, deadlineNanos));
    }

    /** Fails the requests whose time is over, and forgets those that are complete. */
    void expire(long nowNanos, Supplier<String> reason) {
        while (!deadlines.isEmpty() && (deadlines.peek().future.isDone() || nowNanos - deadlines.peek().nanos >= 0)) {
            CompletableFuture<?> future = deadlines.remove().future;
            if (!future.isDone()) {
                future.completeExceptionally(new InDoubtException(reason.get()));
            }
        }
        reads.removeIf(read -> read.future.isDone());
        listings.removeIf(listing -> listing.future.isDone());
        changes.removeIf(change -> change.future.isDone());
        chores.removeIf(chore -> chore.future.isDone());
    }

    /** Returns the time until the next request fails. */
    long nanosUntilExpiry(long nowNanos) {
        Deadline first = deadlines.peek();
        return first == null ? Environment.FOREVER : first.nanos - nowNanos;
    }

    /** Returns the time until the next news is to be read. */
    long nanosUntilNews(long nowNanos) {
        long least = Environment.FOREVER;
        for (long dueNanos : news.values()) {
            least = Math.min(least, dueNanos - nowNanos);
        }
        return least;
    }

    /** Fails all requests. */
    void failAll(IOException failure) {
        while (!deadlines.isEmpty()) {
            deadlines.remove().future.completeExceptionally(failure);
        }
    }

    /** Returns the first change of each register; the others wait for it. */
    List<PendingChange<?>> activeChanges(KnownRows known, Predicate<String> waits) {
        Set<String> names = new HashSet<>();
        List<PendingChange<?>> active = new ArrayList<>();
        for (PendingChange<?> change : changes) {
            if (!change.future.isDone() && !waits.test(change.name) && names.add(change.name)) {
                change.begin(known);
                active.add(change);
            }
        }
        return active;
    }
}

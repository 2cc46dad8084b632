package dev.handover.replication.database.internal;

import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One {@code SELECT}, and the requests that it answers: those that were made before it began. */
final class Query {
    /** Limits the size of an answer, because a record can have 256 KiB. */
    private static final int MAX_WITH_CONTENT = 64;

    final boolean isPoll;
    final long begunNanos;
    final RowSelection rows = new RowSelection(new ArrayList<>(), new TreeSet<>());
    final RowSelection withContent = new RowSelection(new ArrayList<>(), new TreeSet<>());
    private final List<PendingStatements.Read> reads = new ArrayList<>();
    private final List<PendingStatements.Listing> listings;
    private final List<PendingChange<?>> changes = new ArrayList<>();

    Query(PendingStatements requests, List<PendingChange<?>> active, boolean isPoll, long begunNanos) {
        this.isPoll = isPoll;
        this.begunNanos = begunNanos;
        if (isPoll) {
            rows.prefixes().addAll(List.of(GroupRecord.prefix(), KnownRows.MEMBERS));
        }
        listings = List.copyOf(requests.listings);
        for (PendingStatements.Listing listing : listings) {
            if (!listing.prefix().isEmpty() && !rows.prefixes().contains(listing.prefix())) {
                rows.prefixes().add(listing.prefix());
            }
        }
        for (PendingChange<?> change : active) {
            if (change.write() == null && fetch(change.name)) {
                changes.add(change);
            }
        }
        for (PendingStatements.Read read : requests.reads) {
            if (fetch(read.name())) {
                reads.add(read);
            }
        }
        requests.news.entrySet().removeIf(news -> begunNanos - news.getValue() >= 0 && fetch(news.getKey()));
    }

    /** Selects a row with its content; returns false if there are too many. */
    private boolean fetch(String name) {
        if (withContent.names().size() >= MAX_WITH_CONTENT && !withContent.contains(name)) {
            return false;
        }
        withContent.names().add(name);
        include(name);
        return true;
    }

    /** Selects a row, without its content unless that is requested. */
    void include(String name) {
        if (!rows.contains(name)) {
            rows.names().add(name);
        }
    }

    /** Returns the value of a selected register; null if its content is not known. */
    static @Nullable Register valueIn(StoreTable.Snapshot found, String name) {
        Row row = found.rows().get(name);
        return row == null ? Register.NONE : row.isComplete() ? row.register() : null;
    }

    /** Answers the requests that need not wait. {@code stored} takes the name of each change that was stored. */
    void answer(StoreTable.Snapshot found, Predicate<String> waits, Consumer<String> stored) {
        for (PendingChange<?> change : changes) {
            if (!change.future.isDone()
                    && !waits.test(change.name)
                    && change.read(Objects.requireNonNull(valueIn(found, change.name)))) {
                stored.accept(change.name);
            }
        }
        reads.stream().filter(read -> !waits.test(read.name())).forEach(read -> read.future()
                .complete(Objects.requireNonNull(valueIn(found, read.name()))));
        listings.forEach(listing -> listing.future().complete(found));
    }
}

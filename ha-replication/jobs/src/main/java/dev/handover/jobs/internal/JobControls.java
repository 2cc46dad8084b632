package dev.handover.jobs.internal;

import dev.handover.internal.Environment;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An operator's pause of one schedule and request for a run, as this instance has last read them. Any thread.
 */
final class JobControls {
    private final @Nullable JobListing listing;
    private final String id;
    private final Environment environment;
    private final BooleanSupplier takesRequests;
    private final Runnable describe;

    /**
     * @param listing null if the application has no node, and therefore no operators
     * @param takesRequests true for one of the job's schedules
     * @param describe enters this instance's settings of the job in the catalog
     */
    JobControls(
            @Nullable JobListing listing,
            String id,
            Environment environment,
            BooleanSupplier takesRequests,
            Runnable describe) {
        this.describe = describe;
        this.listing = listing;
        this.id = id;
        this.environment = environment;
        this.takesRequests = takesRequests;
    }

    private @Nullable CatalogEntry entry() {
        return listing == null ? null : listing.store().catalog().entries().get(id);
    }

    /** Returns false while a new instance cannot know of a pause. */
    boolean areKnown() {
        return listing == null || listing.store().isKnown();
    }

    boolean isPaused() {
        CatalogEntry entry = entry();
        return entry != null && entry.pause() != null;
    }

    /** Returns the request for a run; empty if there is none. */
    String request() {
        CatalogEntry entry = entry();
        JobAction request = entry == null || entry.request() == null ? null : entry.requestAt(environment.now());
        return request != null && takesRequests.getAsBoolean() ? request.encode() : "";
    }

    /** Returns whether that instance has listed its jobs, and does not schedule this one. */
    boolean isLackedBy(String instance) {
        CatalogEntry entry = entry();
        return listing != null
                && entry != null
                && !entry.isScheduledBy(instance)
                && listing.store().catalog().entries().values().stream()
                        .anyMatch(other -> other.holders().containsKey(instance));
    }

    /** Returns whether that instance is known to record its runs here. Early releases and the other site do not. */
    boolean keepsRecords(String instance) {
        return listing != null && listing.store().wasListed(instance);
    }

    /** Returns when this instance last noticed that the store has lost changes; null if it never has. */
    @Nullable
    Instant storeRestored() {
        return listing == null ? null : listing.fleet().storeRestored();
    }

    /** Notes that this instance's settings apply from now on. */
    void lead() {
        environment.timers().execute(describe);
    }

    /** Notes that the job has a thread here. That ends the search of a leader, and is the answer of a follower. */
    void hasThread(String self, boolean leads) {
        CatalogEntry entry = entry();
        ThreadSearch seen = entry == null ? ThreadSearch.NONE : entry.search();
        if (listing != null && !seen.id().isEmpty() && (leads || !seen.free().contains(self))) {
            listing.search(id, stored -> {
                ThreadSearch next = leads ? ThreadSearch.NONE : stored.answeredBy(self);
                return stored.id().equals(seen.id()) ? next : stored;
            });
        }
    }

    long news() {
        CatalogEntry entry = entry();
        return entry == null ? 0 : entry.news();
    }

    /** Removes this request from the catalog, if it is still there. */
    void served(String request) {
        if (listing != null && !request.isEmpty() && request.equals(request())) {
            listing.served(id, request);
        }
    }

    /** Lets the other instances read the record. */
    void announce() {
        if (listing != null) {
            listing.announce(id);
        }
    }
}

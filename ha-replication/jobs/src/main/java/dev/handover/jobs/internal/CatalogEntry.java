package dev.handover.jobs.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One job in the {@link JobCatalog}.
 *
 * @param holders the instances that have the job, each with whether it schedules it. One that was killed stays here
 * @param changed when an instance last came or went
 * @param news grows when the other instances should read the job's records
 */
record CatalogEntry(
        Description job,
        Map<String, Boolean> holders,
        Instant changed,
        @Nullable JobAction pause,
        @Nullable JobAction request,
        long news,
        ThreadSearch search) {
    /**
     * What an instance says about its job.
     *
     * @param group the group that exists only to elect its leader; empty if there is none
     * @param records empty if the instance does not schedule it
     */
    record Description(
            String leadership, String name, String group, String schedule, String version, List<RecordName> records) {
        Description {
            schedule = RecordText.firstLine(schedule);
            version = RecordText.firstLine(version);
        }

        Description in(String otherVersion) {
            return new Description(leadership, name, group, schedule, otherVersion, records);
        }

        String id() {
            return JobStatus.id(leadership, name);
        }
    }

    static CatalogEntry of(Description job, Instant now) {
        return new CatalogEntry(job, Map.of(), now, null, null, 0, ThreadSearch.NONE);
    }

    CatalogEntry held(Description described, Map<String, Boolean> instances, Instant now) {
        return described.equals(job) && instances.equals(holders)
                ? this
                : new CatalogEntry(described, instances, now, pause, request, news, search);
    }

    CatalogEntry controlled(@Nullable JobAction newPause, @Nullable JobAction newRequest) {
        return new CatalogEntry(job, holders, changed, newPause, newRequest, news, search);
    }

    CatalogEntry announced() {
        return new CatalogEntry(job, holders, changed, pause, request, news + 1, search);
    }

    CatalogEntry searching(ThreadSearch next) {
        return new CatalogEntry(job, holders, changed, pause, request, news, next);
    }

    boolean isHeldByAny(Set<String> instances) {
        return !Collections.disjoint(holders.keySet(), instances);
    }

    boolean isScheduledBy(String instance) {
        return holders.getOrDefault(instance, false);
    }

    /** Returns the request, unless it has expired. A late run would surprise the operator. */
    @Nullable
    JobAction requestAt(Instant now) {
        return request != null && Duration.between(request.time(), now).toHours() < 1 ? request : null;
    }
}

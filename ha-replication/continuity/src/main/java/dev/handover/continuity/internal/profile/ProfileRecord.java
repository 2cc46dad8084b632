package dev.handover.continuity.internal.profile;

import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The record in which a node stores its profile. No other node writes it. Any thread, and no call waits. */
final class ProfileRecord {
    private static final Logger LOG = Loggers.of(ProfileRecord.class);

    /** An unchanged profile is written again after this time, so that its age shows whether it is still valid. */
    private static final Duration AGAIN = Duration.ofHours(1);

    private final NodeId self;
    private final RecordStore records;
    private final Consumer<Profile> former;
    // Guarded by this:
    private @Nullable Integer version;
    private @Nullable Profile stored;
    private boolean busy;
    private List<String> leftOut = List.of();

    /** @param former is called once with the profile of an earlier process, if there is one */
    ProfileRecord(NodeId self, RecordStore records, Consumer<Profile> former) {
        this.self = self;
        this.records = records;
        this.former = former;
    }

    /** Reads what an earlier process has left, which is necessary before the first write. */
    void read() {
        synchronized (this) {
            if (busy || version != null) {
                return;
            }
            busy = true;
        }
        records.read(ProfileCodec.record(self)).whenComplete((found, failure) -> {
            if (found == null) {
                LOG.debug("[{}] cannot read its profile: {}", self, String.valueOf(failure));
            } else {
                found.flatMap(record -> ClusterReader.decoded(self, record)).ifPresent(former);
            }
            done(found == null ? null : found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING), null);
        });
    }

    /**
     * Stores the profile if it differs from the stored one.
     *
     * @return whether it was already stored. If not, call this method again later, because a write may fail
     */
    boolean offer(Profile profile) {
        int expected;
        byte[] content;
        read();
        synchronized (this) {
            if (busy || version == null || isStored(profile)) {
                return !busy && isStored(profile);
            }
            expected = version;
            content = encoded(profile);
            busy = true;
        }
        records.compareAndSet(ProfileCodec.record(self), expected, content).whenComplete((outcome, failure) -> {
            if (outcome instanceof RecordOutcome.Applied applied) {
                done(applied.version(), profile);
            } else if (outcome instanceof RecordOutcome.Conflict conflict) {
                VersionedRecord current = conflict.current();
                done(current == null ? RecordStore.NOT_EXISTING : current.version(), null);
            } else { // if it was stored, the next write ends in a conflict that has the version
                LOG.debug("[{}] could not store its profile: {} {}", self, outcome, failure);
                done(expected, null);
            }
        });
        return false;
    }

    private boolean isStored(Profile profile) {
        return stored != null
                && Duration.between(stored.written(), profile.written()).abs().compareTo(AGAIN) < 0
                && stored.equals(ClusterFacts.at(profile, true, stored.written()));
    }

    private byte[] encoded(Profile profile) {
        List<String> missing = new ArrayList<>();
        byte[] content = ProfileCodec.encode(profile, missing::add);
        if (!missing.isEmpty() && !missing.equals(leftOut)) {
            LOG.warn(
                    "[{}] {} would make its profile larger than {} bytes, and other nodes do not see it; shorten it",
                    self,
                    missing,
                    ProfileCodec.MAX_BYTES);
        }
        leftOut = missing;
        return content;
    }

    private synchronized void done(@Nullable Integer now, @Nullable Profile written) {
        busy = false;
        version = now;
        stored = written;
    }
}

package dev.handover.archive.internal.upload;

import java.util.UUID;

/** How far the archive of one group is, for a node that lets writes or its stop wait for it. Cheap; any thread. */
public interface UploadProgress {
    /** A source that wants the progress. It keeps this type out of the public signatures. */
    interface Receiver {
        /** Called once, while the source is added to an archiver. */
        void follow(UploadProgress progress);
    }

    /**
     * Returns the last entry of this history with which a new instance would continue; 0 if none is known. It may take
     * the beginning from an earlier history, which an operator's restore does not.
     */
    long recoverableTo(UUID lineage);

    /** Returns the time for which {@link #recoverableTo} holds. A node that does not upload looks only now and then. */
    long knownNanos();

    /** Returns whether archived entries are useless until a snapshot is archived, too. */
    boolean awaitsSnapshot();

    /** Returns whether the store has been failing or silent for some seconds. */
    boolean isStoreAway();

    /** Returns when an upload of this node last advanced. After repeated failures, only a whole object counts. */
    long advancedNanos();

    /** Has the entries up to this one uploaded at once, and lets a leader look for them ten times a second. */
    void urge(UUID lineage, long index);

    /** Uploads what the archive lacks now, if this node leads or uploads, because the uploader is too slow. */
    void catchUp();

    /** Notes that the leaders have written all entries after this one through; above all entries if they do not. */
    void writtenThroughAfter(long index);

    /** Returns whether the archive and the written-through rows together have all committed entries. */
    boolean isCompletedByRows();
}

package dev.handover.replication.internal.requests;

/**
 * Finds out whether a leader's commits wait for the network or for processors. Only in the first case do further
 * messages make calls faster. The quickest recent commit decides, because it has hardly waited for a processor. Not
 * thread-safe.
 */
public final class Distance {

    /** Above a commit within one host, and below a round trip between two zones. */
    static final long FAR_NANOS = 400_000;

    static final long WINDOW_NANOS = 30_000_000_000L;

    private final long farNanos;

    /** The entry whose commit is being timed; 0 if there is none. */
    private long timedIndex;

    private long timedNanos;
    private long windowNanos;

    /** The quickest commit of this window, and of the previous one. */
    private long least = Long.MAX_VALUE;

    private long leastBefore = Long.MAX_VALUE;

    public Distance(long farNanos) {
        this.farNanos = farNanos;
    }

    public void appended(long index, long nowNanos) {
        if (timedIndex == 0 || index < timedIndex) {
            timedIndex = index;
            timedNanos = nowNanos;
        }
    }

    /** @param syncs whether the commit has also waited for a disk or the database, so that its time says nothing */
    public void committed(long index, long nowNanos, boolean syncs) {
        if (syncs) {
            timedIndex = 0;
            least = Long.MAX_VALUE;
            leastBefore = Long.MAX_VALUE;
        } else if (timedIndex != 0 && index >= timedIndex) {
            timedIndex = 0;
            if (least == Long.MAX_VALUE || nowNanos - windowNanos >= WINDOW_NANOS) {
                windowNanos = nowNanos;
                leastBefore = least;
                least = Long.MAX_VALUE;
            }
            least = Math.min(least, nowNanos - timedNanos);
        }
    }

    public boolean isFar() {
        return least != Long.MAX_VALUE && Math.min(least, leastBefore) >= farNanos;
    }
}

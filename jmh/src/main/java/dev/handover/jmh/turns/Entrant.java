package dev.handover.jmh.turns;

import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.util.List;

/**
 * A running system that takes turns with others.
 *
 * @param <W> the work of one row; its {@code toString} names the row
 */
public interface Entrant<W> extends AutoCloseable {
    /** Returns the name in the report. */
    String title();

    /** Returns all processes of the system that run now. */
    List<ProcessStats> processes();

    boolean supports(W work);

    /**
     * Does the work, and measures it for the given time. Returns when no call is in flight.
     *
     * @throws Copies.NotAllException if only this slice is not valid
     * @throws IOException if the system cannot continue
     */
    Slice run(W work, int millis) throws IOException, InterruptedException;

    /** Kills the leader while a client writes, and returns a slice with the {@link Figure#GAP}. */
    Slice failover() throws IOException, InterruptedException;

    /** Ends all processes. May be called twice, and by a shutdown hook. */
    @Override
    void close();
}

package dev.handover.replication.internal.slowness;

import static dev.handover.replication.internal.slowness.TimingReport.UNKNOWN;

import dev.handover.NodeId;
import dev.handover.replication.internal.slowness.TimingReport.Echo;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures round trips to the other nodes without messages of its own: each report returns the time stamp of the last
 * one from the other side, and says for how long it was held. The <em>delay</em> is what a round trip takes beyond the
 * shortest one of the connection, so that a node is not slow merely because it is far away. It has no clock and is not
 * thread-safe.
 */
final class RoundTrips {
    /** Time after which a measurement is outdated. Over longer times, the drift of the clocks would also matter. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(1);

    private static final class Link {
        long theirNanos;
        long arrivedNanos;
        long shortestMicros = LONGEST_MICROS;
        int delayMicros = UNKNOWN;

        int delayMicros(long nowNanos) {
            return nowNanos - arrivedNanos <= VALID_NANOS ? delayMicros : UNKNOWN;
        }
    }

    private final Map<NodeId, Link> links = new HashMap<>();

    void received(NodeId from, Echo echo, long arrivedNanos) {
        Link link = links.computeIfAbsent(from, any -> new Link());
        link.theirNanos = echo.sentNanos();
        link.arrivedNanos = arrivedNanos;
        link.delayMicros = UNKNOWN;
        long micros = Math.max(0, TimeUnit.NANOSECONDS.toMicros(arrivedNanos - echo.echoNanos()) - echo.heldMicros());
        if (echo.heldMicros() >= 0 && micros < LONGEST_MICROS) {
            link.shortestMicros = Math.min(link.shortestMicros, micros);
            link.delayMicros = (int) (micros - link.shortestMicros);
        }
    }

    /** Forgets a node whose connection was lost. The next one may take another route. */
    void forget(NodeId peer) {
        links.remove(peer);
    }

    /** Returns the part of a report that is sent to this node now. */
    Echo echo(NodeId to, long nowNanos) {
        int other = UNKNOWN;
        for (Map.Entry<NodeId, Link> third : links.entrySet()) {
            int delay = third.getValue().delayMicros(nowNanos);
            if (!third.getKey().equals(to) && delay != UNKNOWN && (other == UNKNOWN || delay < other)) {
                other = delay;
            }
        }
        Link link = links.get(to);
        if (link == null || nowNanos - link.arrivedNanos > VALID_NANOS) {
            return new Echo(nowNanos, 0, UNKNOWN, UNKNOWN, other);
        }
        int held = (int) TimeUnit.NANOSECONDS.toMicros(Math.max(0, nowNanos - link.arrivedNanos));
        return new Echo(nowNanos, link.theirNanos, held, link.delayMicros, other);
    }
}

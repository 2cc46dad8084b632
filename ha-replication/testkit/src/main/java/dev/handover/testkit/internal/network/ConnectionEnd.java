package dev.handover.testkit.internal.network;

import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One side of a connection. It learns of the other side only by what arrives. */
final class ConnectionEnd {

    private static final int MAX_WAITING = 100_000;
    /** How often the arrival of a long message is reported, as by the real transport. */
    private static final long PART_NANOS = 20_000_000;

    /** The greeting of the other side. */
    final Hello peer;

    private final SimulatedNetwork network;
    private final SimulatedTransport owner;
    private final Link link;

    /** What was sent while the link was cut. */
    private final List<Consumer<ConnectionEnd>> waiting = new ArrayList<>();

    private @Nullable ConnectionEnd other;
    private long lastArrivalNanos;
    private long heardNanos;
    private boolean open = true;

    ConnectionEnd(SimulatedNetwork network, SimulatedTransport owner, SimulatedTransport remote, Hello peer) {
        this.network = network;
        this.owner = owner;
        this.peer = peer;
        link = network.link(owner.host(), remote.host());
        heardNanos = network.nowNanos();
    }

    void pairWith(ConnectionEnd end) {
        other = end;
        end.other = this;
    }

    private ConnectionEnd other() {
        return Objects.requireNonNull(other);
    }

    SimulatedTransport remote() {
        return other().owner;
    }

    boolean send(Envelope envelope) {
        if (waiting.size() >= MAX_WAITING) {
            return false;
        }
        long nanos = network.transmissionNanos(envelope.message().contentBytes());
        long beginNanos = link.occupy(network.nowNanos(), nanos);
        for (long part = 2 * PART_NANOS; part < nanos; part += PART_NANOS) {
            transmit(beginNanos + part, end -> end.owner.listener().receiving(end.peer.node()));
        }
        transmit(beginNanos + nanos, end -> end.owner.received(envelope));
        return true;
    }

    /** Has the action run on the other side's thread, after everything that was sent before, if that side is open. */
    void transmit(Consumer<ConnectionEnd> arrival) {
        transmit(network.nowNanos(), arrival);
    }

    private void transmit(long sentNanos, Consumer<ConnectionEnd> arrival) {
        if (link.isCut()) {
            if (waiting.isEmpty()) {
                link.whenOpen(this::transmitWaiting);
            }
            waiting.add(arrival);
        } else if (network.isOn(owner.host())) {
            ConnectionEnd end = other();
            lastArrivalNanos = Math.max(lastArrivalNanos, sentNanos + link.delayNanos());
            end.owner.at(lastArrivalNanos, () -> {
                if (end.open) {
                    end.heardNanos = network.nowNanos();
                    arrival.accept(end);
                }
            });
        }
    }

    private void transmitWaiting() {
        List<Consumer<ConnectionEnd>> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(this::transmit);
    }

    /** Closes this side. The other one learns of it after the messages that are on their way. */
    void close(Consumer<ConnectionEnd> arrival) {
        if (open) {
            open = false;
            waiting.clear();
            transmit(arrival);
        }
    }

    /** Returns for how long nothing could have arrived. Pings are not simulated, only whether they would arrive. */
    long silentNanos() {
        if (other().open && !other().link.isCut() && remote().isResponsive()) {
            heardNanos = network.nowNanos();
        }
        return network.nowNanos() - heardNanos;
    }
}

package dev.handover.testkit.internal.network;

import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Hosts with names, and the connections between their processes. Messages of a connection arrive in order after a
 * random delay. While a link is cut they wait, and after five seconds of silence the connection ends. A host on which
 * no process listens refuses connections; one that is switched off does not answer.
 */
public final class SimulatedNetwork {

    private final Simulator simulator;
    private final long seed;
    private final long meanDelayNanos;
    private final Map<String, Link> links = new TreeMap<>();
    private final Map<String, SimulatedTransport> listening = new TreeMap<>();
    private final Set<String> withoutProxy = new TreeSet<>();
    private final Set<String> switchedOff = new HashSet<>();
    private long bytesPerSecond = Long.MAX_VALUE;

    /** Creates a network in which a message takes from half this time to one and a half times this time. */
    public SimulatedNetwork(Simulator simulator, Duration meanDelay) {
        this.simulator = simulator;
        seed = simulator.newRandom().nextLong();
        meanDelayNanos = meanDelay.toNanos();
    }

    /** Returns the transport of a process that listens at this address. It ends when the process is killed. */
    public Transport transport(SimulatedProcess process, String host, int port) {
        SimulatedTransport endpoint =
                new SimulatedTransport(this, process, InetSocketAddress.createUnresolved(host, port));
        process.whenKilled(endpoint::close);
        return endpoint;
    }

    /** Stops the packets from one host to another, until {@link #heal} or until the returned repair runs. */
    public Runnable cutOneWay(String from, String to) {
        return link(from, to).cut();
    }

    /** Changes the mean delay between two hosts. */
    public void delay(String one, String other, Duration meanDelay) {
        link(one, other).meanDelay(meanDelay.toNanos());
        link(other, one).meanDelay(meanDelay.toNanos());
    }

    /** Limits each direction between any two hosts. */
    public void bandwidth(long limitBytesPerSecond) {
        bytesPerSecond = limitBytesPerSecond;
    }

    long transmissionNanos(long bytes) {
        return TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    }

    /**
     * Ends the connections between two hosts. Messages on their way to the first are lost. Both sides connect again.
     */
    public void resetConnections(String one, String other) {
        for (SimulatedTransport endpoint : List.copyOf(listening.values())) {
            if (endpoint.host().equals(one)) {
                endpoint.resetConnectionsTo(other);
            }
        }
    }

    /** Ends the connections of a host and refuses new ones in both directions, as a sidecar proxy that has ended. */
    public void endProxy(String host) {
        withoutProxy.add(host);
        List.copyOf(listening.values()).forEach(endpoint -> endpoint.resetConnectionsTo(host));
    }

    boolean isRefused(String from, String to) {
        return withoutProxy.contains(from) || withoutProxy.contains(to);
    }

    /** Ends all cuts, and {@link #endProxy}. */
    public void heal() {
        withoutProxy.clear();
        List.copyOf(links.values()).forEach(Link::open);
    }

    /** Lets a host fall silent. Call it before its processes are killed, so that no peer learns of their end. */
    public void switchOff(String host) {
        switchedOff.add(host);
    }

    /** Lets a host answer again. */
    public void switchOn(String host) {
        switchedOff.remove(host);
    }

    /** Returns normally if a plain socket of this host could connect to the address. Takes no time. */
    public void connect(String from, InetSocketAddress to) throws IOException {
        if (!answers(from, to.getHostString())) {
            throw new SocketTimeoutException("Connect timed out: " + to);
        } else if (listeningAt(to) == null) {
            throw new ConnectException("Connection refused: " + to);
        }
    }

    /** Connects like {@link #connect}, and returns the listener that would answer an inquiry there. */
    public TransportListener listenerAt(String from, InetSocketAddress to) throws IOException {
        connect(from, to);
        return Objects.requireNonNull(listeningAt(to)).listener();
    }

    boolean isOn(String host) {
        return !switchedOff.contains(host);
    }

    /** Returns whether a packet would get from one host to the other, and an answer back. */
    boolean answers(String from, String to) {
        return isOn(to) && !link(from, to).isCut() && !link(to, from).isCut();
    }

    Link link(String from, String to) {
        return links.computeIfAbsent(from + " " + to, key -> new Link(seed + key.hashCode(), meanDelayNanos));
    }

    long nowNanos() {
        return simulator.nowNanos();
    }

    @Nullable
    SimulatedTransport listeningAt(InetSocketAddress address) {
        return listening.get(key(address));
    }

    /** Returns false if the address is in use. */
    boolean listen(SimulatedTransport endpoint) {
        return listening.putIfAbsent(key(endpoint.address()), endpoint) == null;
    }

    void closed(SimulatedTransport endpoint) {
        listening.remove(key(endpoint.address()), endpoint);
    }

    private static String key(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}

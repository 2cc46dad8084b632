package dev.handover.replication.recovery.internal;

import dev.handover.internal.Environment;
import dev.handover.io.internal.Addresses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * Finds out whether a process listens at an address. A simulation provides its own probe by calling {@link
 * Environment#shared} with this type first. Otherwise, every address of a simulation refuses connections.
 */
@FunctionalInterface
public interface PortProbe {

    /** Returns the probe of a process. */
    static PortProbe of(Environment environment) {
        return environment.shared(
                PortProbe.class, own -> own == Environment.SYSTEM ? PortProbe::connectSocket : PortProbe::refuse);
    }

    /**
     * Opens a connection and closes it. Returns normally if a process listens at the address. Blocks.
     *
     * @param address may be unresolved
     * @throws ConnectException if the host refuses the connection
     * @throws IOException if the host is unknown or does not answer in time
     */
    void connect(InetSocketAddress address, int timeoutMillis) throws IOException;

    private static void connectSocket(InetSocketAddress address, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(Addresses.resolved(address), timeoutMillis);
        }
    }

    @SuppressWarnings("UnusedVariable") // has the signature of connect
    private static void refuse(InetSocketAddress address, int timeoutMillis) throws IOException {
        throw new ConnectException("Connection refused: " + address);
    }
}

package dev.handover.netty;

import dev.handover.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/** The port of a peer that a test plays. It sets the connections on which nothing is sent apart from the others. */
final class PeerPort implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
    private final List<Socket> silent = new ArrayList<>();

    PeerPort() throws IOException {
        server.setSoTimeout(1);
    }

    InetSocketAddress address() {
        return address;
    }

    /** Returns the next connection on which something has arrived. */
    Socket accept() {
        return Await.value("a connection with a first byte", this::speaking, list -> !list.isEmpty())
                .get(0);
    }

    private List<Socket> speaking() throws IOException {
        poll();
        for (Socket socket : silent) {
            if (socket.getInputStream().available() > 0) {
                silent.remove(socket);
                return List.of(socket);
            }
        }
        return List.of();
    }

    /** Returns the next connection. Call it when the only one to come is idle. */
    Socket acceptIdle() {
        Await.until("an idle connection", () -> poll() > 0);
        return silent.remove(0);
    }

    private int poll() throws IOException {
        try {
            silent.add(server.accept());
            return silent.size();
        } catch (SocketTimeoutException e) {
            return silent.size();
        }
    }

    /** Closes the port, and then the connections that the test has not taken. */
    void end() throws IOException {
        server.close();
        for (Socket socket : silent) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        end();
    }
}

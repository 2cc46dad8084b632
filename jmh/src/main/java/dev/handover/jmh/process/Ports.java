package dev.handover.jmh.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Chooses ports on loopback. They are below those that the kernel assigns to outgoing connections. */
public final class Ports {
    public static final String HOST = "127.0.0.1";

    /** Only grows, because a system that stays up does not listen on all its ports at all times. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(12_000, 28_000));

    private Ports() {}

    /** Returns ports that are free now, and that this process has not chosen before. */
    public static List<Integer> choose(int count) {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            int port = NEXT.getAndIncrement();
            if (isFree(port)) {
                ports.add(port);
            }
        }
        return List.copyOf(ports);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
            return socket.isBound();
        } catch (IOException e) {
            return false; // in use, so the next port is tried
        }
    }
}

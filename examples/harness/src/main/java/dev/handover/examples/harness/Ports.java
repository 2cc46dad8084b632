package dev.handover.examples.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Chooses ports on loopback. They are below the range from which the kernel takes ports for outgoing connections.
 * Otherwise such a connection might occupy the port of a killed server before it is restarted.
 */
public final class Ports {
    public static final String HOST = "127.0.0.1";

    private static final int LOWEST = 12_000;
    private static final int RANGE = 8_000; // tests take their own ports from 20,000 on

    /** Cycles through the range, because a port that was chosen is not bound at all times. */
    private static int offset = ThreadLocalRandom.current().nextInt(RANGE);

    private Ports() {}

    /** Returns ports that are free now. A port is returned again only after all others were tried. */
    public static List<Integer> choose(int count) {
        return Stream.generate(Ports::next).limit(count).toList();
    }

    /** Returns one port, as {@link #choose} does. */
    public static synchronized int next() {
        for (int i = 0; i < RANGE; i++) {
            offset = (offset + 1) % RANGE;
            if (isFree(LOWEST + offset)) {
                return LOWEST + offset;
            }
        }
        throw new IllegalStateException("no free port on " + HOST + " from " + LOWEST + " to " + (LOWEST + RANGE - 1));
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
            return probe.isBound();
        } catch (BindException inUse) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + HOST + ":" + port, e);
        }
    }
}

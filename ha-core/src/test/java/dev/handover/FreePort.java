package dev.handover;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that start, or restart, later. They are below the ephemeral ports. Each JVM takes them from blocks
 * of its own, which it claims by listening on the first port until it ends.
 */
public final class FreePort {
    private static final int FIRST = 20_000;
    private static final int BLOCKS = 240;
    private static final int BLOCK_SIZE = 50;

    /** Keeps the sockets from the garbage collector, which would close them. */
    private static final List<ServerSocket> CLAIMS = new ArrayList<>();

    private static int next;
    private static int end;

    private FreePort() {}

    /** Returns a port that is not in use, was not returned before, and is not returned in any other running JVM. */
    public static synchronized int next() {
        while (true) {
            if (next == end) {
                claimBlock();
            }
            try (ServerSocket probe = listen(next++)) {
                return probe.getLocalPort();
            } catch (IOException e) {
                continue; // another program uses it
            }
        }
    }

    /** Begins at a block that depends on the process id, to avoid the ports of the JVM that has just ended. */
    private static void claimBlock() {
        IOException refusal = null;
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (int) ((ProcessHandle.current().pid() + i) % BLOCKS) * BLOCK_SIZE;
            try {
                CLAIMS.add(listen(first));
                next = first + 1;
                end = first + BLOCK_SIZE;
                return;
            } catch (IOException e) {
                refusal = e;
            }
        }
        throw new AssertionError("no free block of ports from " + FIRST, refusal);
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    }
}

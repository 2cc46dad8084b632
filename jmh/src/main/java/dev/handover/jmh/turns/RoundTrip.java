package dev.handover.jmh.turns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Locale;

/** The round trip between the processes of a run, which the script {@code jmh/with-round-trip} can lengthen. */
final class RoundTrip {

    private static final int SAMPLES = 51;
    private static final int TIMEOUT_MILLIS = 10_000;

    private RoundTrip() {}

    /** Returns what was typed before {@code java}. */
    static String prefix() {
        String micros = System.getenv("HANDOVER_ROUND_TRIP_MICROS");
        return micros == null ? "" : "jmh/with-round-trip " + micros + " ";
    }

    /** Measures the median, and returns a sentence with it. */
    static String describe() throws IOException {
        long[] nanos = new long[SAMPLES];
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket()) {
            client.connect(listener.getLocalSocketAddress(), TIMEOUT_MILLIS);
            try (Socket server = listener.accept()) {
                client.setSoTimeout(TIMEOUT_MILLIS);
                server.setSoTimeout(TIMEOUT_MILLIS);
                for (int i = 0; i < SAMPLES; i++) {
                    long began = System.nanoTime();
                    client.getOutputStream().write(i);
                    server.getOutputStream().write(server.getInputStream().read());
                    if (client.getInputStream().read() != i) {
                        throw new IOException("the connection on loopback has ended");
                    }
                    nanos[i] = System.nanoTime() - began;
                }
            }
        }
        Arrays.sort(nanos);
        return String.format(Locale.ROOT, "A round trip takes %.2f ms.", nanos[SAMPLES / 2] / 1e6);
    }
}

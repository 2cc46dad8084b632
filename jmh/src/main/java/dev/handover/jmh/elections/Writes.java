package dev.handover.jmh.elections;

import dev.handover.replication.HaNode;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** The work of a {@link Candidate} that writes shared state. Each write stores its own time, which dates a loss. */
final class Writes {

    static final String WORK = "writes";
    static final Duration GAP_TRIAL = Duration.ofSeconds(2);

    private static final String LAST_WRITE = "last write";
    private static final int DOCUMENTS = 100;

    private final SharedMap<String, String> map;
    private final long servesAfterNanos;

    /** Returns when this instance serves and is in sync. */
    Writes(HaNode node, long startNanos, Duration timeout) throws Exception {
        map = SharedState.join(node).map("figures");
        map.put("started", "");
        servesAfterNanos = System.nanoTime() - startNanos;
        Candidate.awaitInSync(node, timeout);
    }

    /** Answers each command with nanoseconds, until the input ends. */
    void serve(BufferedReader commands) throws IOException {
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            long nanos =
                    switch (command) {
                        case "start-up" -> servesAfterNanos;
                        case "longest-gap" -> writeFor(GAP_TRIAL);
                        case "load" -> load();
                        case "last-write" ->
                            Long.parseLong(Objects.requireNonNull(map.get(LAST_WRITE), "all writes are lost"));
                        default -> throw new IllegalArgumentException("unknown command '" + command + "'");
                    };
            System.out.println("= " + command + " " + nanos);
        }
    }

    /** Returns the longest gap between two acknowledgements. */
    private long writeFor(Duration time) {
        long begun = System.nanoTime();
        long longest = 0;
        for (long last = begun; last - begun < time.toNanos(); ) {
            LockSupport.parkNanos(5_000_000);
            writeTime();
            long now = System.nanoTime();
            longest = Math.max(longest, now - last);
            last = now;
        }
        return longest;
    }

    /** Writes small values, and then 10 MB as fast as possible. Returns the time of the last write. */
    private long load() {
        writeFor(Duration.ofSeconds(8));
        Random random = new Random(1);
        byte[] noise = new byte[75_000];
        for (int i = 0; i < DOCUMENTS; i++) {
            random.nextBytes(noise);
            map.put("document " + i, Base64.getEncoder().encodeToString(noise));
            writeTime();
        }
        return writeTime();
    }

    private long writeTime() {
        long now = System.nanoTime();
        map.put(LAST_WRITE, String.valueOf(now));
        return now;
    }
}

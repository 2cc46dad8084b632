package dev.handover.admin;

import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;

/** The wait between two polls of a command. */
final class Pause {
    private Pause() {}

    /**
     * Waits for this time.
     *
     * @throws IOException with the given message, if the thread is interrupted
     */
    static void sleep(Environment environment, Duration time, String ifInterrupted) throws IOException {
        try {
            environment.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(ifInterrupted, e);
        }
    }
}

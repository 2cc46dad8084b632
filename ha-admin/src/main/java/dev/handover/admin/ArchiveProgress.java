package dev.handover.admin;

import dev.handover.archive.RestoreProgress;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Prints every two seconds how much of an archive has been read, and once that everything has been read. */
final class ArchiveProgress implements Consumer<RestoreProgress> {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String done;
    private final Output output;
    private final Environment environment;
    private long saidNanos;
    private boolean complete;

    /**
     * Creates the output.
     *
     * @param done what was done with the part that has been read, such as "verified"
     */
    ArchiveProgress(String done, Output output, Environment environment) {
        this.done = done;
        this.output = output;
        this.environment = environment;
        saidNanos = environment.nanoTime();
    }

    @Override
    public void accept(RestoreProgress progress) {
        long now = environment.nanoTime();
        long total = progress.totalBytes();
        boolean isAll = progress.bytes() == total && Duration.ZERO.equals(progress.remaining());
        if (total == 0 || complete || !isAll && now - saidNanos < EVERY_NANOS) {
            return;
        }
        saidNanos = now;
        complete = isAll;
        Duration remaining = progress.remaining();
        output.say(done + " " + 100 * progress.bytes() / total + " %, "
                + (isAll ? size(total, total) : size(progress.bytes(), total) + " of " + size(total, total))
                + (isAll || remaining == null ? "" : ", " + remaining.toSeconds() + " s left"));
    }

    /** Returns the size in the unit that suits the total. */
    private static String size(long bytes, long total) {
        return total >= 10 << 20
                ? (bytes >> 20) + " MiB"
                : total >= 10 << 10 ? (bytes >> 10) + " KiB" : bytes + " bytes";
    }
}

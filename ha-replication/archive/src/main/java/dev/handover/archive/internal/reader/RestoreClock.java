package dev.handover.archive.internal.reader;

import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.format.ArchiveHeader;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.ObjectReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the log's time with the clocks of the nodes that archived the log, before a state is restored by time. If a
 * leader's clock was ahead, the log's time was ahead, too, until the clocks had caught up. Entries of that period seem
 * to be later than they are, and a restore would omit them. Blocks.
 */
public final class RestoreClock {
    /** Synchronised clocks differ by much less than this. */
    private static final long AHEAD_MILLIS = 10_000;
    /** An object that covers a longer time was merged, so it is not known when its entries were archived. */
    private static final long MERGED_MILLIS = 5_000;

    private static final int SAMPLE = 16;

    private final RestoreObjects objects;
    private final RestorePoint point;
    private final Instant time;

    private RestoreClock(RestoreObjects objects, RestorePoint point, Instant time) {
        this.objects = objects;
        this.point = point;
        this.time = time;
    }

    /**
     * Checks the state that was found for a time.
     *
     * @throws RestoreRefusedException if later entries were already archived at that time
     */
    public static void check(RestoreObjects objects, RestorePoint point, Instant time)
            throws IOException, RestoreRefusedException {
        new RestoreClock(objects, point, time).check();
    }

    private void check() throws IOException, RestoreRefusedException {
        List<Stored> behind = point.history().logs().stream()
                .filter(log -> log.name().last() > point.index())
                .toList();
        if (behind.isEmpty()) {
            return;
        }
        int last = lastUntil(behind);
        ArchiveHeader archived = last < 0 ? null : header(behind.get(last));
        if (archived != null && isAhead(archived)) {
            throw new RestoreRefusedException(
                    described(archived) + ". At " + time + ", the entries up to " + archived.last()
                            + " had been archived. To restore that state, ask for it: --at " + archived.last());
        }
        ArchiveHeader next = last + 1 < behind.size() ? header(behind.get(last + 1)) : null;
        if (next != null && isAhead(next) && next.timeMillis() - next.beginMillis() > MERGED_MILLIS) {
            long least = Math.max(point.index(), next.first() - 1);
            throw new RestoreRefusedException(
                    described(next) + ". So it is not known which of the entries " + (least + 1)
                            + " to " + next.last() + " had been written by " + time
                            + ". Choose one of them (--at INDEX); --at " + least + " leaves out all of them");
        }
    }

    private String described(ArchiveHeader header) {
        long ahead = header.timeMillis() - header.createdAtMillis();
        return "a leader's clock was wrong: by the log's time, entry " + point.index() + " is the last one until "
                + time
                + ", but that time was ahead of the clock of node " + header.node() + " by "
                + Duration.ofMillis(ahead).truncatedTo(ChronoUnit.SECONDS) + " or more when it archived entry "
                + header.last() + " at " + Instant.ofEpochMilli(header.createdAtMillis());
    }

    private static boolean isAhead(ArchiveHeader header) {
        return header.timeMillis() - header.createdAtMillis() > AHEAD_MILLIS;
    }

    /**
     * Returns the last object that was stored until that time; -1 if there is none. Clocks may differ, so the search
     * reads a sample first.
     */
    private int lastUntil(List<Stored> logs) throws IOException {
        int step = Math.max(1, logs.size() / SAMPLE);
        List<Integer> sample = new ArrayList<>();
        for (int i = 0; i < logs.size(); i += step) {
            sample.add(i);
        }
        int from = -1;
        for (int i : sample) {
            from = isUntil(logs.get(i)) ? i : from;
        }
        int to = Math.min(logs.size(), from + step + (from < 0 ? 1 : 0));
        while (from + 1 < to) {
            int middle = (from + to) / 2;
            if (isUntil(logs.get(middle))) {
                from = middle;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private boolean isUntil(Stored log) throws IOException {
        ArchiveHeader header = header(log);
        return header != null && header.createdAtMillis() <= time.toEpochMilli();
    }

    /**
     * Returns the header; null if the object was merged meanwhile or is damaged. The restore reports the damage if it
     * needs the object.
     */
    private @Nullable ArchiveHeader header(Stored log) throws IOException {
        try {
            return objects.retries().call(() -> {
                try (ObjectReader in = objects.open(log)) {
                    return in.header();
                }
            });
        } catch (DamagedObjectException | NoSuchFileException e) {
            return null;
        }
    }
}

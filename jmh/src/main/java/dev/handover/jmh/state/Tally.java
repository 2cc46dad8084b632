package dev.handover.jmh.state;

import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Histograms;
import dev.handover.jmh.turns.Slice;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The calls of threads or instances in one slice.
 *
 * @param inTime successful calls that ended within the measured time
 * @param all successful calls, including those before and after that time
 * @param errors failed calls
 * @param nanos latencies of the calls that ended within or after the measured time; a late call may have starved
 */
record Tally(long inTime, long all, long errors, Histogram nanos) {
    /** Returns a histogram that grows as needed. */
    static Histogram newHistogram() {
        return new Histogram(2);
    }

    static Tally sum(List<Tally> parts) {
        Histogram nanos = newHistogram();
        parts.forEach(part -> nanos.add(part.nanos));
        return new Tally(
                parts.stream().mapToLong(Tally::inTime).sum(),
                parts.stream().mapToLong(Tally::all).sum(),
                parts.stream().mapToLong(Tally::errors).sum(),
                nanos);
    }

    /** Returns the figures of all instances together. */
    static Slice slice(List<Tally> instances, int millis) {
        Tally sum = sum(instances);
        long least = instances.stream().mapToLong(Tally::inTime).min().orElseThrow();
        return new Slice(sum.all)
                .with(Figure.PER_SECOND, sum.inTime * 1e3 / millis)
                .with(Figure.SMALLEST_SHARE, 100.0 * least / sum.inTime)
                .withLatencies(sum.nanos);
    }

    /** Parses the result of {@link #text}. */
    static Tally parse(String text) {
        String[] words = text.split(" ");
        return new Tally(
                Long.parseLong(words[0]),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Histograms.decode(words[3]));
    }

    String text() {
        return inTime + " " + all + " " + errors + " " + Histograms.encode(nanos);
    }
}

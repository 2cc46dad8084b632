package dev.handover.takeover.bluegreen;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The requests to one version in a period. Latencies are counted in buckets that are a fifth wide (four to an octave of
 * microseconds), so that samples of several instances can be added.
 *
 * @param requests number of requests that succeeded or failed, without refusals. Failures and the first requests of a
 *     version have no latency
 * @param errors number of failed requests
 * @param latencies counts by bucket; the array is not copied and must not be changed
 * @param openBreakers number of circuit breakers that were open at the end
 */
public record TrafficSample(long requests, long errors, long[] latencies, int openBreakers) {
    static final int BUCKETS = 112; // the last bucket is above two minutes
    private static final int PER_OCTAVE = 4;
    private static final List<Duration> EDGES = IntStream.range(0, BUCKETS)
            .mapToObj(bucket -> Duration.ofNanos((long) (1000 * Math.pow(2, (double) bucket / PER_OCTAVE))))
            .toList();

    /** Returns an empty sample. */
    public static TrafficSample none() {
        return new TrafficSample(0, 0, new long[BUCKETS], 0);
    }

    /** Returns the share of failed requests; 0 without requests. */
    public double errorRate() {
        return requests == 0 ? 0 : (double) errors / requests;
    }

    /**
     * Returns the latency that this share of the requests did not exceed (0.5 for the median), to within a fifth; zero
     * without requests.
     */
    public Duration latency(double part) {
        long wanted = Math.max(1, (long) Math.ceil(part * timed()));
        long seen = 0;
        for (int bucket = 0; bucket < latencies.length; bucket++) {
            seen += latencies[bucket];
            if (seen >= wanted) {
                return upperEdge(bucket);
            }
        }
        return Duration.ZERO;
    }

    static Duration upperEdge(int bucket) {
        return EDGES.get(Math.min(BUCKETS - 1, bucket));
    }

    /** Returns the number of requests with a latency. */
    long timed() {
        return Arrays.stream(latencies).sum();
    }

    /** Returns how many requests took longer, to within a fifth. */
    long slowerThan(Duration limit) {
        long slower = 0;
        for (int bucket = latencies.length - 1; bucket >= 0 && upperEdge(bucket).compareTo(limit) > 0; bucket--) {
            slower += latencies[bucket];
        }
        return slower;
    }

    TrafficSample withLatenciesOf(TrafficSample other) {
        return new TrafficSample(requests, errors, other.latencies, openBreakers);
    }

    /** Returns the sample with each latency doubled that many times. */
    TrafficSample slowerBy(int octaves) {
        long[] slower = new long[BUCKETS];
        for (int bucket = 0; bucket < latencies.length; bucket++) {
            slower[Math.min(BUCKETS - 1, bucket + octaves * PER_OCTAVE)] += latencies[bucket];
        }
        return new TrafficSample(requests, errors, slower, openBreakers);
    }

    /** Returns the sum of both samples. */
    public TrafficSample plus(TrafficSample other) {
        long[] sum = Arrays.copyOf(latencies, BUCKETS);
        for (int bucket = 0; bucket < other.latencies.length; bucket++) {
            sum[bucket] += other.latencies[bucket];
        }
        return new TrafficSample(
                requests + other.requests, errors + other.errors, sum, openBreakers + other.openBreakers);
    }

    /** Returns the first bucket that ends at or above the latency. */
    static int bucket(long nanos) {
        double micros = Math.max(1, nanos / 1000.0);
        int bucket = (int) Math.ceil(PER_OCTAVE * Math.log(micros) / Math.log(2) - 1e-9);
        return Math.min(BUCKETS - 1, bucket);
    }

    /** Returns the sample as {@code requests;errors;openBreakers;bucket:count …}. */
    String encode() {
        StringBuilder text = new StringBuilder()
                .append(requests)
                .append(';')
                .append(errors)
                .append(';')
                .append(openBreakers)
                .append(';');
        for (int bucket = 0; bucket < latencies.length; bucket++) {
            if (latencies[bucket] > 0) {
                text.append(bucket).append(':').append(latencies[bucket]).append(' ');
            }
        }
        return text.toString().trim();
    }

    static TrafficSample decode(String text) {
        String[] parts = text.split(";", 4);
        long[] latencies = new long[BUCKETS];
        for (String entry : parts[3].isBlank() ? new String[0] : parts[3].trim().split(" ")) {
            int colon = entry.indexOf(':');
            latencies[Integer.parseInt(entry.substring(0, colon))] = Long.parseLong(entry.substring(colon + 1));
        }
        return new TrafficSample(
                Long.parseLong(parts[0]), Long.parseLong(parts[1]), latencies, Integer.parseInt(parts[2]));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TrafficSample that && encode().equals(that.encode());
    }

    @Override
    public int hashCode() {
        return encode().hashCode();
    }

    /** Returns the figures in words. */
    @Override
    public String toString() {
        String latencies =
                timed() == 0 ? "" : "median " + millis(latency(0.5)) + " ms, 95% " + millis(latency(0.95)) + " ms, ";
        return requests + " requests, " + errors + " errors, " + latencies + openBreakers + " breakers open";
    }

    static String millis(Duration duration) {
        return String.valueOf(Math.round(duration.toNanos() / 10_000.0) / 100.0);
    }
}

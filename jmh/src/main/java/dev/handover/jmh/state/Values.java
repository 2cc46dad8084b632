package dev.handover.jmh.state;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The keys and values of {@code put} and {@code get}. Values are JSON that shrinks about as real documents do. */
record Values(List<String> keys, List<String> texts) {
    static final int DEFAULT_BYTES = 100;
    /** Passes the size to the JVMs of the instances. */
    static final String PROPERTY = "value.bytes";

    private static final int MAX_KEYS = 1000;
    private static final int MAX_STATE_BYTES = 20_000_000;

    /** Returns the number of keys, which is smaller for large values, so that the state fits into the heap. */
    static int count(int bytes) {
        return Math.min(MAX_KEYS, MAX_STATE_BYTES / bytes);
    }

    /** Returns a different text for each key, so that a batch does not shrink more than its values. */
    static Values of(int bytes) {
        Random random = new Random(bytes);
        return new Values(
                IntStream.range(0, count(bytes)).mapToObj(i -> "key" + i).toList(),
                IntStream.range(0, count(bytes))
                        .mapToObj(i -> json(bytes, random))
                        .toList());
    }

    private static String json(int bytes, Random random) {
        StringBuilder json = new StringBuilder("[");
        while (true) {
            String item = (json.length() > 1 ? "," : "") + "{\"id\":\"" + Long.toHexString(random.nextLong())
                    + "\",\"name\":\"article " + random.nextInt(100_000) + "\",\"cents\":" + random.nextInt(100_000)
                    + ",\"available\":" + random.nextBoolean() + "}";
            if (json.length() + item.length() >= bytes) {
                return json + " ".repeat(bytes - json.length() - 1) + "]";
            }
            json.append(item);
        }
    }
}

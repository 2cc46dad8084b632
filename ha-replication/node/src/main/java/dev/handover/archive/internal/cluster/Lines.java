package dev.handover.archive.internal.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of a record: {@code format 1}, and then lines of URL-encoded words, each named by its first word. Readers
 * ignore unknown lines and further words. Not thread-safe.
 */
final class Lines {
    private static final List<String> FORMAT = List.of("format", "1");

    private final StringBuilder text = new StringBuilder(String.join(" ", FORMAT)).append('\n');

    Lines add(Object... words) {
        text.append(Stream.of(words)
                        .map(word -> URLEncoder.encode(word.toString(), UTF_8))
                        .collect(Collectors.joining(" ")))
                .append('\n');
        return this;
    }

    byte[] toBytes() {
        return text.toString().getBytes(UTF_8);
    }

    /** Gives the lines to a reader, whose exceptions for missing or wrong words become an {@link IOException}. */
    static <T> T read(String record, byte[] content, Function<List<List<String>>, T> reader) throws IOException {
        try {
            List<List<String>> lines = new String(content, UTF_8)
                    .lines()
                    .map(line -> Arrays.stream(line.split(" ", -1))
                            .map(word -> URLDecoder.decode(word, UTF_8))
                            .toList())
                    .toList();
            if (!lines.get(0).equals(FORMAT)) {
                throw new IllegalArgumentException("it begins with " + lines.get(0));
            }
            return reader.apply(lines);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException(
                    "the record " + record + " cannot be read (" + e.getMessage() + "). If a later release has written"
                            + " it, use that release. Otherwise delete the row r/" + record + " of handover_store",
                    e);
        }
    }

    static List<List<String>> named(List<List<String>> lines, String name) {
        return lines.stream().filter(line -> line.get(0).equals(name)).toList();
    }
}

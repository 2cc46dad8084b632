package dev.handover.examples.archive;

import dev.handover.harness.Child;
import java.util.regex.Pattern;

/** Reads the progress that the programs of this module print, in lines such as {@code acknowledged 17}. */
final class Reported {
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    private Reported() {}

    /** Returns the greatest number that the process has printed after the word, or 0. */
    static long by(Child process, String word) {
        String prefix = word + " ";
        return process.lines().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .filter(NUMBER.asMatchPredicate())
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
    }
}

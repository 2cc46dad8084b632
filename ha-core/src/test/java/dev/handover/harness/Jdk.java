package dev.handover.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a JDK for tests of features that Java 17 lacks. */
public final class Jdk {

    private static final int NEWER = 25;
    private static final String VARIABLE = "HANDOVER_NEWER_JDK";
    private static final Path INSTALLED = Path.of("/usr/lib/jvm");
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"([0-9]+)");

    private Jdk() {}

    /** Returns the launcher of the JDK in {@code HANDOVER_NEWER_JDK}, else of a JDK 25 or later in /usr/lib/jvm. */
    public static String newerJava() throws IOException {
        String named = System.getenv().getOrDefault(VARIABLE, "");
        Path home = named.isEmpty() ? installed() : Path.of(named);
        return home.resolve("bin").resolve("java").toString();
    }

    private static Path installed() throws IOException {
        try (Stream<Path> homes = Files.isDirectory(INSTALLED) ? Files.list(INSTALLED) : Stream.empty()) {
            return homes.filter(home -> feature(home) >= NEWER)
                    .min(Comparator.comparingInt(Jdk::feature))
                    .orElseThrow(() -> new AssertionError(
                            "no JDK " + NEWER + " in " + INSTALLED + ". Install one, or set " + VARIABLE));
        }
    }

    /** Returns the feature version of a JDK, or 0 if the directory has none. */
    private static int feature(Path home) {
        try {
            Matcher version = VERSION.matcher(Files.readString(home.resolve("release")));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}

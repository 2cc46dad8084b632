package dev.handover;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of the project, for tests that compare the manual with the code. */
public final class ProjectFiles {
    /** The directory of the README. */
    public static final Path ROOT = root();

    private static final String MAIN = "/src/main/java/";

    private ProjectFiles() {}

    private static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("VERSIONING.md"))) {
            directory = directory.getParent();
            if (directory == null) {
                throw new AssertionError("not in a checkout: " + Path.of("").toAbsolutePath());
            }
        }
        return directory;
    }

    /** Returns a page of the manual, such as {@code monitoring.md}. */
    public static String page(String name) throws IOException {
        return Files.readString(ROOT.resolve("docs").resolve(name));
    }

    /** Returns the names of the pages for users and operators, and of the README, as {@link #page} takes them. */
    public static List<String> userPages() throws IOException {
        return userPages(ROOT);
    }

    /** Does the same for another checkout. */
    public static List<String> userPages(Path root) throws IOException {
        List<String> names = new ArrayList<>(List.of("../README.md"));
        for (String folder : List.of("start", "guides", "rules", "operations")) {
            try (DirectoryStream<Path> pages = Files.newDirectoryStream(root.resolve("docs/" + folder), "*.md")) {
                pages.forEach(page -> names.add(folder + "/" + page.getFileName()));
            }
        }
        return names.stream().sorted().toList();
    }

    /** Returns the section of a page that has this second-level heading, with its subsections. */
    public static String section(String name, String heading) throws IOException {
        String page = page(name);
        int from = page.indexOf("\n## " + heading + "\n");
        if (from < 0) {
            throw new AssertionError(name + " has no section '" + heading + "'");
        }
        int to = page.indexOf("\n## ", from + 1);
        return page.substring(from, to < 0 ? page.length() : to);
    }

    /** Returns the text of the first fenced block of a page that contains these words. */
    public static String block(String name, String words) throws IOException {
        return Pattern.compile("(?s)```\\w*\n(.*?)```")
                .matcher(page(name))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(words))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no block with '" + words + "'"));
    }

    /** Returns the Java files of a library, such as {@code ha-replication}, which may consist of several modules. */
    public static List<Path> sources(String library) throws IOException {
        List<Path> found = new ArrayList<>();
        collectSources(ROOT.resolve(library), MAIN, found);
        return found.stream().sorted().toList();
    }

    /** Returns the Java files of the examples that users may copy. Tools and the shop without Handover are left out. */
    public static List<Path> copyableExamples(Path root) throws IOException {
        List<Path> found = new ArrayList<>();
        collectSources(root.resolve("examples"), MAIN, found);
        collectSources(root.resolve("examples/state-machines"), "", found);
        List<Path> tools = Stream.of("kv-server", "demo", "harness", "from-redis/before")
                .map(root.resolve("examples")::resolve)
                .toList();
        return found.stream()
                .filter(source ->
                        !source.endsWith("package-info.java") && tools.stream().noneMatch(source::startsWith))
                .sorted()
                .toList();
    }

    /** Returns the directories in which the releases are recorded, the oldest first. Each name ends with a number. */
    public static List<Path> releases() throws IOException {
        try (Stream<Path> all = Files.list(ROOT.resolve("system-tests/compatibility/src/test/resources/released"))) {
            return all.sorted(Comparator.comparingInt(
                            directory -> Integer.parseInt(directory.toString().replaceFirst(".*\\D", ""))))
                    .toList();
        }
    }

    /** Returns the directory of the newest release. */
    public static Path lastRelease() throws IOException {
        List<Path> all = releases();
        return all.get(all.size() - 1);
    }

    /** Returns the Java files of the tests of all modules. */
    public static List<Path> testSources() throws IOException {
        List<Path> found = new ArrayList<>();
        collectSources(ROOT, "/src/test/java/", found);
        return found;
    }

    /** Does not enter {@code target}, where files come and go while other modules are built. */
    private static void collectSources(Path directory, String folder, List<Path> found) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.toString().replace('\\', '/');
                if (name.endsWith(".java") && name.contains(folder)) {
                    found.add(entry);
                } else if (!entry.endsWith("target") && !entry.endsWith(".git") && Files.isDirectory(entry)) {
                    collectSources(entry, folder, found);
                }
            }
        }
    }

    /** Returns the name of the class in a file that {@link #sources} has returned. */
    public static String className(Path source) {
        String file = source.toString().replace('\\', '/');
        String name = file.substring(file.indexOf(MAIN) + MAIN.length());
        return name.substring(0, name.length() - ".java".length()).replace('/', '.');
    }
}

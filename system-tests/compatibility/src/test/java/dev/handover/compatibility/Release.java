package dev.handover.compatibility;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a release promised, as files of this module. {@code compatibility/record} writes them.
 *
 * @param name of its directory
 */
record Release(String name) {
    static final Path MODULE = ProjectFiles.ROOT.resolve("system-tests/compatibility");
    private static final Path RECORDS = MODULE.resolve("src/test/resources/released");

    private static final String API = "api.txt";
    static final String NAMES = "names.txt";
    static final String PROPERTIES = "properties.txt";
    /** Of the operations port. */
    static final String ROUTES = "routes.txt";

    static final String ADMIN = "ha-admin.txt";

    /** The first one. Its nodes do not know what later ones do about two processes with one id. */
    static final Release FIRST = new Release("preview-1");

    /** The tag of a system test that runs with the last release, and with further ones in the matrix tier. */
    static final String EACH = "each-release";

    /** The tag of a test of the gate that calls {@link #jar}, and so needs the git history. */
    static final String BUILT = "built-release";

    /** Returns the releases whose stored data this tier opens. */
    static List<Release> tested() throws IOException {
        return Tier.isMatrix() ? all() : List.of(last());
    }

    /**
     * Returns the releases whose nodes this tier runs beside today's. Each costs minutes, so those between the first
     * and the last one need {@code -Dhandover.test.releases=all}, as at night.
     */
    static List<Release> started() throws IOException {
        if (!Tier.isMatrix()) {
            return List.of(last());
        }
        return "all".equals(System.getProperty("handover.test.releases")) ? all() : List.of(FIRST, last());
    }

    static Release last() throws IOException {
        List<Release> all = all();
        return all.get(all.size() - 1);
    }

    /** All that were recorded, the oldest first. */
    static List<Release> all() throws IOException {
        try (Stream<Path> directories = Files.list(RECORDS)) {
            return directories
                    .filter(Files::isDirectory)
                    .map(directory -> new Release(directory.getFileName().toString()))
                    .sorted(Comparator.comparingInt(Release::preview))
                    .toList();
        }
    }

    /** The class path has the libraries and {@code ha-admin} of the release. */
    public static void main(String[] arguments) throws Exception {
        Path target = Files.createDirectories(Path.of(arguments[0]));
        SortedSet<String> names = new TreeSet<>();
        Map<String, Path> jars = Libraries.jars(target.getParent());
        for (Path jar : jars.values()) {
            names.addAll(Names.constants(jar));
        }
        SortedSet<String> properties = Names.properties(jars.get("ha-spring"));
        names.removeAll(properties);
        Files.writeString(target.resolve(API), new ApiReader(jars).api().changesSince(last().api()));
        Files.write(target.resolve(NAMES), names);
        Files.write(target.resolve(PROPERTIES), properties);
        Files.write(target.resolve(ROUTES), Names.routes(jars.get("ha-netty")));
        Files.write(target.resolve(ADMIN), AdminHelp.options());
    }

    /** Those with an archive and records of failovers, which the first one did not have. */
    static List<Release> withHistory() throws IOException {
        return tested().stream().filter(release -> !release.equals(FIRST)).toList();
    }

    /** Returns the releases without voters, shared state, outboxes, spare members and reports of timings. */
    static List<Release> beforeVoters() {
        return List.of(FIRST, new Release("preview-2"));
    }

    /** Returns the releases from preview 3 on. */
    static List<Release> withVoters() throws IOException {
        return since(3, tested());
    }

    static List<Release> startedWithVoters() throws IOException {
        return since(3, started());
    }

    /** Returns the releases from preview 4 on, which have disposable instances, HTTP sessions and caches. */
    static List<Release> withDatabase() throws IOException {
        return since(4, tested());
    }

    static List<Release> startedWithDatabase() throws IOException {
        return since(4, started());
    }

    /** Returns the releases from preview 5 on, which have marks, written-through rows and MySQL. */
    static List<Release> startedWithWriteThrough() throws IOException {
        return since(5, started());
    }

    /** Returns the releases from preview 6 on, whose schedules belong to the cluster and whose colours cover jobs. */
    static List<Release> startedWithSchedules() throws IOException {
        return since(6, started());
    }

    /** Returns the releases from preview 7 on, which record wanted versions, job runs and restores. */
    static List<Release> withOperations() throws IOException {
        return since(7, tested());
    }

    static List<Release> startedWithOperations() throws IOException {
        return since(7, started());
    }

    private static List<Release> since(int preview, List<Release> releases) {
        return releases.stream().filter(release -> release.preview() >= preview).toList();
    }

    private int preview() {
        return Integer.parseInt(name.substring("preview-".length()));
    }

    /** Returns whether it records the cluster's id and restores, as the releases from preview 8 on do. */
    boolean hasClusterHistory() {
        return preview() >= 8;
    }

    /** Returns whether a new instance stores how long it has waited, as in the releases from preview 9 on. */
    boolean hasRestartWaits() {
        return preview() >= 9;
    }

    /** Returns whether it stores the operators' switches of breakers, as the releases from preview 12 on do. */
    boolean hasBreakerSwitches() {
        return preview() >= 12;
    }

    Api api() throws IOException {
        List<Release> all = all();
        Api api = Api.empty();
        for (Release release : all.subList(0, all.indexOf(this) + 1)) {
            api = api.with(Files.readAllLines(release.file(API)));
        }
        return api;
    }

    /** Returns a jar with all libraries. The first call on a machine builds it, which needs the git history. */
    Path jar() throws IOException {
        String commit = Files.readString(file("commit.txt")).strip();
        List<String> output = build(commit).succeed().lines().toList();
        return Path.of(output.get(output.size() - 1));
    }

    static Program build(String commit) {
        return Program.of("bash", MODULE.resolve("build-release").toString(), commit)
                .in(ProjectFiles.ROOT)
                .env("JAVA_HOME", System.getProperty("java.home"))
                .limit(Duration.ofMinutes(15));
    }

    Path file(String file) {
        return RECORDS.resolve(name).resolve(file);
    }

    SortedSet<String> lines(String file) throws IOException {
        return new TreeSet<>(Files.readAllLines(file(file)));
    }

    @Override
    public String toString() {
        return name;
    }
}

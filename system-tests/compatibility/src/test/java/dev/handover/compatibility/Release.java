package dev.handover.compatibility;

import dev.handover.Tier;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a release promised, as files of this module. {@code compatibility/record} writes them.
 *
 * @param name of its directory
 */
record Release(String name) {
    static final String NAMES = "names.txt";
    static final String PROPERTIES = "properties.txt";
    /** Of the operations port. */
    static final String ROUTES = "routes.txt";

    static final String ADMIN = "ha-admin.txt";

    /** The first one. Its nodes do not know what later ones do about two processes with one id. */
    static final Release FIRST = new Release("preview-1");

    /** The tag of a system test that runs with the last release, and with the others in the matrix tier. */
    static final String EACH = "each-release";

    /** Returns the releases whose nodes and data this tier tests. The matrix tier has all but the last. */
    static List<Release> tested() throws IOException {
        List<Release> all = all();
        return Tier.isMatrix() ? all.subList(0, all.size() - 1) : List.of(all.get(all.size() - 1));
    }

    /** All that were recorded, the oldest first. */
    static List<Release> all() throws IOException {
        try (Stream<Path> directories = Files.list(resource("/released"))) {
            return directories
                    .filter(Files::isDirectory)
                    .map(directory -> new Release(directory.getFileName().toString()))
                    .sorted(Comparator.comparing(Release::name))
                    .toList();
        }
    }

    /** The class path has the libraries and {@code ha-admin} of the release. */
    public static void main(String[] arguments) throws Exception {
        Path target = Files.createDirectories(Path.of(arguments[0]));
        SortedSet<String> names = new TreeSet<>();
        for (String library : Libraries.names()) {
            Path jar = Libraries.jar(library, target);
            Files.copy(jar, target.resolve(library + ".jar"), StandardCopyOption.REPLACE_EXISTING);
            names.addAll(Names.constants(jar));
        }
        SortedSet<String> properties = Names.properties(Libraries.jar("ha-spring", target));
        names.removeAll(properties);
        Files.write(target.resolve(NAMES), names);
        Files.write(target.resolve(PROPERTIES), properties);
        Files.write(target.resolve(ROUTES), Names.routes(Libraries.jar("ha-netty", target)));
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
        return tested().stream()
                .filter(release -> !beforeVoters().contains(release))
                .toList();
    }

    /** Returns the releases from preview 4 on, which have disposable instances, HTTP sessions and caches. */
    static List<Release> withDatabase() throws IOException {
        return withVoters().stream()
                .filter(release -> !release.name.equals("preview-3"))
                .toList();
    }

    /** Returns the releases from preview 5 on, which have marks, written-through rows and MySQL. */
    static List<Release> withWriteThrough() throws IOException {
        return withDatabase().stream()
                .filter(release -> !release.name.equals("preview-4"))
                .toList();
    }

    /** Returns the releases from preview 6 on, whose schedules belong to the cluster and whose colours cover jobs. */
    static List<Release> withSchedules() throws IOException {
        return withWriteThrough().stream()
                .filter(release -> !release.name.equals("preview-5"))
                .toList();
    }

    Path file(String file) {
        return resource("/released/" + name + "/" + file);
    }

    SortedSet<String> lines(String file) throws IOException {
        return new TreeSet<>(Files.readAllLines(file(file)));
    }

    private static Path resource(String path) {
        URL file = Release.class.getResource(path);
        if (file == null) {
            throw new IllegalStateException(path + " is missing: run compatibility/record");
        }
        try {
            return Path.of(file.toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}

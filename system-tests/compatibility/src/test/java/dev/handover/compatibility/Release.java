package dev.handover.compatibility;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The commit of a release and the data that it has stored, as files of this module. {@code compatibility/record}
 * writes them.
 */
record Release(Path directory) {
    static final Path MODULE = ProjectFiles.ROOT.resolve("system-tests/compatibility");

    /** The tag of a system test that opens the data of the last release, and that of all in the matrix tier. */
    static final String EACH = "each-release";

    /** Returns the releases whose stored data this tier opens. */
    static List<Release> tested() throws IOException {
        return Tier.isMatrix() ? all() : List.of(last());
    }

    /** Returns the only release whose nodes must run beside those of today. */
    static Release last() throws IOException {
        return new Release(ProjectFiles.lastRelease());
    }

    /** Returns one release, also in the tiers that otherwise open only the data of the last one. */
    static Release preview(int number) throws IOException {
        return all().stream().filter(one -> one.preview() == number).findAny().orElseThrow();
    }

    /** All that were recorded, the oldest first. */
    static List<Release> all() throws IOException {
        return ProjectFiles.releases().stream().map(Release::new).toList();
    }

    /** Returns the releases from preview 2 on, which have an archive and records of failovers. */
    static List<Release> withHistory() throws IOException {
        return since(2);
    }

    /** Returns the releases from preview 3 on, which have voters, shared state, outboxes and second sites. */
    static List<Release> withVoters() throws IOException {
        return since(3);
    }

    /** Returns the releases from preview 4 on, which have disposable instances, HTTP sessions and caches. */
    static List<Release> withDatabase() throws IOException {
        return since(4);
    }

    /** Returns the releases from preview 7 on, which record wanted versions, job runs and restores. */
    static List<Release> withOperations() throws IOException {
        return since(7);
    }

    private static List<Release> since(int preview) throws IOException {
        return tested().stream().filter(release -> release.preview() >= preview).toList();
    }

    private int preview() {
        return Integer.parseInt(toString().replaceFirst(".*\\D", ""));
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

    /** Returns whether two instances store their keys and the long lease, as in the releases from preview 13 on. */
    boolean hasLongLeases() {
        return preview() >= 13;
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
        return directory.resolve(file);
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}

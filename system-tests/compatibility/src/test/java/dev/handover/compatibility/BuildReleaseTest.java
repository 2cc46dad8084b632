package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code build-release}, in a tiny repository. A stub of Maven waits for its exit code on stdin. */
@Tag(Tier.OLD_RELEASES)
class BuildReleaseTest {
    private static final String RESOLVING = "resolving";

    @TempDir
    Path directory;

    private String commit;

    @BeforeEach
    void createRepositories() {
        Program.bash(
                        """
                        set -e
                        mkdir -p bin archive full/ha-core/src/main/{java,resources}
                        printf '#!/bin/sh\\necho resolving; read code; printf open; echo . > class-path; exit $code\\n' > bin/mvn
                        chmod +x bin/mvn
                        cd full
                        touch pom.xml ha-core/src/main/resources/page.html
                        git init
                        for name in Released Later; do
                            echo "class $name {}" > ha-core/src/main/java/$name.java
                            git add .
                            git -c user.name=test -c user.email=test@example.com commit -m $name
                        done
                        git clone --depth 1 "file://$PWD" ../shallow
                        """)
                .in(directory)
                .succeed();
        commit = Program.of("git", "rev-parse", "HEAD^")
                .in(directory.resolve("full"))
                .succeed()
                .strip();
    }

    @Test
    void shouldBuildOnceForTwoCallersAndThenNeedNoHistory() throws IOException {
        try (Child first = build("full").start()) {
            first.awaitLine(RESOLVING);
            try (Child second = build("full").start()) {
                Await.until("the second caller waits for the lock", () -> second.handle()
                        .children()
                        .anyMatch(child -> child.info().command().orElse("").endsWith("flock")));
                first.endInput("0\n");
                assertThat(first.awaitExit()).isZero();
                assertThat(second.awaitExit()).isZero();
                assertThat(second.output()).doesNotContain(RESOLVING);
                assertThat(first.lines()).endsWith(second.output().strip());
            }
        }
        assertCached();
    }

    @Test
    void shouldBuildAgainAfterAKill() throws IOException {
        try (Child killed = build("full").under(List.of("setsid")).start()) {
            killed.awaitLine(RESOLVING);
            Program.bash("kill -KILL -- -" + killed.pid()).succeed();
            killed.awaitExit();
        }
        Files.createFile(directory.resolve("cache/" + commit + ".work/classes/Partial.class"));

        assertThat(build("full").input("0\n").succeed()).contains(RESOLVING);
        assertCached();
    }

    @Test
    void shouldKeepNothingOfAFailedBuild() {
        assertThat(build("full").input("7\n").run().exitCode()).isEqualTo(7);
        assertThat(directory.resolve("cache")).isDirectoryNotContaining("glob:**.{jar,work}");
    }

    @Test
    void shouldNameTheRemedyIfTheCommitIsMissing() {
        assertRefused("shallow", "git fetch --unshallow");
        assertRefused("archive", "Run it in a full clone");
        commit = "1".repeat(40);
        assertRefused("full", "Fetch the project's history");
        commit = "main";
        assertRefused("full", "git rev-parse");
    }

    private void assertRefused(String checkout, String remedy) {
        Program.Result result = build(checkout).run();
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains(commit, remedy);
    }

    private void assertCached() throws IOException {
        try (ZipFile jar = new ZipFile(build("archive").succeed().strip())) {
            assertThat(jar.stream().map(ZipEntry::getName).filter(name -> !name.startsWith("META-INF")))
                    .containsExactlyInAnyOrder("Released.class", "page.html");
        }
    }

    private Program build(String checkout) {
        return Release.build(commit)
                .in(directory.resolve(checkout))
                .env("RELEASE_CACHE", directory.resolve("cache").toString())
                .firstInPath(directory.resolve("bin"))
                .limit(Await.LIMIT);
    }
}

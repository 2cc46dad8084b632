package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page shows what differs between the application that RedisIT runs and the one that KillsIT runs. */
class PageTest {
    @Test
    void shouldShowAllChangesOfDependenciesAndProperties() throws IOException {
        List<String> before = settings(Path.of("before"));
        List<String> after = settings(Path.of(""));
        // The page begins with the database. The example has voters, so that it runs without a server.
        after.replaceAll(line -> line.startsWith("handover.voters=") ? "handover.store=database" : line);

        assertThat(onThePage("- ")).isEqualTo(without(before, after));
        assertThat(onThePage("+ ")).isEqualTo(without(after, before));
    }

    @Test
    void shouldNotMentionTheLibraryInJava() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().doesNotContainIgnoringCase("handover", "redis"));
        }
    }

    private static List<String> settings(Path module) throws IOException {
        String pom = Files.readString(module.resolve("pom.xml"));
        int begin = pom.indexOf("</dependencyManagement>");
        List<String> lines = new ArrayList<>();
        pom.substring(begin, pom.indexOf("</dependencies>", begin))
                .lines()
                .filter(line -> line.contains("<artifactId>"))
                .forEach(line -> lines.add(line.strip()));
        lines.addAll(Files.readAllLines(module.resolve("src/main/resources/application.properties")));
        return lines;
    }

    private static List<String> without(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line)).toList();
    }

    private static List<String> onThePage(String sign) throws IOException {
        return ProjectFiles.page("start/coming-from.md")
                .lines()
                .filter(line -> line.startsWith(sign))
                .map(line -> line.substring(sign.length()))
                .toList();
    }
}

package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The documentation of a package begins with the group in which the Javadoc tool lists it. */
class JavadocGroupsTest {
    private static final Path ROOT = ProjectFiles.ROOT;
    private static final List<String> LIBRARIES =
            List.of("ha-core", "ha-election", "ha-replication", "ha-netty", "ha-spring");
    private static final Pattern GROUP =
            Pattern.compile("<title>([^<]+)</title>\\s*<packages>([^<]+)</packages>", Pattern.DOTALL);
    private static final Pattern BEGINNING = Pattern.compile(
            "/\\*\\*[\\s*]*(Start here|Operations|Extension points|Internal): .*^package ([\\w.]+);",
            Pattern.DOTALL | Pattern.MULTILINE);

    @Test
    void shouldListEachPackageWhereItsDocumentationSays() throws IOException {
        Map<String, String> listed = new TreeMap<>();
        Matcher group = GROUP.matcher(Files.readString(ROOT.resolve("pom.xml")));
        while (group.find()) {
            for (String name : group.group(2).split(":")) {
                assertThat(listed.put(name, group.group(1))).as(name).isNull();
            }
        }
        Map<String, String> documented = new TreeMap<>();
        for (String library : LIBRARIES) {
            for (Path file : ProjectFiles.sources(library)) {
                Matcher beginning = BEGINNING.matcher(Files.readString(file));
                if (file.endsWith("package-info.java")
                        && beginning.find()
                        && !beginning.group(2).contains(".internal")) { // these are not in the Javadoc
                    documented.put(beginning.group(2), beginning.group(1));
                }
            }
        }
        assertThat(documented).hasSizeGreaterThan(20);
        assertThat(listed).as("groups of maven-javadoc-plugin in pom.xml").containsAllEntriesOf(documented);
    }
}

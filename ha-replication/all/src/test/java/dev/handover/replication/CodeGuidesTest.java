package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Texts that lead a reader through the code name classes that are there, and that do what is said. */
class CodeGuidesTest {
    private static final String LIBRARY = "ha-replication";
    private static final String PROTOCOL = "ha-replication/log/src/main/java/dev/handover/replication/protocol";
    private static final String NODE = "ha-replication/node/src/main/java/dev/handover/replication/internal";
    private static final Pattern CLASS = Pattern.compile("`([A-Z]\\w+)(?:\\.\\w+)?`");
    private static final Pattern RULE = Pattern.compile("\\bR\\d+\\b");
    private static final Pattern PART = Pattern.compile("<li>\\{@code (\\w+)}");
    private static final Pattern IMPORTED_PART =
            Pattern.compile("import dev\\.handover\\.replication\\.internal\\.([a-z]+)\\.");

    /** One or more classes, and the rules that each of them implements. */
    private static final Pattern IMPLEMENTED = Pattern.compile("((?:`\\w+`(?: and )?)+) \\((R\\d+(?:, R\\d+)*)\\)");

    @Test
    void shouldListEveryPartOfTheProtocol() throws IOException {
        Set<String> listed = found(
                Pattern.compile("\\{@code ([A-Z]\\w+)}"),
                Files.readString(ProjectFiles.ROOT.resolve(PROTOCOL).resolve("package-info.java")));
        assertThat(listed).isEqualTo(namesIn(PROTOCOL));
    }

    @Test
    void shouldListThePartsOfTheNodeInTheOrderOfTheirImports() throws IOException {
        String guide = Files.readString(ProjectFiles.ROOT.resolve(NODE).resolve("package-info.java"));
        List<String> listed =
                PART.matcher(guide).results().map(part -> part.group(1)).toList();
        Set<String> there = new TreeSet<>();
        for (Path file : ProjectFiles.sources(NODE)) {
            String part = file.getParent().getFileName().toString();
            if (!part.equals("internal")) {
                there.add(part);
                assertThat(listed.subList(0, listed.indexOf(part) + 1))
                        .as("the parts up to %s, which has %s", part, file.getFileName())
                        .containsAll(found(IMPORTED_PART, Files.readString(file)));
            }
        }

        assertThat(listed).hasSizeGreaterThan(10).containsExactlyInAnyOrderElementsOf(there);
    }

    @Test
    void shouldNameClassesThatCiteTheirRules() throws IOException {
        Set<String> rules = new TreeSet<>();
        List<String> wrong = new ArrayList<>();
        Matcher row = IMPLEMENTED.matcher(ProjectFiles.page("internals/protocol.md"));
        while (row.find()) {
            Set<String> said = found(RULE, row.group(2));
            rules.addAll(said);
            for (String name : found(CLASS, row.group(1))) {
                if (!found(RULE, source(name)).containsAll(said)) {
                    wrong.add(name + " does not cite all of " + said);
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(rules)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 33)
                        .mapToObj(rule -> "R" + rule)
                        .toList());
    }

    @Test
    void shouldLeadThroughClassesThatExist() throws IOException {
        String page = ProjectFiles.page("internals/architecture.md");
        String guide = page.substring(page.indexOf("## Reading the code"), page.indexOf("## Modules"));
        Set<String> named = found(CLASS, guide);
        Set<String> there = namesIn(LIBRARY);
        there.addAll(found(Pattern.compile("record (\\w+)\\("), source("Message")));
        assertThat(named).hasSizeGreaterThan(20);
        assertThat(there).containsAll(named);
    }

    private static Set<String> found(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(found -> found.group(found.groupCount()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the source of a class of the replicated log. Other parts of the library have classes of the same name.
     */
    private static String source(String name) throws IOException {
        Path file = ProjectFiles.sources(LIBRARY).stream()
                .filter(path -> path.endsWith(name + ".java")
                        && ProjectFiles.className(path).startsWith("dev.handover.replication."))
                .findAny()
                .orElseThrow(() -> new AssertionError("there is no class " + name));
        return Files.readString(file);
    }

    private static Set<String> namesIn(String directory) throws IOException {
        return ProjectFiles.sources(directory).stream()
                .map(ProjectFiles::className)
                .map(CodeGuidesTest::simpleName)
                .filter(name -> !name.equals("package-info"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String simpleName(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}

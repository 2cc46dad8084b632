package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every relative link in the documentation leads to a file that exists, and to a heading that exists in it.
 */
@Tag(Tier.SLOW)
class DocumentationLinksTest {
    private static final Path ROOT = ProjectFiles.ROOT;
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)(?: \"[^\"]*\")?\\)");
    private static final Pattern HEADING = Pattern.compile("#{1,6} +(.*)");
    private static final Pattern CODE = Pattern.compile("`[^`]*`");
    private static final Pattern EXTERNAL = Pattern.compile("[a-z][a-z0-9+.-]*:.*");
    private static final Pattern PAGE_IN_SOURCE = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");

    @Test
    void shouldLinkOnlyToFilesAndHeadingsThatExist() throws IOException {
        List<Path> pages = files(ROOT, 2, ".md");
        pages.addAll(files(ROOT.resolve("docs"), 9, ".md"));
        pages.addAll(files(ROOT.resolve("examples"), 2, ".md"));

        assertThat(pages).contains(ROOT.resolve("README.md"), ROOT.resolve("CONTRIBUTING.md"));
        assertThat(deadLinks(pages)).isEmpty();
    }

    @Test
    void shouldLinkTheReadmeOfEachTopLevelModule() throws IOException {
        assertThat(files(ROOT, 2, "pom.xml"))
                .map(pom -> ROOT.relativize(pom.getParent()).toString())
                .filteredOn(module -> !module.isEmpty())
                .contains("ha-core")
                .allSatisfy(module -> assertThat(ProjectFiles.page("internals/architecture.md"))
                        .contains("(../../" + module + "/README.md)"));
    }

    @Test
    void shouldListEveryPageInTheManualsIndex() throws IOException {
        Path docs = ROOT.resolve("docs");
        List<Path> listed = LINK.matcher(ProjectFiles.page("README.md"))
                .results()
                .map(link -> docs.resolve(link.group(1)))
                .toList();

        assertThat(files(docs, 2, ".md"))
                .filteredOn(page -> !page.endsWith("README.md"))
                .isNotEmpty()
                .isSubsetOf(listed);
    }

    @Test
    void shouldNameOnlyPagesThatExistInSources() throws IOException {
        List<String> missing = new ArrayList<>();
        int found = 0;
        for (Path source : sources()) {
            Matcher page = PAGE_IN_SOURCE.matcher(Files.readString(source));
            while (page.find()) {
                found++;
                if (!leadsSomewhere(ROOT.resolve("README.md"), page.group())) {
                    missing.add(ROOT.relativize(source) + ": " + page.group());
                }
            }
        }
        assertThat(found).isPositive();
        assertThat(missing).isEmpty();
    }

    @Test
    void shouldFindDeadLinks(@TempDir Path directory) throws IOException {
        Path other = Files.writeString(
                directory.resolve("other.md"),
                "# A `name`, and more\n\n## Twice\n\n## Twice\n\n```\n# no heading\n```\n");
        Path page = Files.writeString(
                directory.resolve("page.md"),
                "## Here\n[a](other.md) [b](other.md#a-name-and-more) [c](#here) [d](other.md#twice-1) [e](https://a.example/)\n"
                        + "`[f](in-code.md)` [g](gone.md) ![h](gone.svg) [i](other.md#no-heading) [j](#there)\n");

        assertThat(deadLinks(List.of(page, other)))
                .containsExactly(
                        "page.md: gone.md", "page.md: gone.svg", "page.md: other.md#no-heading", "page.md: #there");
    }

    private static List<String> deadLinks(List<Path> pages) throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : pages) {
            for (String line : prose(page)) {
                Matcher link = LINK.matcher(CODE.matcher(line).replaceAll(""));
                while (link.find()) {
                    if (!EXTERNAL.matcher(link.group(1)).matches() && !leadsSomewhere(page, link.group(1))) {
                        dead.add(page.getFileName() + ": " + link.group(1));
                    }
                }
            }
        }
        return dead;
    }

    private static boolean leadsSomewhere(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    /** As GitHub makes them: lower case, hyphens for spaces, no punctuation, and a number for a heading that repeats. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Map<String, Integer> repeated = new HashMap<>();
        for (String line : prose(page)) {
            Matcher heading = HEADING.matcher(line);
            if (heading.matches()) {
                String anchor = heading.group(1)
                        .strip()
                        .replaceAll("]\\([^)]*\\)", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}\\p{M}_ -]", "")
                        .replace(' ', '-');
                int before = repeated.merge(anchor, 1, Integer::sum) - 1;
                anchors.add(before == 0 ? anchor : anchor + "-" + before);
            }
        }
        return anchors;
    }

    /** The lines outside of fenced code. */
    private static List<String> prose(Path page) throws IOException {
        List<String> lines = new ArrayList<>();
        boolean code = false;
        for (String line : Files.readAllLines(page)) {
            if (line.stripLeading().startsWith("```")) {
                code = !code;
            } else if (!code) {
                lines.add(line);
            }
        }
        return lines;
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path module : files(ROOT, 3, "pom.xml")) {
            Path directory = module.resolveSibling("src");
            if (Files.isDirectory(directory)) {
                sources.addAll(files(directory, 99, ".java"));
            }
        }
        return sources;
    }

    private static List<Path> files(Path directory, int depth, String end) throws IOException {
        try (Stream<Path> files = Files.walk(directory, depth)) {
            return new ArrayList<>(files.filter(file -> file.toString().endsWith(end))
                    .filter(file -> !file.toString().contains("/target/"))
                    .sorted()
                    .toList());
        }
    }
}

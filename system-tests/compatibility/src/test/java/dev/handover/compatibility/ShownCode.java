package dev.handover.compatibility;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The names that pages and examples show as code. Prose, comments and string literals do not count. */
final class ShownCode {
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```(?:java|kotlin)\n(.*?)```");
    private static final Pattern ANY_BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern SPAN = Pattern.compile("`[^`\n]+`");
    private static final Pattern NOT_CODE = Pattern.compile("(?s)\"\"\".*?\"\"\"|\"[^\"\n]*\"|/\\*.*?\\*/|//[^\n]*");
    private static final Pattern SIMPLE_NAME = Pattern.compile("(?<![\\w.-])[A-Z]\\w+(?![\\w-])");
    private static final Pattern FULL_NAME = Pattern.compile("dev\\.handover(\\.[a-z0-9]+)*\\.[A-Z]\\w+");

    private final Set<String> names = new HashSet<>();

    private ShownCode() {}

    static ShownCode ofProject() throws IOException {
        ShownCode shown = new ShownCode();
        for (String page : ProjectFiles.userPages()) {
            shown.addPage(ProjectFiles.page(page));
        }
        for (String page : List.of("../VERSIONING.md", "../SECURITY.md", "reference/metrics.md")) {
            shown.addPage(ProjectFiles.page(page));
        }
        for (Path source : ProjectFiles.copyableExamples(ProjectFiles.ROOT)) {
            shown.add(FULL_NAME, Files.readString(source)); // an example has types of its own, so only imports count
        }
        return shown;
    }

    static ShownCode ofPage(String text) {
        ShownCode shown = new ShownCode();
        shown.addPage(text);
        return shown;
    }

    boolean names(JavaClass type) {
        return names.contains(type.getName()) || names.contains(type.getSimpleName());
    }

    private void addPage(String text) {
        add(FULL_NAME, text);
        JAVA_BLOCK
                .matcher(text)
                .results()
                .forEach(block ->
                        add(SIMPLE_NAME, NOT_CODE.matcher(block.group(1)).replaceAll(" ")));
        SPAN.matcher(ANY_BLOCK.matcher(text).replaceAll(" ")).results().forEach(span -> add(SIMPLE_NAME, span.group()));
    }

    private void add(Pattern name, String code) {
        name.matcher(code).results().map(MatchResult::group).forEach(names::add);
    }
}

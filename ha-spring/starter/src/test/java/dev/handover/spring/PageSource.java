package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The manual's examples for Spring, as they stand there. */
final class PageSource {
    /** The pages with examples for Spring, in the order in which they are searched. */
    private static final List<String> PAGES = List.of(
            "start/spring-boot.md",
            "guides/spring.md",
            "guides/develop.md",
            "guides/jobs.md",
            "guides/rate-limits.md",
            "guides/sessions-and-caches.md");

    private PageSource() {}

    /** Returns the text of the first block that begins with these words. */
    static String block(String language, String begin) throws IOException {
        return find(pages(), language, begin);
    }

    /** Does the same for another page. */
    static String block(String page, String language, String begin) throws IOException {
        return find(ProjectFiles.page(page), language, begin);
    }

    private static String pages() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String page : PAGES) {
            text.append(ProjectFiles.page(page));
        }
        return text.toString();
    }

    private static String find(String text, String language, String begin) {
        Matcher block = Pattern.compile("```" + language + "\n(" + Pattern.quote(begin) + ".*?)```", Pattern.DOTALL)
                .matcher(text);
        assertThat(block.find()).as("the example '%s' on the page", begin).isTrue();
        return block.group(1);
    }

    /** Returns the rest of each line that begins with these words. */
    static List<String> lines(String begin) throws IOException {
        List<String> found = pages().lines()
                .filter(line -> line.startsWith(begin))
                .map(line -> line.substring(begin.length()))
                .toList();
        assertThat(found).as("lines '%s' on the page", begin).isNotEmpty();
        return found;
    }

    /** Returns a JVM that runs the class {@code page.Application}, which {@link #compile} has compiled there. */
    static Program application(Path directory) {
        return Program.java("-Xmx200m", "-cp", classPath(directory), "page.Application");
    }

    private static String classPath(Path directory) {
        return directory.resolve("classes") + File.pathSeparator + System.getProperty("java.class.path");
    }

    /** Compiles a source into the directory {@code classes}, and returns that. */
    static Path compile(Path directory, String file, String source) throws IOException {
        Path classes = directory.resolve("classes");
        Path written = Files.writeString(directory.resolve(file), source);
        int code = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-parameters",
                        "-proc:none",
                        "-cp",
                        classPath(directory),
                        "-d",
                        classes.toString(),
                        written.toString());
        assertThat(code).as("the example compiles").isZero();
        return classes;
    }
}

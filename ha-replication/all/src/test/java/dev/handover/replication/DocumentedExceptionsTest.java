package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import dev.handover.ProjectFiles;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The table of exceptions in the manual has every exception, with the answers that the code gives. */
class DocumentedExceptionsTest {
    private static final Path ROOT = ProjectFiles.ROOT;
    private static final Pattern ROW = Pattern.compile("\\| `(\\w+Exception)` \\| [^|]+ \\| `(\\w+)` \\| ([^|]*)\\|.*");
    private static final Pattern ROW_OF_ANY = Pattern.compile("\\| `(\\w+Exception)`.*");
    private static final Pattern WAIT = Pattern.compile("(\\d+) (ms|s)");

    @Test
    void shouldListEveryExceptionThatCallersSee() throws Exception {
        List<String> rows = rows();

        assertThat(rows.stream().map(row -> matched(ROW_OF_ANY, row).group(1)))
                .containsAll(exceptions().stream().map(Class::getSimpleName).toList());
    }

    @Test
    void shouldSayWhetherAndWhenToRetryAsTheCodeDoes() throws Exception {
        Map<String, Matcher> documented = new HashMap<>();
        for (String row : rows()) {
            Matcher cells = ROW.matcher(row);
            if (cells.matches()) {
                documented.put(cells.group(1), cells);
            }
        }
        int checked = 0;
        for (Class<?> type : exceptions()) {
            Optional<Constructor<?>> constructor = constructor(type);
            if (constructor.isPresent()) {
                HandoverException exception =
                        (HandoverException) constructor.get().newInstance("a message");
                assertThat(documented).containsKey(type.getSimpleName());
                Matcher cells = documented.get(type.getSimpleName());
                assertThat(cells.group(2))
                        .as(type.getSimpleName())
                        .isEqualTo(exception.retry().name());
                if (type != NotLeaderException.class) { // the thrower knows how long to wait
                    assertThat(wait(cells.group(3))).as(type.getSimpleName()).isEqualTo(exception.retryAfter());
                }
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(10);
    }

    private static @Nullable Duration wait(String cell) {
        Matcher wait = WAIT.matcher(cell.strip());
        if (!wait.matches()) {
            return null;
        }
        long amount = Long.parseLong(wait.group(1));
        return wait.group(2).equals("s") ? Duration.ofSeconds(amount) : Duration.ofMillis(amount);
    }

    private static Optional<Constructor<?>> constructor(Class<?> type) {
        return Stream.<Constructor<?>>of(type.getConstructors())
                .filter(constructor -> List.of(constructor.getParameterTypes()).equals(List.of(String.class)))
                .findFirst();
    }

    private static List<String> rows() throws IOException {
        return Files.readAllLines(ROOT.resolve("docs/guides/commands-and-reads.md")).stream()
                .filter(line -> ROW_OF_ANY.matcher(line).matches())
                .toList();
    }

    private static Matcher matched(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.matches()).isTrue();
        return matcher;
    }

    /** All exceptions for callers that are in the library's modules up to this one. */
    private static List<Class<?>> exceptions() throws IOException {
        List<Class<?>> all = new ArrayList<>(exceptions("ha-core"));
        all.addAll(exceptions("ha-replication"));
        assertThat(all).contains(NotLeaderException.class);
        return all;
    }

    private static List<Class<?>> exceptions(String library) throws IOException {
        return ProjectFiles.sources(library).stream()
                .map(ProjectFiles::className)
                .filter(name -> name.endsWith("Exception"))
                .<Class<?>>map(DocumentedExceptionsTest::load)
                .filter(HandoverException.class::isAssignableFrom)
                .filter(type -> !Modifier.isAbstract(type.getModifiers()))
                .toList();
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}

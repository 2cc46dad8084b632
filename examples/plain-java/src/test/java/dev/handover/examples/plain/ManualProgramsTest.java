package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The whole programs in the manual compile, and those that end by themselves are run. */
@Tag(Tier.SLOW)
class ManualProgramsTest {
    private static final Pattern CODE = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern MAIN_CLASS =
            Pattern.compile("public class (\\w+) \\{.*static void main", Pattern.DOTALL);
    /** The first public class of a file. */
    private static final Pattern CLASS = Pattern.compile("(?m)^public (?:final )?class (\\w+)");

    @TempDir
    Path classes;

    @ParameterizedTest
    @MethodSource("programs")
    void shouldCompile(Listing program) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> options = List.of("-proc:none", "-cp", classPath, "-d", classes.toString());

        boolean compiled = compiler.getTask(errors, null, null, options, null, program.sources())
                .call();

        assertThat(compiled).as(errors.toString()).isTrue();
    }

    @ParameterizedTest
    @CsvSource("guides/commands-and-reads.md, '(?ms)^1$.*^6$'")
    void shouldPrintWhatThePageSays(String page, String printed) {
        Listing program = programs(ProjectFiles.ROOT.resolve("docs").resolve(page))
                .findFirst()
                .orElseThrow();
        shouldCompile(program);
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");

        String output = Program.java("-cp", classPath, Listing.className(program.code()))
                .in(classes)
                .succeed();

        assertThat(output).containsPattern(printed);
    }

    @Test
    void shouldNotEraseANewFieldWithTheCodecOfTheTutorial() throws IOException {
        String older =
                """
                public class Older {
                    public record Line(int count) {
                        public boolean isEmpty() {
                            return count == 0;
                        }
                    }

                    public static void main(String[] args) {
                        Json<Line[]> codec = new Json<>(Line[].class);
                        Json<Line> own = new Json<>(Line.class);
                        System.out.println("encoder " + own.revise(own.encode(new Line(1)), null).encoder());
                        var newer = codec.revise("[{\\"count\\":2,\\"engraving\\":1}]".getBytes(), null);
                        System.out.println(newer.value()[0]);
                        newer.encoder().apply(newer.value());
                    }
                }
                """;
        shouldCompile(new Listing("", older, List.of(ProjectFiles.block("start/plain-java.md", "class Json<T>"))));
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");

        assertThat(Program.java("-cp", classPath, "Older").in(classes).run().output())
                .containsSubsequence("encoder null", "Line[count=2]", "would erase the field engraving");
    }

    static List<Listing> programs() throws IOException {
        try (Stream<Path> docs = Files.walk(ProjectFiles.ROOT.resolve("docs"))) {
            List<Listing> programs = Stream.concat(Stream.of(ProjectFiles.ROOT.resolve("README.md")), docs)
                    .filter(page -> page.toString().endsWith(".md"))
                    .sorted()
                    .flatMap(ManualProgramsTest::programs)
                    .toList();
            assertThat(programs)
                    .extracting(Listing::page)
                    .contains("one-file.md", "commands-and-reads.md", "plain-java.md");
            return programs;
        }
    }

    private static Stream<Listing> programs(Path page) {
        try {
            List<String> codes = CODE.matcher(Files.readString(page))
                    .results()
                    .map(code -> code.group(1))
                    .filter(code -> CLASS.matcher(code).find())
                    .toList();
            List<String> others = codes.stream()
                    .filter(code -> !MAIN_CLASS.matcher(code).find())
                    .toList();
            return codes.stream()
                    .filter(code -> MAIN_CLASS.matcher(code).find())
                    .map(code -> new Listing(page.getFileName().toString(), code, others));
        } catch (IOException e) {
            throw new AssertionError(page + " cannot be read", e);
        }
    }

    /** @param others further files of the page, which the program may use */
    record Listing(String page, String code, List<String> others) {
        List<JavaFileObject> sources() {
            return Stream.concat(Stream.of(code), others.stream().filter(other -> code.contains(className(other))))
                    .<JavaFileObject>map(Listing::source)
                    .toList();
        }

        private static String className(String code) {
            Matcher name = CLASS.matcher(code);
            assertThat(name.find()).isTrue();
            return name.group(1);
        }

        private static JavaFileObject source(String code) {
            return new SimpleJavaFileObject(
                    URI.create("string:///" + className(code) + ".java"), JavaFileObject.Kind.SOURCE) {
                @Override
                public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                    return code;
                }
            };
        }

        @Override
        public String toString() {
            return page;
        }
    }
}

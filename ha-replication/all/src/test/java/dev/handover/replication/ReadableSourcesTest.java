package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Methods and lines of the libraries are short enough to be read at once. */
@Tag(Tier.SLOW)
class ReadableSourcesTest {
    private static final List<String> LIBRARIES =
            List.of("ha-core", "ha-election", "ha-replication", "ha-netty", "ha-spring");
    private static final int MAX_LINES = 60;
    private static final int MAX_CHARACTERS = 120;

    /** Methods that are tables, in which each case is read by itself, with what their cases are. */
    private static final Map<String, String> TABLES = Map.of(
            "MessageCodec.encode", "the fields of each message",
            "MessageCodec.type", "the number of each message",
            "CallsOnThis.visitInsn", "what each instruction does to the stack");

    @Test
    void shouldHaveNoLongMethodsExceptTables() throws IOException {
        Map<String, Integer> tooLong = new TreeMap<>();
        linesOfMethods().forEach((method, lines) -> {
            if (lines > MAX_LINES) {
                tooLong.put(method, lines);
            }
        });
        assertThat(tooLong.keySet())
                .as("methods of more than %d lines, which are %s; split them into steps with names", MAX_LINES, tooLong)
                .containsExactlyInAnyOrderElementsOf(TABLES.keySet());
    }

    /** Lines with a text may be longer, because an operator searches the sources for a message. */
    @Test
    void shouldHaveNoLongLinesExceptMessages() throws IOException {
        List<String> tooLong = new ArrayList<>();
        for (Path file : sources()) {
            for (String line : Files.readAllLines(file)) {
                if (line.length() > MAX_CHARACTERS && !line.contains("\"")) {
                    tooLong.add(file.getFileName() + ": " + line.strip());
                }
            }
        }
        assertThat(tooLong)
                .as("lines of more than %d characters", MAX_CHARACTERS)
                .isEmpty();
    }

    private static List<Path> sources() throws IOException {
        List<Path> files = new ArrayList<>();
        for (String library : LIBRARIES) {
            files.addAll(ProjectFiles.sources(library));
        }
        return files;
    }

    /** Returns the lines of each method, which are those of its body; of overloaded ones the most. */
    private static Map<String, Integer> linesOfMethods() throws IOException {
        Map<String, Integer> found = new TreeMap<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(sources()));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree file : task.parse()) {
                String name =
                        Path.of(file.getSourceFile().getName()).getFileName().toString();
                String type = name.substring(0, name.length() - ".java".length());
                LineMap lines = file.getLineMap();
                new TreeScanner<Void, Void>() {
                    @Override
                    public Void visitMethod(MethodTree method, Void nothing) {
                        if (method.getBody() != null) {
                            long first = lines.getLineNumber(positions.getStartPosition(file, method.getBody()));
                            long last = lines.getLineNumber(positions.getEndPosition(file, method.getBody()));
                            found.merge(type + "." + method.getName(), (int) (last - first + 1), Math::max);
                        }
                        return super.visitMethod(method, nothing);
                    }
                }.scan(file, null);
            }
        }
        assertThat(found).hasSizeGreaterThan(1_000);
        return found;
    }
}

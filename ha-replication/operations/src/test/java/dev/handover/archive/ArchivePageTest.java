package dev.handover.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java code of docs/operations/archive.md and of its rules compiles with the imports that it has. */
class ArchivePageTest {
    private static final Pattern CODE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    /** What the reader has: a state machine, and a store of his own. */
    private static final String GIVEN =
            """
            import dev.handover.archive.ArchiveStore;
            import dev.handover.replication.Command;
            import dev.handover.replication.StateMachine;
            import java.io.InputStream;
            import java.util.List;

            class OrderBook implements StateMachine {
                public byte[] apply(Command command) {
                    return new byte[0];
                }
            }

            class OurStore implements ArchiveStore {
                public boolean putIfAbsent(String name, InputStream content) {
                    return true;
                }

                public InputStream get(String name) {
                    return InputStream.nullInputStream();
                }

                public Page list(String prefix, String after) {
                    return new Page(List.of(), false);
                }

                public void delete(String name) {}

                public void close() {}
            }
            """;

    /** A restore by a program, for which the page refers to {@code Restore}. */
    private static final String RESTORE =
            """
            import dev.handover.GroupId;
            import dev.handover.archive.ArchiveKeys;
            import dev.handover.archive.ArchiveStore;
            import dev.handover.archive.ArchiveStores;
            import dev.handover.archive.Restore;
            import dev.handover.archive.RestorePlan;
            import java.nio.file.Path;
            import java.util.List;

            try (ArchiveStore archive = ArchiveStores.open("file:/mnt/backup")) {
                RestorePlan plan = Restore.from(archive, GroupId.of("orders"))
                        .keys(ArchiveKeys.of("2026-12:BASE64")) // only if the archive is encrypted
                        .plan(configurationStore, List.of());
                System.out.println(plan.loss());
                plan.warnings().forEach(System.out::println);
                plan.carryOut(Path.of("/var/lib/orders"), progress -> System.out.println(progress.remaining()));
            }
            """;

    @TempDir
    Path directory;

    @Test
    void shouldCompile() throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-Xlint:deprecation,unchecked,try", "-Werror"));
        arguments.addAll(List.of("-classpath", System.getProperty("java.class.path"), "-d", directory.toString()));
        arguments.add(written("Given", GIVEN));
        arguments.add(written("Restoring", classOf("Restoring", RESTORE)));
        Matcher code = CODE.matcher(ProjectFiles.page("operations/archive.md") + ProjectFiles.page("rules/archive.md"));
        int found = 0;
        while (code.find()) {
            String name = "Code" + ++found;
            arguments.add(written(name, classOf(name, code.group(1))));
        }
        assertThat(found).isEqualTo(3);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    private String written(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name + ".java"), text).toString();
    }

    /** Statements are those of a method, to which the page's configuration store and builder are given. */
    private static String classOf(String name, String code) {
        String imports = code.lines().filter(line -> line.startsWith("import ")).collect(Collectors.joining("\n"));
        String statements =
                code.lines().filter(line -> !line.startsWith("import ")).collect(Collectors.joining("\n"));
        return imports + "\nclass " + name + " {\n"
                + "void run(dev.handover.coordination.ConfigurationStore configurationStore,"
                + " dev.handover.replication.HaNode.Builder builder) throws Exception {\n" + statements + "\n}\n}\n";
    }
}

package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plain Java job of docs/guides/jobs.md, in two processes on PostgreSQL. It is due each second here. */
@Timeout(180)
class JobsPageIT {
    private static final String MAIN =
            """
            class Main {
                public static void main(String[] args) throws Exception {
                    var database = new org.postgresql.ds.PGSimpleDataSource();
                    database.setUrl(args[0]);
                    HaNode node = Billing.start(database);
                    node.log(dev.handover.GroupId.of("billing")).get().awaitInSync(Duration.ofMinutes(1)).get();
                    System.out.println("can lead");
                    node.awaitClosed();
                }
            }
            """;

    @Test
    void shouldContinueOnTheOtherInstance(@TempDir Path directory, @TempDir Path data) throws Exception {
        String code = Pattern.compile("(?s)```java\n(import .*?)```")
                .matcher(ProjectFiles.page("guides/jobs.md"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1)
                .replace("listen()", "listen(\"127.0.0.1\", 0)")
                .replace("0 0 2 * * *", "* * * * * *");
        String source = Files.writeString(directory.resolve("Billing.java"), code + MAIN)
                .toString();
        String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", classPath, source))
                .isZero();

        try (PostgresServer database = new PostgresServer(data)) {
            Program billing =
                    Program.java("-cp", classPath, "Main", database.url()).in(directory);
            try (Child first = billing.start()) {
                first.awaitLine("billing 20");
                try (Child second = billing.start()) {
                    second.awaitLine("can lead");
                    assertThat(second.lines()).noneMatch(line -> line.startsWith("billing 20"));
                    first.kill();
                    second.awaitLine("billing 20");
                }
            }
        }
    }
}

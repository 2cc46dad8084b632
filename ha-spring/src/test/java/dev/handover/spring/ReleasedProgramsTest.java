package dev.handover.spring;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copyable examples and the manual's Java blocks of the last release compile with today's libraries. */
@Tag(Tier.SYSTEM)
@Tag(Tier.BUILT_RELEASE)
class ReleasedProgramsTest {
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:public |final )*(?:class|record|interface) (\\w+)");

    /** What blocks take for granted beyond {@link ManualFragmentsTest#GIVEN}. */
    private static final String IMPORTS =
            """
            import static java.nio.charset.StandardCharsets.UTF_8;
            import static org.assertj.core.api.Assertions.*;
            import dev.handover.archive.*;
            import dev.handover.continuity.*;
            import dev.handover.replication.transport.Transport;
            import dev.handover.replication.typed.*;
            import dev.handover.shared.*;
            import dev.handover.spring.*;
            import dev.handover.spring.integration.*;
            import dev.handover.spring.jackson.*;
            import dev.handover.spring.shedlock.*;
            import jakarta.servlet.*;
            import jakarta.servlet.http.*;
            import java.io.*;
            import java.math.*;
            import java.net.*;
            import java.nio.charset.StandardCharsets;
            import java.sql.SQLException;
            import java.time.*;
            import java.util.*;
            import javax.sql.DataSource;
            import net.javacrumbs.shedlock.core.LockProvider;
            import net.javacrumbs.shedlock.spring.annotation.*;
            import org.junit.jupiter.api.Test;
            import org.springframework.beans.factory.annotation.*;
            import org.springframework.boot.test.context.*;
            import org.springframework.context.annotation.Bean;
            import org.springframework.context.annotation.Configuration;
            import org.springframework.http.*;
            import org.springframework.http.client.*;
            import org.springframework.integration.support.locks.*;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.stereotype.*;
            import org.springframework.web.bind.annotation.*;
            import org.springframework.web.client.*;
            import org.springframework.web.filter.*;
            import reactor.core.publisher.*;
            """;

    /** Replacements for what blocks leave to the reader. */
    private static final Map<String, String> READERS_OWN = Map.of(
            "Mailbox mailbox", "Runnable mailbox",
            "mailbox.fetch()", "mailbox.run()",
            "TicketsV1", "Tickets",
            "new OurStore()", "(ArchiveStore) null",
            "\"orders\"), new Orders())", "\"orders\"), (StateMachine) null)",
            "(configurationStore)", "((dev.handover.coordination.ConfigurationStore) null)");

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    @TempDir
    static Path release;

    @BeforeAll
    static void unpack() throws IOException {
        String commit = Files.readString(ProjectFiles.lastRelease().resolve("commit.txt"))
                .strip();
        Path archive = release.resolve("release.tar");
        Program.of("git", "archive", "-o", archive.toString(), commit, "README.md", "docs", "examples")
                .in(ProjectFiles.ROOT)
                .succeed();
        Program.of("tar", "-xf", archive.toString()).in(release).succeed();
    }

    @AfterAll
    static void close() throws IOException {
        FILES.close();
    }

    @Test
    void shouldCompileTheExamples() throws IOException {
        Map<Path, List<String>> projects = new LinkedHashMap<>();
        for (Path source : ProjectFiles.copyableExamples(release)) {
            Path project = Path.of(source.toString().replaceFirst("/src/main/.*|/\\w+\\.java$", ""));
            projects.computeIfAbsent(project, any -> new ArrayList<>()).add(Files.readString(source));
        }

        assertThat(projects).hasSizeGreaterThan(7);
        projects.forEach((project, sources) ->
                assertThat(errors(sources)).as("%s", project).isEmpty());
    }

    @Test
    void shouldCompileTheBlocksOfTheManual() throws IOException {
        int count = 0;
        List<String> failures = new ArrayList<>();
        for (String page : ProjectFiles.userPages(release)) {
            Map<String, String> files = new LinkedHashMap<>();
            for (String block : ManualFragmentsTest.blocksOf(Files.readString(release.resolve("docs/" + page)))) {
                if (block.startsWith("module ") || block.contains("import org.springframework.kafka.")) {
                    continue; // this module has neither a module path nor Kafka
                }
                Matcher type = TYPE.matcher(block);
                String name = type.find() ? type.group(1) : "Fragment" + count;
                if (files.containsKey(name)) { // the page continues with the next version of a class
                    failures.add(errors(page, files.values()));
                }
                files.put(name, asFile(name, block));
                count++;
            }
            failures.add(errors(page, files.values()));
        }

        assertThat(count).isGreaterThan(60);
        assertThat(String.join("", failures)).isEmpty();
    }

    @Test
    void shouldNoticeAMissingMethod() {
        assertThat(errors("page", List.of(asFile("Fragment", "node.decline(GroupId.of(\"orders\"));"))))
                .contains("decline");
    }

    /** Adds the imports that a block leaves out, and a class around members or statements. */
    private static String asFile(String name, String block) {
        if (block.startsWith("package ")) {
            return block;
        }
        Map<Boolean, String> parts =
                block.lines().collect(partitioningBy(line -> line.startsWith("import "), joining("\n")));
        String code = parts.get(false);
        for (Map.Entry<String, String> own : READERS_OWN.entrySet()) {
            code = code.replace(own.getKey(), own.getValue());
        }
        if (!TYPE.matcher(code).find()) {
            String member = code.strip().startsWith("@") ? code : "void run() throws Exception {\n" + code + "\n}";
            code = "class %1$s extends Fragments { %1$s() { super(null, null); }%n%2$s%n}".formatted(name, member);
        }
        return parts.get(true) + IMPORTS + ManualFragmentsTest.IMPORTS + code;
    }

    private static String errors(String page, Collection<String> files) {
        if (files.isEmpty()) {
            return "";
        }
        List<String> all = new ArrayList<>(files);
        all.add(IMPORTS + ManualFragmentsTest.IMPORTS + ManualFragmentsTest.GIVEN + "}");
        String errors = errors(all);
        return errors.isEmpty() ? "" : page + ":\n" + errors;
    }

    /** Sources may use the examples' harness and their state machines. */
    private static String errors(List<String> sources) {
        String shared = release.resolve("examples/harness/src/main/java")
                + File.pathSeparator
                + release.resolve("examples/state-machines");
        List<String> options = List.of(
                "-proc:none",
                "-nowarn",
                "-cp",
                System.getProperty("java.class.path"),
                "-sourcepath",
                shared,
                "-d",
                release.resolve("classes").toString());
        StringWriter output = new StringWriter();
        List<Source> units = sources.stream().map(Source::new).toList();
        return COMPILER.getTask(output, FILES, null, options, null, units).call() ? "" : output.toString();
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String code;

        Source(String code) {
            super(URI.create("string:///" + Integer.toHexString(code.hashCode()) + ".java"), Kind.SOURCE);
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }

        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return !simpleName.endsWith("-info");
        }
    }
}

package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The jars of ha-spring are on the module path, as docs/operations/deploy.md says. Needs the jars, not their classes.
 */
@Timeout(120)
@Tag(Tier.EXTENDED)
class ModulePathIT {
    private static final String APPLICATION =
            """
            package page;

            import dev.handover.shared.SharedState;
            import dev.handover.spring.LeaderOnly;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

            @ImportAutoConfiguration({
                dev.handover.spring.HandoverAutoConfiguration.class,
                dev.handover.spring.HandoverSharedStateAutoConfiguration.class
            })
            public class Application {
                public static void main(String[] arguments) {
                    try (var context = SpringApplication.run(Application.class, arguments)) {
                        context.getBean(SharedState.class).map("prices").put("tea", "3.20");
                        System.out.println("ran in " + LeaderOnly.class.getModule());
                    }
                }
            }
            """;

    @Test
    void shouldRunWithZooKeeperInTheModuleOfEarlierReleases(@TempDir Path directory) throws IOException {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        Map<Boolean, List<String>> jars = Stream.of(all.split(File.pathSeparator))
                .filter(jar -> jar.endsWith(".jar") && !jar.endsWith("-tests.jar") && !jar.contains("testkit"))
                .collect(Collectors.partitioningBy(
                        jar -> Path.of(jar).getFileName().toString().startsWith("ha-")));
        assertThat(jars.get(true)).anyMatch(jar -> jar.contains("ha-spring-boot-starter-test-"));
        Path classes = PageSource.compile(directory, "Application.java", APPLICATION);

        String output = Program.java(
                        "-Xmx200m",
                        "-p",
                        String.join(File.pathSeparator, jars.get(true)),
                        "--add-modules=dev.handover.spring",
                        "-cp",
                        classes + File.pathSeparator + String.join(File.pathSeparator, jars.get(false)),
                        "page.Application",
                        "--spring.main.web-application-type=none",
                        "--handover.zookeeper.embedded=true",
                        "--handover.transport.port=0")
                .in(directory)
                .succeed();

        assertThat(output).contains("ran in module dev.handover.spring");
    }
}

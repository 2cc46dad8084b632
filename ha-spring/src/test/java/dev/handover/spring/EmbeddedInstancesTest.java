package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.replication.ReplicatedLog;
import dev.handover.spring.internal.lifecycle.EmbeddedSettings;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Several instances, and several contexts of tests, with an embedded ZooKeeper and the same configuration file. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class EmbeddedInstancesTest {
    @TempDir
    Path directory;

    @Test
    void shouldGiveEachContextOfATestDataAndPortsOfItsOwn() throws Exception {
        configure("handover.zookeeper.port=" + FreePort.next(), "handover.transport.port=" + FreePort.next());
        Path data;
        try (ConfigurableApplicationContext first = start(true);
                ConfigurableApplicationContext second = start(true)) {
            assertThat(submit(first, "tea")).isEqualTo("tea");
            assertThat(submit(second, "cup")).isEqualTo("cup");
            data = first.getBean(EmbeddedSettings.class).nodeDirectory();
            assertThat(data).exists().isNotEqualTo(directory.resolve("node"));
        }
        assertThat(data.getParent()).doesNotExist();
        assertThat(directory.resolve("node")).doesNotExist();
        assertThat(directory.resolve("zookeeper")).doesNotExist();
    }

    @Test
    void shouldUseTheDirectoryThatATestSetsItself() throws Exception {
        configure();
        String own = "--handover.data-directory=" + directory.resolve("of-the-test");
        try (ConfigurableApplicationContext context = start(true, own)) {
            submit(context, "tea");
        }
        try (ConfigurableApplicationContext context = start(true, own)) {
            assertThat(submit(context, "cup")).isEqualTo("tea,cup");
        }
    }

    @Test
    void shouldLetASecondInstanceUseTheZooKeeperOfTheFirst() throws Exception {
        configure();
        String two = "--handover.node-id=two";
        String itsData = "--handover.data-directory=" + directory.resolve("two");
        try (ConfigurableApplicationContext second = startBoth(two, itsData)) {
            assertThat(submit(second, "alone")).isEqualTo("tea,cup,alone"); // the first has handed over and is closed
            try (ConfigurableApplicationContext first = start(false)) {
                inSync(first); // both have found the server again
                Await.until(
                        "both in sync",
                        () -> log(second).status().redundancy().inSync().size() == 2);
                assertThat(submit(first, "back")).isEqualTo("tea,cup,alone,back");
            }
        }
    }

    private ConfigurableApplicationContext startBoth(String... ofSecond) throws Exception {
        try (ConfigurableApplicationContext first = start(false)) {
            submit(first, "tea");
            ConfigurableApplicationContext second = start(false, ofSecond);
            inSync(second);
            assertThat(submit(second, "cup")).isEqualTo("tea,cup");
            assertThat(log(first).status().role()).isEqualTo(Role.LEADER);
            return second;
        }
    }

    @Test
    void shouldRefuseASecondInstanceOfTheSameName() throws Exception {
        configure();
        try (ConfigurableApplicationContext first = start(false)) {
            assertThatThrownBy(() -> start(false).close())
                    .hasRootCauseInstanceOf(InvalidPropertyException.class)
                    .rootCause()
                    .hasMessageContaining("'local'")
                    .hasMessageContaining("--handover.node-id=two");
            assertThat(submit(first, "tea")).isEqualTo("tea");
        }
    }

    private void configure(String... more) throws IOException {
        List<String> lines = new ArrayList<>(List.of(more));
        lines.add("handover.zookeeper.embedded=true");
        lines.add("handover.zookeeper.data-directory=" + directory.resolve("zookeeper"));
        lines.add("handover.data-directory=" + directory.resolve("node"));
        lines.add("spring.datasource.url=jdbc:h2:mem:embedded");
        Files.write(directory.resolve("application.properties"), lines);
    }

    private ConfigurableApplicationContext start(boolean ofTest, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--spring.config.location=file:" + directory + "/");
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers(context -> {
                    if (ofTest) {
                        context.getBeanFactory().registerSingleton(TestContextMark.BEAN, new TestContextMark(false));
                    }
                })
                .run(all.toArray(String[]::new));
    }

    private static ReplicatedLog log(ConfigurableApplicationContext context) {
        return context.getBean(ReplicatedLog.class);
    }

    private static void inSync(ConfigurableApplicationContext context) throws Exception {
        Memory.inSync(log(context));
    }

    private static String submit(ConfigurableApplicationContext context, String word) throws Exception {
        return new String(log(context).submit(word.getBytes(UTF_8)).get(30, TimeUnit.SECONDS), UTF_8);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        @HandoverGroup("orders")
        Words words() {
            return new Words();
        }
    }
}

package dev.handover.spring.internal.properties;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Levels of ZooKeeper's libraries in an application that says nothing about them, and in one that does. */
class ZooKeeperLogLevelsTest {
    static class Application {}

    private static String level(String... arguments) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(arguments)) {
            return context.getEnvironment().getProperty("logging.level.org.apache.zookeeper");
        }
    }

    @Test
    void shouldShowWarningsOnlyUnlessTheApplicationWantsMore() {
        assertThat(level()).isEqualTo("warn");
        assertThat(level("--logging.level.org.apache.zookeeper=info")).isEqualTo("info");
    }
}

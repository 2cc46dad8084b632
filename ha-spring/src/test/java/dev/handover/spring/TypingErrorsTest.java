package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.guard.Guard;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cache.SharedCacheAutoConfiguration;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.serialization.SerializationAutoConfiguration;
import dev.handover.testkit.InMemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.core.env.MapPropertySource;

/** White space around a value, and a name that matches nothing, are noticed. */
@ExtendWith(OutputCaptureExtension.class)
@Tag(Tier.SLOW)
class TypingErrorsTest {
    @TempDir
    Path directory;

    private static ApplicationContextRunner guards() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class,
                        HandoverGuardsAutoConfiguration.class,
                        HandoverMethodsAutoConfiguration.class));
    }

    private ApplicationContextRunner node() {
        return guards().withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class))
                .withUserConfiguration(Doubles.OwnStore.class, Doubles.OwnTransport.class)
                .withPropertyValues("handover.node-id=a", "handover.data-directory=" + directory.resolve("orders"));
    }

    /** Sets a value as it is. The runner's own method would trim it. */
    private ApplicationContextRunner nodeWith(String key, String value) {
        return node().withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("padded", Map.of(key, value))));
    }

    private void fill(String name) throws IOException {
        Files.createDirectories(directory.resolve(name).resolve("shared"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no name ends with a blank")
    void shouldNotStartEmptyBesideADirectoryWhoseNameHasTheBlank() throws IOException {
        fill("orders ");

        nodeWith("handover.data-directory", directory + "/orders ").run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("handover.data-directory")
                .hasMessageContaining("Rename the directory to '" + directory + "/orders'"));

        assertThat(directory.resolve("orders")).doesNotExist();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no name ends with a blank")
    void shouldGoOnWithTheDirectoryThatItHasUsedAndWarn(CapturedOutput log) throws IOException {
        fill("orders");
        fill("orders ");

        nodeWith("handover.data-directory", directory + "/orders ").run(context -> assertThat(
                        context.getBean(HandoverProperties.class).requiredDataDirectory())
                .isEqualTo(directory.resolve("orders")));

        assertThat(log).contains("'" + directory + "/orders' is used; remove the white space");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "handover.node-id",
                "handover.cluster",
                "handover.zone",
                "handover.preferred-zone",
                "handover.host"
            })
    void shouldWarnOfWhiteSpaceAroundAName(String key, CapturedOutput log) {
        nodeWith(key, " a\t").run(context -> assertThat(context).hasNotFailed());

        assertThat(log).contains(key + " is ' a").contains("'a' is used");
    }

    @Test
    void shouldWarnOfAPreferredZoneOnANodeWithoutAZone(CapturedOutput log) {
        nodeWith("handover.preferred-zone", "west")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).contains("handover.preferred-zone is 'west', but this node has no zone", "set handover.zone");
    }

    @Test
    void shouldWarnOfANoBreakSpace(CapturedOutput log) {
        nodeWith("handover.election.zone", "west\u00a0")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).contains("handover.election.zone is 'west").contains("an invisible character");
    }

    static class Stock {
        @Guarded("inventory")
        public void count() {}

        @Guarded("inventroy")
        public void reserve() {}

        @Guarded("mail")
        public void confirm() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"properties", "bean", "nothing"})
    void shouldWarnOfAGuardThatIsAlmostAnother(String declaredBy, CapturedOutput log) {
        ApplicationContextRunner runner =
                switch (declaredBy) {
                    case "properties" -> guards().withPropertyValues("handover.guards.inventory.time-limit=1s");
                    case "bean" ->
                        guards().withBean("stockGuard", Guard.class, () -> Guard.named("inventory")
                                .build());
                    default -> guards();
                };

        runner.withBean(Stock.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll().lines().filter(line -> line.contains("WARN")))
                .singleElement()
                .asString()
                .contains("@Guarded(\"inventroy\") matches no bean", "If 'inventory' is meant");
    }

    static class Bills {
        @LeaderOnly("billing")
        public void write() {}

        @LeaderOnly("biling")
        public void send() {}
    }

    @Test
    void shouldWarnOfAnElectionThatIsAlmostAnother(CapturedOutput log) {
        node().withBean(Bills.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).contains("are two elections");
    }

    @EnableCaching
    static class Caching {}

    @Test
    void shouldWarnOfSettingsThatMissTheirCache(CapturedOutput log) {
        try (InMemoryCluster<StateMachine> cluster = InMemoryCluster.simulate(1, 1, SharedState::stateMachine)) {
            ApplicationContextRunner runner = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            SerializationAutoConfiguration.class, SharedCacheAutoConfiguration.class))
                    .withUserConfiguration(Caching.class)
                    .withBean(
                            SharedState.class,
                            () -> SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1")))
                    .withPropertyValues("handover.cache.enabled=true", "handover.cache.caches.pirces.time-to-live=1m");

            runner.run(context -> context.getBean(SharedCacheManager.class).getCache("prices"));
            assertThat(log).contains("Cache 'prices' has the default size").contains("settings for 'pirces'");
            runner.withPropertyValues("spring.cache.cache-names=stock")
                    .run(context -> assertThat(log).contains("handover.cache.caches.pirces has no effect"));
        }
    }
}

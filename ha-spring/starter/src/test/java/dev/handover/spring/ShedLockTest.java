package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.scheduling.ShedLockAutoConfiguration;
import dev.handover.spring.shedlock.SharedLockProvider;
import dev.handover.testkit.InMemoryCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** When ShedLock gets a provider from Handover, and what it sees of failures. */
@Timeout(120)
class ShedLockTest {
    private static final LockConfiguration REPORT =
            new LockConfiguration(Instant.EPOCH, "report", Duration.ofMinutes(10), Duration.ZERO);

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Enabled {}

    private static InMemoryCluster<StateMachine> simulate() {
        return InMemoryCluster.simulate(1, 3, SharedState::stateMachine);
    }

    private static SharedState on(InMemoryCluster<StateMachine> cluster, String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    @Test
    void shouldBeTheProviderOnlyIfShedLockHasNoOther() {
        try (InMemoryCluster<StateMachine> cluster = simulate()) {
            ApplicationContextRunner notEnabled = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(ShedLockAutoConfiguration.class));
            ApplicationContextRunner withoutState = notEnabled.withUserConfiguration(Enabled.class);
            ApplicationContextRunner runner = withoutState.withBean(SharedState.class, () -> on(cluster, "node-1"));

            runner.run(context -> assertThat(context).hasSingleBean(SharedLockProvider.class));
            runner.withBean(LockProvider.class, () -> wanted -> Optional.empty())
                    .run(context -> assertThat(context).doesNotHaveBean(SharedLockProvider.class));
            runner.withClassLoader(new FilteredClassLoader(LockProvider.class))
                    .run(context -> assertThat(context).doesNotHaveBean("handoverLockProvider"));
            notEnabled.withBean(SharedState.class, () -> on(cluster, "node-1")).run(context -> assertThat(context)
                    .doesNotHaveBean(LockProvider.class));
            withoutState.run(context -> assertThat(context).doesNotHaveBean(LockProvider.class));
        }
    }

    @Test
    void shouldNameTheJobIfTheGroupDoesNotAnswer() {
        try (InMemoryCluster<StateMachine> cluster = simulate()) {
            SharedLockProvider provider = new SharedLockProvider(on(cluster, "node-3"));
            SimpleLock lock = provider.lock(REPORT).orElseThrow();
            cluster.stop("node-3");

            assertThatThrownBy(() -> provider.lock(REPORT))
                    .isInstanceOf(LockException.class)
                    .hasMessageContaining("job 'report' does not run this time");
            assertThatThrownBy(() -> lock.extend(Duration.ofMinutes(1), Duration.ZERO))
                    .isInstanceOf(LockException.class)
                    .hasMessageContaining("may not have been extended");
            lock.unlock();
            assertThat(new SharedLockProvider(on(cluster, "node-2")).lock(REPORT))
                    .isEmpty();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldRunTheJobOfTheManual(@TempDir Path directory) throws Exception {
        PageSource.compile(
                directory,
                "Application.java",
                """
                package page;

                import net.javacrumbs.shedlock.spring.annotation.*;
                import org.springframework.context.annotation.Configuration;
                import org.springframework.scheduling.annotation.*;

                @org.springframework.boot.autoconfigure.SpringBootApplication
                public class Application {
                    public static void main(String[] arguments) throws Exception {
                        var shared = org.springframework.boot.SpringApplication.run(Application.class, arguments)
                                .getBean(dev.handover.shared.SharedState.class);
                        while (System.in.read() >= 0) {
                            System.out.println("maps: " + shared.status().maps());
                        }
                    }
                }
                """
                        + PageSource.block("java", "@Configuration\n@EnableScheduling\n@EnableSchedulerLock"));
        try (var application = PageSource.application(directory)
                .with("--handover.voters=self", "--spring.main.web-application-type=none")
                .in(directory)
                .start()) {
            application.awaitLine("sending the report");
            application.writeLine("");

            assertThat(application.awaitLine("maps: ")).contains("handover.jobs/report");
        }
    }
}

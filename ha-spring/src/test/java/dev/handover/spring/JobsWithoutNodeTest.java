package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.spring.internal.methods.LeadershipSources;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Scheduled jobs of an application that has only an election in ZooKeeper. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class JobsWithoutNodeTest {
    @EnableScheduling
    static class Worker {}

    static class Cleanup {
        @Autowired
        AtomicInteger runs;

        @LeaderOnly("cleanup")
        @Scheduled(fixedDelay = 7, timeUnit = TimeUnit.DAYS)
        public void clean() {
            runs.incrementAndGet();
        }
    }

    @Test
    void shouldRunOnceOnWorkersAlthoughAWebInstanceStartsFirst(@TempDir Path directory) throws Exception {
        AtomicInteger runs = new AtomicInteger();
        try (EmbeddedZooKeeper zooKeeper =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            ApplicationContextRunner jar = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            HandoverAutoConfiguration.class, HandoverMethodsAutoConfiguration.class))
                    .withPropertyValues(
                            "handover.zookeeper.connect-string=" + zooKeeper.connectString(),
                            "handover.election.path=/jobs/cleanup")
                    .withBean(AtomicInteger.class, () -> runs)
                    .withBean(Cleanup.class);
            jar.withPropertyValues("handover.election.candidate=web")
                    .run(
                            web -> {
                                assertThat(web).hasNotFailed();
                                for (String name : List.of("first", "second")) {
                                    jar.withPropertyValues("handover.election.candidate=" + name)
                                            .withUserConfiguration(Worker.class)
                                            .run(worker -> Await.until(name + " leads, and knows of a run", () -> worker
                                                    .getBean(LeadershipSources.class)
                                                    .get("cleanup")
                                                    .engine()
                                                    .board()
                                                    .jobs()
                                                    .stream()
                                                    .anyMatch(job -> job.leads()
                                                            && job.last().success() != null)));
                                }
                            });
        }
        assertThat(runs).hasValue(1);
    }
}

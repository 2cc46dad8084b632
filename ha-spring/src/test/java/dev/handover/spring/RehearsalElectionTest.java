package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.Candidate;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.leadership.Leadership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** An instance that rehearses a restore only observes the election of the live instances. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class RehearsalElectionTest {
    private static final String PATH = "/jobs/billing";

    @TempDir
    Path directory;

    @Test
    void shouldLeaveAVacantLeadershipToALiveInstance() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .clientAddress("127.0.0.1", 0)
                .start()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class))
                    .withBean("lifecycleProcessor", BeforeTheRestore.class)
                    .withPropertyValues(
                            "handover.zookeeper.connect-string=" + zooKeeper.connectString(),
                            "handover.election.path=" + PATH,
                            "handover.node-id=rehearsal",
                            "handover.data-directory=" + directory.resolve("node"),
                            "handover.transport.host=127.0.0.1",
                            "handover.transport.port=0",
                            "handover.archive.store=file:" + Files.createDirectory(directory.resolve("archive")),
                            "handover.archive.rehearse=true")
                    .run(context -> assertObserves(context.getBean(LeaderElection.class), zooKeeper));
        }
    }

    /** Keeps the lifecycle from starting, because the restore would end the process. */
    static class BeforeTheRestore extends DefaultLifecycleProcessor {
        @Override
        public void onRefresh() {}
    }

    /** A candidate enters after its first read, so only a later read shows that it has not entered. */
    private static void assertObserves(LeaderElection rehearsal, EmbeddedZooKeeper zooKeeper) throws Exception {
        Await.until("the first read", () -> !(rehearsal.current() instanceof Leadership.Unsure));
        try (LeaderElection live = LeaderElection.builder(zooKeeper.connectString(), PATH)
                .candidate("live")
                .start()) {
            List<String> candidates = Await.value(
                    "a later read",
                    () -> rehearsal.candidates().stream().map(Candidate::name).toList(),
                    names -> names.contains("live"));

            assertThat(candidates).containsExactly("live");
            Await.until("the live instance leads", live::isLeader);
        }
    }
}

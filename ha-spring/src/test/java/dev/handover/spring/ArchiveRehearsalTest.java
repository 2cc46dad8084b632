package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveStatus;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.spring.internal.lifecycle.ArchiveRehearsal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/** The application of another test, started with one property more. */
@ExtendWith(OutputCaptureExtension.class)
@Tag(Tier.SYSTEM)
class ArchiveRehearsalTest {
    private static final GroupId WORDS = GroupId.of("words");

    @TempDir
    Path directory;

    private final List<Integer> exitCodes = new ArrayList<>();

    @Test
    @Timeout(120)
    void shouldRestoreTheGroupsWithoutJoiningAndEnd(CapturedOutput output) throws Exception {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .clientAddress("127.0.0.1", 0)
                .start()) {
            zooKeeper.awaitServing(Duration.ofSeconds(30));
            start(zooKeeper, "b", archive, "--handover.archive.rehearse=true");
            assertThat(exitCodes).as("there is nothing to restore").containsExactly(1);
            try (ConfigurableApplicationContext a =
                    start(zooKeeper, "a", archive, "--handover.archive.interval=100ms")) {
                ReplicatedLog words = a.getBean(ReplicatedLog.class);
                words.submit("one".getBytes(UTF_8)).get(30, SECONDS);
                HaNode node = a.getBean(HaNode.class);
                awaitArchived(node);
                Configuration before = configuration(zooKeeper);
                ConfigurableApplicationContext b = start(zooKeeper, "b", archive, "--handover.archive.rehearse=true");
                assertThat(exitCodes).containsExactly(1, 0);
                assertThat(output)
                        .as("the leader was asked through ZooKeeper")
                        .containsPattern(
                                "Rehearsal: group words was restored .*; nothing would have been lost \\(RPO 0\\)")
                        .contains("no digest was compared: that needs several state machines");
                assertThat(b.isActive()).isFalse();
                assertThat(configuration(zooKeeper)).isEqualTo(before);
                assertThat(directory.resolve("b")).doesNotExist();
            }
        }
    }

    @Test
    @Timeout(120)
    void shouldAskTheVotersWhatWouldBeLost(CapturedOutput output) throws Exception {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        int port = FreePort.next();
        String voters = "--handover.voters=a=127.0.0.1:" + port;
        try (ConfigurableApplicationContext a =
                start("a", archive, started -> {}, voters, "--handover.archive.interval=100ms")) {
            ReplicatedLog words = a.getBean(ReplicatedLog.class);
            words.submit("one".getBytes(UTF_8)).get(30, SECONDS);
            HaNode node = a.getBean(HaNode.class);
            awaitArchived(node);
            start("b", archive, started -> {}, voters, "--handover.archive.rehearse=true");
            assertThat(exitCodes).containsExactly(0);
            assertThat(output)
                    .containsPattern(
                            "Rehearsal: group words was restored .*; nothing would have been lost \\(RPO 0\\)");
        }
    }

    /** The log has a barrier, a session, the command, and the record of its outcome. */
    private static void awaitArchived(HaNode node) {
        Await.until(
                "archived",
                () -> node.archiveStatus(WORDS)
                                .map(ArchiveStatus::archivedIndex)
                                .orElse(0L)
                        >= 4);
    }

    /** An application with elections and groups rehearses beside the instances that do its work. */
    @Test
    @Timeout(120)
    @Tag(Tier.EXTENDED)
    void shouldBeNoCandidateOfAnElection() throws Exception {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("zookeeper"))
                        .clientAddress("127.0.0.1", 0)
                        .start();
                LeaderElection live = LeaderElection.builder(zooKeeper.connectString(), "/jobs/billing")
                        .candidate("live")
                        .start()) {
            List<String> candidates = new ArrayList<>();
            ApplicationListener<ApplicationStartedEvent> jobs = started -> {
                LeaderElection election = started.getApplicationContext().getBean(LeaderElection.class);
                Await.until(
                        "the leader is known",
                        () -> election.current() instanceof Leadership.Following following
                                && following.leader() != null);
                election.candidates().forEach(one -> candidates.add(one.name()));
            };
            start(
                    zooKeeper,
                    "b",
                    archive,
                    jobs,
                    "--handover.archive.rehearse=true",
                    "--handover.election.path=/jobs/billing");
            assertThat(exitCodes).containsExactly(1);
            assertThat(candidates).containsExactly("live");
            assertThat(live.current()).isInstanceOf(Leadership.Leading.class);
        }
    }

    private static Configuration configuration(EmbeddedZooKeeper zooKeeper) throws Exception {
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(zooKeeper.connectString())) {
            return store.read(WORDS)
                    .get(30, SECONDS)
                    .map(VersionedConfiguration::configuration)
                    .orElseThrow();
        }
    }

    private ConfigurableApplicationContext start(
            EmbeddedZooKeeper zooKeeper, String node, Path archive, String property) {
        return start(zooKeeper, node, archive, started -> {}, property);
    }

    private ConfigurableApplicationContext start(
            EmbeddedZooKeeper zooKeeper,
            String node,
            Path archive,
            ApplicationListener<ApplicationStartedEvent> listener,
            String... properties) {
        List<String> all = new ArrayList<>(List.of(properties));
        all.addAll(List.of(
                "--handover.zookeeper.connect-string=" + zooKeeper.connectString(),
                "--handover.transport.host=127.0.0.1",
                "--handover.transport.port=0"));
        return start(node, archive, listener, all.toArray(String[]::new));
    }

    private ConfigurableApplicationContext start(
            String node, Path archive, ApplicationListener<ApplicationStartedEvent> listener, String... properties) {
        SpringApplication application = new SpringApplication(ReplicatedApplicationTest.Application.class);
        application.addListeners(listener);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.addInitializers(context -> context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof ArchiveRehearsal rehearsal) {
                    rehearsal.onExit(exitCodes::add);
                }
                return bean;
            }
        }));
        List<String> all = new ArrayList<>(List.of(properties));
        all.addAll(List.of(
                "--handover.node-id=" + node,
                "--handover.data-directory=" + directory.resolve(node),
                "--handover.archive.store=file:" + archive));
        return application.run(all.toArray(String[]::new));
    }
}

package dev.handover.spring.internal.properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.DrillWindow;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Targets;
import dev.handover.election.LeaderElection;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedState;
import dev.handover.spring.Doubles;
import dev.handover.spring.HandoverAutoConfiguration;
import dev.handover.spring.HandoverSharedStateAutoConfiguration;
import dev.handover.spring.StateMachinesTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.unit.DataSize;

/** What is wrong or missing is refused with the key, the value and a remedy. */
@ExtendWith(OutputCaptureExtension.class)
@Tag(Tier.SLOW)
class HandoverPropertiesTest {
    @TempDir
    Path directory;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class))
            .withUserConfiguration(Doubles.OwnStore.class);

    private List<String> complete() {
        return new ArrayList<>(List.of(
                "handover.zookeeper.connect-string=127.0.0.1:1",
                "handover.node-id=a",
                "handover.data-directory=" + directory,
                "handover.transport.host=127.0.0.1",
                "handover.transport.port=0"));
    }

    @Test
    void shouldBindEverything() {
        List<String> all = complete();
        all.addAll(List.of(
                "handover.cluster=shop",
                "handover.command-timeout=2s",
                "handover.failure-timeout=750ms",
                "handover.min-in-sync=2",
                "handover.session-timeout=5m",
                "handover.drain-timeout=3s",
                "handover.job-grace-period=7s",
                "handover.heartbeat=40ms",
                "handover.read-leases=600ms",
                "handover.learner=true",
                "handover.zone=south",
                "handover.host=rack-7",
                "handover.max-command-size=64KB",
                "handover.max-pending-commands=100",
                "handover.max-pending-size=1MB",
                "handover.max-feature-level=1",
                "handover.transfer-when-slow=false",
                "handover.transfer-to-preferred=false",
                "handover.preferred-zone=none",
                "handover.spare=0",
                "handover.replicas=3",
                "handover.record-failovers=false",
                "handover.continuity.max-proof-age=30d",
                "handover.continuity.availability=99.95",
                "handover.continuity.target.killed=2s",
                "handover.continuity.target.store-away=1m",
                "handover.drills.window=TUE-THU 10:00-16:00 Europe/Berlin",
                "handover.drills.supervised=true",
                "handover.drills.abort-after=3s",
                "handover.drills.settle=2m",
                "handover.snapshot-size=16MB",
                "handover.snapshot-interval=10m",
                "handover.storage.segment-size=1MB",
                "handover.storage.reserve=8MB",
                "handover.hand-over-timeout=7s",
                "handover.join=start",
                "handover.readiness=false",
                "handover.zookeeper.session-timeout=6s",
                "handover.transport.max-frame-size=4MB",
                "handover.election.zone=north",
                "handover.transport.advertised-host=orders-1.example.com",
                "handover.transport.advertised-port=7199"));
        runner.withPropertyValues(all.toArray(String[]::new)).run(context -> {
            assertThat(context).hasNotFailed();
            HandoverProperties bound = context.getBean(HandoverProperties.class);
            assertThat(bound.cluster()).isEqualTo("shop");
            assertThat(bound.commandTimeout()).hasMillis(2000);
            assertThat(bound.failureTimeout()).hasMillis(750);
            assertThat(bound.minInSync()).isEqualTo(2);
            assertThat(bound.maxCommandSize()).isEqualTo(DataSize.ofKilobytes(64));
            assertThat(bound.join()).isEqualTo(HandoverProperties.Join.START);
            assertThat(bound.drills().options())
                    .isEqualTo(new DrillOptions(
                            DrillWindow.parse("TUE-THU 10:00-16:00 Europe/Berlin"),
                            true,
                            Duration.ofSeconds(3),
                            Duration.ofMinutes(2)));
            assertThat(bound.handOverTimeout()).hasSeconds(7);
            HaNode.Builder builder = HaNode.builder(NodeId.of("a"));
            NodePropertyMapper.apply(bound, builder);
            assertThat(builder)
                    .hasFieldOrPropertyWithValue("transferWhenSlow", false)
                    .hasFieldOrPropertyWithValue("transferToPreferred", false)
                    .hasFieldOrPropertyWithValue("attributes", Map.of("zone", "south", "host", "rack-7"))
                    .hasFieldOrPropertyWithValue("layout.spare", 0);
            assertThat(context.getBean(HaNode.class).address()).hasToString("orders-1.example.com/<unresolved>:7199");
            assertThat(Continuity.of(context.getBean(HaNode.class)).targets())
                    .isEqualTo(Targets.NONE
                            .withMaxAge(Duration.ofDays(30))
                            .withAvailability(99.95)
                            .with(Failure.KILLED, Duration.ofSeconds(2))
                            .with(Failure.STORE_AWAY, Duration.ofMinutes(1)));
            assertThatThrownBy(
                            () -> Continuity.of(context.getBean(HaNode.class)).proofs())
                    .hasMessageContaining("recordFailovers(false)");
        });
    }

    @ParameterizedTest
    @CsvSource({"-1000, 1", "1000, 1000"})
    void shouldAnnounceWhereLeadersBelong(String priority, String weight, CapturedOutput log) {
        runner.withPropertyValues(complete().toArray(String[]::new))
                .withPropertyValues("handover.priority=" + priority, "handover.weight=" + weight)
                .withPropertyValues("handover.zone=south", "handover.preferred-zone=north")
                .run(context -> {
                    HaNode node = context.getBean(HaNode.class);
                    Await.until("the node is announced", () -> !node.members().isEmpty());
                    assertThat(node.members().iterator().next().attributes())
                            .containsEntry("priority", priority)
                            .containsEntry("weight", weight)
                            .containsEntry("zone", "south")
                            .containsEntry("preferred-zone", "north");
                });
        assertThat(log).doesNotContain("is never preferred");
    }

    @Test
    void shouldTakeTheArchiveOfTheProperties() {
        List<String> all = complete();
        all.add("handover.archive.store=file:" + directory);
        all.add("handover.archive.retention=7d");
        runner.withPropertyValues(all.toArray(String[]::new))
                .run(context -> assertThat(context).hasNotFailed());
        List<String> unknown = complete();
        unknown.add("handover.archive.store=ftp://backup");
        assertThat(analysisOf(unknown).getDescription())
                .startsWith("handover.archive.store: ")
                .contains("'ftp://backup' begins with none of [file, s3]");
        List<String> alone = complete();
        alone.add("handover.archive.retention=7d");
        assertThat(analysisOf(alone).getDescription()).startsWith("handover.archive.store: is missing");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        handover.node-id                   | Give this process a name
        handover.data-directory            | outlives restarts
        handover.transport.host            | by which the other nodes can dial it
        handover.transport.port            | for example 7101
        """)
    void shouldNameWhatIsMissing(String key, String remedy) {
        List<String> others = complete();
        assertThat(others.removeIf(property -> property.startsWith(key + "="))).isTrue();

        FailureAnalysis analysis = analysisOf(others);

        assertThat(analysis.getDescription()).isEqualTo(key + ": is not set.");
        assertThat(analysis.getAction()).contains(remedy);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
        handover.node-id                   | a b            | node id 'a b' has the character ' ' at 1
        handover.node-id                   | ""             | 1 to 64
        handover.data-directory            | ""             | is empty
        handover.cluster                   | a/b            | 'a/b' cannot be the name
        handover.cluster                   | zookeeper      | ZooKeeper's own
        handover.command-timeout           | 0s             | PT0S is no time to wait
        handover.continuity.target.killed  | 0s             | the target for killed is PT0S; use a time above 0
        handover.other-site                | b1:7101        | is not node=host:port
        handover.second-site               | true           | secondSite is set without otherSite
        handover.continuity.availability   | 0.999          | such as 99.9
        handover.continuity.max-proof-age  | 9999d          | at most 3650 days
        handover.command-timeout           | 1ms            | commandTimeout PT0.001S is not between
        handover.session-timeout           | 5s             | sessionTimeout PT5S is below four times commandTimeout PT5S
        handover.drain-timeout             | 11m            | drainTimeout PT11M is not between
        handover.failure-timeout           | -5s            | PT-5S is no time to wait
        handover.max-feature-level         | 1000           | featureLevel 1000 is above
        handover.max-command-size          | 20MB           | does not fit into the transport's frames
        handover.max-pending-commands      | 0              | maxPendingCommands 0 is not between
        handover.max-pending-size          | 1KB            | maxPendingBytes 1024 is below maxCommandBytes
        handover.snapshot-size             | 1B             | snapshotBytes 1 is not between
        handover.snapshot-interval         | 1ms            | snapshotInterval PT0.001S is not between
        handover.storage.reserve           | -1B            | reserveBytes -1 is below 0
        handover.transport.max-frame-size  | 1B             | maxFrameBytes 1 is not in
        handover.transport.max-frame-size  | 1GB            | max
        handover.priority                  | 1001           | 1001 is out of range. Use -1000 to 1000
        handover.priority                  | -1001          | -1001 is out of range. Use -1000 to 1000
        handover.weight                    | 0              | 0 is out of range. Use 1 to 1000
        handover.weight                    | 1001           | 1001 is out of range. Use 1 to 1000
        handover.preferred-zone            | a\tb           | has a control character
        handover.spare                     | 2              | spare 2 is neither 0
        handover.replicas                  | 0              | replicas 0 is below 1
        handover.min-in-sync               | 0              | 0 is below 1
        handover.transport.host            | 0.0.0.0        | stands for all interfaces
        handover.transport.host            | ""             | is empty
        handover.transport.port            | 70000          | 70000 is no port
        handover.transport.advertised-port | 7101           | Set handover.transport.advertised-host
        handover.hand-over-timeout         | 0s             | PT0S is no time to wait
        handover.stop-delay                | -1s            | PT-1S is negative
        handover.job-grace-period          | 2d             | jobGracePeriod PT48H is not between
        handover.job-grace-period          | -1s            | PT-1S is no time to wait
        handover.drain-timeout             | -1s            | PT-1S is no time to wait
        handover.session-timeout           | 0s             | PT0S is no time to wait
        handover.heartbeat                 | 0ms            | PT0S is no time to wait
        handover.snapshot-interval         | 0s             | PT0S is no time to wait
        handover.max-command-size          | 3GB            | is out of range
        handover.max-pending-size          | 0B             | is out of range
        handover.snapshot-size             | -1B            | is out of range
        handover.storage.segment-size      | 1KB            | segmentBytes 1024
        handover.transport.max-frame-size  | 0B             | is out of range
        handover.drills.window             | daily          | 'daily' is no window for drills
        handover.drills.settle             | -1s            | settle of drills is PT-1S
        handover.continuity.signing-key    | /none.pem      | cannot read the key /none.pem
        handover.zookeeper.embedded        | true           | beside the connect string
        handover.zookeeper.session-timeout | 0s             | PT0S is no time to wait
        handover.zookeeper.port            | 70000          | 70000 is no port
        handover.zookeeper.username        | orders         | handover.zookeeper.password
        handover.zookeeper.password        | secret         | handover.zookeeper.username
        handover.zookeeper.acl             | anyone         | 'anyone' of an access list is not scheme:id:permissions
        handover.read-leases               | 1ns            | lease
        handover.follower-read-leases      | true           | followerReadLeases is set without readLeases
        """)
    void shouldNameWhatIsWrong(String key, String value, String message) {
        List<String> properties = complete();
        properties.removeIf(property -> property.startsWith(key + "="));
        properties.add(key + "=" + value);

        FailureAnalysis analysis = analysisOf(properties);

        assertThat(analysis.getDescription() + " " + analysis.getAction())
                .startsWith(key + ": ")
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
        ""              | is empty
        zk1:x           | 'zk1:x' is not host:port
        http://zk1:2181 | takes no scheme
        """)
    void shouldNameAWrongConnectString(String value, String message) {
        List<String> properties = complete();
        properties.set(0, "handover.zookeeper.connect-string=" + value);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class))
                .withPropertyValues(properties.toArray(String[]::new))
                .run(context -> assertThat(analyze(context.getStartupFailure()).getDescription())
                        .startsWith("handover.zookeeper.connect-string: ")
                        .contains(message));
    }

    @Test
    void shouldNameAPortThatSomebodyElseHas() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            List<String> properties = complete();
            properties.add("handover.transport.port=" + other.getLocalPort());
            FailureAnalysis analysis = analysisOf(properties);
            assertThat(analysis.getDescription())
                    .startsWith("handover.transport.port: node a cannot listen on 127.0.0.1:" + other.getLocalPort());
            assertThat(analysis.getAction()).contains("Choose a free port");
        }
    }

    @Test
    void shouldNameADirectoryThatSomebodyElseHas() {
        runner.withPropertyValues(complete().toArray(String[]::new))
                .withBean("orderBook", StateMachinesTest.OrderBook.class)
                .run(first -> runner.withPropertyValues(complete().toArray(String[]::new))
                        .withBean("orderBook", StateMachinesTest.OrderBook.class)
                        .run(second -> {
                            assertThat(first).hasNotFailed();
                            FailureAnalysis analysis = analyze(second.getStartupFailure());
                            assertThat(analysis.getDescription())
                                    .startsWith("handover.data-directory: ")
                                    .contains(directory.toString(), "is open in this process already");
                            assertThat(analysis.getAction()).contains("a directory of its own");
                        }));
    }

    @Test
    void shouldNameBothOfTwoThatDoNotFit() {
        List<String> properties = complete();
        properties.add("handover.heartbeat=400ms");
        assertThat(analysisOf(properties).getDescription())
                .startsWith("handover.failure-timeout: failureTimeout PT0.5S is below three heartbeats of PT0.4S")
                .endsWith("raise it, or lower the heartbeat");
    }

    @Test
    void shouldNameAWrongSessionTimeoutOfZooKeeper() {
        List<String> properties = complete();
        properties.add("handover.zookeeper.session-timeout=2h");
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class))
                .withPropertyValues(properties.toArray(String[]::new))
                .run(context -> assertThat(analyze(context.getStartupFailure()).getDescription())
                        .startsWith("handover.zookeeper.session-timeout: session time-out PT2H"));
    }

    @Test
    void shouldRefuseAKeyThatItDoesNotKnow() {
        List<String> properties = complete();
        properties.add("handover.failure-timout=1s");
        runner.withPropertyValues(properties.toArray(String[]::new))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("handover.failure-timout"));
    }

    @Test
    void shouldSayItWithoutAStackTrace(CapturedOutput output) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        assertThatThrownBy(() -> application.run(
                        "--handover.zookeeper.connect-string=127.0.0.1:1",
                        "--handover.node-id=a",
                        "--handover.data-directory=" + directory,
                        "--handover.transport.host=127.0.0.1",
                        "--handover.transport.port=99999"))
                .isInstanceOf(Exception.class);
        assertThat(output)
                .contains("APPLICATION FAILED TO START")
                .contains("handover.transport.port: 99999 is no port.")
                .contains("Use 0 to 65535.")
                .doesNotContain("\tat dev.handover");
    }

    record WantsLog(ReplicatedLog log) {}

    record WantsElection(LeaderElection election) {}

    record WantsSharedState(SharedState shared) {}

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        log      | a=b                               | wants a ReplicatedLog, and Handover is not configured: neither     | handover.zookeeper.embedded=true
        election | a=b                               | wants a LeaderElection, and Handover is not configured: neither    | handover.zookeeper.embedded=true
        log      | handover.enabled=false            | wants a ReplicatedLog, and handover.enabled is false               | Leave handover.enabled out
        log      | handover.zookeeper.connect-string | wants a ReplicatedLog, and there is none for it: each bean of type | @HandoverGroup
        election | handover.zookeeper.connect-string | wants a LeaderElection, and handover.election.path is not set      | /jobs/billing
        shared   | a=b                               | wants a SharedState, and Handover is not configured: neither       | handover.voters=self
        shared   | handover.enabled=false            | wants a SharedState, and handover.enabled is false                 | Leave handover.enabled out
        """)
    void shouldSayWhatIsNotSetWhenABeanOfTheStarterIsWanted(
            String wanted, String property, String problem, String remedy) {
        ConfigurableApplicationContext[] failed = new ConfigurableApplicationContext[1];
        new ApplicationContextRunner()
                .withInitializer(context -> failed[0] = context)
                .withConfiguration(AutoConfigurations.of(
                        HandoverAutoConfiguration.class, HandoverSharedStateAutoConfiguration.class))
                .withPropertyValues(property.contains("=") ? property : property + "=127.0.0.1:1")
                .withUserConfiguration(
                        Map.of("log", WantsLog.class, "election", WantsElection.class, "shared", WantsSharedState.class)
                                .get(wanted))
                .run(context -> {
                    FailureAnalysis analysis = new MissingBeanAnalyzer(
                                    failed[0].getBeanFactory(), failed[0].getEnvironment())
                            .analyze(context.getStartupFailure());
                    assertThat(analysis.getDescription()).startsWith("Bean '").contains(problem);
                    assertThat(analysis.getAction()).contains(remedy);
                });
    }

    private FailureAnalysis analysisOf(List<String> properties) {
        FailureAnalysis[] analysis = new FailureAnalysis[1];
        runner.withPropertyValues(properties.toArray(String[]::new))
                .run(context -> analysis[0] = analyze(context.getStartupFailure()));
        return analysis[0];
    }

    private static FailureAnalysis analyze(Throwable failure) {
        assertThat(failure).as("start must fail").isNotNull();
        FailureAnalysis analysis = new InvalidPropertyAnalyzer().analyze(failure);
        assertThat(analysis).as("%s", failure).isNotNull();
        return analysis;
    }

    @ImportAutoConfiguration(HandoverAutoConfiguration.class)
    static class Application {}

    @Test
    void shouldTakeAnEmptyAdvertisedHostAsNotSet() {
        assertThat(new HandoverProperties.Transport(null, null, " ", null, null, null).advertisedHost())
                .isNull();
    }
}

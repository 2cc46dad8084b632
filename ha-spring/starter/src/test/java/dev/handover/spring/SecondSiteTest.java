package dev.handover.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.netty.NettyTransport;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.spring.internal.actuator.Boot4Health;
import dev.handover.spring.internal.actuator.GroupsHealth;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The health of an application on a site that follows. */
@Timeout(120)
class SecondSiteTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final NodeId B = NodeId.of("b");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final int first = FreePort.next();
    private final int second = FreePort.next();

    @TempDir
    Path directory;

    @HandoverGroup("orders")
    static final class Orders implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return command.payload();
        }
    }

    private HaNode firstSite() {
        HaNode node = HaNode.builder(NodeId.of("a"))
                .voters("a=127.0.0.1:" + first)
                .otherSite("b=127.0.0.1:" + second)
                .transport(NettyTransport.listen("127.0.0.1", first))
                .dataDirectory(directory.resolve("a"))
                .start();
        node.join(GROUP, new Orders());
        return node;
    }

    private ApplicationContextRunner secondSite() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ApplicationAvailabilityAutoConfiguration.class, HandoverAutoConfiguration.class))
                .withBean(Orders.class)
                .withPropertyValues(
                        "handover.node-id=b",
                        "handover.voters=b=127.0.0.1:" + second,
                        "handover.other-site=a=127.0.0.1:" + first,
                        "handover.second-site=true",
                        "handover.data-directory=" + directory.resolve("b"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldBeInSyncOnlyWhileTheOtherSiteAnswers() {
        secondSite().run(context -> {
            HaNode node = context.getBean(HaNode.class);
            try (OpsModel model = OpsModel.of(node)) {
                HaNode leading = firstSite();
                try (leading) {
                    Await.until("in sync", () -> isInSync(model));
                    Await.until("no warning", () -> model.snapshot().groups().stream()
                            .anyMatch(group -> group.level() == OpsLevel.OK));
                }

                Await.until(
                        "the silence is noticed",
                        () -> node.siteStatus(GROUP).orElseThrow().otherLeader() == null);
                assertThat(isInSync(model)).isFalse();
                Health health = ((HealthIndicator)
                                Boot4Health.composite(new GroupsHealth(node)).getContributor("orders"))
                        .health();
                assertThat(health.getStatus()).isEqualTo(Status.UP);
                assertThat(health.getDetails()).containsEntry("site", "follows").containsKey("siteProblem");
                assertThatThrownBy(() -> node.log(GROUP)
                                .orElseThrow()
                                .awaitInSync(Duration.ofMillis(100))
                                .get())
                        .hasMessageContaining("If that site is lost, run 'ha-admin site take-over'");
            }
        });
    }

    private static boolean isInSync(OpsModel model) throws Exception {
        return model.health().inSync(null, -1).get(30, SECONDS).ok();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldAskForARestartAfterGivingWay() {
        secondSite().run(context -> {
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            HaNode leading = firstSite();
            try (leading;
                    AdminClient admin = new AdminClient(
                            NettyTransport.listen("127.0.0.1", 0),
                            "default",
                            Map.of(B, new InetSocketAddress("127.0.0.1", second)),
                            LONG,
                            null)) {
                context.getBean(HaNode.class)
                        .log(GROUP)
                        .orElseThrow()
                        .awaitInSync(LONG)
                        .get();
                assertThat(availability.getLastChangeEvent(LivenessState.class)).isNull();

                admin.ask(B, GROUP, AdminVerb.SITE, "follow", LONG);

                Await.until("broken", () -> availability.getLastChangeEvent(LivenessState.class) != null);
                assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
            }
        });
    }
}

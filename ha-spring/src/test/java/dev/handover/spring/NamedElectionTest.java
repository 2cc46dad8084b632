package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.MemberAttributes;
import dev.handover.election.LeaderElection;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.actuator.Boot4Health;
import dev.handover.spring.internal.actuator.GroupsHealth;
import dev.handover.spring.internal.zookeeper.LocalZooKeeper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

/** A name in {@link LeaderOnly} that is neither a group nor a bean, in applications without voters. */
@Timeout(90)
class NamedElectionTest {
    @TempDir
    Path directory;

    private Memory memory;

    @BeforeEach
    void begin() {
        memory = new Memory(directory);
    }

    @AfterEach
    void end() {
        memory.close();
    }

    static class Billing {
        private final List<String> gained = new CopyOnWriteArrayList<>();

        @LeaderOnly("billing")
        public Optional<Long> bill(@Epoch long epoch) {
            return Optional.of(epoch);
        }

        @EventListener
        public void on(LeadershipEvent.Gained event) {
            gained.add(event.name());
        }

        public List<String> gained() {
            return gained;
        }
    }

    private static ApplicationContextRunner billing(ApplicationContextRunner runner) {
        return runner.withConfiguration(AutoConfigurations.of(
                        HandoverAutoConfiguration.class,
                        ApplicationAvailabilityAutoConfiguration.class,
                        HandoverMethodsAutoConfiguration.class,
                        AopAutoConfiguration.class))
                .withBean(Billing.class);
    }

    private static long epoch(HaNode node) {
        return ((Leadership.Leading) node.leadership("billing").current()).epoch();
    }

    private ApplicationContextRunner withElectionPath() {
        return billing(new ApplicationContextRunner())
                .withPropertyValues(
                        "handover.zookeeper.embedded=true",
                        "handover.zookeeper.data-directory=" + directory.resolve("zookeeper"),
                        "handover.election.path=/jobs/billing");
    }

    @Test
    void shouldElectOneInstanceAmongTheNodes() {
        billing(memory.runner("a")).run(first -> {
            Billing a = first.getBean(Billing.class);
            Await.until("it leads", () -> a.gained().contains("billing"));
            billing(memory.runner("b")).run(second -> {
                Memory.inSync(
                        second.getBean(HaNode.class).log(GroupId.of("billing")).orElseThrow());
                assertThat(a.bill(0)).contains(epoch(first.getBean(HaNode.class)));
                assertThat(second.getBean(Billing.class).bill(0)).isEmpty();
            });
        });
    }

    @Test
    void shouldStillRunEverywhereIfThatIsAllowed() {
        billing(memory.runner("a"))
                .withPropertyValues("handover.allow-unprotected-methods=true")
                .run(context -> {
                    assertThat(context.getBean(Billing.class).bill(7)).contains(0L);
                    assertThat(context.getBean(HaNode.class).groups()).isEmpty();
                });
    }

    @Test
    void shouldElectAmongDisposableNodesEvenIfUnprotectedMethodsAreAllowed() {
        billing(new ApplicationContextRunner())
                .withBean(HaNode.class, () -> HaNode.builder(NodeId.of("a"))
                        .attribute(MemberAttributes.DISPOSABLE, "true")
                        .configurationStore(memory.store.connect())
                        .transport(memory.network.transport())
                        .dataDirectory(directory.resolve("a"))
                        .start())
                .withPropertyValues("handover.allow-unprotected-methods=true")
                .run(context -> {
                    Billing billing = context.getBean(Billing.class);
                    Await.until("it leads", () -> billing.gained().contains("billing"));
                    assertThat(billing.bill(0)).contains(epoch(context.getBean(HaNode.class)));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SYSTEM)
    void shouldMeanTheElectionInZooKeeperWithAndWithoutANode(boolean hasNode) {
        withElectionPath()
                .withPropertyValues(hasNode ? "handover.data-directory=" + directory.resolve("a") : "unused=true")
                .run(context -> {
                    Billing billing = context.getBean(Billing.class);
                    Await.until("it leads", () -> billing.gained().contains("billing"));
                    Leadership.Leading leading = (Leadership.Leading)
                            context.getBean(LeaderElection.class).current();
                    assertThat(billing.bill(0)).contains(leading.epoch());
                    assertThat(context.getBeansOfType(HaNode.class).values())
                            .hasSize(hasNode ? 1 : 0)
                            .allMatch(node -> node.groups().isEmpty());
                });
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldNotBeHealthyWhileTheElectionHasNoZooKeeper() {
        withElectionPath().run(context -> {
            HealthIndicator health = context.getBean("handoverElectionHealthIndicator", HealthIndicator.class);
            Await.until("it leads", () -> context.getBean(LeaderElection.class).isLeader());
            assertThat(health.health().getStatus()).isEqualTo(Status.UP);
            context.getBean(LocalZooKeeper.class).server().close();
            Await.until("it is not healthy", () -> health.health().getStatus().equals(Status.OUT_OF_SERVICE));
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldContinueWithoutTheDiskOfTheLastInstance() {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        for (String name : List.of("old", "new")) {
            billing(memory.runner(name))
                    .run(context -> tokens.add(Await.value(
                                    "it leads",
                                    () -> context.getBean(Billing.class).bill(0),
                                    Optional::isPresent)
                            .orElseThrow()));
        }
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldBeReadyButNotHealthyAfterTheLastInstanceOfAnEarlierReleaseWasReplaced() throws Exception {
        ReplicaId old = new ReplicaId(NodeId.of("old"), UUID.randomUUID());
        Configuration withoutLease = new Configuration(
                UUID.randomUUID(), 1, old, List.of(old), 1, 1, UUID.randomUUID(), "created", 0, List.of(), 0);
        try (ConfigurationStore store = memory.store.connect()) {
            Await.get(store.compareAndSet(GroupId.of("billing"), ConfigurationStore.NOT_EXISTING, withoutLease));
        }
        billing(memory.runner("new")).run(context -> {
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            HealthIndicator health =
                    (HealthIndicator) Boot4Health.composite(new GroupsHealth(context.getBean(HaNode.class)))
                            .getContributor("billing");
            Await.until("it is not healthy", () -> health.health().getStatus().equals(Status.OUT_OF_SERVICE));
            assertThat(health.health().getDetails().get("leaderless"))
                    .asString()
                    .contains("old", "ha-admin group forget billing");
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            Await.until( // health reads the status, while readiness follows an event about it
                    "it is ready, so that an ordered start gets to the instance that is awaited",
                    Duration.ofSeconds(10), // after a minute, it would be ready anyway
                    () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(health.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
        });
    }
}

package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.spring.internal.HandoverDependenciesAutoConfiguration;
import dev.handover.spring.internal.actuator.PartitionMeters;
import dev.handover.takeover.partition.PartitionStatus;
import dev.handover.takeover.partition.Partitions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;

/** The life cycle of a {@link Partitions} bean. */
@Timeout(60)
@Tag(Tier.SLOW)
class PartitionsBeanTest {
    private static final byte[] POISON = {};

    private Instances instances;

    @BeforeEach
    void open(@TempDir Path directory) {
        instances = new Instances(directory);
    }

    @AfterEach
    void close() {
        instances.close();
    }

    private static StateMachine firstByte() {
        return command -> new byte[] {command.payload()[0]};
    }

    static class Parcels {
        @Bean
        Partitions parcels(HaNode node) {
            return Partitions.builder(node, "parcels", 2)
                    .stateMachines(partition -> firstByte())
                    .start();
        }
    }

    static class Starting {
        final List<GroupId> joined;
        final Set<Integer> worked = ConcurrentHashMap.newKeySet();

        Starting(Partitions parcels, HaNode node) {
            parcels.runWhileLeading(partition -> leading -> {
                worked.add(partition);
                new CountDownLatch(1).await();
            });
            joined = List.copyOf(node.groups());
        }
    }

    static class EarlyUser {
        final byte[] answer;

        EarlyUser(Partitions parcels) {
            answer = parcels.submit("key", new byte[] {7}).join();
        }
    }

    private void awaitReadiness(String instance, ReadinessState state) {
        Await.until(
                instance + " is " + state,
                Memory.LONG,
                () -> instances.bean(instance, ApplicationAvailability.class).getReadinessState() == state);
    }

    @Test
    void shouldJoinWhenTheApplicationIsReadyAndLoseReadinessWithAReplica() {
        instances.start("a", Instances.beans(Parcels.class, Starting.class), Instances.ONE_VOTER);
        Starting starting = instances.bean("a", Starting.class);
        assertThat(starting.joined).isEmpty();
        awaitReadiness("a", ReadinessState.ACCEPTING_TRAFFIC);
        Await.until("a task runs for each partition", () -> starting.worked.equals(Set.of(0, 1)));
        MeterRegistry meters = new SimpleMeterRegistry();
        instances.bean("a", PartitionMeters.class).bindTo(meters);
        Await.until(
                "both are measured",
                () -> meters.get("handover.partitions.led").gauge().value() == 2);

        instances.bean("a", Partitions.class).submit("key", POISON);
        awaitReadiness("a", ReadinessState.REFUSING_TRAFFIC);
    }

    @Test
    void shouldCloseAWebApplicationThatIsRefusedForAnotherNumberOfPartitions() {
        instances.start("a", Instances.beans(Parcels.class), Instances.ONE_VOTER);
        awaitReadiness("a", ReadinessState.ACCEPTING_TRAFFIC);
        List<GenericApplicationContext> refused = new ArrayList<>();
        Consumer<GenericApplicationContext> beans = context -> {
            refused.add(context);
            context.registerBean(TomcatServletWebServerFactory.class, () -> {
                var server = new TomcatServletWebServerFactory(0);
                server.setAddress(InetAddress.getLoopbackAddress());
                return server;
            });
            context.registerBean(Partitions.class, () -> Partitions.builder(context.getBean(HaNode.class), "parcels", 3)
                    .stateMachines(partition -> firstByte())
                    .start());
        };

        assertThatThrownBy(() ->
                        instances.start("b", beans, Instances.ONE_VOTER, "--spring.main.web-application-type=servlet"))
                .hasMessageContainingAll("parcels", "3");

        assertThat(refused).singleElement().matches(context -> !context.isActive(), "is closed");
    }

    @Test
    void shouldJoinEarlierForABeanThatUsesThem() {
        instances.start("a", Instances.beans(Parcels.class, EarlyUser.class), Instances.ONE_VOTER);
        assertThat(instances.bean("a", EarlyUser.class).answer).containsExactly(7);
    }

    @Test
    void shouldLoseReadinessWithAReplicaThatWasJoinedLater() {
        instances.start("a", Instances.beans(HandoverDependenciesAutoConfiguration.class), Instances.ONE_VOTER);
        awaitReadiness("a", ReadinessState.ACCEPTING_TRAFFIC);
        try (Partitions late = new Parcels().parcels(instances.bean("a", HaNode.class))) {
            assertThat(instances.bean("a", HaNode.class).groups()).hasSize(2);
            late.submit("key", POISON);
            awaitReadiness("a", ReadinessState.REFUSING_TRAFFIC);
        }
    }

    @Test
    void shouldHandOverItsShareBeforeTheWebServerWouldStop() {
        instances.start("a", Instances.beans(Parcels.class), Instances.ONE_VOTER);
        var b = instances.start("b", Instances.beans(Parcels.class), Instances.ONE_VOTER);
        Partitions parcels = b.getBean(Partitions.class);
        Await.until(
                "b has its share",
                Memory.LONG,
                () -> parcels.balance().led() == 1 && parcels.balance().settled());
        List<PartitionStatus> atStop = new ArrayList<>();
        b.getBeanFactory().registerSingleton("server", new Lifecycle() {
            @Override
            public void start() {}

            @Override
            public void stop() {
                atStop.addAll(parcels.table());
            }

            @Override
            public boolean isRunning() {
                return true;
            }
        });

        instances.stop("b");

        assertThat(atStop).hasSize(2).allSatisfy(status -> assertThat(status.leader())
                .contains(NodeId.of("a")));
    }
}

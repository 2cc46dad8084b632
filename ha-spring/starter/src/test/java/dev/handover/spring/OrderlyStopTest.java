package dev.handover.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.TransferRefusedException;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import jakarta.annotation.PreDestroy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** What the beans of an application find while its context closes. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@ExtendWith(OutputCaptureExtension.class)
class OrderlyStopTest {
    private static final GroupId SHARED = GroupId.of("shared");

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private Instances instances;

    @BeforeEach
    void begin(@TempDir Path directory) {
        instances = new Instances(directory);
    }

    @AfterEach
    void end() {
        instances.close();
    }

    /** Uses the shared state without a dependency that Spring knows, as the proxies of caches and of ShedLock do. */
    static class Farewell {
        private final ObjectProvider<SharedState> shared;
        volatile Consumer<SharedState> work = state -> {};

        Farewell(ObjectProvider<SharedState> shared) {
            this.shared = shared;
        }

        @PreDestroy
        void end() {
            work.accept(shared.getObject());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Lazy(false)
    static class Libraries {
        final CountDownLatch destroyed = new CountDownLatch(1);
        volatile Runnable atEnd = () -> {};

        /** Stands for a database in a container. */
        @Bean
        DisposableBean server() {
            return () -> atEnd.run();
        }

        @Bean
        ThreadPoolTaskExecutor executor() {
            ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor() {
                private static final long serialVersionUID = 1L;

                @Override
                public void destroy() {
                    destroyed.countDown();
                    super.destroy();
                }
            };
            executor.setWaitForTasksToCompleteOnShutdown(true);
            executor.setAwaitTerminationSeconds(60);
            return executor;
        }
    }

    private ConfigurableApplicationContext start(
            String name, Consumer<GenericApplicationContext> beans, String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add(Instances.ONE_VOTER);
        return instances.start(name, beans, arguments.toArray(String[]::new));
    }

    private void awaitBothInSync(GroupId group) {
        for (String name : List.of("a", "b")) {
            Await.despiteExceptions(
                    "both are in sync",
                    () -> instances
                                    .bean(name, HaNode.class)
                                    .status(group)
                                    .orElseThrow()
                                    .configuration()
                                    .inSync()
                                    .size()
                            == 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeBeansAndTasksThatAreOlderThanTheNode(boolean lazy) {
        var context = start(
                "a", Instances.beans(Libraries.class, Farewell.class), "--spring.main.lazy-initialization=" + lazy);
        SharedState shared = context.getBean(SharedState.class);
        HaNode node = context.getBean(HaNode.class);
        Libraries libraries = context.getBean(Libraries.class);
        context.getBean(Farewell.class).work =
                state -> seen.add("bean " + state.counter("beans").add(1));
        libraries.atEnd = () -> seen.add("server " + node.groups());
        context.getBean(ThreadPoolTaskExecutor.class).submit(() -> {
            libraries.destroyed.await();
            return seen.add("task " + shared.counter("tasks").add(1));
        });

        instances.stop("a");

        assertThat(seen).containsExactlyInAnyOrder("bean 1", "task 1", "server []");
    }

    /** Stands for a component that runs the server of the configuration store. */
    static class Server implements ZooKeeperConnectionDetails, DisposableBean {
        volatile Runnable atEnd = () -> {};

        @Override
        public String connectString() {
            throw new AssertionError("the store is a bean");
        }

        @Override
        public void destroy() {
            atEnd.run();
        }
    }

    @Test
    void shouldKeepAComponentThatProvidesTheStoreUntilTheNodeIsClosed() {
        var context = instances.start("a", beans -> {
            beans.registerBean(Server.class);
            beans.registerBean(ConfigurationStore.class, () -> new InMemoryConfigurationStore().connect());
        });
        context.getBean(SharedState.class).counter("joined").add(1);
        HaNode node = context.getBean(HaNode.class);
        context.getBean(Server.class).atEnd = () -> seen.add("server " + node.groups());

        instances.stop("a");

        assertThat(seen).containsExactly("server []");
    }

    @Test
    void shouldKeepTheSharedStateForTheSlowestOfInstancesThatAllStop() throws Exception {
        start("a", Instances.beans(Farewell.class));
        instances.bean("a", SharedState.class).counter("ends").add(1);
        start("b", Instances.beans(Farewell.class));
        awaitBothInSync(SHARED);
        instances.bean("a", Farewell.class).work = state -> {
            instances.stop("b");
            seen.add("ends " + state.counter("ends").add(1));
        };

        instances.stop("a");

        assertThat(seen).containsExactly("ends 2");
    }

    static class Export {
        @LeaderOnly("export")
        public void run(Leadership.Leading leading, Consumer<Leadership.Leading> work) {
            work.accept(leading);
        }
    }

    private Role roleInExport(HaNode node) {
        return node.status(GroupId.of("export")).orElseThrow().role();
    }

    @Test
    void shouldLetAJobEndBeforeItsLeadershipIsTransferred(CapturedOutput log) throws Exception {
        HaNode node = start(
                        "a",
                        Instances.beans(Export.class),
                        "--handover.drain-timeout=20s",
                        "--handover.hand-over-timeout=60s")
                .getBean(HaNode.class);
        Await.until("a leads", () -> roleInExport(node) == Role.LEADER);
        start("b", Instances.beans(Export.class));
        awaitBothInSync(GroupId.of("export"));
        Export export = instances.bean("a", Export.class);
        CompletableFuture<Void> job = CompletableFuture.runAsync(() -> export.run(null, leading -> {
            seen.add("begins");
            Await.until("it is asked to end", () -> !leading.isValid());
            LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // its last step, longer than a transfer
            seen.add("ends as " + roleInExport(node));
        }));
        Await.until("the job runs", () -> !seen.isEmpty());

        instances.stop("a");

        job.get(30, SECONDS);
        assertThat(seen).containsExactly("begins", "ends as LEADER");
        assertThat(log).contains("[export a] is a FOLLOWER; b leads").doesNotContain("may overlap", "not handed over");
    }

    @Test
    void shouldInterruptAJobThatGoesOnAndWaitForIt(CapturedOutput log) throws Exception {
        HaNode node = start(
                        "a",
                        Instances.beans(Export.class),
                        "--handover.drain-timeout=500ms",
                        "--handover.job-patience=60s")
                .getBean(HaNode.class);
        Await.until("a leads", () -> roleInExport(node) == Role.LEADER);
        start("b", Instances.beans(Export.class), "--handover.job-patience=60s");
        awaitBothInSync(GroupId.of("export"));
        CompletableFuture<Boolean> job = runUntilInterrupted(() -> "ends as " + roleInExport(node));

        instances.stop("a");

        assertThat(job.get(30, SECONDS)).as("the interrupt, after the call").isFalse();
        assertThat(seen).containsExactly("begins", "interrupted, valid false", "ends as LEADER");
        assertThat(log).doesNotContain("may overlap");
    }

    /** Calls the job on "a". The future says whether the caller's thread is still interrupted. */
    private CompletableFuture<Boolean> runUntilInterrupted(Supplier<String> lastWords) {
        Export export = instances.bean("a", Export.class);
        CompletableFuture<Boolean> job = CompletableFuture.supplyAsync(() -> {
            export.run(null, leading -> {
                seen.add("begins");
                while (!Thread.interrupted()) {
                    LockSupport.park();
                }
                seen.add("interrupted, valid " + leading.isValid());
                long end = System.nanoTime() + Duration.ofMillis(700).toNanos(); // longer than a transfer
                Await.until("its last step", () -> System.nanoTime() - end > 0);
                seen.add(lastWords.get());
                Thread.currentThread().interrupt();
            });
            return Thread.interrupted();
        });
        Await.until("the job runs", () -> !seen.isEmpty());
        return job;
    }

    @Test
    void shouldInterruptAJobBeforeTheTargetOfATransferBegins() throws Exception {
        HaNode node = start("a", Instances.beans(Export.class), "--handover.job-patience=60s")
                .getBean(HaNode.class);
        Await.until("a leads", () -> roleInExport(node) == Role.LEADER);
        HaNode next = start("b", Instances.beans(Export.class), "--handover.job-patience=60s")
                .getBean(HaNode.class);
        awaitBothInSync(GroupId.of("export"));
        CompletableFuture<Boolean> job = runUntilInterrupted(() -> "b leads " + (roleInExport(next) == Role.LEADER));

        node.leadership("export").handOver("it is asked to").get(30, SECONDS);

        job.get(30, SECONDS);
        assertThat(seen).containsExactly("begins", "interrupted, valid false", "b leads false");
        Await.until("b leads", Duration.ofSeconds(30), () -> roleInExport(next) == Role.LEADER);
    }

    @Test
    void shouldEndTheJobOfTheOnlyInstance() throws Exception {
        var context = start(
                "a", Instances.beans(Export.class), "--handover.drain-timeout=500ms", "--handover.job-patience=60s");
        Await.until("a leads", () -> roleInExport(context.getBean(HaNode.class)) == Role.LEADER);
        runUntilInterrupted(() -> "ends");

        instances.stop("a");

        assertThat(seen).containsExactly("begins", "interrupted, valid false", "ends");
    }

    @Test
    void shouldBeReadyOnlyWhenItCouldTakeOverItsJobs() {
        start("a", Instances.beans(Export.class));
        HaNode first = instances.bean("a", HaNode.class);
        Await.until("a leads", () -> roleInExport(first) == Role.LEADER);
        ReplicatedLog election = first.log(GroupId.of("export")).orElseThrow();
        election.removeMember(NodeId.of("b")).join();

        var availability = start("b", Instances.beans(Export.class)).getBean(ApplicationAvailability.class);

        assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
        election.admitMember(NodeId.of("b")).join();
        Await.until("b is ready", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(roleInExport(instances.bean("b", HaNode.class))).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void shouldNotWaitForAJobThatStopsTheApplicationItself(CapturedOutput log) {
        var context = start("a", Instances.beans(Export.class));
        Await.until("a leads", () -> roleInExport(context.getBean(HaNode.class)) == Role.LEADER);

        context.getBean(Export.class).run(null, leading -> {
            context.stop();
            seen.add("valid " + leading.isValid());
        });

        assertThat(seen).containsExactly("valid false");
        assertThat(log).doesNotContain("may overlap");
    }

    @Test
    void shouldNotLogAHandOverThatWasGivenUpAsDone(@TempDir Path directory, CapturedOutput log) {
        try (Memory memory = new Memory(directory)) {
            memory.runner("a")
                    .withPropertyValues("handover.drain-timeout=300ms", "handover.spare=0")
                    .withBean("orderBook", StateMachinesTest.OrderBook.class)
                    .run(context -> {
                        ReplicatedLog orders = context.getBean(ReplicatedLog.class);
                        Memory.inSync(orders);
                        memory.join("b", "orders", new Words());
                        memory.join("c", "orders", new Words());
                        memory.store.reachable(false);
                        memory.kill("c"); // no transfer begins while its removal is not stored
                        Await.until("c is gone", () -> orders.hasEnded(NodeId.of("c")));

                        assertThat(orders.leadership().handOver("it is asked to"))
                                .failsWithin(Memory.LONG)
                                .withThrowableThat()
                                .withCauseInstanceOf(TransferRefusedException.class);
                        context.stop();

                        assertThat(log)
                                .contains("orders is not handed over")
                                .doesNotContain("[orders a] is a FOLLOWER");
                        memory.store.reachable(true);
                    });
        }
    }
}

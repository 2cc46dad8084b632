package dev.handover.spring;

import static dev.handover.spring.Instances.NAMES;
import static dev.handover.spring.Instances.ONE_VOTER;
import static dev.handover.spring.Instances.THREE_VOTERS;
import static dev.handover.spring.Instances.beans;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import dev.handover.spring.internal.properties.MissingBeanAnalyzer;
import dev.handover.spring.jackson.JacksonCodec;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

/** Applications that inject {@link SharedState}, and those that do not. */
@Timeout(120)
@Tag(Tier.SLOW)
class SharedStateBeanTest {
    private static final GroupId SHARED = GroupId.of("shared");

    @TempDir
    Path directory;

    private Instances instances;

    @BeforeEach
    void prepare() {
        instances = new Instances(directory);
    }

    @AfterEach
    void close() {
        instances.close();
    }

    record Price(int cents, String currency) {}

    static class Prices {
        final SharedMap<String, Price> all;

        Prices(SharedState shared) {
            all = shared.map("prices", JacksonCodec.of(Price.class));
        }
    }

    private boolean isReady(String instance) {
        return instances.bean(instance, ApplicationAvailability.class).getReadinessState()
                == ReadinessState.ACCEPTING_TRAFFIC;
    }

    private ReplicatedLog log(String instance) {
        return instances.bean(instance, HaNode.class).log(SHARED).orElseThrow();
    }

    @Test
    void shouldStartAloneBecomeReadyWithTheOthersAndSurviveTheLeader() {
        instances.start("a", beans(Prices.class), THREE_VOTERS);
        assertThat(isReady("a")).isFalse();
        instances.start("b", beans(Prices.class), THREE_VOTERS);
        instances.start("c", beans(Prices.class), THREE_VOTERS);
        Await.until("all are ready", () -> NAMES.stream().allMatch(this::isReady));

        instances.bean("a", Prices.class).all.put("tea", new Price(320, "EUR"));
        String leader = String.valueOf(log("a").status().leader());
        instances.kill(leader);
        assertThat(NAMES).filteredOn(name -> !name.equals(leader)).hasSize(2).allSatisfy(name -> assertThat(
                        instances.bean(name, Prices.class).all.get("tea"))
                .isEqualTo(new Price(320, "EUR")));
    }

    /** Calls the shared state in every phase of its life. */
    static class Visitor {
        private final SharedState shared;
        final long number;
        SharedLock lock;

        Visitor(CountDownLatch begun, SharedState shared) {
            this.shared = shared;
            begun.countDown();
            number = shared.counter("starts").add(1);
        }

        @PostConstruct
        void begin() {
            lock = shared.tryLock("visitor " + number, Duration.ZERO);
        }

        @PreDestroy
        void end() {
            shared.counter("ends").add(1);
            lock.close();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldServeConstructorsAtTheFirstStartAndBeansThatAreDestroyed() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        var visitor = beans(Visitor.class).andThen(context -> context.registerBean(CountDownLatch.class, () -> begun));
        List<CompletableFuture<?>> starts = new CopyOnWriteArrayList<>();
        for (String name : NAMES) {
            assertThat(starts).as("they wait for the last voter").noneMatch(CompletableFuture::isDone);
            starts.add(CompletableFuture.runAsync(
                    () -> instances.start(name, visitor, THREE_VOTERS), task -> new Thread(task).start()));
            assertThat(begun.await(60, SECONDS)).isTrue();
        }
        CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get(90, SECONDS);
        assertThat(NAMES.stream().map(name -> instances.bean(name, Visitor.class).number))
                .containsExactlyInAnyOrder(1L, 2L, 3L);

        String leader = String.valueOf(log("a").status().leader());
        long number = instances.bean(leader, Visitor.class).number;
        instances.stop(leader);
        SharedState other = instances.bean(leader.equals("a") ? "b" : "a", SharedState.class);
        assertThat(other.counter("ends").get()).isEqualTo(1);
        assertThat(other.tryLock("visitor " + number, Duration.ofSeconds(5))).isNotNull();
    }

    @Test
    void shouldHandOverBeforeTheRestStops() throws Exception {
        ConfigurableApplicationContext a = instances.start("a", beans(Prices.class), ONE_VOTER);
        Memory.inSync(log("a"));
        instances.start("b", beans(Prices.class), ONE_VOTER);
        Memory.inSync(log("b"));
        assertThat(log("a").status().leader()).isEqualTo(NodeId.of("a"));
        a.stop();
        Await.until("b leads", () -> log("b").status().role().leads());
        a.getBean(Prices.class).all.put("tea", new Price(320, "EUR"));
        assertThat(instances.bean("b", Prices.class).all.view()).containsOnlyKeys("tea");
    }

    /** What an application with one group could write before there was a shared state. */
    static class Existing {
        final List<String> led = new CopyOnWriteArrayList<>();

        Existing(ReplicatedLog theOnlyLog, StateMachine theOnlyMachine) {}

        @LeaderOnly // the only group
        public void bill() {}

        @EventListener
        public void on(LeadershipEvent.Gained event) {
            led.add(event.name());
        }

        public List<String> led() {
            return led;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldJoinNoGroupIfNoBeanInjectsIt(boolean lazy) {
        instances.start(
                "a",
                beans(Existing.class, StateMachinesTest.OrderBook.class),
                ONE_VOTER,
                "--spring.main.lazy-initialization=" + lazy);
        Await.until("ready", () -> isReady("a"));
        assertThat(instances.bean("a", HaNode.class).groups()).hasToString("[orders]");
    }

    @Test
    void shouldLeaveTheOwnGroupTheOnlyOneForBeansEventsAndLoadBalancers() {
        ConfigurableApplicationContext context =
                instances.start("a", beans(Prices.class, Existing.class, StateMachinesTest.OrderBook.class), ONE_VOTER);
        Await.until("ready", () -> isReady("a"));
        Existing existing = context.getBean(Existing.class);
        Await.until("the event", () -> !existing.led().isEmpty());
        assertThat(existing.led()).containsOnly("orders");
        assertThat(components(context, "handoverLeaderHealthContributor")).containsExactly("orders");
        assertThat(components(context, "handoverInSyncHealthContributor")).containsExactly("orders", "shared");
    }

    static class Job {
        @LeaderOnly("billing")
        public void bill() {}
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldDecideWhereRequestsGoOnlyIfThereIsNothingElse() {
        assertThat(components(instances.start("a", beans(Prices.class), ONE_VOTER), "handoverLeaderHealthContributor"))
                .containsExactly("shared");
        assertThat(components(
                        instances.start("b", beans(Prices.class, Job.class), ONE_VOTER),
                        "handoverLeaderHealthContributor"))
                .containsExactly("billing");
    }

    private static List<String> components(ConfigurableApplicationContext context, String contributor) {
        return context.getBean(contributor, CompositeHealthContributor.class).stream()
                .map(entry -> entry.name())
                .toList();
    }

    static class ByField {
        @Autowired
        SharedState shared;
    }

    static class BySetter {
        @Autowired
        void use(SharedState shared) {}
    }

    static class ByMethod {
        @Bean
        SharedMap<String, String> names(SharedState shared) {
            return shared.map("names");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Prices.class, ByField.class, BySetter.class, ByMethod.class})
    void shouldHaveACopyBeforeALazyBeanIsCreated(Class<?> user) {
        instances.start("a", beans(user), ONE_VOTER, "--spring.main.lazy-initialization=true");
        assertThat(instances.bean("a", HaNode.class).groups()).containsExactly(SHARED);
    }

    @HandoverGroup("shared")
    static class Namesake extends Words {}

    static class NamesakeJob {
        @LeaderOnly("shared")
        public void bill() {}
    }

    static class OtherGroup {
        @Bean
        SharedState own(HaNode node) {
            return SharedState.join(node, "shared-state");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Namesake.class, NamesakeJob.class})
    @Tag(Tier.SYSTEM)
    void shouldNotTakeAGroupOfTheApplication(Class<?> namesake) {
        for (var order : List.of(beans(Prices.class, namesake), beans(namesake, Prices.class))) {
            assertThatThrownBy(() -> instances.start("a", order, ONE_VOTER))
                    .hasStackTraceContaining("SharedState bean")
                    .hasStackTraceContaining("'shared'");
        }
        instances.start("a", beans(Prices.class, namesake, OtherGroup.class), ONE_VOTER);
        instances.bean("a", Prices.class).all.put("tea", new Price(320, "EUR"));
        assertThat(instances.bean("a", HaNode.class).groups()).hasToString("[shared, shared-state]");
    }

    private static ApplicationContextRunner runner(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HandoverAutoConfiguration.class, HandoverSharedStateAutoConfiguration.class))
                .withInitializer(context ->
                        context.getBeanFactory().registerSingleton(TestContextMark.BEAN, new TestContextMark(false)))
                .withPropertyValues(properties)
                .withBean(Prices.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"handover.voters=self", "no.setting=of-handover"})
    void shouldNeedAtMostOnePropertyInATest(String property) {
        assertSharesWith(property);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNeedOnlyTheEmbeddedZooKeeperInATest() {
        assertSharesWith("handover.zookeeper.embedded=true");
    }

    private void assertSharesWith(String property) {
        runner(property).run(context -> {
            SharedMap<String, Price> prices = context.getBean(Prices.class).all;
            assertThat(prices.putIfAbsent("tea", new Price(320, "EUR"))).isNull();
            assertThat(prices.get("tea")).isEqualTo(new Price(320, "EUR"));
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldSayWhatAnApplicationWithOnlyAnElectionNeeds() {
        ConfigurableApplicationContext[] failed = new ConfigurableApplicationContext[1];
        runner("handover.zookeeper.embedded=true", "handover.election.path=/jobs/billing")
                .withInitializer(context -> failed[0] = context)
                .run(context -> assertThat(
                                new MissingBeanAnalyzer(failed[0].getBeanFactory(), failed[0].getEnvironment())
                                        .analyze(context.getStartupFailure())
                                        .getAction())
                        .contains("handover.data-directory"));
    }

    @Test
    void shouldShareWithANodeThatRunsWithoutSpring() throws Exception {
        try (Memory memory = new Memory(directory)) {
            StateMachine machine = SharedState.stateMachine();
            SharedState plain = SharedState.of(memory.join("plain", "shared", machine), machine);
            memory.runner("spring")
                    .withConfiguration(AutoConfigurations.of(HandoverSharedStateAutoConfiguration.class))
                    .withBean(Prices.class)
                    .run(context -> {
                        context.getBean(Prices.class).all.put("tea", new Price(320, "EUR"));
                        assertThat(plain.map("prices").get("tea")).isEqualTo("{\"cents\":320,\"currency\":\"EUR\"}");
                    });
        }
    }
}

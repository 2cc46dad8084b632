package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.leadership.LeadershipSource;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.transport.Transport;
import dev.handover.spring.internal.HandoverActuatorAutoConfiguration;
import dev.handover.spring.internal.actuator.Boot4Health;
import dev.handover.spring.internal.actuator.GroupsHealth;
import dev.handover.spring.internal.lifecycle.EmbeddedSettings;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.UnprotectedMethodException;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Applications whose instances keep the configuration themselves. */
@Timeout(120)
@Tag(Tier.SLOW)
class VotersApplicationTest {
    private static final String THREE = "--handover.voters=a=memory:97,b=memory:98,c=memory:99";

    @TempDir
    Path directory;

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<String, ConfigurableApplicationContext> instances = new TreeMap<>();

    @AfterEach
    void close() {
        instances.values().forEach(ConfigurableApplicationContext::close);
        network.close();
    }

    @EnableScheduling
    @ImportAutoConfiguration({
        HandoverAutoConfiguration.class,
        HandoverActuatorAutoConfiguration.class,
        HandoverGuardsAutoConfiguration.class,
        HandoverMethodsAutoConfiguration.class,
        AopAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class
    })
    static class Application {}

    /** Jobs of which the starter knows nothing but the annotations. */
    static class Billing {
        private final BlockingQueue<Long> epochs = new LinkedBlockingQueue<>();
        private final List<String> events = new CopyOnWriteArrayList<>();

        @LeaderOnly("billing")
        @Scheduled(fixedDelay = 20)
        public void bill(@Epoch long epoch) {
            epochs.add(epoch);
        }

        @EventListener
        public void on(LeadershipEvent event) {
            events.add(event.getClass().getSimpleName() + " " + event.name());
        }

        public BlockingQueue<Long> epochs() {
            return epochs;
        }

        public List<String> events() {
            return events;
        }
    }

    static class Reports {
        private final List<ScheduledRun> runs = new CopyOnWriteArrayList<>();

        @LeaderOnly("reports")
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void report(ScheduledRun run) {
            runs.add(run);
        }

        public List<ScheduledRun> runs() {
            return runs;
        }
    }

    private ConfigurableApplicationContext start(String name, List<Class<?>> beans, String... arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setRegisterShutdownHook(false);
        application.addInitializers((GenericApplicationContext context) -> {
            beans.forEach(context::registerBean);
            if (List.of(arguments).contains(THREE)) {
                context.registerBean(Transport.class, () -> network.transportAt(name.charAt(0)));
            } else {
                context.getBeanFactory().registerSingleton(TestContextMark.BEAN, new TestContextMark(false));
            }
        });
        ConfigurableApplicationContext started = application.run(arguments);
        instances.put(name, started);
        return started;
    }

    private ConfigurableApplicationContext startOfThree(String name, Class<?>... beans) {
        return start(
                name,
                List.of(beans),
                THREE,
                "--handover.node-id=" + name,
                "--handover.data-directory=" + directory.resolve(name));
    }

    @Test
    void shouldNeedOnePropertyForAGroup() throws Exception {
        ConfigurableApplicationContext context =
                start("one", List.of(StateMachinesTest.OrderBook.class), "--handover.voters=self");
        ReplicatedLog log = context.getBean(ReplicatedLog.class);
        log.submit("tea".getBytes(UTF_8)).get(30, SECONDS);
        assertThat(log.status().self().node()).hasToString("local");
        assertThat(context.getBeanNamesForType(EmbeddedZooKeeper.class)).isEmpty();
    }

    @Test
    void shouldNeedOnePropertyForAJobOfTheLeader() throws Exception {
        ConfigurableApplicationContext context = start("one", List.of(Billing.class), "--handover.voters=self");
        Billing billing = context.getBean(Billing.class);
        assertThat(billing.epochs().poll(30, SECONDS)).isPositive();
        Await.until("the event", () -> billing.events().contains("Gained billing"));
        assertThat(context.getBeanNamesForType(ReplicatedLog.class))
                .as("logs that could be injected")
                .isEmpty();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldMakeUpForRunsThatTheVotersRemember() throws Exception {
        String data = "--handover.data-directory=" + directory.resolve("one");
        Reports before = start("one", List.of(Reports.class), "--handover.voters=self", data)
                .getBean(Reports.class);
        Await.until("two runs", () -> before.runs().size() >= 2);
        instances.remove("one").close();
        ScheduledRun last = before.runs().get(before.runs().size() - 1);
        Reports after = start("one", List.of(Reports.class), "--handover.voters=self", data)
                .getBean(Reports.class);
        Await.until("another run", () -> !after.runs().isEmpty());
        assertThat(after.runs().get(0).previous()).isEqualTo(last.due());
    }

    @Test
    void shouldRunAJobOnOneInstanceAndMoveOn() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            startOfThree(name, Billing.class, StateMachinesTest.OrderBook.class);
        }
        for (ConfigurableApplicationContext instance : instances.values()) {
            instance.getBean(ReplicatedLog.class).awaitInSync(Memory.LONG).get(30, SECONDS);
            HaNode node = instance.getBean(HaNode.class);
            node.log(GroupId.of("billing"))
                    .orElseThrow()
                    .awaitInSync(Memory.LONG)
                    .get(30, SECONDS);
        }
        String first = leader();
        ConfigurableApplicationContext leader = instances.remove(first);
        long highest = leader.getBean(Billing.class).epochs().stream()
                .mapToLong(epoch -> epoch)
                .max()
                .orElse(0);
        leader.close();
        String second = leader();
        assertThat(second).isNotEqualTo(first);
        Billing next = instances.get(second).getBean(Billing.class);
        next.epochs().clear();
        assertThat(next.epochs().poll(30, SECONDS)).isGreaterThan(highest);

        HaNode node = instances.get(second).getBean(HaNode.class);
        Await.until("the health shows it", () -> voters(node).getDetails().containsKey("problem"));
        assertThat(voters(node).getStatus()).isEqualTo(Status.UP);
        assertThat(voters(node).getDetails().get("missing")).isEqualTo(Map.of(first, "not connected"));
        assertThat((String) voters(node).getDetails().get("problem"))
                .contains("If another voter fails, failovers wait until one is back");

        instances.entrySet().removeIf(other -> {
            boolean ends = !other.getKey().equals(second);
            if (ends) {
                other.getValue().close();
            }
            return ends;
        });
        Await.until("most are missing", () -> voters(node).getStatus().equals(Status.UNKNOWN));
        assertThat((String) voters(node).getDetails().get("problem")).contains("Most voters are missing");
    }

    /** Returns the instance that runs the job. */
    private String leader() {
        String[] found = new String[1];
        Await.until("one runs the job", () -> {
            instances.forEach((name, instance) -> {
                LeadershipSource leadership =
                        instance.getBean(LeadershipSources.class).get("billing").source();
                found[0] = leadership.isLeader() ? name : found[0];
            });
            return found[0] != null;
        });
        return found[0];
    }

    private static Health voters(HaNode node) {
        HealthIndicator indicator =
                (HealthIndicator) Boot4Health.composite(new GroupsHealth(node)).getContributor("voters");
        assertThat(indicator).isNotNull();
        return indicator.health();
    }

    @Test
    void shouldNotLetAnElectionDecideWhereRequestsGo() throws Exception {
        ConfigurableApplicationContext context =
                start("one", List.of(Billing.class, StateMachinesTest.OrderBook.class), "--handover.voters=self");
        HaNode node = context.getBean(HaNode.class);
        assertThat(node.groups()).hasToString("[billing, orders]");
        assertThat(context.getBean("handoverLeaderHealthContributor", CompositeHealthContributor.class).stream())
                .extracting(entry -> entry.name())
                .containsExactly("orders");
        assertThat(Boot4Health.composite(new GroupsHealth(node)).stream())
                .extracting(entry -> entry.name())
                .containsExactly("billing", "orders", "voters");
        assertThat(context.getBean(OpsModel.class).snapshot().toJson()).contains("billing");
    }

    /** They would be two clusters, and the same jobs would run twice. */
    @Test
    void shouldRefuseASecondSelfInTheSameDirectory() {
        EmbeddedSettings one = start("one", List.of(), "--handover.voters=self").getBean(EmbeddedSettings.class);
        EmbeddedSettings two = start("two", List.of(), "--handover.voters=self").getBean(EmbeddedSettings.class);
        one.beTheOnlySelf(directory);
        one.beTheOnlySelf(directory);
        assertThatThrownBy(() -> two.beTheOnlySelf(directory))
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContaining("both would lead")
                .hasMessageContaining("--handover.voters=one=127.0.0.1:7101");
        instances.remove("one").close();
        two.beTheOnlySelf(directory);
    }

    static class Misspelled {
        @LeaderOnly("order")
        public void bill() {}
    }

    static class Nameless {
        @LeaderOnly
        public void bill() {}
    }

    static class WantsStore {
        WantsStore(ConfigurationStore store) {}
    }

    @Test
    void shouldRefuseWhatIsProbablyAMistake() {
        assertThat(failure(Misspelled.class, StateMachinesTest.OrderBook.class))
                .hasMessageContaining("@LeaderOnly(\"order\")")
                .hasMessageContaining("Write @LeaderOnly(\"orders\")")
                .hasMessageContaining("node.leadership(\"order\")");
        assertThat(failure(Nameless.class)).hasMessageContaining("as in @LeaderOnly(\"billing\")");
        assertThat(failure(WantsStore.class))
                .hasMessageContaining("handover.voters: is set")
                .hasMessageContaining("HaNode.records()");
    }

    private Throwable failure(Class<?>... beans) {
        try {
            start("one", List.of(beans), "--handover.voters=self");
            throw new AssertionError("it has started with " + List.of(beans));
        } catch (RuntimeException e) {
            Throwable cause = e;
            while (cause.getCause() != null
                    && !(cause instanceof InvalidPropertyException)
                    && !(cause instanceof UnprotectedMethodException)) {
                cause = cause.getCause();
            }
            return cause;
        }
    }
}

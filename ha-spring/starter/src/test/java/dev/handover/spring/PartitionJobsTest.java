package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FencedException;
import dev.handover.Tier;
import dev.handover.fencing.InMemoryFence;
import dev.handover.fencing.JdbcFence;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.takeover.partition.Partitions;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

/** Methods with {@link LeaderOnly#perPartition}. */
@Timeout(60)
@Tag(Tier.SLOW)
class PartitionJobsTest {
    @TempDir
    Path directory;

    private Instances instances;

    @BeforeEach
    void open() {
        instances = new Instances(directory);
    }

    @AfterEach
    void close() {
        instances.close();
    }

    @EnableScheduling
    static class Scheduling {}

    static class Stateless {
        @Bean
        Partitions parcels(HaNode node) {
            return Partitions.builder(node, "parcels", 2).withoutState().start();
        }
    }

    static class Shipping {
        private final Map<Integer, Long> tokens = new ConcurrentHashMap<>();

        @LeaderOnly(value = "parcels", perPartition = true)
        @Scheduled(fixedDelay = 20)
        public void ship(int partition, @Epoch long token) {
            tokens.put(partition, token);
        }

        @LeaderOnly(value = "parcels", perPartition = true)
        public Optional<String> label(int partition, String text) {
            return Optional.of(text + partition);
        }

        Map<Integer, Long> tokens() {
            return tokens;
        }
    }

    private ConfigurableApplicationContext start(String name, Class<?>... beans) {
        return instances.start(name, Instances.beans(beans), Instances.ONE_VOTER);
    }

    @ParameterizedTest
    @ValueSource(classes = {Stateless.class, PartitionsBeanTest.Parcels.class})
    void shouldRunEachPartitionWhereItIsLedWithItsOwnToken(Class<?> partitions) {
        Shipping a = start("a", Scheduling.class, partitions, Shipping.class).getBean(Shipping.class);
        Await.until("a runs both", () -> a.tokens().keySet().equals(Set.of(0, 1)));

        Shipping b = start("b", Scheduling.class, partitions, Shipping.class).getBean(Shipping.class);
        Await.until("b runs its share", () -> !b.tokens().isEmpty());
        int moved = b.tokens().keySet().iterator().next();
        assertThat(b.tokens().get(moved)).isGreaterThan(a.tokens().get(moved));
        assertThat(b.label(moved, "box ")).contains("box " + moved);
        assertThat(b.label(1 - moved, "box ")).isEmpty();
        assertThat(a.label(moved, "box ")).isEmpty();
        assertThatThrownBy(() -> a.label(2, "box ")).hasMessageContaining("no partition 2 of 'parcels'; use 0 to 1");

        instances.stop("b");
        assertThat(b.tokens()).containsOnlyKeys(moved);
        Await.until("a continues", () -> a.tokens().get(moved) > b.tokens().get(moved));
    }

    static class LongStart {
        @Bean
        ApplicationRunner consumer(Partitions parcels, Shipping shipping) {
            return arguments -> {
                Await.get(parcels.log(0).awaitInSync(Duration.ofSeconds(30)));
                Await.until(
                        "both partitions run meanwhile", () -> shipping.tokens().size() == 2);
            };
        }
    }

    @Test
    void shouldRunTheJobsOfPartitionsThatABlockingRunnerHasJoined() {
        var a = start("a", Scheduling.class, PartitionsBeanTest.Parcels.class, Shipping.class, LongStart.class);
        assertThat(a.getBean(Shipping.class).tokens()).containsOnlyKeys(0, 1);
    }

    @Test
    void shouldLeaveAllPartitionsToTheInstanceThatSchedulesThem() {
        start("a", Stateless.class, Shipping.class);
        Shipping b =
                start("b", Scheduling.class, Stateless.class, Shipping.class).getBean(Shipping.class);
        Await.until("b runs both", () -> b.tokens().size() == 2);
    }

    @Test
    void shouldSendRequestsForTheLeaderToThatOfTheStateMachine() {
        var a = start("a", Stateless.class, StateMachinesTest.OrderBook.class);
        assertThat(a.getBean(NodeElections.class).served(a.getBean(HaNode.class)))
                .containsExactly(a.getBean(ReplicatedLog.class).group());
    }

    @EnableAsync
    static class Daily {
        private final Queue<Integer> runs = new ConcurrentLinkedQueue<>();

        @Async
        @LeaderOnly(value = "parcels", perPartition = true)
        @Scheduled(fixedDelayString = "24h")
        public void sweep(int partition) {
            runs.add(partition);
        }

        Queue<Integer> runs() {
            return runs;
        }
    }

    @Test
    void shouldKeepAScheduleForEachPartition() {
        Daily daily = start("a", Scheduling.class, Stateless.class, Daily.class).getBean(Daily.class);
        Await.until("both have run", () -> daily.runs().size() >= 2);
        assertThat(daily.runs()).containsExactlyInAnyOrder(0, 1);
    }

    static class Booking {
        @Bean
        static JdbcFence rows() {
            return new JdbcFence(new DriverManagerDataSource("jdbc:h2:mem:partitions;DB_CLOSE_DELAY=-1"), "rows");
        }

        @Bean
        static InMemoryFence memory() {
            return new InMemoryFence("memory", Duration.ofSeconds(1));
        }

        @Fenced("rows")
        @LeaderOnly(value = "parcels", perPartition = true)
        public int book(int partition) {
            return partition;
        }

        @Fenced("memory")
        @LeaderOnly(value = "parcels", perPartition = true)
        public void note(int partition) {}
    }

    @Test
    void shouldFenceEachPartitionByItself() {
        Booking booking = start("a", Stateless.class, Booking.class).getBean(Booking.class);
        DataSource database = instances.bean("a", JdbcFence.class).dataSource();
        TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(database));
        new JdbcFence(database, "rows-0").admit(Long.MAX_VALUE);

        assertThat(transaction.<Integer>execute(status -> booking.book(1))).isOne();
        assertThatThrownBy(() -> transaction.execute(status -> booking.book(0))).isInstanceOf(FencedException.class);
        assertThatThrownBy(() -> booking.note(1)).hasMessageContaining("one fence per partition");
    }

    static class Misspelled {
        @LeaderOnly(value = "parcel", perPartition = true)
        public void ship(int partition) {}
    }

    static class WithoutParameter {
        @LeaderOnly(value = "parcels", perPartition = true)
        public void ship() {}
    }

    @Test
    void shouldRefuseToStartWithAMethodThatCannotRun() {
        assertThatThrownBy(() -> start("a", Shipping.class)).hasStackTraceContaining("no bean of type Partitions");
        assertThatThrownBy(() -> start("a", Stateless.class, Misspelled.class))
                .hasStackTraceContaining("only [parcels]");
        assertThatThrownBy(() -> start("a", Stateless.class, WithoutParameter.class))
                .hasStackTraceContaining("has no parameter for it");
    }

    @Test
    @Tag(Tier.SYSTEM)
    @ExtendWith(OutputCaptureExtension.class)
    void shouldRunTheJobOfTheGuide(CapturedOutput output) throws Exception {
        String source = PageSource.block("guides/partitions.md", "java", "import dev.handover.replication.HaNode;");
        Path classes = PageSource.compile(directory, "Shipping.java", "package dev.handover.spring;" + source);
        byte[] code = Files.readAllBytes(classes.resolve("dev/handover/spring/Shipping.class"));
        start("a", Scheduling.class, MethodHandles.lookup().defineClass(code));
        Await.until("all eight have run", () -> IntStream.range(0, 8)
                .allMatch(i -> output.getOut().contains("id % 8 = " + i)));
    }
}

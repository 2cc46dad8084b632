package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.lifecycle.ArchiveRehearsal;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Applications with {@code handover.store=database} on one H2 in memory. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class DatabaseApplicationIT {
    private static final Consumer<GenericApplicationContext> IN_A_TEST =
            context -> context.getBeanFactory().registerSingleton(TestContextMark.BEAN, new TestContextMark(false));

    @TempDir
    Path directory;

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    @Import(Instances.Application.class)
    @ImportAutoConfiguration({DataSourceAutoConfiguration.class, DataSourceInitializationAutoConfiguration.class})
    @EnableScheduling
    static class Application {
        @Bean
        SharedMap<String, String> prices(SharedState shared) {
            return shared.map("prices");
        }
    }

    static class Job {
        private final AtomicInteger runs = new AtomicInteger();

        @LeaderOnly("billing")
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void bill() {
            runs.incrementAndGet();
        }

        public int runs() {
            return runs.get();
        }
    }

    @HandoverGroup("fragile")
    static class Fragile implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            throw new IllegalStateException("a defect");
        }
    }

    @AfterEach
    void stop() {
        started.forEach(ConfigurableApplicationContext::close);
        database().execute("SHUTDOWN");
    }

    private JdbcTemplate database() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);
        source.setUser("sa");
        return new JdbcTemplate(source);
    }

    private ConfigurableApplicationContext start(String... arguments) {
        return start(context -> {}, arguments);
    }

    private ConfigurableApplicationContext start(Consumer<GenericApplicationContext> beans, String... arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setRegisterShutdownHook(false);
        application.setBannerMode(Banner.Mode.OFF);
        application.setDefaultProperties(Map.of(
                "spring.application.name", "orders",
                "spring.datasource.url", url,
                "spring.datasource.username", "sa",
                "handover.store", "database",
                "handover.transport.host", "127.0.0.1",
                "handover.failure-timeout", "5s", // a busy machine must not change the leader
                "handover.command-timeout", "30s"));
        application.addInitializers((GenericApplicationContext context) -> beans.accept(context));
        ConfigurableApplicationContext context = application.run(arguments);
        started.add(context);
        return context;
    }

    @SuppressWarnings("unchecked")
    private static SharedMap<String, String> prices(ConfigurableApplicationContext instance) {
        return instance.getBean(SharedMap.class);
    }

    private int tables() {
        return database()
                .queryForObject(
                        "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'PUBLIC'", Integer.class);
    }

    @Test
    void shouldMoveStateAndJobToTheNextInstance() {
        ConfigurableApplicationContext first = start(Instances.beans(Job.class));
        prices(first).put("tea", "3.20");
        Await.until("the first one bills", () -> first.getBean(Job.class).runs() > 0);
        ConfigurableApplicationContext second = start(Instances.beans(Job.class));
        assertThat(prices(second).get("tea")).isEqualTo("3.20");
        assertThat(second.getBean(Job.class).runs()).isZero();

        first.close();

        Await.until("the second one bills", () -> second.getBean(Job.class).runs() > 0);
        assertThat(prices(second).get("tea")).isEqualTo("3.20");
    }

    @Test
    void shouldContinueAtOnceAfterAnOrderlyStopAndLeaveNoFiles() {
        String[] settings = {"--handover.store-lease=5m", "--handover.temporary-directory=" + directory};
        ConfigurableApplicationContext first = start(settings);
        prices(first).put("tea", "3.20");
        assertThat(directory).isNotEmptyDirectory();
        first.close();
        assertThat(directory).isEmptyDirectory();

        assertThat(prices(start(settings)).get("tea")).isEqualTo("3.20");
    }

    @Test
    void shouldServeOtherPagesWhileSharedStateWaitsForItsRestart() {
        String[] settings = {"--handover.store-lease=5m"};
        List<ConfigurableApplicationContext> lost = List.of(start(settings), start(settings));
        lost.forEach(DatabaseApplicationIT::awaitReady);
        Await.until("two copies count", () -> lost.stream().allMatch(each -> copies(each) == 2));
        List<HaNode> nodes =
                lost.stream().map(each -> each.getBean(HaNode.class)).toList();
        List<Runnable> paused =
                nodes.stream().map(node -> node.internals().pause()).toList(); // so that neither outlives the other
        nodes.forEach(node -> node.internals().crash());
        paused.forEach(Runnable::run);

        ConfigurableApplicationContext next = start(settings);

        awaitReady(next);
        assertThat(next.getBean(SharedState.class).internals().awaitsRestart()).isTrue();
    }

    private static int copies(ConfigurableApplicationContext instance) {
        return instance.getBean(SharedState.class)
                .internals()
                .log()
                .status()
                .configuration()
                .inSync()
                .size();
    }

    private static void awaitReady(ConfigurableApplicationContext instance) {
        ApplicationAvailability availability = instance.getBean(ApplicationAvailability.class);
        Await.until("it is ready", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldStopBeforeDevToolsShutTheDatabaseDown() {
        ConfigurableApplicationContext instance = start();
        HaNode node = instance.getBean(HaNode.class);
        prices(instance).put("tea", "3.20");
        List<GroupId> left = new ArrayList<>(List.of(GroupId.of("not-called")));
        String name = "inMemoryDatabaseShutdownExecutor";
        ((GenericApplicationContext) instance).registerBean(name, DisposableBean.class, () -> () -> {
            left.clear();
            left.addAll(node.groups());
        });
        instance.getBean(name); // created last, so it would be destroyed first

        instance.close();

        assertThat(left).isEmpty();
    }

    @Test
    void shouldLeaveAPoolOfOneToTheApplication() {
        ConfigurableApplicationContext instance = start(
                "--spring.datasource.hikari.maximum-pool-size=1",
                "--spring.datasource.hikari.auto-commit=false",
                "--spring.datasource.connection-fetch=lazy");
        prices(instance).put("tea", "3.20");
        assertThat(new JdbcTemplate(instance.getBean(DataSource.class)).queryForObject("SELECT 1", Integer.class))
                .isOne();
        instance.close();
        assertThat(prices(start()).get("tea")).isEqualTo("3.20");
    }

    @Test
    void shouldLetMigrationsFindAnEmptySchema() throws IOException {
        Path script = Files.writeString(
                directory.resolve("schema.sql"),
                "CREATE TABLE found AS SELECT table_name FROM information_schema.tables WHERE table_name ILIKE 'handover%'");
        start("--spring.sql.init.mode=always", "--spring.sql.init.schema-locations=file:" + script);
        assertThat(database().queryForList("SELECT * FROM found")).isEmpty();
        assertThat(tables()).isGreaterThan(1);
    }

    @Test
    void shouldSeparateApplicationsByTheirNames() {
        prices(start()).put("tea", "3.20");
        assertThat(prices(start("--spring.application.name=stock")).get("tea")).isNull();
        assertThat(prices(start("--spring.application.name=Tea Shop", "--handover.cluster=orders"))
                        .get("tea"))
                .isEqualTo("3.20");
    }

    @Test
    void shouldKeepIdAndDirectoryOfAnInstanceWithADisk() {
        String[] settings = {"--handover.node-id=orders-1", "--handover.data-directory=" + directory};
        ConfigurableApplicationContext first = start(settings);
        prices(first).put("tea", "3.20");
        assertThat(first.getBean(HaNode.class).id().value()).isEqualTo("orders-1");
        first.close();
        assertThat(directory).isNotEmptyDirectory();
        assertThat(prices(start(settings)).get("tea")).isEqualTo("3.20");
    }

    @Test
    void shouldKeepTheContextsOfTestsApartAndOutOfTheDatabase() {
        ConfigurableApplicationContext one = start(IN_A_TEST.andThen(Instances.beans(Job.class)));
        ConfigurableApplicationContext other = start(IN_A_TEST.andThen(Instances.beans(Job.class)));
        prices(one).put("tea", "3.20");
        assertThat(prices(other).get("tea")).isNull();
        Await.until("both bill", () -> started.stream()
                .allMatch(each -> each.getBean(Job.class).runs() > 0));
        assertThat(tables()).isZero();

        start(IN_A_TEST, "--handover.cluster=of-the-test");
        assertThat(tables()).isPositive();
    }

    @Test
    void shouldAskForARestartWhenAReplicaHasStoppedItself(CapturedOutput output) {
        ConfigurableApplicationContext instance = start(Instances.beans(Fragile.class));
        ApplicationAvailability availability = instance.getBean(ApplicationAvailability.class);
        assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);

        assertThatThrownBy(() -> Await.get(instance.getBean(ReplicatedLog.class).submit("x".getBytes(UTF_8))));

        Await.until("liveness is broken", () -> availability.getLivenessState() == LivenessState.BROKEN);
        assertThat(output)
                .contains("Liveness is BROKEN, because the replica of fragile has stopped")
                .doesNotContain("restart this instance");
    }

    @Test
    void shouldStartWithoutItsDatabaseAndBecomeReadyWithIt(CapturedOutput output) throws SQLException {
        try (DatabaseServer server = new DatabaseServer(directory)) {
            server.stop();
            String away = server.dataSource().unwrap(JdbcDataSource.class).getURL();
            try (ConfigurableApplicationContext instance =
                    start("--spring.datasource.url=" + away, "--spring.sql.init.mode=never")) {
                ApplicationAvailability availability = instance.getBean(ApplicationAvailability.class);
                Await.until("the cause is logged", () -> output.getAll().contains("Connection refused"));
                assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);

                server.start();

                Await.until("it is ready", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
            }
        }
    }

    @Test
    void shouldNameATemporaryDirectoryThatCannotBeUsed() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> start("--handover.temporary-directory=" + file))
                .hasMessageContainingAll("handover.temporary-directory: ", file.toString(), "mount a volume");
    }

    @Test
    void shouldEncryptTheArchiveInTheDatabase(CapturedOutput output) {
        String keys = "--handover.archive.keys=first:" + Base64.getEncoder().encodeToString(new byte[32]);
        try (ConfigurableApplicationContext first = start(keys)) {
            prices(first).put("tea", "a secret price");
        }
        ConfigurableApplicationContext withoutKey = start();
        Await.until("the key is missed", () -> output.getAll().contains("cannot continue from its archive"));
        withoutKey.close();
        assertThat(prices(start(keys)).get("tea")).isEqualTo("a secret price");
        prices(start(IN_A_TEST, keys)).put("tea", "tests need no archive");
    }

    @Test
    void shouldKeepTheTableBesideAnArchiveThatIsNamed() {
        String archive = "--handover.archive.store=file:" + directory;
        try (ConfigurableApplicationContext first = start(archive)) {
            prices(first).put("tea", "3.20");
        }
        assertThat(tables()).isEqualTo(2);
        assertThat(directory)
                .isDirectoryRecursivelyContaining(file -> file.toString().contains("/log/"));
        assertThat(prices(start(archive)).get("tea")).isEqualTo("3.20");
    }

    @Test
    void shouldRehearseARestoreFromTheDatabase(CapturedOutput output) {
        try (ConfigurableApplicationContext first = start()) {
            prices(first).put("tea", "a public price");
        }
        List<Integer> codes = new ArrayList<>();
        BeanPostProcessor noExit = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof ArchiveRehearsal rehearsal) {
                    rehearsal.onExit(codes::add);
                }
                return bean;
            }
        };

        start(context -> context.getBeanFactory().addBeanPostProcessor(noExit), "--handover.archive.rehearse=true");

        assertThat(codes).containsExactly(0);
        assertThat(output).contains("Rehearsal: ");
    }
}

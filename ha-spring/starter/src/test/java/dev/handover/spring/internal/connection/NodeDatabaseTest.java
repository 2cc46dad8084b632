package dev.handover.spring.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.replication.database.internal.ConnectionLife;
import dev.handover.spring.HandoverDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionTemplate;

class NodeDatabaseTest {
    private static final DataSource MARKED = new JdbcDataSource();

    private final DataSource plain = new JdbcDataSource();
    private final ApplicationContextRunner runner = new ApplicationContextRunner().withUserConfiguration(Chooser.class);

    static class Chooser {
        @Bean(NodeDatabase.BEAN)
        NodeDatabase database(
                @HandoverDataSource ObjectProvider<DataSource> marked,
                ObjectProvider<DataSource> usual,
                ConfigurableListableBeanFactory beans) {
            return new NodeDatabase(marked, usual, beans);
        }
    }

    static class Marked {
        @Bean(defaultCandidate = false)
        @HandoverDataSource
        DataSource coordination() {
            return MARKED;
        }
    }

    private static void assertChosen(ApplicationContextRunner runner, DataSource expected) {
        runner.run(context ->
                assertThat(context.getBean(NodeDatabase.class).dataSource()).isSameAs(expected));
    }

    @Test
    void shouldPreferTheMarkedBeanToThePrimaryAndThatToOthers() {
        ApplicationContextRunner two = runner.withBean("reports", DataSource.class, JdbcDataSource::new)
                .withBean("shop", DataSource.class, () -> plain, bean -> bean.setPrimary(true));
        assertChosen(two, plain);
        assertChosen(two.withUserConfiguration(Marked.class), MARKED);
    }

    @Test
    void shouldNotGuessAmongSeveral() {
        runner.withBean("reports", DataSource.class, JdbcDataSource::new)
                .withBean("dataSource", DataSource.class, JdbcDataSource::new)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("[reports, dataSource]", "@HandoverDataSource or @Primary"));
    }

    private static HikariDataSource poolOfOne(String setting) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        pool.setMaximumPoolSize(1);
        pool.setConnectionTimeout(5000);
        pool.setConnectionInitSql("SET @SETTING = '" + setting + "'");
        return pool;
    }

    @Test
    void shouldStayOutOfTheApplicationsTransactions() {
        try (HikariDataSource pool = poolOfOne("initial")) {
            DataSource lazy = new LazyConnectionDataSourceProxy(pool);
            runner.withBean(DataSource.class, () -> new TransactionAwareDataSourceProxy(lazy))
                    .run(context -> {
                        NodeDatabase database = context.getBean(NodeDatabase.class);
                        new TransactionTemplate(new DataSourceTransactionManager(lazy))
                                .executeWithoutResult(transaction -> {
                                    new JdbcTemplate(lazy).execute("SELECT 1");
                                    database.liveStore("shop")
                                            .records()
                                            .compareAndSet("note", -1, new byte[1])
                                            .join();
                                    transaction.setRollbackOnly();
                                });
                        assertThat(Await.get(
                                        database.liveStore("shop").records().read("note")))
                                .isPresent();
                    });
        }
    }

    @Test
    void shouldGetWhatAWrapperDoesToConnections() {
        try (HikariDataSource pool = poolOfOne("initial")) {
            DataSource wrapper = new DelegatingDataSource(pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    connection.createStatement().execute("SET @SETTING = 'wrapped'");
                    return connection;
                }
            };
            runner.withBean(DataSource.class, () -> wrapper).run(context -> assertThat(
                            setting(context.getBean(NodeDatabase.class).dataSource()))
                    .isEqualTo("wrapped"));
        }
    }

    /** A scope, such as Spring Cloud's for refreshes, makes these proxies. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFollowAPoolThatIsReplacedAndLeaveTheApplicationItsConnections(boolean proxiesClass) {
        try (HikariDataSource first = poolOfOne("first");
                HikariDataSource second = poolOfOne("second")) {
            HotSwappableTargetSource target = new HotSwappableTargetSource(first);
            ProxyFactory proxies = new ProxyFactory(DataSource.class, target);
            proxies.setProxyTargetClass(proxiesClass);
            DataSource bean = (DataSource) proxies.getProxy();
            runner.withBean(DataSource.class, () -> bean).run(context -> {
                DataSource node = context.getBean(NodeDatabase.class).dataSource();
                assertThat(setting(node)).isEqualTo("first");
                target.swap(second);
                assertThat(setting(bean)).isEqualTo("second"); // it has started with one connection
                try (Connection store = node.getConnection();
                        Connection archive = node.getConnection()) {
                    assertThat(List.of(store, archive))
                            .allMatch(kept -> kept.toString().contains(second.getJdbcUrl()));
                    assertThat(setting(bean)).isEqualTo("second");
                }
                assertThat(second.getMaximumPoolSize()).isEqualTo(4);
            });
        }
    }

    @Test
    void shouldLiveNoLongerThanTheApplicationsConnections() {
        try (HikariDataSource pool = poolOfOne("initial")) {
            pool.setMaxLifetime(40_000);
            for (DataSource bean : List.of(new DelegatingDataSource(pool), pool)) {
                runner.withBean(DataSource.class, () -> bean).run(context -> assertThat(new ConnectionLife(
                                        context.getBean(NodeDatabase.class).dataSource())
                                .longestNanos())
                        .isEqualTo(TimeUnit.SECONDS.toNanos(40)));
            }
        }
    }

    @Test
    void shouldEndBeforeAPoolThatIsDestroyedEarly() {
        runner.withBean("pool", DataSource.class, () -> poolOfOne("initial")).run(context -> {
            HikariDataSource own =
                    (HikariDataSource) context.getBean(NodeDatabase.class).dataSource();
            ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("pool");
            assertThat(own.isClosed()).isTrue();
        });
    }

    /** Has the size as Tomcat's pool does. */
    public static class SmallPool extends DelegatingDataSource {
        SmallPool() {
            super(new JdbcDataSource());
        }

        public int getMaxActive() {
            return 2;
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWarnOfAnotherPoolOfWhichNothingIsLeft(CapturedOutput output) {
        runner.withBean(DataSource.class, () -> new DelegatingDataSource(new SmallPool()))
                .run(context -> assertThat(output).contains("maxActive is 2. Raise it by 2"));
    }

    @Test
    void shouldRefuseADataSourceThatRoutes() {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "tenant";
            }
        };
        routing.setTargetDataSources(Map.of("tenant", plain));
        routing.afterPropertiesSet();
        runner.withBean(DataSource.class, () -> new DelegatingDataSource(routing))
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("routes", "@HandoverDataSource"));
    }

    @Test
    void shouldConnectBesideAFullPoolWithItsSettingsAndItsPresentPassword() throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            pool.setUsername("shop");
            pool.setPassword("first");
            pool.setMaximumPoolSize(1);
            pool.setLeakDetectionThreshold(60_000);
            pool.setConnectionInitSql("SET @SETTING = 'copied'");
            HikariDataSource[] own = new HikariDataSource[1];
            try (Connection taken = pool.getConnection();
                    Statement statement = taken.createStatement()) {
                runner.withBean(DataSource.class, () -> pool, bean -> bean.setDestroyMethodName(""))
                        .run(context -> {
                            own[0] = (HikariDataSource)
                                    context.getBean(NodeDatabase.class).dataSource();
                            statement.execute("SET PASSWORD 'second'");
                            pool.getHikariConfigMXBean().setPassword("second");
                            assertThat(setting(own[0])).isEqualTo("copied");
                        });
            }
            assertThat(own[0].getLeakDetectionThreshold()).isZero();
            assertThat(own[0].isClosed()).isTrue();
            assertThat(pool.isClosed()).isFalse();
        }
    }

    @Test
    void shouldNotHandOutAgainAConnectionWhoseDatabaseWasClosed() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            pool.setConnectionInitSql("SET @SETTING = 'copied'");
            runner.withBean(DataSource.class, () -> pool).run(context -> {
                DataSource own = context.getBean(NodeDatabase.class).dataSource();
                Connection broken = own.getConnection();
                broken.createStatement().execute("SHUTDOWN");
                assertThatThrownBy(broken::close).hasMessageContaining("already closed"); // it is back in the pool
                assertThat(setting(own)).isEqualTo("copied");
            });
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Timeout(60)
    void shouldNotDelayTheStopWhileTheDatabaseIsFrozen() {
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setConnectionTimeout(TimeUnit.MINUTES.toMillis(5));
            pool.setInitializationFailTimeout(-1);
            pool.setDataSource(new DelegatingDataSource(plain) {
                @Override
                public Connection getConnection() throws SQLException {
                    asked.countDown();
                    thawed.join();
                    throw new SQLException("the server has ended");
                }
            });
            runner.withBean(DataSource.class, () -> pool).run(context -> {
                DataSource own = context.getBean(NodeDatabase.class).dataSource();
                Thread node = new Thread(new FutureTask<>(own::getConnection));
                node.start();
                Await.open("the pool connects", asked);
                node.interrupt();
                node.join();
            });
        } finally {
            thawed.complete(null);
        }
    }

    private static String setting(DataSource source) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT @SETTING")) {
            row.next();
            return row.getString(1);
        }
    }
}

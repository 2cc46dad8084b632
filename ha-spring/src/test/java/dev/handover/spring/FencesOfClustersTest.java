package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.FencedException;
import dev.handover.Tier;
import dev.handover.fencing.JdbcFence;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.annotation.Transactional;

/** Tests and other clusters on the database of a running application. */
@Timeout(120)
@Tag(Tier.SLOW)
class FencesOfClustersTest {
    private static final String URL = "jdbc:h2:mem:fences-of-clusters;DB_CLOSE_DELAY=-1";
    /** Above the epochs of a new cluster. */
    private static final long SEEN = 1L << 50;

    private final DataSource database = new DriverManagerDataSource(URL, "sa", "");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final JdbcFence application = new JdbcFence(database, "billing");

    static class Bills {
        @LeaderOnly("billing")
        @Transactional
        @Fenced
        public long add(@Epoch long epoch) {
            return epoch;
        }

        @Transactional
        @Fenced
        public void addIn(@Epoch long epoch) {}
    }

    @Import(Bills.class)
    @ImportAutoConfiguration({
        HandoverAutoConfiguration.class,
        HandoverMethodsAutoConfiguration.class,
        AopAutoConfiguration.class,
        DataSourceAutoConfiguration.class,
        DataSourceTransactionManagerAutoConfiguration.class,
        TransactionAutoConfiguration.class
    })
    static class Shop {
        @Bean
        JdbcFence fence(DataSource dataSource) {
            return new JdbcFence(dataSource, "billing");
        }
    }

    @SpringBootTest(
            classes = Shop.class,
            webEnvironment = SpringBootTest.WebEnvironment.NONE,
            properties = {
                "spring.application.name=shop",
                "spring.datasource.url=" + URL,
                "spring.datasource.username=sa",
                "handover.store=database",
                "handover.transport.host=127.0.0.1"
            })
    static class Plain {}

    @HandoverTest(peers = 0)
    @TestPropertySource(properties = "handover.cluster=shop")
    static class WithCluster extends Plain {}

    @TestPropertySource(properties = "handover.cluster=laptop")
    static class Laptop extends Plain {}

    @BeforeEach
    void emptyTheDatabase() {
        jdbc.execute("DROP ALL OBJECTS");
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, WithCluster.class})
    void shouldNeitherObeyNorRaiseTheEpochInATest(Class<?> test) {
        application.ownedBy("staging").admit(SEEN);
        TestContext running = new TestContextManager(test).getTestContext();
        try {
            ApplicationContext context = running.getApplicationContext();
            Bills bills = context.getBean(Bills.class);
            assertThat(bills.add(0)).isBetween(1L, SEEN - 1);
            bills.addIn(SEEN + 1);
            new JdbcFence(context.getBean(DataSource.class), "billing").admit(SEEN + 2);

            assertThatThrownBy(() -> bills.addIn(SEEN + 1))
                    .as("within the test")
                    .hasMessageContaining("seen " + (SEEN + 2));
            assertThat(application.highest()).isEqualTo(SEEN);
        } finally {
            running.markApplicationContextDirty(null);
        }
        assertThat(jdbc.queryForList("SELECT resource FROM handover_fence", String.class))
                .containsExactlyInAnyOrder("billing", "billing #owner");
    }

    @Test
    void shouldRefuseAnotherClusterUntilItGetsTheResource() {
        application.ownedBy("staging").admit(SEEN);
        TestContext running = new TestContextManager(Laptop.class).getTestContext();
        try {
            Bills bills = running.getApplicationContext().getBean(Bills.class);
            assertThatThrownBy(() -> bills.addIn(SEEN + 1)).hasMessageContaining("another cluster than 'laptop'");
            assertThat(application.highest()).isEqualTo(SEEN);

            assertThatThrownBy(() -> bills.add(0)).isInstanceOfSatisfying(FencedException.class, refusal -> {
                jdbc.update(refusal.getMessage().substring(refusal.getMessage().indexOf("UPDATE")));
            });
            assertThat(bills.add(0)).isEqualTo(application.highest());
        } finally {
            running.markApplicationContextDirty(null);
        }
    }
}

package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.lifecycle.TemporarySharedState;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** The example for transactions in docs/guides/develop.md. */
@Timeout(120)
@Tag(Tier.SLOW)
@ExtendWith(OutputCaptureExtension.class)
class TransactionsPageTest {
    private static final String IMPORTS =
            """
            package page;

            import dev.handover.shared.SharedState;
            import java.time.Duration;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.context.ApplicationEventPublisher;
            import org.springframework.jdbc.core.JdbcTemplate;
            import org.springframework.stereotype.Component;
            import org.springframework.transaction.annotation.Transactional;
            import org.springframework.transaction.event.TransactionalEventListener;

            """;

    @Test
    void shouldCountEachCommittedDepositWithoutAWarning(@TempDir Path directory, CapturedOutput output)
            throws Exception {
        String example = PageSource.block("java", "@Component\nclass Accounts");
        URL[] classes = {
            PageSource.compile(directory, "Accounts.java", IMPORTS + example)
                    .toUri()
                    .toURL()
        };
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader());
                TemporarySharedState node = new TemporarySharedState()) {
            new ApplicationContextRunner()
                    .withClassLoader(loader)
                    .withConfiguration(AutoConfigurations.of(
                            DataSourceAutoConfiguration.class,
                            DataSourceTransactionManagerAutoConfiguration.class,
                            JdbcTemplateAutoConfiguration.class,
                            TransactionAutoConfiguration.class))
                    .withBean(SharedState.class, node::join)
                    .withBean("accounts", loader.loadClass("page.Accounts"))
                    .run(TransactionsPageTest::deposit);
        }
        assertThat(output).doesNotContain("once for each place");
    }

    private static void deposit(ApplicationContext context) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        jdbc.execute("CREATE TABLE account (id VARCHAR(9), balance BIGINT) AS SELECT 'anna', 0");
        Runnable deposit = () -> ReflectionTestUtils.invokeMethod(context.getBean("accounts"), "deposit", "anna", 5L);

        IntStream.range(0, 20).parallel().forEach(each -> deposit.run());
        context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            deposit.run();
            status.setRollbackOnly();
        });

        assertThat(jdbc.queryForObject("SELECT balance FROM account", Long.class))
                .isEqualTo(100);
        assertThat(context.getBean(SharedState.class).counter("deposited").get())
                .isEqualTo(100);
    }
}

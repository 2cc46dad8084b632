package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.FencedException;
import dev.handover.fencing.JdbcFence;
import dev.handover.spring.internal.methods.TransactionalFence;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(60)
class TransactionalFenceTest {
    private final JdbcDataSource dataSource = new JdbcDataSource();
    private JdbcTemplate jdbc;
    private TransactionTemplate transaction;
    private JdbcFence fence;

    @BeforeEach
    void open() {
        dataSource.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000");
        jdbc = new JdbcTemplate(dataSource);
        jdbc.execute("CREATE TABLE entry (text VARCHAR(20))");
        transaction = new TransactionTemplate(new JdbcTransactionManager(dataSource));
        fence = new JdbcFence(dataSource, "ledger");
    }

    private void check(long epoch) {
        try {
            Method method = TransactionalFenceTest.class.getDeclaredMethod("check", long.class);
            TransactionalFence.check(fence, "shop", epoch, method);
        } catch (SQLException | NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }

    private int entries() {
        Integer count = jdbc.queryForObject("SELECT COUNT(*) FROM entry", Integer.class);
        return count == null ? -1 : count;
    }

    @Test
    void shouldNeedNoPreparation() {
        transaction.executeWithoutResult(status -> {
            jdbc.update("INSERT INTO entry VALUES ('a')");
            check(3);
            check(3);
            jdbc.update("INSERT INTO entry VALUES ('b')");
        });
        assertThat(entries()).isEqualTo(2);
        assertThat(fence.highest()).isEqualTo(3);
    }

    @Test
    void shouldRollBackWhenTheDatabaseCannotCheck() throws Exception {
        fence.prepare();
        jdbc.execute("DROP TABLE handover_fence");
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    jdbc.update("INSERT INTO entry VALUES ('a')");
                    check(3);
                }))
                .isInstanceOf(DataAccessException.class);
        assertThat(entries()).isZero();
    }

    @Test
    void shouldCheckAgainBeforeTheCommit() {
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    check(3);
                    jdbc.execute("ROLLBACK"); // as the database does after a deadlock
                    fence.admit(4);
                    jdbc.update("INSERT INTO entry VALUES ('late')");
                }))
                .isInstanceOf(FencedException.class);
        assertThat(entries()).isZero();
    }
}

package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.FencedException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The SQL for databases that cannot be started here, in H2's imitations of them. */
class FenceDialectTest {
    private static <T> T proxy(Class<T> type, T target, String product) {
        return type.cast(Proxy.newProxyInstance(
                FenceDialectTest.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getDatabaseProductName")) {
                        return product;
                    }
                    if (method.getName().equals("execute")) { // H2 has no collations of columns
                        arguments[0] = ((String) arguments[0]).replaceAll("COLLATE \\w+", "");
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return switch (method.getName()) {
                            case "getConnection" -> proxy(Connection.class, (Connection) result, product);
                            case "getMetaData" -> proxy(DatabaseMetaData.class, (DatabaseMetaData) result, product);
                            case "createStatement" -> proxy(Statement.class, (Statement) result, product);
                            default -> result;
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @ParameterizedTest
    @CsvSource({"Oracle, Oracle", "Microsoft SQL Server, MSSQLServer", "DB2/LINUXX8664, DB2", "Apache Derby, Derby"})
    void shouldSpeakTheLanguageOf(String product, String mode) throws Exception {
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;MODE=" + mode);
        JdbcFence fence = new JdbcFence(proxy(DataSource.class, h2, product), "billing").ownedBy("shop");
        assertThat(fence.<String>inTransaction(3, connection -> "billed")).isEqualTo("billed");
        assertThatThrownBy(() -> fence.inTransaction(2, connection -> "late")).isInstanceOf(FencedException.class);
        assertThat(fence.highest()).isEqualTo(3);
    }

    @Test
    void shouldQuoteTheReservedWordOfOracle() {
        for (String sql : new String[] {
            FenceDialect.ORACLE.createTable(),
            FenceDialect.ORACLE.insert(),
            FenceDialect.ORACLE.update(),
            FenceDialect.ORACLE.lock(),
            FenceDialect.ORACLE.transfer("a", "b", -1),
            FenceDialect.ORACLE.selectLocked()
        }) {
            assertThat(sql.replace("\"RESOURCE\"", "")).doesNotContainIgnoringCase("resource");
        }
    }

    @Test
    void shouldRefuseNamesThatNoTableTakes() {
        JdbcDataSource unused = new JdbcDataSource();
        for (String name : new String[] {"", " ", "a\u0000b", "x".repeat(201)}) {
            assertThatThrownBy(() -> new JdbcFence(unused, name))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("use 1 to 200");
        }
        assertThatThrownBy(() -> new JdbcFence(unused, "billing #owner")).hasMessageContaining("reserved");
        assertThatThrownBy(() -> new JdbcFence(unused, "billing").ownedBy(" ")).hasMessageContaining("cluster's name");
    }
}

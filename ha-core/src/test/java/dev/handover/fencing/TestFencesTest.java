package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.internal.TestFences;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
class TestFencesTest {
    /** A test's container often stops before its context, whose pool then waits 30 s for a connection. */
    @Test
    void shouldLetATestEndWhoseDatabaseIsGone() {
        CompletableFuture<Object> connection = new CompletableFuture<>().orTimeout(20, TimeUnit.SECONDS);
        DataSource gone = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, arguments) -> connection.join());
        TestFences fences = new TestFences();
        fences.row(gone, suffix -> "billing" + suffix);

        fences.deleteRows();

        assertThat(connection.cancel(true)).as("the pool still waited").isTrue();
    }
}

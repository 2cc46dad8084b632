package dev.handover.internal;

import dev.handover.logging.internal.Loggers;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives the fences of a test's private cluster rows of their own, because its epochs are unrelated to those of the
 * application on the same database. Applications create fences anywhere, so the data source is the only link.
 */
public final class TestFences {
    private static final Logger LOG = Loggers.of(TestFences.class);
    private static final Map<DataSource, TestFences> ALL = Collections.synchronizedMap(new IdentityHashMap<>());

    private final String suffix = " #test " + UUID.randomUUID();
    private final Map<DataSource, Set<String>> rows = Collections.synchronizedMap(new IdentityHashMap<>());

    /** Returns the test that uses this data source; null if there is none. */
    public static @Nullable TestFences of(DataSource source) {
        return ALL.get(source);
    }

    /** Applies to all fences with this data source, until {@link #end}. */
    public void add(DataSource source) {
        ALL.put(source, this);
    }

    /** Returns the name of a row of this test, which the function derives from the test's suffix. */
    public String row(DataSource source, UnaryOperator<String> withSuffix) {
        String row = withSuffix.apply(suffix);
        rows.computeIfAbsent(source, first -> ConcurrentHashMap.newKeySet()).add(row);
        return row;
    }

    /**
     * Deletes the rows of this test. It waits for at most 2 s, because the test's database may have stopped first. Rows
     * that remain do no harm, so a failure is only logged.
     */
    public void deleteRows() {
        CompletableFuture<Boolean> ended =
                CompletableFuture.runAsync(this::delete, Timers.SHARED).thenApply(done -> true);
        Timers.SHARED.completeOnTimeout(ended, false, 2, TimeUnit.SECONDS).join();
    }

    private void delete() {
        for (DataSource source : rows.keySet().toArray(new DataSource[0])) {
            Set<String> names = rows.remove(source);
            try (Connection connection = source.getConnection();
                    PreparedStatement delete =
                            connection.prepareStatement("DELETE FROM handover_fence WHERE resource = ?")) {
                connection.setAutoCommit(true);
                for (String name : names == null ? Set.<String>of() : names) {
                    delete.setString(1, name);
                    delete.executeUpdate();
                }
            } catch (SQLException | RuntimeException e) {
                LOG.debug("the rows {} of a test remain in table handover_fence", names, e);
            }
        }
    }

    /** Forgets the data sources. */
    public void end() {
        ALL.values().removeIf(test -> test == this);
    }
}

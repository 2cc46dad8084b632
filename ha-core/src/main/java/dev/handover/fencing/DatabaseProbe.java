package dev.handover.fencing;

import dev.handover.guard.ServiceStatus;
import dev.handover.guard.ServiceStatus.State;
import dev.handover.logging.internal.Loggers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.slf4j.Logger;

/**
 * Finds out whether a database answers, by validating a connection in the background. The fence's own calls do not
 * suffice: only a leader makes them, and with Spring a transaction fails before the fence is reached.
 */
final class DatabaseProbe {
    private static final Logger LOG = Loggers.of(JdbcFence.class);
    private static final int TIMEOUT_SECONDS = 5;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    private static final long URGENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long USUAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long OUTDATED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** One failure may be that of a single connection. */
    private static final int FAILURES = 2;

    /** Number of threads that a driver without time-outs can occupy. */
    private static final int MAX_HANGING = 4;

    private final DataSource dataSource;
    private final String resource;
    private final LongSupplier clock;
    private final Executor threads;

    /** Number of the newest probe. The results of older ones count only if they are good. */
    private long newest;

    private int running;
    private boolean waiting;
    private long beganNanos;
    private boolean hasAnswered;
    private long answeredNanos;
    private int failures;
    private String failure = "";

    DatabaseProbe(DataSource dataSource, String resource, LongSupplier clock, Executor threads) {
        this.dataSource = dataSource;
        this.resource = resource;
        this.clock = clock;
        this.threads = threads;
    }

    /** Returns the state, and starts a probe if one is due. Never blocks. */
    ServiceStatus status(boolean critical) {
        long number = begin(critical);
        if (number > 0) {
            threads.execute(() -> ask(number));
        }
        return known();
    }

    /** Notes that the database has answered. So a pool whose connections are all at work does not count as down. */
    synchronized void answered() {
        if (failures >= FAILURES) {
            LOG.info("the database of fence '{}' answers again", resource);
        }
        hasAnswered = true;
        answeredNanos = clock.getAsLong();
        failures = 0;
        waiting = false;
    }

    /** Returns the number of the probe to make; 0 if none is due. */
    private synchronized long begin(boolean critical) {
        long now = clock.getAsLong();
        if (waiting && now - beganNanos >= TIMEOUT_NANOS) {
            failed(FAILURES, "no connection within " + TIMEOUT_SECONDS + " s");
        }
        long every = critical || failures > 0 ? URGENT_NANOS : USUAL_NANOS;
        boolean recent = (newest > 0 && now - beganNanos < every) || (hasAnswered && now - answeredNanos < every);
        boolean overtaken = running > 0 && now - beganNanos < TIMEOUT_NANOS;
        if (waiting || recent || overtaken || running >= MAX_HANGING) {
            return 0;
        }
        running++;
        waiting = true;
        beganNanos = now;
        return ++newest;
    }

    private void ask(long number) {
        String problem = "the driver failed";
        try (Connection connection = dataSource.getConnection()) {
            problem = connection.isValid(TIMEOUT_SECONDS) ? "" : "its connection is not valid";
        } catch (SQLException | RuntimeException e) {
            // The message of a driver may have the URL with a password, and the state is shown without a login.
            String code = e instanceof SQLException sql && sql.getSQLState() != null ? " " + sql.getSQLState() : "";
            problem = e.getClass().getSimpleName() + code;
            LOG.debug("the database of fence '{}' does not answer", resource, e);
        } finally {
            ended(number, problem);
        }
    }

    private synchronized void ended(long number, String problem) {
        running--;
        if (problem.isEmpty()) {
            answered();
        } else if (number == newest && waiting) {
            failed(1, problem);
        }
    }

    private void failed(int weight, String problem) {
        if (failures < FAILURES && failures + weight >= FAILURES) {
            LOG.warn("the database of fence '{}' does not answer: {}", resource, problem);
        }
        failures = Math.min(FAILURES, failures + weight);
        failure = problem;
        waiting = false;
    }

    private synchronized ServiceStatus known() {
        if (failures >= FAILURES) {
            return new ServiceStatus(State.DOWN, "it does not answer: " + failure);
        }
        return hasAnswered && clock.getAsLong() - answeredNanos < OUTDATED_NANOS
                ? new ServiceStatus(State.UP, "it answers")
                : new ServiceStatus(State.UNKNOWN, "it is being checked");
    }
}

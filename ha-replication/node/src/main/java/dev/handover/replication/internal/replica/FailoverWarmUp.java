package dev.handover.replication.internal.replica;

import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.Loggers;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.PayloadHolds;
import dev.handover.replication.internal.requests.PendingAnswers;
import dev.handover.replication.internal.transfer.SnapshotExchange;
import dev.handover.replication.protocol.ProtocolOptions;
import dev.handover.replication.protocol.Rehearsal;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * The thread that rehearses failovers after the first node of a process has started. It repeats them until the JVM has
 * compiled the code that they use, with pauses, because nothing waits for it. Later nodes of the process find the code
 * compiled.
 */
public final class FailoverWarmUp {
    private static final Logger LOG = Loggers.of(FailoverWarmUp.class);
    /** HotSpot's fast compiler (C1) compiles methods after 200 calls. */
    private static final int ROUNDS = 250;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Classes outside the protocol core that are first used in a failover. Lambdas have no names by which they could be
     * loaded, so the code of a failover contains none.
     */
    private static final List<Class<?>> OF_THE_SHELL = List.of(
            SnapshotExchange.Disconnected.class,
            PendingAnswers.Run.class,
            PayloadHolds.Run.class,
            PayloadHolds.Copied.class,
            Origin.Forwarded.class);

    /** Whether a node of the process has started the thread. */
    private static final class Started {
        final AtomicBoolean value = new AtomicBoolean();
    }

    private final Environment environment;
    private final ManagedThread thread;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile int rounds;

    public FailoverWarmUp(Environment environment, String name, ProtocolOptions options) {
        this.environment = environment;
        thread = environment.newThread(name, () -> play(options));
    }

    /** Starts the thread, if this is the first call in this process. A simulation has nothing to gain from it. */
    public void startOnce() {
        if (environment == Environment.SYSTEM
                && !environment
                        .shared(Started.class, any -> new Started())
                        .value
                        .getAndSet(true)) {
            start();
        }
    }

    void start() {
        thread.start();
    }

    /** Returns how many failovers were rehearsed. */
    int rounds() {
        return rounds;
    }

    private void play(ProtocolOptions options) {
        try {
            load();
            for (int round = 1; round <= ROUNDS && !ended.get(); round++) {
                Rehearsal.takeOver(options, round % 2); // without and with a spare replica
                rounds = round;
                environment.park(PAUSE_NANOS);
            }
        } catch (RuntimeException e) {
            LOG.error("{}: the rehearsal of take-overs failed; the first real one will be slower", thread.name(), e);
        }
    }

    private static void load() {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            for (Class<?> type : OF_THE_SHELL) {
                lookup.ensureInitialized(type);
            }
            for (Class<?> event : HaEvent.class.getPermittedSubclasses()) {
                lookup.ensureInitialized(event);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ends the thread, and waits for its end. May be called several times, and before the start. */
    public void end(long millis) {
        ended.set(true);
        if (!thread.isAlive()) {
            return;
        }
        thread.wake();
        try {
            thread.join(TimeUnit.MILLISECONDS.toNanos(millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

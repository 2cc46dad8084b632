package dev.handover.replication.internal.node;

import dev.handover.Redundancy;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The time after a node's start in which the processor is left to the application's first calls. Work that no caller
 * waits for begins when it is over: a second after the first group has enough replicas to accept writes, or five
 * seconds after the start. Any thread.
 */
final class StartPhase implements Consumer<HaEvent> {
    private static final long FIRST_CALLS_MILLIS = 1000;
    private static final long LONGEST_MILLIS = 5000;

    private final Environment environment;
    private final CompletableFuture<@Nullable Void> over;

    StartPhase(Environment environment) {
        this.environment = environment;
        over = environment.newFuture();
    }

    /** Returns a future that completes on a timer's thread when the phase is over. */
    CompletableFuture<?> over() {
        return over;
    }

    void begin() {
        endAfter(LONGEST_MILLIS);
    }

    @Override
    public void accept(HaEvent event) {
        if (event instanceof HaEvent.RedundancyChanged changed
                && changed.redundancy().level() != Redundancy.Level.REFUSING) {
            endAfter(FIRST_CALLS_MILLIS);
        }
    }

    /** Drops the work that waits, because the node closes. */
    void cancel() {
        over.cancel(false);
    }

    private void endAfter(long millis) {
        environment.timers().completeOnTimeout(over, null, millis, TimeUnit.MILLISECONDS);
    }
}

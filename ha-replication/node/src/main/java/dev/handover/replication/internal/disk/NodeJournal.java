package dev.handover.replication.internal.disk;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.internal.Journal;
import dev.handover.replication.storage.internal.Journals;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The journal in which many logs of a node are synced together while they are written at the same time. Created when it
 * is first needed. On the disk thread, except where noted.
 */
public final class NodeJournal {
    private static final Logger LOG = Loggers.of(NodeJournal.class);
    private static final long TRY_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Environment environment;
    private final String name;
    private final Journals journals;
    /** Runs a task on the disk thread; returns false if that thread has ended. */
    private final Predicate<Runnable> run;

    private @Nullable Journal current;
    private volatile @Nullable ManagedThread maker;
    private volatile boolean closed;
    private volatile long notBeforeNanos;

    NodeJournal(Environment environment, String name, Journals journals, Predicate<Runnable> run) {
        this.environment = environment;
        notBeforeNanos = environment.nanoTime();
        this.name = name;
        this.journals = journals;
        this.run = run;
    }

    /** Returns the journal that is being written; null if there is none. */
    @Nullable
    Journal current() {
        return current;
    }

    /** Begins to create a journal, because many logs are being written, unless there is one. */
    void want() {
        if (current != null || maker != null || environment.nanoTime() - notBeforeNanos < 0) {
            return;
        }
        ManagedThread thread = environment.newThread(name + "-journal", this::make);
        maker = thread;
        thread.start();
    }

    /** Creates the journal, on a separate thread. */
    private void make() {
        try {
            Journal made = journals.create();
            if (!run.test(() -> {
                maker = null;
                current = made;
                LOG.info("{} syncs logs together through the journal {}", name, made);
            })) {
                made.delete();
            }
        } catch (IOException | RuntimeException | Error e) {
            if (!closed) {
                LOG.warn(
                        "{} has no journal, so each log needs its own fsync, which is slower: {}",
                        name,
                        IoErrors.reason(e));
            }
            notBeforeNanos = environment.nanoTime() + TRY_AGAIN_NANOS;
            maker = null;
        }
    }

    /** Stops writing to the journal. It is kept until all logs that depend on it have been opened again. */
    void retire() {
        end(Journal::close);
    }

    /** Deletes the journal, because no log depends on it any longer. */
    void delete() {
        end(Journal::delete);
    }

    private void end(Ending how) {
        Journal ended = current;
        current = null;
        if (ended != null) {
            try {
                how.apply(ended);
            } catch (IOException e) {
                LOG.warn("{} could not close or remove the journal {}: {}", name, ended, IoErrors.reason(e));
            }
        }
    }

    @FunctionalInterface
    private interface Ending {
        void apply(Journal journal) throws IOException;
    }

    /** Releases all resources. No other method may be called afterwards. */
    void close() {
        try {
            closed = true;
            journals.close(); // makes the creating thread end soon
            ManagedThread making = maker;
            if (making != null) {
                making.join(STOP_NANOS);
            }
        } catch (IOException e) {
            LOG.warn("{} could not give up the lock of its journals: {}", name, IoErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

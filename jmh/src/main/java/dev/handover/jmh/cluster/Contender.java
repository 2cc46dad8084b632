package dev.handover.jmh.cluster;

import dev.handover.jmh.copies.Copies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A system that is measured. It knows how to start its replica and its client. */
interface Contender {
    /** Returns the name on the command line. */
    String name();

    /** Returns the name in the report. */
    String title();

    /** Returns the released version. */
    String version();

    /**
     * Returns what a reader must know to judge the figures: every setting that is not the default, and how a client
     * reaches the system.
     */
    List<String> settings();

    /** Returns JVM options in addition to those of all systems. */
    default List<String> jvmOptions() {
        return List.of();
    }

    /** Returns the jars that come first on the class path of a replica. */
    default List<Path> jars() {
        return List.of();
    }

    /** Returns the name by which a replica's process finds this system. */
    default String replicaName() {
        return name();
    }

    /** Returns whether the system has linearizable reads that do not go through the log. */
    default boolean reads() {
        return false;
    }

    /** Returns whether the system stores what it acknowledges. Otherwise only its failover is measured. */
    default boolean hasLog() {
        return true;
    }

    default boolean needsZooKeeper() {
        return false;
    }

    /**
     * Is called in each replica and in the client before and after the turns of other systems. A system whose idle
     * threads poll must leave the processors to the others while it rests.
     */
    default void rest(boolean resting) {}

    /** Prepares the benchmark in the benchmark's own process, before the first replica starts. */
    default void prepare(Layout layout) throws IOException, InterruptedException {}

    /** Starts a replica in this process. Returns when the replica takes part in the cluster. */
    Server serve(Layout layout, int self) throws Exception;

    /** Connects to the leader, or to whatever accepts commands. Waits until that is available. */
    Client connect(Layout layout) throws Exception;

    /**
     * A replica, which ends with its process.
     *
     * @param leading whether it leads now
     * @param ledger the commands that it has applied
     * @param copies number of replicas that hold what it acknowledges now
     */
    record Server(BooleanSupplier leading, Ledger ledger, Supplier<Copies> copies) {
        /** Creates a replica of a system that needs a majority. */
        Server(BooleanSupplier leading, Ledger ledger) {
            this(leading, ledger, () -> Copies.OF_A_MAJORITY);
        }

        boolean leads() {
            return leading.getAsBoolean();
        }
    }

    /** A connection to a system, which can have several commands in flight. */
    interface Client extends AutoCloseable {
        /** Called between slices. A former leader may forward commands, so that no answer shows the change. */
        default void findLeader() {}

        /** Sets the listener for answers. To be called before the first command. */
        void listen(Replies replies);

        /**
         * Submits a command. Its answer will name the slot. May be called on any thread, including by the listener
         * while it handles an answer.
         */
        void submit(int slot, byte[] payload);

        /** Performs a linearizable read. */
        default void read(int slot) {
            throw new UnsupportedOperationException("has no reads beside the log");
        }

        @Override
        void close() throws IOException;
    }

    /** Receives answers on the client's threads. */
    interface Replies {
        /**
         * Reports an answer.
         *
         * @param ok true if the slot's command is durable and applied; false if its outcome is unknown
         */
        void reply(int slot, boolean ok);
    }
}

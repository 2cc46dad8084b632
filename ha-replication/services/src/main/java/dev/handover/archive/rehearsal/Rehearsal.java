package dev.handover.archive.rehearsal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.Restore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.continuity.Continuity;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.register.internal.GroupKind;
import dev.handover.shared.SharedState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Restores the newest state of a group from its archive with the application's state machine, and measures the restore.
 * It is isolated from the live group: the restored group is in a temporary directory, has no network, and is removed at
 * the end.
 *
 * <pre>{@code
 * RehearsalReport report = Rehearsal.of(archive, GroupId.of("orders"), OrderBook::new)
 *         .keys(keys) // of an encrypted archive
 *         .live(configurationStore)
 *         .run();
 * }</pre>
 *
 * If the state machine has a {@link StateMachine#stateDigest}, the newest snapshot is also compared with the state that
 * results from applying the log to an older snapshot, or from the beginning.
 *
 * <p>{@link StateMachine#onLeader} is not called, so that work of the leader, such as sending mails, is not done a
 * second time. If the state machine starts other work outside its state, let {@code machines} return one that does not:
 * {@code () -> new OrderBook(Mailer.NONE)}.
 *
 * <p>Not thread-safe.
 */
public final class Rehearsal {
    private static final Logger LOG = Loggers.of(Rehearsal.class);
    private static final NodeId NODE = NodeId.of("rehearsal");

    private final ArchiveStore archive;
    private final GroupId group;
    private final Supplier<? extends StateMachine> machines;
    private ArchiveKeys keys = ArchiveKeys.none();
    private @Nullable Path directory;
    private @Nullable ConfigurationStore live;
    private Consumer<RestoreProgress> progress = told -> {};
    private Duration timeout = Duration.ofHours(1);
    private boolean compares = true;

    private Rehearsal(ArchiveStore archive, GroupId group, Supplier<? extends StateMachine> machines) {
        this.archive = archive;
        this.group = group;
        this.machines = machines;
    }

    /**
     * Prepares a rehearsal.
     *
     * @param archive is not closed by this class
     * @param machines returns a new, empty state machine for each call
     */
    public static Rehearsal of(ArchiveStore archive, GroupId group, Supplier<? extends StateMachine> machines) {
        return new Rehearsal(archive, group, machines);
    }

    /** Sets the keys of an encrypted archive. */
    public Rehearsal keys(ArchiveKeys value) {
        keys = value;
        return this;
    }

    /**
     * Sets where the temporary directory is created, which needs enough space for the group. The default is the
     * system's temporary directory.
     */
    public Rehearsal directory(Path value) {
        directory = value;
        return this;
    }

    /**
     * Sets the configuration store of the live group. It is used to ask the group's leader what was acknowledged, and
     * to record the result as a {@linkplain Continuity proof of continuity}. Without it, the loss (RPO) is not known.
     * For disposable instances, the state is also copied into their database, as in a real restore, and removed again.
     */
    public Rehearsal live(ConfigurationStore value) {
        live = value;
        return this;
    }

    /** Disables the comparison of digests, so that only one state machine is needed. */
    public Rehearsal withoutComparison() {
        compares = false;
        return this;
    }

    /** Sets a listener that receives the progress of the restore about twice a second. */
    public Rehearsal onProgress(Consumer<RestoreProgress> value) {
        progress = value;
        return this;
    }

    /** Sets how long the state machine may take to apply the log; one hour by default. */
    public Rehearsal timeout(Duration value) {
        timeout = value;
        return this;
    }

    /**
     * Starts a node that has no network, no data and its own configuration store, for applications that need a node
     * while they rehearse. It never leads, so an application that joins groups with it does no leader's work. Close it
     * like any other node.
     */
    public static HaNode lonelyNode(NodeId id) {
        Path data = newName(systemTemporary());
        return HaNode.builder(id)
                .configurationStore(new PrivateStore(Environment.of(data), () -> deleteIfPossible(data)))
                .transport(new NoTransport())
                .dataDirectory(data)
                .learner(true)
                .start();
    }

    /**
     * Restores the group. Blocks until that is done.
     *
     * @throws RestoreRefusedException if the archive has no state that can be restored
     * @throws IOException if the restore fails, the state machine stops at a command, or its state differs from the
     *     live one
     */
    public RehearsalReport run() throws IOException, RestoreRefusedException {
        LOG.info(
                "This is a rehearsal: group {} is restored from its archive into a temporary directory, for a private node"
                        + " named '{}'. The live group is not changed, and nothing is lost",
                group,
                NODE);
        Environment environment = environment();
        LiveGroup asked = new LiveGroup(environment, live, group);
        RestoreHistory history = history();
        Consumer<Restore> choice = restore -> {
            if (history != null) {
                restore.history(history.lineage());
            }
        };
        long begun = environment.nanoTime();
        // The group is asked after the newest state was found: what is acknowledged but not archived by then would be
        // lost.
        Restored newest = live instanceof DatabaseStore store && isDisposable(store)
                ? restoreDisposable(store, asked::ask)
                : restore(archive, choice, asked::ask);
        Duration recovery = Duration.ofNanos(newest.servedNanos - begun).minus(asked.waited());
        Comparison comparison = compare(choice, history == null ? 0 : history.comparable(), newest.digest);
        LiveGroup.Loss loss = asked.loss(newest.lineage, newest.index, newest.time);
        RehearsalReport report = new RehearsalReport(
                group,
                newest.index,
                newest.time,
                recovery,
                loss.time(),
                loss.entries(),
                comparison.index,
                environment.now(),
                loss.unknown(),
                comparison.missing);
        record(report);
        return report;
    }

    /**
     * Returns the history that a restore with the live configuration store would use. Null if it cannot be restored;
     * the restore then reports the reason.
     */
    private @Nullable RestoreHistory history() throws IOException {
        List<RestoreHistory> histories = RestoreHistory.list(archive, keys, group, live);
        return histories.isEmpty() || histories.get(0).states().isEmpty() ? null : histories.get(0);
    }

    /** Records the result as a proof of continuity, if the live cluster is given. */
    private void record(RehearsalReport report) {
        ConfigurationStore store = live;
        if (store == null) {
            return;
        } else if (!report.isLossKnown()) {
            LOG.warn(
                    "The rehearsal of group {} is not recorded as a proof of continuity, because its loss is not known: {}",
                    group,
                    report.lossUnknown());
            return;
        }
        try {
            answer(
                    Continuity.recordRestore(store.records(), group, true, report.recovery(), report.lostEntries()),
                    Duration.ofSeconds(10),
                    "the configuration store");
        } catch (IOException | RuntimeException e) { // the rehearsal itself has succeeded
            LOG.warn("The rehearsal of group {} is not recorded as a proof of continuity: {}", group, e.getMessage());
        }
    }

    /**
     * The result of the comparison of digests.
     *
     * @param missing why there was no comparison; empty if there was one
     */
    private record Comparison(long index, String missing) {}

    /** Compares the state of a snapshot with the state that results from applying the log. */
    private Comparison compare(Consumer<Restore> choice, long index, OptionalLong newest)
            throws IOException, RestoreRefusedException {
        if (!compares) {
            return new Comparison(0, "that needs several state machines, and this rehearsal has only one");
        } else if (newest.isEmpty()) {
            return new Comparison(0, "the state machine offers none: override StateMachine.stateDigest");
        }
        if (index == 0) {
            return new Comparison(
                    0, "the archive has no snapshot yet whose state can also be reached by applying the log");
        }
        OptionalLong kept = restore(archive, choice.andThen(restore -> restore.toIndex(index)), () -> {}).digest;
        OptionalLong replayed = restore(
                        archive,
                        choice.andThen(restore -> restore.toIndex(index).replayed()),
                        () -> {})
                .digest;
        if (!kept.equals(replayed)) {
            throw new IOException("the restored state of group " + group + " differs from the live one: after entry "
                    + index + " the log leads to the digest " + replayed + ", and the snapshot of the live state has "
                    + kept + ". The state machine is not deterministic, or its snapshots are not complete");
        }
        return new Comparison(index, "");
    }

    /**
     * A restored state.
     *
     * @param servedNanos when the group answered
     */
    private record Restored(UUID lineage, long index, Instant time, long servedNanos, OptionalLong digest) {}

    /**
     * Restores the group and returns its state.
     *
     * @param found called when the state was found in the archive
     */
    private Restored restore(ArchiveStore source, Consumer<Restore> choice, Runnable found)
            throws IOException, RestoreRefusedException {
        Path temporary = createPrivateDirectory(parent());
        try (PrivateStore store = new PrivateStore(environment())) {
            Restore restore = Restore.from(source, group).keys(keys).node(NODE);
            choice.accept(restore);
            RestorePlan plan = restore.plan(store, List.of());
            found.run();
            plan.carryOut(temporary, source.equals(archive) ? progress : copied -> {});
            StateMachine machine = machines.get();
            try (HaNode node = HaNode.builder(NODE)
                    .configurationStore(store)
                    .transport(new NoTransport())
                    .dataDirectory(temporary)
                    .start()) {
                ReplicatedLog log = node.join(group, NeverLeading.of(machine));
                answer(log.awaitInSync(timeout), timeout, "the restored group");
                long served = environment().nanoTime();
                OptionalLong digest =
                        answer(log.read(Consistency.LINEARIZABLE, machine::stateDigest), timeout, "the state machine");
                return new Restored(
                        plan.lineage(), plan.loss().index(), plan.loss().time(), served, digest);
            }
        } finally {
            delete(temporary);
        }
    }

    private boolean isDisposable(ConfigurationStore store) throws IOException {
        return answer(GroupKind.isDisposable(store, group), Duration.ofSeconds(10), "the database");
    }

    /** Chooses and writes the new history as {@code ha-admin} does, into a scratch folder of the table. */
    @SuppressWarnings("try") // the removal only has to be closed
    private Restored restoreDisposable(DatabaseStore store, Runnable found)
            throws IOException, RestoreRefusedException {
        RestorePlan plan =
                WantedState.newest(ArchiveSettings.of(archive).withKeys(keys)).plan(group, store);
        found.run();
        try (ArchiveStore table =
                new DatabaseArchiveStore(DatabaseRegisters.of(store).source(), store.cluster(), false)) {
            if (table.list(group + "/", "").items().isEmpty()) {
                throw new IOException("the instances would not start from a restore, because they do not archive group "
                        + group + " in the database. Upgrade them to this release");
            }
            ReplacedStates scratch =
                    new ReplacedStates(table, "rehearsal-" + environment().randomUuid());
            try (Closeable removal = scratch.asScratch()) {
                RestoredHistory.write(
                        plan,
                        plan.firstEpoch().epoch(),
                        scratch,
                        SharedState.restoreCleanup(),
                        environment(),
                        progress);
                Restored started = restore(scratch, restore -> restore.keys(ArchiveKeys.none()), () -> {});
                return new Restored(
                        plan.lineage(), plan.loss().index(), plan.loss().time(), started.servedNanos, started.digest);
            }
        }
    }

    private Path parent() {
        return directory == null ? systemTemporary() : directory;
    }

    private Environment environment() {
        return Environment.of(parent());
    }

    private static Path systemTemporary() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    private static Path newName(Path parent) {
        return parent.resolve("handover-rehearsal-" + Environment.of(parent).randomUuid());
    }

    /** Creates a directory that other users cannot read, because it gets the decrypted state. */
    private static Path createPrivateDirectory(Path parent) throws IOException {
        return parent.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? Files.createDirectory(
                        newName(parent),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))
                : Files.createDirectory(newName(parent));
    }

    private <T> T answer(CompletableFuture<T> future, Duration timeout, String who) throws IOException {
        try {
            return environment().get(future, timeout.toMillis() + 1000, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the rehearsal has failed: " + IoErrors.reason(e), e);
        } catch (TimeoutException e) {
            throw new IOException("the rehearsal has failed: " + who + " did not answer within " + timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the rehearsal was interrupted", e);
        }
    }

    private static void deleteIfPossible(Path directory) {
        try {
            if (Files.exists(directory)) {
                delete(directory);
            }
        } catch (IOException e) {
            LOG.warn("The temporary directory {} could not be deleted: {}", directory, IoErrors.reason(e));
        }
    }

    private static void delete(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> found = Files.walk(directory)) {
            all = found.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            FileSystemRules.current().deleteIfExists(path);
        }
    }
}

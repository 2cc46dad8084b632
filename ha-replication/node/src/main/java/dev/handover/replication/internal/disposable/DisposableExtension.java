package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.elections.ElectionRegisters;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.node.NodeExtension;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.writethrough.RowWriter;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.OtherKindException;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RecordRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RestartRules.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Attaches the rules of disposable groups to a node: to all its groups, or only to its elections. Any thread. */
public final class DisposableExtension implements NodeExtension {

    private static final Logger LOG = Loggers.of("dev.handover.replication");

    private static final long CHECK_MILLIS = 250;
    private static final int WORKERS = 4;
    private static final long WORKERS_END_SECONDS = 2;

    private final NodeRuntime node;
    private final Environment environment;
    private final PolledRegisters registers;
    private final @Nullable ArchiveExtension archive;

    /** Null if the node has a data directory. */
    private final @Nullable TemporaryHome home;

    private final ExecutorService workers;
    private final NetworkParts parts;
    private final NoticeWaits waits;
    private final EarlyNotices earlyNotices;
    private final UnreachedNodes unreached;
    private final Map<GroupId, OfGroup> groups = new ConcurrentSkipListMap<>();
    private final Map<GroupId, CompletableFuture<Boolean>> lastLogs = new ConcurrentHashMap<>();
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();

    /**
     * Creates the extension, which removes the node's temporary directory at the end. Attach it after the archive.
     *
     * @param registers those of the database, or {@link ElectionRegisters}, which it closes
     */
    public DisposableExtension(
            NodeRuntime node,
            PolledRegisters registers,
            @Nullable ArchiveExtension archive,
            @Nullable TemporaryHome home) {
        this.node = node;
        this.registers = registers;
        this.archive = archive;
        this.home = home;
        environment = node.environment();
        waits = new NoticeWaits(environment, RecordRegisters.of(environment, node.configurationStore()));
        earlyNotices = new EarlyNotices(node, registers, waits);
        unreached = new UnreachedNodes(node);
        workers = environment.newPool("handover-" + node.self() + "-restart", WORKERS, Duration.ofSeconds(5));
        parts = new NetworkParts(node, workers);
    }

    @Override
    public void start() {
        registrations.add(registers.watchRollbacks(description -> rolledBack()));
        node.events().subscribe(event -> {
            OfGroup group = event instanceof HaEvent.ConfigurationChanged ? groups.get(event.group()) : null;
            if (group != null) {
                // A new group needs its first lease, and a closed one can continue at once.
                group.advanceLeaseAndRestart();
            }
        });
    }

    private void advance() {
        boolean isCutOff = false;
        for (OfGroup group : groups.values()) {
            group.advanceLeaseAndRestart();
            isCutOff |= home != null && group.stepDown.isCutOff();
        }
        parts.report(isCutOff);
        unreached.warnOfUnconnected(groups.keySet());
        waits.advance();
    }

    private void rolledBack() {
        waits.rolledBack();
        for (OfGroup group : groups.values()) {
            group.restart.rolledBack(!(registers instanceof ElectionRegisters));
            group.lease.rolledBack();
        }
    }

    /** A log that was not closed completely may lack entries that were acknowledged from memory. */
    @Override
    public void beforeJoin(GroupId group) {
        CompletableFuture<Boolean> whole = lastLogs.get(group);
        if (whole == null) {
            return;
        }
        String label = "[" + group + " " + node.self() + "] the log in " + node.directoryOf(group);
        if (!whole.isDone()) {
            throw new IllegalStateException(label + " is still being written; check the disk, and try again");
        }
        try {
            if (!whole.getNow(false)) {
                discard(group);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    label + " is incomplete and cannot be removed: " + IoErrors.reason(e) + ". Restart the instance",
                    e);
        }
        lastLogs.remove(group);
    }

    private void discard(GroupId group) throws IOException {
        Path log = node.directoryOf(group);
        if (!Files.exists(log)) {
            return;
        }
        try (Stream<Path> found = Files.walk(log)) {
            for (Path path : found.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public GroupExtension groupJoined(Replica replica) {
        if (!replica.guarantees().hasStoreLease()) {
            return GroupExtension.NONE;
        } else if (isWatching.compareAndSet(false, true)) {
            registrations.add(environment.timers().every(CHECK_MILLIS, TimeUnit.MILLISECONDS, this::advance));
        }
        if (home != null) {
            lastLogs.put(replica.group(), replica.logWrites().closedWhole());
        }
        GroupRegister register = new GroupRegister(replica, registers);
        OfGroup group = replica.guarantees().hasState() ? withState(replica, register) : election(replica, register);
        groups.put(replica.group(), group);
        return group;
    }

    private OfGroup withState(Replica replica, GroupRegister register) {
        RestartAttempt attempt = new RestartAttempt(replica, node.configurationStore(), register);
        ArchiveExtension table = Objects.requireNonNull(archive, "archive");
        return new WithState(replica, register, attempt, new RowWriter(replica, attempt.rows(), table), table);
    }

    private OfGroup election(Replica replica, GroupRegister register) {
        ElectionRestart attempt =
                new ElectionRestart(replica, register, registers instanceof ElectionRegisters record ? record : null);
        WriteThroughRows rows = attempt.rows();
        return new Election(replica, register, attempt, rows == null ? null : new RowWriter(replica, rows, null));
    }

    @Override
    public void groupsStop(Supplier<List<GroupId>> awaitInSync) {
        if (groups.isEmpty()) {
            return;
        }
        List<GroupId> members = awaitInSync.get(); // the time for closing begins after their hand-overs
        LOG.debug("[{}] has stopped as a member of {}", node.self(), members);
        ClosingDeadline deadline = new ClosingDeadline(environment);
        List<CompletableFuture<?>> elections = new ArrayList<>();
        List<WithState> others = new ArrayList<>();
        for (OfGroup group : groups.values()) {
            if (group instanceof Election election) {
                elections.add(election.attempt.closeIfLast());
            } else if (group instanceof WithState other) {
                others.add(other);
            }
        }
        others.forEach(group -> group.closing.closeIfLast(deadline));
        others.forEach(group -> group.lastUpload.finish(deadline));
        awaitClosed(CompletableFuture.allOf(elections.toArray(CompletableFuture[]::new)), deadline);
        others.forEach(group -> group.closing.awaitStartUpload(deadline));
    }

    /**
     * The last voter that stops cannot store anything, and a log on disk needs no mark. So such a node hardly waits.
     */
    private void awaitClosed(CompletableFuture<?> elections, ClosingDeadline deadline) {
        boolean isNeeded = node.options().topology().electsInMemory();
        long nanos = home != null
                ? deadline.leftNanos()
                : node.options().timeouts().drain().toNanos() / (isNeeded ? 1 : 4);
        try {
            environment.get(elections, nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            Loggers.log(
                    LOG,
                    isNeeded ? Level.WARN : Level.DEBUG,
                    "[{}] cannot close its elections, because that was not confirmed in time ({})."
                            + " If no other instance runs, the next one waits for the store lease",
                    node.self(),
                    IoErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the other steps of closing follow
        }
    }

    @Override
    public void beforeThreadsEnd() {
        registrations.forEach(Registration::close);
        groups.values().forEach(OfGroup::leaves);
        if (registers instanceof ElectionRegisters record) {
            record.close();
        }
        workers.shutdownNow();
        try {
            if (!workers.awaitTermination(WORKERS_END_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("[{}] is closed while the archive is still being read", node.self());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the threads end on their own
        }
    }

    @Override
    public void close() {
        if (home != null) {
            home.close();
        }
    }

    /** The lease and the restart, which all groups have. */
    private abstract class OfGroup implements GroupExtension {

        final Replica replica;
        final GroupRegister register;

        /** Null unless the marks are in the database's table. */
        final @Nullable RowWriter writer;

        private final MinorityStepDown stepDown;
        private final StoreLeaseRenewal lease;
        private final GroupRestart restart;
        private volatile @Nullable Registration observed;

        // The last read, which most polls repeat. Used by one observer at a time.
        private byte @Nullable [] content;
        private @Nullable State state;

        OfGroup(Replica replica, GroupRegister register, Restarter attempt, @Nullable RowWriter writer) {
            this.replica = replica;
            this.register = register;
            this.writer = writer;
            stepDown = new MinorityStepDown(replica, writer);
            lease = new StoreLeaseRenewal(
                    replica,
                    register,
                    stepDown,
                    replica.guarantees().durability().loneLeaseNanos());
            restart = new GroupRestart(replica, register, attempt, workers, earlyNotices, waits, unreached);
        }

        @Override
        public void starts(List<NodeId> connected) {
            observed = registers.observeForLease(GroupRecord.name(replica.group()), this::read);
            register.read();
        }

        private void read(Register found, long begunNanos, long committedNanos) {
            State now;
            try {
                now = Arrays.equals(found.content(), content) ? state : State.of(found);
            } catch (IllegalArgumentException e) {
                LOG.debug("{} gets no lease; the read of the configuration reports why", replica.label(), e);
                return;
            }
            content = found.content();
            state = now;
            if (now == null && found.content() != null) {
                replica.post(new Event.DataLost(
                        String.valueOf(OtherKindException.groupHasDisks().getMessage())));
                return;
            }
            beforeLease(now);
            stepDown.read(now, begunNanos);
            lease.read(now, begunNanos, committedNanos);
            restart.read(now);
            afterLease(now);
        }

        void beforeLease(@Nullable State now) {}

        void afterLease(@Nullable State now) {}

        void advanceLeaseAndRestart() {
            if (!replica.driver().isResting() || !lease.hasFreshLongLease()) { // otherwise, the polls are enough
                lease.renewIfHalfUsed();
                restart.advanceRestart();
            }
            if (writer != null) {
                writer.advance();
            }
        }

        @Override
        public void execute(Effect.OfTable effect) {
            Objects.requireNonNull(writer, "writer").execute(effect);
        }

        @Override
        public String awaited() {
            return restart.awaited();
        }

        @Override
        public Duration restartDelay() {
            return restart.delay();
        }

        @Override
        public boolean awaitsRestart() {
            return restart.isPending();
        }

        void removeLog() {
            try {
                discard(replica.group());
            } catch (IOException e) {
                LOG.info("{} has not removed its log: {}", replica.label(), IoErrors.reason(e));
            }
        }

        @Override
        public void leaves() {
            waits.left(replica.group());
            groups.remove(replica.group(), this);
            Registration registration = observed;
            if (registration != null) {
                registration.close();
            }
        }
    }

    private final class Election extends OfGroup {

        private final ElectionRestart attempt;

        Election(Replica replica, GroupRegister register, ElectionRestart attempt, @Nullable RowWriter writer) {
            super(replica, register, attempt, writer);
            this.attempt = attempt;
        }

        @Override
        public CompletableFuture<?> beforeBoot() {
            return registers instanceof ElectionRegisters record
                    ? record.join(
                            replica.group(), replica.guarantees().storeLease().toNanos())
                    : CompletableFuture.completedFuture(true);
        }

        /** The watch of a restored ZooKeeper does not report a new beginning. */
        @Override
        void afterLease(@Nullable State now) {
            VersionedConfiguration stored = now == null ? null : now.stored();
            Configuration known = replica.standing().configuration();
            if (stored != null && known != null && stored.configuration().epoch() > known.epoch()) {
                replica.post(new Event.ConfigurationSeen(stored));
            }
        }

        @Override
        void advanceLeaseAndRestart() {
            super.advanceLeaseAndRestart();
            attempt.storeMark();
        }

        @Override
        public void execute(Effect.OfTable effect) {
            if (writer == null && effect instanceof Effect.LeadsAlone alone) {
                attempt.mark(alone.configuration());
            } else {
                super.execute(effect);
            }
        }

        /** E1: removes a log on disk that is of no more use, unless the election could not continue without it. */
        @Override
        public void left() {
            Configuration last = replica.standing().configuration();
            if (last != null
                    && (node.options().topology().electsInMemory()
                            || replica.standing().fault() != null)
                    && (replica.guarantees().isReplaceable(last) || !last.isInSync(replica.self()))
                    && replica.logWrites().closedWhole().isDone()) {
                removeLog();
            }
        }
    }

    private final class WithState extends OfGroup {
        private final RestartAttempt attempt;
        private final RowWriter rows;
        private final GroupClosing closing;
        private final LossBound bound;
        private final UploadAfterFault lastUpload;
        private final WriteWindow window;
        private final UploadProgress progress;

        // What the core was told last. Guarded by this.
        private boolean isTableAway;
        private boolean cannotStore;

        WithState(
                Replica replica,
                GroupRegister register,
                RestartAttempt attempt,
                RowWriter rows,
                ArchiveExtension table) {
            super(replica, register, attempt, rows);
            this.attempt = attempt;
            this.rows = rows;
            closing = new GroupClosing(replica, registers, attempt, table, rows);
            bound = new LossBound(replica, table);
            lastUpload = new UploadAfterFault(replica, register, table, workers);
            progress = table.progress(replica.group());
            window = new WriteWindow(
                    replica,
                    progress,
                    Objects.requireNonNull(node.options().persistence().table(), "table"));
        }

        @Override
        void beforeLease(@Nullable State now) {
            Configuration stored = now == null ? null : now.configuration();
            if (stored != null) {
                attempt.stored(stored);
            }
        }

        @Override
        void afterLease(@Nullable State now) {
            lastUpload.read(now);
        }

        @Override
        void advanceLeaseAndRestart() {
            super.advanceLeaseAndRestart();
            lastUpload.advance();
            rows.checkMark(groups.size());
            reportTable();
        }

        private synchronized void reportTable() {
            if ((rows.isUnproven() || progress.isStoreAway()) != isTableAway) {
                isTableAway = !isTableAway;
                replica.post(new Event.TableAway(isTableAway));
            }
            long nanos = environment.nanoTime();
            if ((rows.cannotStore(nanos) || bound.givesWay(nanos)) != cannotStore) {
                cannotStore = !cannotStore;
                replica.post(new Event.CannotStore(cannotStore));
            }
        }

        /** L2: a mark is of no use until the archive has the entries before it. */
        @Override
        public void execute(Effect.OfTable effect) {
            super.execute(effect);
            if (effect instanceof Effect.LeadsAlone alone) {
                progress.urge(alone.configuration().lineage(), alone.index());
            }
        }

        @Override
        public void committed(List<LogEntry> entries) {
            bound.committed(entries);
            window.committed(entries);
        }

        @Override
        public Intake intake(long nowNanos) {
            Intake intake = rows.isStuck(nowNanos) ? Intake.CLOSED : bound.intake(nowNanos);
            return intake != Intake.OPEN ? intake : window.intake(nowNanos);
        }

        @Override
        public long roomBytes() {
            return window.roomBytes();
        }

        @Override
        public String backlog() {
            String reason = rows.backlog();
            reason = reason.isEmpty() ? bound.backlog() : reason;
            return reason.isEmpty() ? window.backlog(bound::problem) : reason;
        }

        /** A replica that has stopped itself would do so again, so the next one begins without its log. */
        @Override
        public void left() {
            if (replica.standing().fault() != null) {
                removeLog();
            }
        }
    }
}

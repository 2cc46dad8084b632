package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.io.IoErrors;
import dev.handover.logging.Loggers;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.node.NodeExtension;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.Persistence;
import dev.handover.replication.internal.writethrough.RowWriter;
import dev.handover.replication.internal.writethrough.SharedHostWarning;
import dev.handover.replication.protocol.Effect;
import dev.handover.replication.protocol.Event;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.register.GroupRecord;
import dev.handover.replication.register.Register;
import dev.handover.replication.register.internal.OtherKindException;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RestartRules.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Attaches the rules of disposable groups to a node. Any thread. */
public final class DisposableExtension implements NodeExtension {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long CHECK_MILLIS = 250;
    private static final long HOST_CHECK_SECONDS = 5;
    private static final int WORKERS = 4;
    private static final long WORKERS_END_SECONDS = 2;

    private final NodeRuntime node;
    private final Environment environment;
    private final PolledRegisters registers;
    private final @Nullable ArchiveExtension archive;
    private final TemporaryHome home;
    private final ExecutorService workers;
    private final NetworkParts parts;
    private final EarlyNotices earlyNotices;
    private final Map<GroupId, OfGroup> groups = new ConcurrentSkipListMap<>();
    private final Map<GroupId, CompletableFuture<Boolean>> lastLogs = new ConcurrentHashMap<>();
    private volatile List<Registration> registrations = List.of();

    /** Creates the extension, which removes the node's directory at the end. Attach it after the archive. */
    public DisposableExtension(
            NodeRuntime node, PolledRegisters registers, @Nullable ArchiveExtension archive, TemporaryHome home) {
        this.node = node;
        this.registers = registers;
        this.archive = archive;
        this.home = home;
        environment = node.environment();
        earlyNotices = new EarlyNotices(node, registers);
        workers = environment.newPool("handover-" + node.self() + "-restart", WORKERS, Duration.ofSeconds(5));
        parts = new NetworkParts(node, workers);
    }

    @Override
    public void start() {
        Registration looks = environment.timers().every(CHECK_MILLIS, TimeUnit.MILLISECONDS, this::advance);
        SharedHostWarning sharedHost = new SharedHostWarning();
        Registration hosts = environment
                .timers()
                .every(HOST_CHECK_SECONDS, TimeUnit.SECONDS, () -> sharedHost.check(node.replicas()));
        warnIfTableIsReplaced();
        registrations = List.of(looks, hosts, registers.watchRollbacks(description -> rolledBack()));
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
            isCutOff |= group.stepDown.isCutOff();
        }
        parts.report(isCutOff);
    }

    private void warnIfTableIsReplaced() {
        Persistence persistence = node.options().persistence();
        ArchiveSettings outside = persistence.outside();
        if (outside != null && persistence.table() == null) {
            LOG.warn(
                    "[{}] the archive {} replaces the database's table, so no write waits for a copy outside the"
                            + " instances. Even if the only instance is killed, acknowledged writes can be lost, and"
                            + " the next one waits for the store lease. This is deprecated, and a restore needs the"
                            + " table. Keep both with archiveBesideTable"
                            + " (handover.archive.beside-table=true); see docs/operations/losses.md",
                    node.self(),
                    outside.store().location());
        }
    }

    private void rolledBack() {
        earlyNotices.rolledBack();
        for (OfGroup group : groups.values()) {
            group.restart.rolledBack();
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
        lastLogs.put(replica.group(), replica.logWrites().closedWhole());
        OfGroup group = new OfGroup(replica);
        groups.put(replica.group(), group);
        return group;
    }

    @Override
    public void groupsStop(Supplier<List<GroupId>> awaitInSync) {
        List<GroupId> members = awaitInSync.get(); // the time for closing begins after their hand-overs
        LOG.debug("[{}] has stopped as a member of {}", node.self(), members);
        ClosingDeadline deadline = new ClosingDeadline(environment);
        groups.values().forEach(group -> group.closing.closeIfLast(deadline));
        for (OfGroup group : groups.values()) {
            if (group.lastUpload != null) {
                group.lastUpload.finish(deadline);
            }
        }
    }

    @Override
    public void beforeThreadsEnd() {
        registrations.forEach(Registration::close);
        groups.values().forEach(OfGroup::leaves);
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
        home.close();
    }

    private final class OfGroup implements GroupExtension {
        private final Replica replica;
        private final GroupRegister register;
        private final MinorityStepDown stepDown;
        private final StoreLeaseRenewal lease;
        private final RestartAttempt attempt;
        private final GroupRestart restart;
        private final GroupClosing closing;
        /** Null if the group has nothing to lose. */
        private final @Nullable LossBound bound;

        /** Null if the group has nothing to lose. */
        private final @Nullable UploadAfterFault lastUpload;
        /** Null unless the archive is in the database. */
        private final @Nullable RowWriter writer;
        /** Null unless the group has state, and its archive is in the database. */
        private final @Nullable WriteWindow window;

        private volatile @Nullable Registration observed;

        OfGroup(Replica replica) {
            this.replica = replica;
            register = new GroupRegister(replica, registers);
            attempt = new RestartAttempt(replica, node.configurationStore(), register);
            WriteThroughRows rows = attempt.loneRows();
            writer = rows == null || archive == null ? null : new RowWriter(replica, rows, archive, attempt.hasState());
            stepDown = new MinorityStepDown(replica, writer);
            lease = new StoreLeaseRenewal(
                    replica, register, stepDown, attempt.durability().loneLeaseNanos());
            restart = new GroupRestart(replica, register, attempt, workers, earlyNotices);
            closing = new GroupClosing(replica, registers, attempt, archive, writer);
            bound = archive != null && attempt.hasState() ? new LossBound(replica, archive) : null;
            lastUpload = archive != null && attempt.hasState()
                    ? new UploadAfterFault(replica, register, archive, workers)
                    : null;
            ArchiveSettings table = node.options().persistence().table();
            window = archive != null && table != null && attempt.hasState()
                    ? new WriteWindow(replica, archive.progress(replica.group()), table)
                    : null;
        }

        @Override
        public void starts(List<NodeId> connected) {
            observed = registers.observeForLease(GroupRecord.name(replica.group()), this::read);
            register.read();
        }

        private void read(Register found, long begunNanos, long committedNanos) {
            State now;
            try {
                now = State.of(found);
            } catch (IllegalArgumentException e) {
                LOG.debug("{} gets no lease; the read of the configuration reports why", replica.label(), e);
                return;
            }
            if (now == null && found.content() != null) {
                replica.post(new Event.DataLost(
                        String.valueOf(OtherKindException.groupHasDisks().getMessage())));
                return;
            }
            Configuration stored = now == null ? null : now.configuration();
            if (stored != null) {
                attempt.stored(stored);
            }
            stepDown.read(now, begunNanos);
            lease.read(now, begunNanos, committedNanos);
            restart.read(now);
            if (lastUpload != null) {
                lastUpload.read(now);
            }
        }

        void advanceLeaseAndRestart() {
            lease.renewIfHalfUsed();
            restart.advanceRestart();
            if (lastUpload != null) {
                lastUpload.advance();
            }
            if (writer != null) {
                writer.advance();
            }
        }

        @Override
        public void execute(Effect.OfLoneLeader effect) {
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

        @Override
        public void committed(List<LogEntry> entries) {
            if (bound != null) {
                bound.committed(entries);
            }
            if (window != null) {
                window.committed(entries);
            }
        }

        @Override
        public Intake intake(long nowNanos) {
            if (writer != null && writer.isStuck(nowNanos)) {
                if (bound != null) {
                    bound.giveWayIfUnconnected(nowNanos, writer.unconnectedNanos(nowNanos));
                }
                return Intake.CLOSED;
            }
            Intake intake = bound == null ? Intake.OPEN : bound.intake(nowNanos);
            return window == null || intake != Intake.OPEN ? intake : window.intake(nowNanos);
        }

        @Override
        public long roomBytes() {
            return window == null ? Long.MAX_VALUE : window.roomBytes();
        }

        @Override
        public String backlog() {
            String reason = writer == null ? "" : writer.backlog();
            if (reason.isEmpty() && bound != null) {
                reason = bound.backlog();
            }
            return reason.isEmpty() && window != null ? window.backlog() : reason;
        }

        /** A replica that has stopped itself would do so again, so the next one begins without its log. */
        @Override
        public void left() {
            if (replica.standing().fault() != null) {
                try {
                    discard(replica.group());
                } catch (IOException e) {
                    LOG.info("{} has not removed its log: {}", replica.label(), IoErrors.reason(e));
                }
            }
        }

        @Override
        public void leaves() {
            restart.leaves();
            groups.remove(replica.group(), this);
            Registration registration = observed;
            if (registration != null) {
                registration.close();
            }
        }
    }
}

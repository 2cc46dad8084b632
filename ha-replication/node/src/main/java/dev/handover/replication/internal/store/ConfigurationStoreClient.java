package dev.handover.replication.internal.store;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.coordination.internal.LeaseStore;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.OtherKindException;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RestartRules;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects a group with the configuration store: requests of the protocol core become calls, and the results become
 * events. Any thread.
 *
 * <p>A store that was restored from an older state is not trusted. Its answers are not passed to the core if they
 * contradict the newest configuration that this replica has seen, and nothing is changed in the store until it has that
 * configuration again.
 */
public final class ConfigurationStoreClient {
    /** The replica that uses the store. */
    public interface Owner extends CommitNotes.Owner {
        /** Passes on the entries that an operator has excluded from the group. */
        void skip(SkippedEntries entries);

        /** Notes whether the store has returned to an older state of this group. */
        void storeRolledBack(boolean back);

        /** Notes that no other node has ever started with the group. */
        void isOnlyNode();

        /** Returns the state machine if it keeps the time of its log, and therefore needs the store's clock. */
        @Nullable
        HostedStateMachine hosted();
    }

    private static final Logger LOG = Loggers.of(ConfigurationStoreClient.class);
    private static final long ROLLED_BACK_PAUSE_MILLIS = 1000;
    private static final long CLOCK_TIMEOUT_MILLIS = 2000;

    private final ReplicaContext replica;
    private final Owner owner;
    private final ConfigurationStore store;
    private final AtomicBoolean rolledBack = new AtomicBoolean();
    /** The newest configuration in the store when it was found to be rolled back. */
    private volatile @Nullable VersionedConfiguration older;

    private final StartCheck startCheck;
    private final CommitNotes commitNotes;
    private volatile boolean skippedKnown;
    private volatile boolean clockAsked;
    private volatile boolean closed;
    /** Whether a disposable group waits for a new history, because the store was rolled back. */
    private volatile boolean frozen;

    private final AtomicReference<@Nullable Registration> watch = new AtomicReference<>();
    private volatile String trouble = "";
    /** Why the store has refused the core's last request; empty if it has not. */
    private volatile String refusal = "";
    /** Why the store has refused the last read of {@link #probeStore}; empty if it has not. */
    private volatile String refusalOfLook = "";

    public ConfigurationStoreClient(ReplicaContext replica, Owner owner, ConfigurationStore store) {
        this.replica = replica;
        this.owner = owner;
        this.store = store;
        startCheck = new StartCheck(replica, store);
        commitNotes = new CommitNotes(replica, owner, store);
    }

    public CommitNotes commitNotes() {
        return commitNotes;
    }

    public void watch() {
        watch.set(store.watch(replica.group(), seen -> {
            if (FeatureLevels.hasSkippedEntries(seen.configuration().featureLevel())) {
                readSkippedEntries(seen.configuration());
            }
            if (isForked(known(), seen.configuration())) {
                probeStore();
            } else {
                replica.post(new Event.ConfigurationSeen(seen));
            }
        }));
    }

    /**
     * Reads the configuration only to find out whether the store answers, and whether it was rolled back. Completes
     * exceptionally if it does not answer.
     */
    public CompletableFuture<Void> probeStore() {
        Configuration known = known(); // read before the request, so the answer cannot be older
        try {
            CompletableFuture<Void> looked = store.read(replica.group()).thenAccept(found -> {
                if (refusal.isEmpty()) {
                    trouble = "";
                }
                compare(known, found.orElse(null));
            });
            looked.whenComplete((done, failure) -> refusalOfLook = refusalOf(failure));
            return looked;
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns why the store answers, but does not allow this group to be read or changed; empty if it does. */
    public String refusal() {
        String known = refusal;
        return known.isEmpty() ? refusalOfLook : known;
    }

    private static String refusalOf(@Nullable Throwable failure) {
        Throwable reason = unwrapped(failure);
        return reason instanceof StoreRefusedException ? String.valueOf(reason.getMessage()) : "";
    }

    private static @Nullable Throwable unwrapped(@Nullable Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * Returns whether the store has an older configuration than this replica has seen, or another one of the same
     * epoch.
     */
    public boolean isRolledBack() {
        return rolledBack.get();
    }

    /** Sets whether proposals are held back, because the register of a disposable group refuses them. */
    public void freeze(boolean value) {
        frozen = value;
        if (value) {
            trouble = DisposableGroup.FROZEN;
        }
        probeStore();
    }

    private @Nullable Configuration known() {
        return replica.standing().configuration();
    }

    private static boolean isForked(@Nullable Configuration known, Configuration found) {
        return known != null && found.epoch() == known.epoch() && !found.nonce().equals(known.nonce());
    }

    /**
     * Compares the store's configuration with the one that was known before the request. Returns false if the store was
     * rolled back.
     */
    private boolean compare(@Nullable Configuration known, @Nullable VersionedConfiguration found) {
        if (known == null || closed) {
            return true;
        }
        Configuration stored = found == null ? null : found.configuration();
        boolean back = stored == null || stored.epoch() < known.epoch() || isForked(known, stored);
        boolean continuesItself = replica.guarantees().hasStoreLease(); // and has its own report
        boolean changed = rolledBack.getAndSet(back) != back;
        if (changed) {
            owner.storeRolledBack(back);
        }
        if (changed && !continuesItself) {
            replica.publish(new HaEvent.StoreRolledBack(
                    replica.environment().now(),
                    replica.self().node(),
                    replica.group(),
                    known.epoch(),
                    stored == null ? 0 : stored.epoch(),
                    !back));
        }
        if (back) {
            older = found;
            trouble = "it was restored from an older state, which is not used";
            if (stored != null
                    && !continuesItself
                    && (isForked(known, stored) || !stored.lineage().equals(known.lineage()))) {
                replica.post(
                        new Event.DataLost("The configuration store was rolled back or wiped, and " + stored.leader()
                                + " leads the group from that state on, in epoch " + stored.epoch()
                                + ": there are two histories. Two leaders must not serve, so this replica has stopped itself; its data is complete up to epoch "
                                + known.epoch()
                                + ". Before anything else, " + RebuildAdvice.RECOVER));
            }
        }
        return !back;
    }

    /**
     * Reports a conflict if the core can distinguish the stored configuration from its own proposal, which it then
     * drops. Otherwise, the outcome is reported as unknown.
     */
    private void refuseLater(int expectedVersion, Configuration proposal) {
        VersionedConfiguration stored = older;
        boolean differs = stored != null
                && stored.version() != expectedVersion
                && stored.configuration().epoch() < proposal.epoch() - 1;
        postLater(new Event.CasCompleted(
                proposal.nonce(), differs ? new CasOutcome.Conflict(stored) : new CasOutcome.InDoubt(trouble)));
    }

    /**
     * Reports the event after a pause. The core would otherwise repeat its request immediately, though nothing changes
     * before an operator acts.
     */
    private void postLater(Event event) {
        replica.environment()
                .timers()
                .after(ROLLED_BACK_PAUSE_MILLIS, TimeUnit.MILLISECONDS, () -> replica.post(event));
    }

    /**
     * Reads the skipped entries, and repeats that until it succeeds, because a running replica must know of every such
     * decision.
     */
    private void readSkippedEntries(Configuration configuration) {
        SkippedEntries.read(store, replica.group(), configuration).whenComplete((skipped, failure) -> {
            if (failure == null) {
                owner.skip(skipped);
            } else if (!closed) {
                replica.environment().timers().after(1, TimeUnit.SECONDS, () -> readSkippedEntries(configuration));
            }
        });
    }

    public void read() {
        Configuration known = known();
        CompletableFuture<Optional<VersionedConfiguration>> answer;
        try {
            answer = store.read(replica.group());
            SiteStart site = replica.node().siteStart();
            if (site != null && replica.standing().role() == Role.RECOVERING) {
                RecoveredReplica log = replica.store().recovered();
                answer = answer.thenCompose(found -> site.siteReturn().beforeStart(replica.group(), log, found));
            }
            if (!skippedKnown) { // nothing is applied before the first configuration is known
                answer = answer.thenCompose(this::withSkippedEntries);
            }
            HostedStateMachine hosted = owner.hosted();
            if (hosted != null && !clockAsked) { // the first configuration may let this replica lead
                answer = answer.thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(found)
                        : readClock(hosted).thenApply(read -> found));
            }
            answer = startCheck.before(answer);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete(new Answer(Answer.READ, null, 0, known));
    }

    /** Passes the store's time on, if it has one. Completes normally, because the wall clock remains. */
    private CompletableFuture<?> readClock(HostedStateMachine hosted) {
        clockAsked = true;
        Environment environment = replica.environment();
        long askedNanos = environment.nanoTime();
        CompletableFuture<Long> time;
        try {
            time = store.records().clockMillis();
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> read = environment.newFuture();
        time.whenComplete((millis, failure) -> {
            if (failure != null) {
                LOG.debug("{} the clock of the configuration store is not known", replica.label(), failure);
            } else if (millis != VersionedRecord.UNKNOWN) {
                hosted.storeTime(millis, environment.nanoTime() - askedNanos);
            }
            read.complete(true);
        });
        return environment.timers().completeOnTimeout(read, false, CLOCK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Optional<VersionedConfiguration>> withSkippedEntries(
            Optional<VersionedConfiguration> found) {
        if (found.isEmpty()
                || !FeatureLevels.hasSkippedEntries(found.get().configuration().featureLevel())) {
            return CompletableFuture.completedFuture(found);
        }
        return SkippedEntries.read(store, replica.group(), found.get().configuration())
                .thenApply(skipped -> {
                    owner.skip(skipped);
                    skippedKnown = true;
                    return found;
                });
    }

    public void compareAndSet(int expectedVersion, Configuration next) {
        if (rolledBack.get()
                || frozen) { // versions restart in a restored store, so the expected one could match by chance
            refuseLater(expectedVersion, next);
            return;
        }
        Configuration known = known();
        CompletableFuture<CasOutcome> answer;
        try {
            answer = store.compareAndSet(replica.group(), expectedVersion, next);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete(new Answer(Answer.COMPARE_AND_SET, next, expectedVersion, known));
    }

    public void recordBoot(ReplicaId self, long bootCounter) {
        CompletableFuture<Long> answer;
        try {
            CompletableFuture<Void> others = findFormerNodes(self);
            answer = boot(self, bootCounter)
                    .thenCombine(others, (before, looked) -> before)
                    .thenCombine(replica.extensions().beforeBoot(), (before, done) -> before);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete(new Answer(Answer.RECORD_BOOT, null, 0, null));
    }

    /** A disposable replica starts only once, so it needs no boot record. */
    private CompletableFuture<Long> boot(ReplicaId self, long bootCounter) {
        NodeOptions options = replica.node().options();
        if (ElectionIds.isInMemory(self) && store instanceof LeaseStore servers) {
            return servers.admit(replica.group(), self).thenApply(admitted -> 0L);
        } else if (options.hasStoreLease() && options.hasElectionRecord()) {
            return CompletableFuture.completedFuture(0L);
        } else if (!options.hasStoreLease()) {
            return store.recordBoot(replica.group(), self, bootCounter);
        }
        PolledRegisters.Holder polled = (PolledRegisters.Holder) store;
        RegisterChange<Boolean> join = RestartRules.join(
                options.topology().storeLease().toNanos(), replica.environment().currentTimeMillis());
        return polled.registers()
                .change(GroupRecord.name(replica.group()), join)
                .thenApply(stored -> 0L);
    }

    /**
     * Finds out whether the group has ever had another node, so that this is known before the group's first
     * configuration. Never fails.
     */
    private CompletableFuture<Void> findFormerNodes(ReplicaId self) {
        CompletableFuture<SortedSet<NodeId>> started;
        try {
            started = store.startedNodes(replica.group());
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(null);
        }
        return started.handle((nodes, failure) -> {
            if (failure == null && Set.of(self.node()).containsAll(nodes)) {
                owner.isOnlyNode();
            }
            return null;
        });
    }

    /**
     * Handles the store's answer to a request. There is one class for all requests, so that a follower has loaded it
     * before a failover.
     */
    private final class Answer implements BiConsumer<@Nullable Object, @Nullable Throwable> {
        static final int READ = 0;
        static final int RECORD_BOOT = 1;
        static final int COMPARE_AND_SET = 2;

        private final int question;
        private final @Nullable Configuration proposal;
        private final int expectedVersion;
        private final @Nullable Configuration known;

        /**
         * Creates the handler for one request.
         *
         * @param proposal the proposed configuration; null if the request was a read
         * @param known the newest configuration when the request was made
         */
        Answer(int question, @Nullable Configuration proposal, int expectedVersion, @Nullable Configuration known) {
            this.question = question;
            this.proposal = proposal;
            this.expectedVersion = expectedVersion;
            this.known = known;
        }

        @Override
        public void accept(@Nullable Object answer, @Nullable Throwable failure) {
            Configuration next = proposal;
            if (next != null) {
                compared(next, (CasOutcome) answer, failure);
                return;
            }
            Throwable reason = unwrapped(failure);
            refusal = refusalOf(failure);
            trouble = reason == null ? "" : String.valueOf(reason.getMessage());
            if (question == READ) {
                if (answer == null) {
                    replica.post(new Event.ConfigurationUnavailable());
                    return;
                }
                VersionedConfiguration found = (VersionedConfiguration) ((Optional<?>) answer).orElse(null);
                if (compare(known, found)) {
                    replica.post(new Event.ConfigurationRead(found, startCheck.firstEpoch()));
                } else {
                    postLater(new Event.ConfigurationUnavailable());
                }
            } else if (reason instanceof OtherKindException) {
                replica.post(new Event.DataLost(trouble));
            } else {
                replica.post(answer == null ? new Event.BootUnavailable() : new Event.BootRecorded((Long) answer));
            }
        }

        private void compared(Configuration next, @Nullable CasOutcome outcome, @Nullable Throwable failure) {
            refusal = refusalOf(failure);
            if (outcome instanceof CasOutcome.Conflict conflict && !compare(known, conflict.current())) {
                refuseLater(expectedVersion, next);
                return;
            }
            if (outcome instanceof CasOutcome.Applied || outcome instanceof CasOutcome.Conflict) {
                trouble = "";
                replica.post(new Event.CasCompleted(next.nonce(), outcome));
                return;
            }
            // R10: a lost answer is neither success nor failure
            CasOutcome.InDoubt doubt =
                    outcome instanceof CasOutcome.InDoubt told ? told : new CasOutcome.InDoubt(String.valueOf(failure));
            trouble = doubt.cause();
            replica.post(new Event.CasCompleted(next.nonce(), doubt));
        }
    }

    /** Returns why a new group does not begin yet, see {@link NewGroupCheck#waitsFor}. */
    public String waitsFor() {
        return startCheck.waitsFor();
    }

    /** Returns the error of the last call; empty if it was answered. */
    public String trouble() {
        return trouble;
    }

    public void close() {
        closed = true;
        owner.storeRolledBack(false);
        Registration registration = watch.getAndSet(null);
        if (registration != null) {
            registration.close();
        }
    }
}

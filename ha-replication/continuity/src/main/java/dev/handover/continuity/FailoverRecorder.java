package dev.handover.continuity;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.internal.Recorder;
import dev.handover.continuity.internal.action.ActionLedger;
import dev.handover.continuity.internal.action.ActionRunner;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Identity;
import dev.handover.continuity.internal.audit.FailoverFields;
import dev.handover.continuity.internal.audit.FailureKinds;
import dev.handover.continuity.internal.availability.AvailabilityFile;
import dev.handover.continuity.internal.availability.AvailabilityProbe;
import dev.handover.continuity.internal.availability.ProbeResults;
import dev.handover.continuity.internal.clock.ClockSkewMonitor;
import dev.handover.continuity.internal.dependency.BreakerMonitor;
import dev.handover.continuity.internal.failover.ColourOutages;
import dev.handover.continuity.internal.failover.EpochStart;
import dev.handover.continuity.internal.failover.LeaderHistory;
import dev.handover.continuity.internal.failover.PeerConnections;
import dev.handover.continuity.internal.failover.PendingObservations;
import dev.handover.continuity.internal.failover.RebuildDetector;
import dev.handover.continuity.internal.failover.StoreOutageDetector;
import dev.handover.continuity.internal.incident.IncidentLog;
import dev.handover.continuity.internal.incident.IncidentReporter;
import dev.handover.continuity.internal.profile.ProfilePublisher;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Records each failover and each leadership transfer once for the whole cluster. They are stored in the record
 * {@code failovers} of the configuration store, which is changed only by compare-and-set.
 *
 * <p>The information comes from the group's log, which all replicas have, so any of them can record it. The new leader
 * does so after half a second, another replica after three seconds, or a replica that applies the log again after a
 * restart. While there is nothing to record, there are no timers and no requests. The recorder has no thread of its
 * own. Any thread may call it, and no call waits for the store.
 */
final class FailoverRecorder implements Recorder {

    private static final Logger LOG = Loggers.of(FailoverRecorder.class);

    private final Environment environment;
    private final NodeId self;
    private final Map<GroupId, LeaderHistory> groups = new ConcurrentHashMap<>();
    private final PeerConnections peers = new PeerConnections();
    private final Targets targets;
    private final RebuildDetector rebuilds;
    private final StoreOutageDetector outages;
    private final ColourOutages colours;
    private final PendingObservations observations = new PendingObservations();
    private final AvailabilityProbe reads;
    private volatile Function<GroupId, @Nullable CompletableFuture<?>> reader = group -> null;
    private volatile @Nullable Function<NodeId, CompletableFuture<Duration>> silence;
    private volatile Supplier<@Nullable String> unsafeSetting = () -> null;
    private final CoalescingTimer look;
    private final SharedRecord<AuditTrail> trail;
    private final IncidentReporter incidents;
    private final Budgets budgets;
    private final ClockSkewMonitor clocks;
    private final ProfilePublisher ownProfile;
    private final Profiles profiles;
    private final Dependencies dependencies;
    private volatile FailoverFields evidence = new FailoverFields(EvidenceScope.of("default"));
    private volatile @Nullable RecordStore records;
    private volatile @Nullable Drills drills;
    private volatile @Nullable ActionRunner actions;
    private volatile boolean disposable;
    private volatile boolean closed;

    /**
     * Creates a recorder, which records nothing before {@link #start}.
     *
     * @param directory data directory of the node, in which this node's own measurements are saved
     */
    FailoverRecorder(NodeId self, Targets targets, Path directory) {
        environment = Environment.of(directory);
        this.self = self;
        look = new CoalescingTimer(environment, this::writeDueRecords);
        this.targets = targets;
        reads = new AvailabilityProbe(
                environment,
                this::readThroughLeader,
                targets.shortest(),
                new AvailabilityFile(environment, self, directory));
        rebuilds = new RebuildDetector(self, peers);
        outages = new StoreOutageDetector(self);
        trail = new SharedRecord<>(
                environment,
                self,
                AuditTrail.RECORD,
                AuditTrail.format(environment.currentTimeMillis()),
                () -> look.schedule(0));
        incidents = new IncidentReporter(environment, self, targets, peers);
        colours = new ColourOutages(environment, new ColourListener());
        budgets = new Budgets(environment, self, directory, incidents::budget);
        clocks = new ClockSkewMonitor(environment, self, peers);
        ownProfile = new ProfilePublisher(environment, self);
        profiles = new Profiles(ownProfile);
        dependencies = Dependencies.of(self, new BreakerMonitor(this::breakerChanged));
        dependencies.publishIn(profiles);
    }

    private void breakerChanged(String guard, boolean isOpen) {
        if (!closed) {
            incidents.breaker(
                    guard, isOpen, isOpen ? "the circuit breaker of guard '" + guard + "' refuses calls" : "");
        }
    }

    @Override
    public void dependsOn(Supplier<List<Dependency>> own) {
        dependencies.ofNode(own);
    }

    @Override
    public void readsWith(Function<GroupId, @Nullable CompletableFuture<?>> value) {
        reader = value;
    }

    private @Nullable CompletableFuture<?> readThroughLeader(GroupId group) {
        CompletableFuture<?> read = reader.apply(group);
        return read == null ? null : read.thenCompose(answer -> colours.whenReachable(group));
    }

    @Override
    public ColourOutages colours() {
        return colours;
    }

    private final class ColourListener implements ColourOutages.Listener {
        @Override
        public void began(String service, NodeId last, @Nullable Duration silence) {
            incidents.colourLost(service, last, silence);
        }

        @Override
        public void ended(String service) {
            incidents.colourServes(service);
            look.schedule(LeaderHistory.OWN_DELAY_NANOS);
        }
    }

    @Override
    public void describe(EvidenceScope scope) {
        evidence = new FailoverFields(scope);
    }

    @Override
    public void disposable() {
        disposable = true;
        incidents.disposable();
        budgets.disposable();
        profiles.part(ClusterFacts.DISPOSABLE, () -> "true");
    }

    @Override
    public void silenceFrom(Function<NodeId, CompletableFuture<Duration>> source) {
        silence = source;
    }

    @Override
    public void unsafeSettingFrom(Supplier<@Nullable String> source) {
        unsafeSetting = source;
    }

    @Override
    public void clock(LongSupplier millis) {
        clocks.clock(millis);
        budgets.clock(millis);
    }

    @Override
    public void notBefore(CompletableFuture<?> future) {
        incidents.notBefore(future);
        clocks.notBefore(future);
        ownProfile.notBefore(future);
    }

    @Override
    public void start(Supplier<RecordStore> store) {
        try {
            RecordStore found = store.get();
            trail.start(found);
            incidents.start(found);
            clocks.start(found);
            budgets.shareIn(found);
            records = found;
            if (targets.availability() != null) {
                budgets.countMinutes(targets.availability(), reads::servedSince);
            }
        } catch (RuntimeException e) { // the node works without records
            LOG.info("[{}] failovers are not recorded: {}", self, e.getMessage());
            off("failovers are not recorded: " + e.getMessage());
        }
    }

    @Override
    public void drillWith(DrillHost host, DrillOptions options) {
        RecordStore store = records;
        if (store != null && !closed) {
            Drills own = new Drills(environment, store, evidence.scope(), host, options, budgets::held);
            drills = own;
            budgets.onHold(host::holdBack);
            ActionRunner.Sources sources = new ActionRunner.Sources(
                    () -> {
                        dependencies.checkBreakers(); // also needed without an operations page
                        return incidents.incidentLog().known().map(IncidentLog::incidents);
                    },
                    () -> own.knownStop().isPresent(),
                    environment::currentTimeMillis,
                    environment::nanoTime);
            ActionRunner acting = new ActionRunner(environment, self, store, evidence.scope(), sources);
            actions = acting;
            profiles.part("actions", acting::describe);
            profiles.part("budgets", budgets::describe);
        }
    }

    @Override
    public void profileWith(ProfileHost host) {
        RecordStore store = records;
        if (store != null && !closed) {
            ownProfile.start(host, store);
            incidents.announced(
                    node -> host.members().stream().map(Member::node).anyMatch(node::equals));
        }
    }

    @Override
    public void endDrills() {
        Drills running = drills;
        if (running != null) {
            running.close();
        }
        ActionRunner acting = actions;
        if (acting != null) {
            acting.close();
        }
    }

    @Override
    public void off(String reason) {
        closed = true;
        trail.off(reason);
        incidents.off(reason);
        ownProfile.off(reason);
    }

    /** Observes what happens to the groups. */
    @Override
    public void accept(HaEvent event) {
        long now = environment.nanoTime();
        if (event instanceof HaEvent.TakeOver step) {
            history(event.group()).stepped(step);
            if (step.step() == TakeOverStep.SUSPECTED || step.step() == TakeOverStep.WON) {
                reads.suspect(event.group(), step.nanos(), step.silence());
            }
        } else if (event instanceof HaEvent.ConfigurationChanged changed) {
            evidence.changed(event.group(), changed.configuration());
            if (history(event.group()).joined(now)) {
                findLastSignOfLife(
                        history(event.group()), changed.configuration().leader().node());
            }
            history(event.group())
                    .leads(
                            changed.configuration().epoch(),
                            changed.configuration().leader().node(),
                            changed.configuration().reason());
            readWhatIsWanted(); // the group may be new
            boolean leads = changed.configuration().leader().node().equals(self);
            for (Failover rebuilt : rebuilds.changed(changed, now)) {
                observations.add(rebuilt, leads, now);
                look.schedule(LeaderHistory.OWN_DELAY_NANOS);
            }
        } else if (event instanceof HaEvent.PeerConnection connection) {
            if (connection.lost() == null) {
                peers.connected(connection.peer());
                rebuilds.connected(event.group(), connection.peer(), now);
            } else {
                // events may be delayed in a failover
                long late = Duration.between(event.at(), environment.now()).toNanos();
                peers.lost(connection.peer(), now - Math.max(0, late));
                rebuilds.lost(event.group(), connection.peer(), now);
            }
        } else if (event instanceof HaEvent.Coordination coordination) {
            outages.changed(coordination, now);
            readWhatIsWanted();
            look.schedule(LeaderHistory.OWN_DELAY_NANOS);
        }
        colours.accept(event);
        incidents.happened(event, now);
    }

    /** Asks at once, because the store may have forgotten the leader by the time that the group continues. */
    private void findLastSignOfLife(LeaderHistory history, NodeId leader) {
        Function<NodeId, CompletableFuture<Duration>> source = silence;
        if (source == null || leader.equals(self) || peers.hasMet(leader)) {
            return;
        }
        source.apply(leader).whenComplete((age, failure) -> {
            if (failure == null) {
                history.lastAlive(leader, environment.nanoTime() - age.toNanos());
            } else {
                LOG.debug("[{}] measures an outage of {} only from its own start", self, leader, failure);
            }
        });
    }

    @Override
    public void paused(Duration time) {
        if (!closed) {
            incidents.paused(time);
        }
    }

    /** Selects the groups to read: all groups if there is a target, otherwise some while the store does not answer. */
    private void readWhatIsWanted() {
        Set<GroupId> wanted = new TreeSet<>(outages.read());
        if (targets.needReads()) {
            wanted.addAll(groups.keySet());
        }
        if (!closed) {
            reads.watch(wanted);
        }
    }

    @Override
    public void connected(Collection<NodeId> nodes) {
        nodes.forEach(peers::connected);
    }

    private LeaderHistory history(GroupId group) {
        LeaderHistory known = groups.get(group);
        if (known == null) {
            known = new LeaderHistory(group, self, disposable);
            LeaderHistory other = groups.putIfAbsent(group, known);
            known = other == null ? known : other;
        }
        return known;
    }

    @Override
    public void led(GroupId group, long epoch, long index, long timestamp, byte[] reason, long knownIndex) {
        if (closed) {
            return;
        }
        String why = new String(reason, StandardCharsets.US_ASCII);
        Identity identity = new Identity(group, epoch, timestamp);
        history(group).led(new EpochStart(identity, index, knownIndex, why, environment.nanoTime()));
        look.schedule(LeaderHistory.OWN_DELAY_NANOS);
    }

    @Override
    public void left(GroupId group) {
        groups.remove(group);
        evidence.left(group);
        outages.left(group);
        rebuilds.left(group);
        colours.left(group);
        incidents.left(group);
        readWhatIsWanted();
    }

    private void writeDueRecords() {
        Due due = new Due();
        trail.offer(due);
        look.schedule(due.againNanos);
    }

    /** Collects what has to be recorded now. */
    private final class Due implements SharedRecord.Change<AuditTrail> {
        private final List<Failover> due = new ArrayList<>();
        /** Nanoseconds until the next thing has to be recorded. */
        private long againNanos = CoalescingTimer.NEVER;

        @Override
        public @Nullable AuditTrail next(AuditTrail now, boolean exists) {
            long nowNanos = environment.nanoTime();
            long wait = outages.collect(reads, nowNanos, observations);
            for (LeaderHistory history : groups.values()) {
                wait = Math.min(wait, history.collect(now, peers, reads, colours, nowNanos, due));
            }
            wait = Math.min(wait, observations.collect(now, nowNanos, due));
            due.replaceAll(failover -> failover.withUnsafeSetting(unsafeSetting.get()));
            if (due.isEmpty() && exists) {
                againNanos = wait;
                return null;
            }
            AuditTrail next = now;
            for (Failover failover : due) {
                next = next.with(
                        evidence.fields(failover, next), evidence.scope().key());
            }
            return next;
        }

        @Override
        public void stored(AuditTrail content) {
            publishCheckpoint(content, due);
            for (Failover failover : due) {
                Failover.Measured measured = failover.measured();
                // The reads of this process count only from their first answer.
                if (measured != null && failover.failure() == Failure.KILLED && !peers.hasMet(failover.from())) {
                    Duration outage = Duration.of(measured.recoveryMicros(), ChronoUnit.MICROS);
                    incidents.startedInOutage(failover, Duration.of(measured.servingMicros(), ChronoUnit.MICROS));
                    if (outage.compareTo(targets.shortest()) > 0) {
                        budgets.startedInOutage(outage);
                    }
                }
            }
            endDrill(content, due.size());
        }
    }

    /** Ends drills that have ended the process of their node. The node that has recorded the failover does this. */
    private void endDrill(AuditTrail stored, int recorded) {
        Drills own = drills;
        List<AuditRecord> chain = stored.chain();
        for (AuditRecord link : chain.subList(Math.max(0, chain.size() - recorded), chain.size())) {
            Failover failover = link.failover();
            if (own != null && failover != null && failover.drill() && failover.failure() != Failure.HAND_OVER) {
                own.recorded();
            }
        }
    }

    private void publishCheckpoint(AuditTrail trail, List<Failover> recorded) {
        SignedCheckpoint checkpoint = SignedCheckpoint.of(
                evidence.scope().cluster(), trail.checkpoint(), evidence.scope().key());
        for (Failover failover : recorded) {
            String measured = failover.measured() == null
                    ? "not measured"
                    : failover.measured().recoveryMicros() / 1000 + " ms, " + failover.loss();
            if (!FailureKinds.changesLeader(failover.failure())) {
                LOG.info(
                        "[{} {}] recorded {}: {}, {}; checkpoint {}",
                        failover.group(),
                        self,
                        failover.failure().title(),
                        failover.detail(),
                        measured,
                        checkpoint);
                continue;
            }
            // A release transfers many groups at once. Their lines have the same checkpoint, so one is enough.
            boolean isRoutine = failover.failure() == Failure.HAND_OVER && !failover.equals(recorded.get(0));
            Loggers.log(
                    LOG,
                    isRoutine ? Level.DEBUG : Level.INFO,
                    "[{} {}] recorded failover from {} to {} in epoch {}: {}, {}; checkpoint {}",
                    failover.group(),
                    self,
                    failover.from(),
                    failover.to() == null ? "a node that is not known" : failover.to(),
                    failover.epoch(),
                    failover.failure().title(),
                    measured + (recorded.size() > 1 ? " (one of " + recorded.size() + " new records)" : ""),
                    checkpoint);
        }
    }

    @Override
    public Continuity continuity() {
        return new Continuity(environment, new Known());
    }

    private final class Known implements Continuity.Records {
        @Override
        public AuditTrail trail() {
            return trail.get();
        }

        @Override
        public Optional<AuditTrail> knownTrail() {
            return trail.known();
        }

        @Override
        public IncidentLog incidentLog() {
            return incidents.incidentLog().get();
        }

        @Override
        public Optional<IncidentLog> knownIncidentLog() {
            return incidents.incidentLog().known();
        }

        @Override
        public Targets targets() {
            return targets;
        }

        @Override
        public Dependencies dependencies() {
            return dependencies;
        }

        @Override
        public Profiles profiles() {
            return profiles;
        }

        @Override
        public ClockCheck clocks() {
            return clocks.known();
        }

        @Override
        public Drills drills() {
            Drills own = drills;
            if (own == null) {
                trail(); // throws an exception with the reason
                throw new IllegalStateException("[" + self + "] there are no drills: the node is closed");
            }
            return own;
        }

        @Override
        public Optional<String> automaticActionsStopped() {
            Drills own = drills;
            if (own == null) {
                return Optional.empty();
            }
            // The loss of the live colour burns the budget, which must not hold back the switch that ends it.
            return colours.isAnyOpen() ? own.knownStop() : own.knownStop().or(budgets::held);
        }

        @Override
        public Optional<Budgets> budgets() {
            return Optional.of(budgets);
        }

        @Override
        public ActionRunner actions() {
            drills(); // throws an exception with the reason if there are none
            return Objects.requireNonNull(actions);
        }

        @Override
        public ActionLedger ledger() {
            ActionRunner own = actions;
            return own == null ? ActionLedger.NONE : own.known();
        }

        @Override
        public Set<GroupId> groups() {
            return Set.copyOf(groups.keySet());
        }

        @Override
        public Optional<Availability> availability(GroupId group) {
            ProbeResults found = reads.found(group);
            return found == null ? Optional.empty() : found.availability();
        }

        @Override
        public void breaker(String guard, boolean open, String detail) {
            if (!closed) {
                incidents.breaker(guard, open, detail);
            }
        }
    }

    /** Ends at once. What is not recorded yet is left to the other nodes, or to the next start. */
    @Override
    public void close() {
        closed = true;
        endDrills();
        look.close();
        trail.close();
        budgets.close();
        incidents.close();
        clocks.close();
        ownProfile.close();
        reads.close();
    }
}

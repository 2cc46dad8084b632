package dev.handover.continuity;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.internal.Recorder;
import dev.handover.continuity.internal.action.ActionLedger;
import dev.handover.continuity.internal.action.ActionRunner;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.EvidenceCsv;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.ProofTable;
import dev.handover.continuity.internal.audit.RestoreRecord;
import dev.handover.continuity.internal.budget.BudgetHolds;
import dev.handover.continuity.internal.clock.ClockComparison;
import dev.handover.continuity.internal.drill.DrillState;
import dev.handover.continuity.internal.incident.IncidentLog;
import dev.handover.continuity.internal.profile.ClusterReader;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.evidence.internal.ChainCheck;
import dev.handover.evidence.internal.Checkpoint;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.guard.Guard;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records which failures the application has survived, how fast, with what loss, and when last.
 *
 * <pre>{@code
 * for (Proof proof : Continuity.of(node).proofs(Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(1)))) {
 *     System.out.println(proof.failure().title() + ": " + proof.state() + " " + proof.measured());
 * }
 * }</pre>
 *
 * <p>The nodes record every failover and every leadership transfer automatically, once for the whole cluster; see
 * {@code docs/operations/prevention.md}. Any thread may call the methods.
 */
public final class Continuity {
    /** Provides the records of a cluster. A node implements it. */
    @FunctionalInterface
    public interface Source {
        /** Returns the records. Each call of their methods returns the current state. */
        Continuity continuity();
    }

    /**
     * Source of the records. Methods whose name contains {@code known} do not wait, and return empty if the answer is
     * not known.
     */
    interface Records {
        AuditTrail trail();

        Optional<AuditTrail> knownTrail();

        IncidentLog incidentLog();

        Optional<IncidentLog> knownIncidentLog();

        /** Returns the targets that the application promises. */
        Targets targets();

        /** Returns the groups of this node. */
        Set<GroupId> groups();

        Optional<Availability> availability(GroupId group);

        /**
         * Returns the drills.
         *
         * @throws IllegalStateException if there can be none
         */
        Drills drills();

        Optional<String> automaticActionsStopped();

        void breaker(String guard, boolean open, String detail);

        /** Returns the error budgets; empty if this is not a node. */
        default Optional<Budgets> budgets() {
            return Optional.empty();
        }

        default ActionRunner actions() {
            throw new IllegalStateException("actions are run by nodes; register them with Continuity.of(node)");
        }

        ActionLedger ledger();

        default Dependencies dependencies() {
            throw new IllegalStateException("dependencies are known to nodes; ask one of them");
        }

        Profiles profiles();

        /** Returns whether the clocks of the connected nodes agree. */
        default ClockCheck clocks() {
            return ClockComparison.GOOD;
        }
    }

    /** The records of a cluster, read once. */
    private record Read(
            AuditTrail trail,
            IncidentLog incidentLog,
            Optional<String> automaticActionsStopped,
            ActionLedger ledger,
            @Nullable Profiles read)
            implements Records {
        @Override
        public Profiles profiles() {
            if (read == null) {
                throw new IllegalStateException("profiles and risks were not read; use Continuity.readAll");
            }
            return read;
        }

        @Override
        public Optional<AuditTrail> knownTrail() {
            return Optional.of(trail);
        }

        @Override
        public Optional<IncidentLog> knownIncidentLog() {
            return Optional.of(incidentLog);
        }

        @Override
        public Targets targets() {
            return incidentLog.targets();
        }

        @Override
        public Set<GroupId> groups() {
            return Set.of();
        }

        @Override
        public Optional<Availability> availability(GroupId group) {
            return Optional.empty();
        }

        @Override
        public Drills drills() {
            throw new IllegalStateException("drills are done by nodes; ask the one that leads the group");
        }

        @Override
        public void breaker(String guard, boolean open, String detail) {
            throw new UnsupportedOperationException("these are the records as they were read; tell a node");
        }
    }

    private final Environment environment;
    private final Records records;

    Continuity(Environment environment, Records records) {
        this.environment = environment;
        this.records = records;
    }

    /**
     * Returns the recorder of a node, which saves its own measurements in this directory. Not for applications.
     *
     * @hidden
     */
    public static Recorder recorder(NodeId self, Targets targets, Path directory) {
        return new FailoverRecorder(self, targets, directory);
    }

    /** Returns the records of the node's cluster. */
    public static Continuity of(Source node) {
        return node.continuity();
    }

    /**
     * Reads the records of a cluster once, for tools that are not nodes.
     *
     * @return fails with an {@link java.io.IOException} if the store cannot be reached, and with an
     *     {@link IllegalArgumentException} if a later release wrote the records in another format
     */
    public static CompletableFuture<Continuity> read(RecordStore records) {
        Environment environment = Environment.ofHolder(records);
        return ApplicationFutures.of(environment, read(environment, records, null));
    }

    /**
     * Reads the same as {@link #read}, and also what {@link #risks} and {@link #profiles} need.
     *
     * @return fails as {@link #read}
     */
    public static CompletableFuture<Continuity> readAll(ConfigurationStore store) {
        Environment environment = Environment.ofHolder(store);
        return ApplicationFutures.of(
                environment,
                ClusterReader.read(environment, store)
                        .thenCompose(facts -> read(environment, store.records(), Profiles.of(facts))));
    }

    private static CompletableFuture<Continuity> read(
            Environment environment, RecordStore records, @Nullable Profiles profiles) {
        CompletableFuture<Optional<String>> stopped = records.read(DrillState.RECORD)
                .thenApply(found -> found.map(record -> DrillState.decode(record.content()))
                        .map(DrillState::stop)
                        .map(DrillState.Stop::describe))
                .thenCombine(
                        SharedRecord.read(records, BudgetHolds.RECORD, BudgetHolds.STORED),
                        (stop, holds) -> stop.or(() -> holds.reason(null, environment.currentTimeMillis())));
        CompletableFuture<AuditTrail> trail =
                SharedRecord.read(records, AuditTrail.RECORD, AuditTrail.format(environment.currentTimeMillis()));
        CompletableFuture<IncidentLog> incidentLog = SharedRecord.read(records, IncidentLog.RECORD, IncidentLog.STORED);
        CompletableFuture<ActionLedger> ledger = SharedRecord.read(records, ActionLedger.RECORD, ActionLedger.STORED);
        return CompletableFuture.allOf(stopped, trail, incidentLog, ledger)
                .thenApply(all -> new Continuity(
                        environment,
                        new Read(
                                environment.join(trail),
                                environment.join(incidentLog),
                                environment.join(stopped),
                                environment.join(ledger),
                                profiles)));
    }

    /**
     * Records that a group was restored from its archive, for the proof of {@link Failure#RESTORED}.
     *
     * @param records records of the live cluster
     * @param rehearsal whether the restore was only a test
     * @param recovery time from the beginning until the restored group served
     * @param lostEntries acknowledged entries that the archive did not have yet
     * @return completes exceptionally with an {@link java.io.IOException} if the store does not accept the record
     */
    public static CompletableFuture<Void> recordRestore(
            RecordStore records, GroupId group, boolean rehearsal, Duration recovery, long lostEntries) {
        Environment environment = Environment.ofHolder(records);
        Failover restored = RestoreRecord.of(group, rehearsal, environment.now(), recovery, lostEntries);
        return ApplicationFutures.of(environment, RestoreRecord.store(records, restored));
    }

    /**
     * Returns one line for each failure: whether it was survived within the {@link #targets}. Waits up to 5 s if the
     * store has not answered since the node was started.
     *
     * @throws IllegalStateException if nothing is recorded because recording is switched off or the configuration store
     *     keeps no records, or if the store does not answer in time
     */
    public List<Proof> proofs() {
        return proofs(targets());
    }

    /**
     * Returns the same as {@link #proofs()}, with other targets.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public List<Proof> proofs(Targets other) {
        return ProofTable.table(records.trail(), other, environment.now());
    }

    /** Returns the targets that the application promises: those of this node, or of the node that was started last. */
    public Targets targets() {
        return records.targets();
    }

    /**
     * Returns the same as {@link #proofs()} without waiting, for pages that are refreshed often. Empty where
     * {@link #proofs()} would wait or fail.
     */
    public List<Proof> knownProofs() {
        return knownProofs(targets());
    }

    /** Returns the same as {@link #knownProofs()}, with other targets. */
    public List<Proof> knownProofs(Targets other) {
        return records.knownTrail()
                .map(found -> ProofTable.table(found, other, environment.now()))
                .orElse(List.of());
    }

    /**
     * Returns what would hurt if something failed now, in the whole cluster, the worst first ({@code
     * docs/operations/prevention.md}). A node reads the profiles of the others for it, and waits up to 5 s. If the
     * store does not answer, that is a risk, and the profiles that were read last are used.
     *
     * @throws IllegalStateException as {@link #proofs()}, and after {@link #read} instead of {@link #readAll}
     */
    public List<Risk> risks() {
        return records.profiles().presentRisks(proofs());
    }

    /**
     * Returns the same as {@link #risks()} without waiting, for pages and gauges. A call begins to read the profiles
     * again if that was more than ten seconds ago. Empty before the first read, and if nothing is recorded.
     */
    public Optional<List<Risk>> knownRisks() {
        return records.profiles().knownRisks(knownProofs());
    }

    /**
     * Returns what the nodes publish about themselves, and the way to add to it.
     *
     * @throws IllegalStateException after {@link #read} instead of {@link #readAll}
     */
    public Profiles profiles() {
        return records.profiles();
    }

    /**
     * Returns about the last 100 incidents of the cluster, newest first.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public List<Incident> incidents() {
        return newestFirst(records.incidentLog());
    }

    /** Returns the same without waiting; empty where {@link #incidents()} would wait or fail. */
    public List<Incident> knownIncidents() {
        return records.knownIncidentLog().map(Continuity::newestFirst).orElse(List.of());
    }

    private static List<Incident> newestFirst(IncidentLog incidentLog) {
        List<Incident> incidents = new ArrayList<>(incidentLog.incidents());
        Collections.reverse(incidents);
        return List.copyOf(incidents);
    }

    /**
     * Returns whether the clocks of this node and of the nodes connected with it agree. The answer is at most half a
     * minute old. Tools that are not nodes use {@link ClockCheck#read}.
     */
    public ClockCheck clocks() {
        return records.clocks();
    }

    /**
     * Returns what this instance depends on, and what stops working without it.
     *
     * @throws IllegalStateException if this is not the continuity of a node
     */
    public Dependencies dependencies() {
        return records.dependencies();
    }

    /**
     * Reports that a circuit breaker on this node has opened or closed, so that it becomes part of an incident.
     * {@code OpsModel.guards} does this for the guards of a registry.
     *
     * @param guard name of the guard
     * @param detail what is known, in words
     * @throws UnsupportedOperationException if this is not the continuity of a node
     */
    public void breaker(String guard, boolean open, String detail) {
        records.breaker(guard, open, detail);
    }

    /**
     * Returns how often each group was without a leader, and for how long.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public List<GroupFigures> groups() {
        return groups(records.trail());
    }

    /** Returns the same without waiting; empty where {@link #groups()} would wait or fail. */
    public List<GroupFigures> knownGroups() {
        return records.knownTrail().map(this::groups).orElse(List.of());
    }

    private List<GroupFigures> groups(AuditTrail trail) {
        return Statistics.groups(trail, records.groups(), records::availability, environment.now());
    }

    /** Returns the same for one group without waiting; empty where {@link #groups()} would wait or fail. */
    public Optional<GroupFigures> knownGroup(GroupId group) {
        return records.knownTrail()
                .map(trail -> Statistics.group(trail, group, records.availability(group), environment.now()));
    }

    /**
     * Returns how often new versions of each blue-green service were rolled back.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public List<SwitchFigures> switches() {
        return Statistics.switches(records.incidentLog().switches());
    }

    /** Returns the same without waiting; empty where {@link #switches()} would wait or fail. */
    public List<SwitchFigures> knownSwitches() {
        return records.knownIncidentLog()
                .map(incidentLog -> Statistics.switches(incidentLog.switches()))
                .orElse(List.of());
    }

    /**
     * Runs a drill with a group that this node leads: causes a failure on purpose, and measures how the group survives
     * it. Does not block. {@link #drills()} offers a dry run and other operations.
     *
     * @return the result, also if the drill was missed; fails with a {@link DrillRefusedException} if it did not begin
     * @throws IllegalStateException if failovers are not recorded
     */
    public CompletableFuture<DrillReport> drill(DrillKind kind, GroupId group) {
        return drills().run(kind, group, "application");
    }

    /**
     * Returns the results of the recorded drills, newest first.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public List<DrillReport> drillReports() {
        return DrillRecords.reports(records.trail());
    }

    /** Returns the same without waiting; empty where {@link #drillReports()} would wait or fail. */
    public List<DrillReport> knownDrillReports() {
        return records.knownTrail().map(DrillRecords::reports).orElse(List.of());
    }

    /**
     * Returns the drills of the node's cluster.
     *
     * @throws IllegalStateException if failovers are not recorded, or this is not the continuity of a node
     */
    public Drills drills() {
        return records.drills();
    }

    /**
     * Returns who stopped the automatic actions of the cluster ({@link Drills#stop}), when and why, or which {@link
     * ErrorBudget} holds them back. Empty if they are allowed, and if failovers are not recorded. Does not block: a
     * node returns the state that it read last. An application should also postpone its own actions that can wait, such
     * as moving work for balance.
     */
    public Optional<String> automaticActionsStopped() {
        return records.automaticActionsStopped();
    }

    /**
     * Returns the error budget of that name for calls that the application {@linkplain ErrorBudget#record counts}. The
     * first call creates it, and reads its earlier counts from the data directory. Create it on all instances.
     *
     * @param name 1 to 100 characters
     * @param percent share of good calls that is promised: at least 50 and below 100, such as 99.9
     * @throws IllegalArgumentException if a value is not valid, or the budget exists with another target
     * @throws IllegalStateException if the node has 50 budgets or is closed, or this is not the continuity of a node
     */
    public ErrorBudget budget(String name, double percent) {
        return ownBudgets().calls(name, percent, null);
    }

    /**
     * Returns the same for the calls of a guard, under its name. Calls that fail, take too long or are refused are bad,
     * and each retry counts.
     */
    public ErrorBudget budget(Guard guard, double percent) {
        return ownBudgets().calls(guard.name(), percent, guard);
    }

    private Budgets ownBudgets() {
        return records.budgets()
                .orElseThrow(() -> new IllegalStateException("budgets are counted by nodes; use Continuity.of(node)"));
    }

    /** Returns the error budgets of this node, including that of {@link Targets#availability}. Does not block. */
    public List<ErrorBudget> budgets() {
        return records.budgets().map(Budgets::all).orElse(List.of());
    }

    /**
     * Registers a remedy for a kind of trouble. Register it on all instances, under the same name.
     *
     * <p>It runs on one instance, once for each incident; for breakers and budgets, once for each of them in the
     * incident. One action runs at a time in a cluster, and each run is recorded first. None runs while the
     * configuration store is away, or after {@link Drills#stop}. After two attempts without effect it waits for
     * {@link Drills#acknowledge}.
     *
     * @param name 1 to 100 characters, for the records
     * @return closing it removes the action
     * @throws IllegalArgumentException if the name is not valid, or is in use for this kind
     * @throws IllegalStateException if the node has 50 actions or is closed, or failovers are not recorded
     */
    public Registration on(Trouble.Kind trouble, String name, TroubleAction action) {
        return records.actions().add(trouble, name, false, action);
    }

    /** Registers a remedy as {@link #on(Trouble.Kind, String, TroubleAction)} does, named as the kind of trouble. */
    public Registration on(Trouble.Kind trouble, TroubleAction action) {
        return on(trouble, trouble.id(), action);
    }

    /**
     * Registers an action that only notifies, such as a pager. It runs as a {@linkplain #on(Trouble.Kind, String,
     * TroubleAction) remedy} does, but before remedies. It is not expected to end the trouble, so it is never blocked.
     *
     * @param who 1 to 100 characters, for the records and the recovery plan
     */
    public Registration tell(Trouble.Kind trouble, String who, TroubleAction action) {
        return records.actions().add(trouble, who, true, action);
    }

    /**
     * Returns about the last 100 runs of actions in the cluster, newest first. Does not block. A node knows them only
     * if it has an action itself.
     */
    public List<ActionReport> actionReports() {
        return records.ledger().reports();
    }

    /** Returns the actions that had no effect twice and wait for a person, in words; as {@link #actionReports}. */
    public List<String> blockedActions() {
        return records.ledger().blocked();
    }

    /**
     * Returns the records, oldest first, as lines of JSON. Each has the hash of the one before. The newest 96 KiB are
     * kept.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public String export() {
        return records.trail().export();
    }

    /**
     * Returns the same records as a table in CSV (RFC 4180), for spreadsheets. Text that a spreadsheet could interpret
     * as a formula begins with an apostrophe. Only the result of {@link #export} can be verified later.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public String exportCsv() {
        return csv(records.trail().export());
    }

    /**
     * Returns an {@link #export}, or the file of an election, as a table like {@link #exportCsv}.
     *
     * @throws IllegalArgumentException if a record was changed, removed or moved; the message names the first one
     */
    public static String csv(String export) {
        ChainCheck check = ChainCheck.read(export);
        ChainCheck.Finding finding = check.finding();
        if (finding != null) {
            throw new IllegalArgumentException("these are not the records as they were written: " + finding.problem());
        }
        return EvidenceCsv.of(check.records());
    }

    /**
     * Returns the number and hash of the newest record, to be kept in another place. With it, {@link #verify} detects
     * earlier records that were changed or cut off. The log also contains it for each record.
     *
     * @throws IllegalStateException as {@link #proofs()}
     */
    public String checkpoint() {
        return records.trail().checkpoint().toString();
    }

    /**
     * Checks an {@link #export} against a {@link #checkpoint} that was made at the same time or later. If the
     * checkpoint is older, the records after it are only checked for consistency.
     *
     * @return what is wrong, with the first record concerned; empty if nothing was changed, removed, moved or cut off
     * @throws IllegalArgumentException if the text is no checkpoint
     */
    public static Optional<String> verify(String export, String checkpoint) {
        SignedCheckpoint known = new SignedCheckpoint("", Checkpoint.parse(checkpoint), "", new byte[0]);
        return EvidenceCheck.of(export, List.of(known), List.of()).finding();
    }
}

package dev.handover.takeover.bluegreen;

import dev.handover.OutcomeUnknownException;
import dev.handover.Role;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.event.EventBus;
import dev.handover.event.HaEvent;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.recovery.internal.FirstEpochs;
import dev.handover.takeover.bluegreen.SwitchCore.Decision;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the record and advances it by compare-and-set. Every instance has a conductor. The first in rank proposes
 * immediately. Each other one proposes only if a due step has not been made for a while, so no instance has to detect
 * that another one has failed. Used on the loop.
 */
final class Conductor {
    private static final Logger LOG = Loggers.of(Conductor.class);
    private static final int ATTEMPTS = 20;
    private static final Duration AGAIN = Duration.ofMillis(100);

    /** Ten minutes, in epochs that are derived from the clock. */
    private static final long RECENT_EPOCHS = 1200;

    /** Instances that join after a restart use fewer epochs. */
    private static final long ORDINARY_EPOCHS = 20;

    private final Instance instance;
    private final SwitchCore core;
    private final Survey survey;
    private final @Nullable String initiallyLive;
    private final Runnable changed;
    private final String name;
    /** The breakers that were switched at any time of the open switch, in words. */
    private final Map<String, String> switchedBreakers = new TreeMap<>();

    private @Nullable SwitchRecord record;
    private int version = RecordStore.NOT_EXISTING;
    private boolean heard;
    private long stepSinceNanos;
    private long toldNumber = -1;
    private boolean proposing;
    private boolean due;
    private long dueSinceNanos;
    private Decision waiting = Decision.waiting("");
    private @Nullable Begun begun;

    /** The context of a caller: for listeners on this instance, and in the form that is carried to other instances. */
    record Caller(UnaryOperator<Runnable> here, Map<String, String> carried) {
        /** Returns the context of this thread. */
        static Caller known(EventBus events) {
            return new Caller(events.caller(), events.carried());
        }
    }

    /** The last switch that was begun on this instance, and the context of its caller. */
    private record Begun(UUID id, UnaryOperator<Runnable> caller) {}

    Conductor(
            Instance instance,
            SwitchAnalysis analysis,
            ReportBoard board,
            @Nullable String initiallyLive,
            Runnable changed) {
        this.instance = instance;
        core = new SwitchCore(analysis);
        survey = new Survey(instance, board);
        this.initiallyLive = initiallyLive;
        this.changed = changed;
        name = SwitchRecord.name(instance.service());
    }

    /** Returns the newest known record; null before the first. */
    @Nullable
    SwitchRecord record() {
        return record;
    }

    /** Returns what the open switch waits for, as this instance sees it. */
    String waitsFor() {
        return waiting.waitsFor();
    }

    /** Returns the last decision that had a reason to wait in this step. */
    Decision waiting() {
        return waiting;
    }

    // ---- the record

    void seen(Optional<VersionedRecord> stored) {
        heard = true;
        if (stored.isPresent()) {
            seen(stored.get());
        } else if (record != null) {
            LOG.warn(
                    "{} the record {} of service {} was deleted; the leader of the first group creates it again",
                    instance.label(),
                    name,
                    instance.service());
            record = null;
            version = RecordStore.NOT_EXISTING;
            changed.run();
        }
    }

    /**
     * Returns the context in which the last switch is reported and carried out: that of its caller, on this instance
     * or, if the record carries it, on another one.
     */
    UnaryOperator<Runnable> caller() {
        SwitchRecord now = record;
        Begun known = begun;
        Switching last = now == null ? null : now.last();
        if (last == null) {
            return EventBus.NOBODY;
        }
        return known != null && known.id().equals(last.id())
                ? known.caller()
                : instance.node().events().arrived(last.context());
    }

    private void seen(VersionedRecord stored) {
        if (stored.version() <= version) {
            return;
        }
        SwitchRecord next;
        try {
            next = SwitchRecord.decode(stored.content());
        } catch (RuntimeException e) {
            LOG.error(
                    "{} the record {} of service {} is not used, and the previous one stays in force: {}",
                    instance.label(),
                    name,
                    instance.service(),
                    e.getMessage());
            return;
        }
        SwitchRecord before = record;
        record = next;
        version = stored.version();
        due = false;
        if (before == null || !sameStep(before.last(), next.last())) {
            stepSinceNanos = instance.now();
            waiting = Decision.waiting("");
        }
        publishSteps(next);
        if (before == null && !next.groups().equals(instance.groups())) {
            LOG.error(
                    "{} service {} has the groups {}, but this instance passed {} to BlueGreen: pass the same groups,"
                            + " otherwise switches are refused",
                    instance.label(),
                    instance.service(),
                    next.groups(),
                    instance.groups());
        }
        changed.run();
    }

    private static boolean sameStep(@Nullable Switching one, @Nullable Switching other) {
        return one == null || other == null ? one == other : one.id().equals(other.id()) && one.step() == other.step();
    }

    /**
     * Publishes each step as one event on every instance. Of the steps before its start, an instance publishes only the
     * current one.
     */
    private void publishSteps(SwitchRecord next) {
        List<HistoryLine> history = next.history();
        if (toldNumber < 0) {
            long last = history.isEmpty() ? 0 : history.get(history.size() - 1).number();
            toldNumber = next.open() == null ? last : last - 1;
        }
        for (HistoryLine line : history) {
            if (line.number() > toldNumber) {
                toldNumber = line.number();
                instance.node()
                        .events()
                        .publish(
                                new HaEvent.ColourSwitch(
                                        instance.environment().now(),
                                        instance.node().id(),
                                        instance.groups().get(0),
                                        instance.service(),
                                        line.step(),
                                        line.from(),
                                        line.to(),
                                        line.live(),
                                        line.generation(),
                                        line.detail()),
                                caller());
            }
        }
    }

    // ---- evidence

    Evidence evidence() {
        SwitchRecord now = record;
        return survey.take(now == null ? null : now.open(), stepSinceNanos);
    }

    // ---- conducting

    void tick(Evidence evidence) {
        SwitchRecord now = record;
        if (now == null) {
            found();
            return;
        }
        GroupStatus first = instance.logs().get(0).status();
        SwitchRecord raised = first.role() == Role.LEADER ? afterRestart(now, first.epoch(), evidence.at()) : null;
        if (raised != null) {
            offer(raised);
        }
        if (now.open() == null) {
            switchedBreakers.clear();
        } else {
            BreakerSwitches.of(instance.node())
                    .current()
                    .forEach(one -> switchedBreakers.put(
                            one.name(), "breaker " + Loggers.escaped(one.name()) + " was " + one.describe()));
        }
        Decision decision = core.decide(now, evidence, switchedBreakers.values());
        SwitchRecord next = decision.record();
        if (!decision.waitsFor().isEmpty() || now.open() == null) {
            waiting = decision;
        }
        Switching open = now.open();
        if (next == null || open == null) {
            due = false;
            return;
        }
        if (!due) {
            due = true;
            dueSinceNanos = instance.now();
        }
        long delay = SwitchCore.rank(open, evidence) * instance.standbyDelay().toNanos();
        if (!proposing && instance.now() - dueSinceNanos >= delay) {
            propose(version, next);
        }
    }

    /**
     * Returns the record with this epoch as its generation, if a restart or a recovery has just derived the epoch from
     * the clock; otherwise null. The store may have gone back while no instance ran, and lost higher generations.
     */
    static @Nullable SwitchRecord afterRestart(SwitchRecord old, long epoch, Instant now) {
        long byClock = FirstEpochs.floor(now);
        boolean isRestart = byClock > RECENT_EPOCHS && Math.abs(byClock - epoch) < RECENT_EPOCHS;
        return isRestart && epoch - old.generation() > ORDINARY_EPOCHS
                ? new SwitchRecord(
                        old.groups(),
                        old.live(),
                        epoch,
                        old.last(),
                        old.history(),
                        old.by(),
                        old.nonce(),
                        old.versions())
                : null;
    }

    /** Proposes a record that follows the present one, unless a proposal is under way. */
    void offer(SwitchRecord next) {
        if (!proposing) {
            propose(version, next);
        }
    }

    /** Returns whether the store has answered, even if it has no record. */
    boolean hasHeard() {
        return heard;
    }

    /** Creates the first record. The colour of the leader of the first group is live, unless another one was set. */
    private void found() {
        GroupStatus first = instance.logs().get(0).status();
        if (heard && !proposing && first.role() == Role.LEADER) {
            String live = initiallyLive == null ? instance.colour() : initiallyLive;
            SwitchRecord founded = SwitchRecord.first(
                    instance.groups(),
                    live,
                    instance.node().id(),
                    instance.environment().randomUuid());
            Release wanted = Release.of(live, live.equals(instance.colour()) ? instance.version() : "");
            propose(RecordStore.NOT_EXISTING, founded.with(founded.versions().wanting(wanted, null)));
        }
    }

    private void propose(int expected, SwitchRecord next) {
        proposing = true;
        byte[] content = next.encode();
        instance.records().compareAndSet(name, expected, content).whenComplete((outcome, failure) -> instance.loop()
                .execute(() -> {
                    proposing = false;
                    if (outcome instanceof RecordOutcome.Applied applied) {
                        seen(new VersionedRecord(content, applied.version()));
                    } else if (outcome instanceof RecordOutcome.Conflict conflict) {
                        seen(Optional.ofNullable(conflict.current()));
                    } else { // at most one proposal for this version is stored, so another decision may follow
                        LOG.warn(
                                "{} the next step of the switch of {} is in doubt: {} {}",
                                instance.label(),
                                instance.service(),
                                outcome,
                                failure == null ? "" : failure);
                        proposing = true;
                        instance.records().read(name).whenComplete((stored, away) -> instance.loop()
                                .execute(() -> {
                                    proposing = false;
                                    if (stored != null) {
                                        seen(stored);
                                    }
                                }));
                    }
                }));
    }

    // ---- requests

    /**
     * Changes the record for a caller. Reads the record, and repeats the attempt until the change is stored or refused.
     */
    CompletableFuture<SwitchRecord> change(BiFunction<SwitchRecord, Evidence, SwitchRecord> change) {
        CompletableFuture<SwitchRecord> result = new CompletableFuture<>();
        attempt(change, result, ATTEMPTS, null);
        return result;
    }

    /**
     * Does the same for a change that begins a switch. The switch is then reported in the context of its caller on
     * every instance.
     */
    CompletableFuture<SwitchRecord> begin(BiFunction<SwitchRecord, Evidence, SwitchRecord> open, Caller caller) {
        return change((now, evidence) -> {
            SwitchRecord next = open.apply(now, evidence).begunIn(caller.carried());
            Switching last = next.last();
            if (last != null) {
                // set before the record is stored, and therefore before it can be seen
                begun = new Begun(last.id(), caller.here());
            }
            return next;
        });
    }

    /**
     * Makes one attempt to change the record.
     *
     * @param left number of attempts that are left
     * @param earlier an own proposal whose outcome is unknown
     */
    private void attempt(
            BiFunction<SwitchRecord, Evidence, SwitchRecord> change,
            CompletableFuture<SwitchRecord> result,
            int left,
            @Nullable SwitchRecord earlier) {
        if (left == 0) {
            result.completeExceptionally(new OutcomeUnknownException("[" + instance.service()
                    + "] the configuration store did not confirm whether the change was stored; check"
                    + " the status before you repeat the request"));
            return;
        }
        instance.records().read(name).whenComplete((stored, failure) -> instance.loop()
                .execute(() -> {
                    if (stored == null) {
                        again(change, result, left, earlier);
                        return;
                    }
                    seen(stored);
                    SwitchRecord now = record;
                    if (now == null || stored.isEmpty() || stored.get().version() != version) {
                        again(change, result, left, earlier);
                    } else if (earlier != null
                            && (now.nonce().equals(earlier.nonce()) || continuesOrder(now, earlier))) {
                        result.complete(now);
                    } else {
                        swap(change, result, left, now);
                    }
                }));
    }

    /** An order ends so quickly that another instance may have written the record again. */
    private static boolean continuesOrder(SwitchRecord now, SwitchRecord earlier) {
        Switching order = earlier.last();
        Switching last = now.last();
        return order != null && last != null && !order.trial() && order.id().equals(last.id());
    }

    private void swap(
            BiFunction<SwitchRecord, Evidence, SwitchRecord> change,
            CompletableFuture<SwitchRecord> result,
            int left,
            SwitchRecord now) {
        SwitchRecord next;
        try {
            next = change.apply(now, evidence());
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
            return;
        }
        byte[] content = next.encode();
        instance.records().compareAndSet(name, version, content).whenComplete((outcome, failure) -> instance.loop()
                .execute(() -> {
                    if (outcome instanceof RecordOutcome.Applied applied) {
                        seen(new VersionedRecord(content, applied.version()));
                        result.complete(next);
                    } else {
                        again(change, result, left, outcome instanceof RecordOutcome.Conflict ? null : next);
                    }
                }));
    }

    private void again(
            BiFunction<SwitchRecord, Evidence, SwitchRecord> change,
            CompletableFuture<SwitchRecord> result,
            int left,
            @Nullable SwitchRecord earlier) {
        instance.loop().later(AGAIN, () -> attempt(change, result, left - 1, earlier));
    }
}

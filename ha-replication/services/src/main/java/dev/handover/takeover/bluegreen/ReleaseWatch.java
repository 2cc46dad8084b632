package dev.handover.takeover.bluegreen;

import dev.handover.Registration;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.logging.internal.Loggers;
import dev.handover.takeover.bluegreen.Difference.Strength;
import dev.handover.takeover.bluegreen.Signals.Baseline;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Judges after the commit what the bake time could not, such as a nightly job. It only reports, and never goes back.
 * The open signals and their baselines are in a record, so that they outlast the processes of both versions. Each
 * instance judges its own work. Used on the loop.
 */
final class ReleaseWatch {
    private static final Logger LOG = Loggers.of(ReleaseWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int FORMAT = 1;

    private final Instance instance;
    private final SwitchAnalysis analysis;
    private final String name;
    private @Nullable Open stored;
    private int version = RecordStore.NOT_EXISTING;
    private boolean writing;
    private long checkedNanos;
    /** The last view of the bake time of this version, until its result is stored. */
    private @Nullable Comparison baked;

    /**
     * What is still watched.
     *
     * @param trial the switch that has committed the release
     * @param signals the baselines; the keys of {@code since} also name the jobs and listeners without one
     * @param worse the finding for each signal that is worse
     */
    private record Open(UUID trial, Release release, Signals signals, SortedMap<String, String> worse) {
        Set<String> names() {
            Set<String> names = new TreeSet<>(signals.before().keySet());
            names.addAll(signals.since().keySet());
            return names;
        }

        byte[] encode() {
            Fields fields = Fields.ofFormat(FORMAT)
                    .put("switch", trial)
                    .put("colour", release.colour())
                    .put("version", release.version());
            signals.encode(fields);
            int number = 0;
            for (Map.Entry<String, String> one : worse.entrySet()) {
                fields.put("worse." + number, one.getKey()).put("finding." + number, one.getValue());
                number++;
            }
            return fields.encode();
        }

        static Open decode(byte[] content) {
            Fields fields = Fields.decode(content, FORMAT);
            SortedMap<String, String> worse = new TreeMap<>();
            fields.keys("worse.")
                    .forEach(number -> worse.put(fields.text("worse." + number), fields.text("finding." + number)));
            return new Open(
                    fields.uuid("switch"),
                    Release.of(fields.text("colour"), fields.text("version")),
                    Signals.decode(fields),
                    worse);
        }
    }

    ReleaseWatch(Instance instance, SwitchAnalysis analysis) {
        this.instance = instance;
        this.analysis = analysis;
        name = "blue-green-watch:" + instance.service();
        checkedNanos = instance.now();
    }

    Registration watch() {
        return instance.records().watch(name, found -> instance.loop().execute(() -> seen(found)));
    }

    private void seen(Optional<VersionedRecord> found) {
        version = found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
        try {
            stored = found.map(one -> Open.decode(one.content())).orElse(null);
        } catch (IllegalArgumentException e) {
            stored = null;
            LOG.warn("{} ignores the record {}: {}", instance.label(), name, e.getMessage());
        }
    }

    /** Returns the wanted release and what is worse in it; empty if nothing is. */
    String regression(SwitchRecord record) {
        Open open = stored;
        return open == null
                        || open.worse.isEmpty()
                        || !open.release.equals(record.versions().wanted())
                ? ""
                : open.release + " is worse than the version before it: "
                        + Checks.words(List.copyOf(open.worse.values()));
    }

    void tick(SwitchRecord record, Evidence evidence) {
        Switching current = record.open();
        if (current != null && current.step() == SwitchStep.BAKE) {
            baked = current.to().equals(instance.colour()) ? new Comparison(analysis, current, evidence) : null;
        } else if (!writing && instance.now() - checkedNanos >= INTERVAL.toNanos()) {
            checkedNanos = instance.now();
            check(record.versions().wanted());
        }
    }

    private void check(Release wanted) {
        Open open = stored;
        Comparison trial = baked;
        if (trial != null
                && trial.current().target().equals(wanted)
                && (open == null || !open.trial.equals(trial.current().id()))) {
            Signals old = trial.signals(trial.current().from());
            List<String> names = new SignalAnalysis(old, trial.signals(instance.colour()), analysis).unjudged();
            write(new Open(trial.current().id(), wanted, only(names, old), new TreeMap<>()));
            return;
        }
        baked = null;
        if (open != null
                && open.release.equals(wanted)
                && wanted.includes(instance.colour(), instance.version())
                && !open.names().isEmpty()) {
            Open next = judge(open);
            if (!next.equals(open)) {
                write(next);
            }
        }
    }

    private Open judge(Open open) {
        SignalAnalysis now = new SignalAnalysis(
                open.signals, instance.traffic().signalsSinceMark(Signals.NONE, List.of()), analysis);
        Set<String> names = open.names();
        names.removeIf(now::isCleared);
        SortedMap<String, String> worse = new TreeMap<>(open.worse);
        worse.keySet().retainAll(names);
        for (String signal : names) {
            SignalGroup group = now.groupOf(signal);
            Difference found = group.judge(signal);
            // A nightly job must not have to fail for several nights.
            boolean counts = found.isAtLeast(Strength.LASTING)
                    || (group.onlyFails(signal) && (Signals.isJob(signal) || now.hasRunEnough(signal)));
            if (counts && worse.size() < Variation.SEVERAL) {
                worse.putIfAbsent(signal, found.what() + " (" + found.figures() + ")");
            }
        }
        return new Open(open.trial, open.release, only(names, open.signals), worse);
    }

    private static Signals only(Collection<String> names, Signals old) {
        Map<String, Baseline> before = new TreeMap<>();
        Map<String, Outcomes> declared = new TreeMap<>();
        names.stream()
                .limit(SignalCounters.MAX_ROUTES + SignalCounters.MAX_JOBS)
                .forEach(signal -> {
                    before.put(signal, old.before(signal));
                    declared.put(signal, Outcomes.NONE);
                });
        before.values().removeIf(Baseline.NONE::equals);
        declared.entrySet().removeIf(Signals::isUnusedRoute);
        return new Signals(
                before, old.beforeMillis(), declared, List.of(), 0, List.of(), Map.of(), old.requests(), Set.of());
    }

    /** The watch delivers the result. After a conflict or a failure, the next check tries again. */
    private void write(Open next) {
        writing = true;
        instance.records().compareAndSet(name, version, next.encode()).whenComplete((outcome, failure) -> {
            LOG.debug("{} wrote the record {}: {}", instance.label(), name, outcome, failure);
            instance.loop().execute(() -> writing = false);
        });
    }
}

package dev.handover.continuity.internal.action;

import dev.handover.continuity.ActionReport;
import dev.handover.continuity.ActionReport.Outcome;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.evidence.internal.FlatJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The runs of the application's actions in a cluster, and the rules for the next one: once for each incident, one at a
 * time, and not after two attempts in vain. It is stored as one record of the configuration store: the format, then a
 * JSON object in each line. Immutable, and has no clock.
 *
 * @param runs oldest first
 * @param others lines that only later releases know
 */
public record ActionLedger(List<ActionRun> runs, List<String> others) {
    /** Name of the record. */
    public static final String RECORD = "actions";

    public static final ActionLedger NONE = new ActionLedger(List.of(), List.of());

    public static final SharedRecord.Format<ActionLedger> STORED = new SharedRecord.Format<>() {
        @Override
        public ActionLedger begin() {
            return NONE;
        }

        @Override
        public ActionLedger decode(byte[] record) {
            return ActionLedger.decode(record);
        }

        @Override
        public byte[] encode(ActionLedger content) {
            return content.encode();
        }
    };

    /** Time in which a trouble must end after an action. */
    static final Duration EFFECT = Duration.ofMinutes(5);

    private static final Duration COMES_BACK = Duration.ofMinutes(15);
    private static final String FORMAT = "format=1";
    private static final int MAX_BYTES = 96 << 10;
    /** Above this size, runs that no rule needs are removed. */
    private static final int USUAL_RUNS = 100;

    public ActionLedger {
        runs = List.copyOf(runs);
        others = List.copyOf(others);
    }

    Optional<ActionRun> running() {
        return runs.stream().filter(run -> run.outcome() == Outcome.RUNNING).findFirst();
    }

    /** Returns whether a run is allowed, apart from one that has not ended. */
    boolean allows(ActionRun next) {
        String incident = next.report().incident();
        return runs.stream()
                        .noneMatch(run ->
                                run.isLike(next) && run.report().incident().equals(incident))
                && !(next.counts() && isBlocked(next));
    }

    private boolean isBlocked(ActionRun action) {
        List<ActionRun> earlier = runs.stream()
                .filter(run -> run.isLike(action) && run.outcome() != Outcome.STOPPED)
                .toList();
        return earlier.size() >= 2
                && earlier.subList(earlier.size() - 2, earlier.size()).stream().allMatch(ActionRun::wasInVain);
    }

    /** Returns the actions that wait for a person, each with the remedy. */
    public List<String> blocked() {
        return runs.stream()
                .filter(run -> run.wasInVain() && isBlocked(run))
                .map(run -> "the action " + run.title() + " had no effect twice, and no longer runs; find"
                        + " the cause, then run: ha-admin drills acknowledge --note \"what was found\"")
                .distinct()
                .toList();
    }

    /**
     * Returns the ledger with a run that begins, if the rules allow it.
     *
     * @param incidents those that are known
     */
    ActionLedger begin(ActionRun next, Trouble trouble, List<Incident> incidents) {
        if (running().isPresent() || !allows(next)) {
            return this;
        }
        ActionLedger known = map(run -> run.isLike(next) && hasComeBack(run, trouble)
                ? run.with(Outcome.NO_EFFECT, "the trouble came back within " + COMES_BACK.toMinutes() + " minutes")
                : run);
        if (!known.allows(next)) {
            return known;
        }
        List<ActionRun> all = new ArrayList<>(known.runs);
        Set<String> recent = incidents.stream()
                .filter(incident -> incident.closed() == null
                        || incident.closed()
                                .plus(COMES_BACK)
                                .isAfter(next.report().at()))
                .map(Incident::id)
                .collect(Collectors.toSet());
        for (ActionRun old : known.runs) {
            if (all.size() >= USUAL_RUNS && !recent.contains(old.report().incident()) && !known.isBlocked(old)) {
                all.remove(old);
            }
        }
        all.add(next);
        return new ActionLedger(all, others);
    }

    private static boolean hasComeBack(ActionRun run, Trouble trouble) {
        long after = trouble.from().toEpochMilli() - run.endedMillis();
        return run.counts()
                && (run.outcome() == Outcome.HELPED || run.outcome() == Outcome.WAITING)
                && after >= 0
                && after < COMES_BACK.toMillis();
    }

    /** Returns the ledger in which the run has ended, unless another node has given it up before. */
    ActionLedger end(ActionRun ended) {
        return map(run -> run.id().equals(ended.id()) && run.outcome() == Outcome.RUNNING ? ended : run);
    }

    /** Returns the ledger with the effects that are known by now. */
    ActionLedger judge(List<Incident> incidents, long nowMillis) {
        return map(run -> run.outcome() == Outcome.WAITING ? judged(run, incidents, nowMillis) : run);
    }

    private static ActionRun judged(ActionRun run, List<Incident> incidents, long nowMillis) {
        long deadline = run.endedMillis() + EFFECT.toMillis();
        List<Trouble> troubles = incidents.stream()
                .filter(incident -> incident.id().equals(run.report().incident()))
                .flatMap(incident -> incident.troubles().stream())
                .filter(run::isFor)
                .toList();
        if (!troubles.isEmpty()
                && troubles.stream()
                        .allMatch(each -> each.to() != null && each.to().toEpochMilli() <= deadline)) {
            return run.with(Outcome.HELPED, "");
        }
        return nowMillis <= deadline
                ? run
                : run.with(Outcome.NO_EFFECT, "the trouble was not over after " + EFFECT.toMinutes() + " minutes");
    }

    /** Returns the ledger in which no action waits for a person. */
    public ActionLedger acknowledge() {
        return map(run -> isBlocked(run) ? new ActionRun(run.id(), run.report(), run.endedMillis(), false) : run);
    }

    private ActionLedger map(UnaryOperator<ActionRun> change) {
        return new ActionLedger(runs.stream().map(change).toList(), others);
    }

    /** Returns the runs, newest first. */
    public List<ActionReport> reports() {
        List<ActionReport> reports = runs.stream().map(ActionRun::report).collect(Collectors.toList());
        Collections.reverse(reports);
        return List.copyOf(reports);
    }

    /** Encodes the ledger. If it is too long, the oldest lines are left out. */
    private byte[] encode() {
        List<String> lines = new ArrayList<>(others);
        runs.forEach(run -> lines.add(FlatJson.write(run.fields())));
        int first = lines.size();
        for (int bytes = 0; first > 0 && bytes + lines.get(first - 1).length() < MAX_BYTES; first--) {
            bytes += lines.get(first - 1).length() + 1;
        }
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        lines.subList(first, lines.size()).forEach(line -> text.append(line).append('\n'));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static ActionLedger decode(byte[] content) {
        List<ActionRun> runs = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String line : RecordText.linesAfter(FORMAT, content)) {
            ActionRun.read(FlatJson.read(line)).ifPresentOrElse(runs::add, () -> others.add(line));
        }
        return new ActionLedger(runs, others);
    }
}

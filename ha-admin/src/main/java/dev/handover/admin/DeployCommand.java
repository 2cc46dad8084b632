package dev.handover.admin;

import dev.handover.admin.StoredSwitch.Step;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import dev.handover.takeover.internal.SwitchRequest;
import dev.handover.takeover.internal.SwitchRequest.State;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Calls the team's deployment with the idle colour, and has the processes that it starts tried. */
final class DeployCommand {
    private static final Duration START = Duration.ofMinutes(10);
    /** Advice is held back for this long, because most obstacles end by themselves while instances start. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration LONGEST_RUN = Duration.ofHours(1);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration REMINDER = Duration.ofSeconds(30);
    private static final String CUT_SHORT = "kill that instance, if the run may be cut short";
    private static final String RECORD = "blue-green:";

    /** Connects at the first call that succeeds. */
    @FunctionalInterface
    interface Connection {
        ConfigurationStore store() throws IOException;
    }

    private final Arguments arguments;
    private final Connection connection;
    private final Output output;
    private final Environment environment;
    private final String service;
    private final String script;
    private final @Nullable String chosen;
    /** The value of {@code --instances}; 0 without it. */
    private final long instances;

    private long deadlineNanos;
    private long shownNanos;
    private String shown = "";

    DeployCommand(Arguments arguments, Connection connection, Output output) {
        this.arguments = arguments;
        this.connection = connection;
        this.output = output;
        environment = arguments.host().environment();
        service = arguments.required("--service");
        RecordStore.checkName(SwitchRequest.name(service));
        SwitchCommand.atMostOne(
                arguments, "--deploy", "--new", "--dry-run", "--approve", "--abort", "--back", "--keep", "--idle");
        script = arguments.required("--deploy").strip();
        chosen = arguments.get("--to");
        instances = arguments.number("--instances", 0);
        if (arguments.has("--instances") && instances < 1) {
            throw new IllegalArgumentException(
                    "--instances is " + instances + "; give the number that the deployment starts, at least 1");
        } else if (script.isEmpty()) {
            throw new IllegalArgumentException("--deploy is empty; give the command that deploys a colour");
        } else if (chosen != null && !chosen.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}")) {
            throw new IllegalArgumentException("--to '" + chosen + "' is no colour; give for example green");
        }
    }

    ExitCode run() throws IOException, RefusedException {
        StoredSwitch before =
                recordNames().contains(RECORD + service) ? StoredSwitch.read(connection.store(), service) : null;
        deadlineNanos = environment.nanoTime() + LONGEST_RUN.toNanos();
        String colour = before == null ? firstColour() : nextColour(before);
        while (before != null && awaitsRuns(colour, "nothing was deployed")) {
            before = StoredSwitch.read(connection.store(), service);
            colour = nextColour(before); // an operator may have gone back meanwhile
        }
        List<String> earlier = reports(node -> true).stream()
                .map(report -> report.getProperty("process", ""))
                .toList();
        output.say("waiting: for '" + script + " " + colour + "'");
        int code = arguments.host().run(script, colour);
        if (code != 0) {
            throw new IOException("'" + script + " " + colour + "' ended with " + code
                    + ", so no switch was requested; see its output");
        }
        deadlineNanos = environment.nanoTime() + START.toNanos();
        while (before == null && !recordNames().contains(RECORD + service)) {
            String why = "no instance of service " + service + " has started on this store";
            if (environment.nanoTime() - deadlineNanos >= 0) {
                throw timedOut(why);
            }
            show(why);
        }
        ConfigurationStore store = connection.store();
        long known = before == null ? 0 : before.lastNumber();
        StoredSwitch record = begin(store, earlier, colour, known);
        new Operator(arguments).record(store, "switch", output);
        CommandResult result = new CommandResult().with("service", service);
        Step trial = trial(record, colour, known);
        if (trial == null) {
            output.print(record.describe(result.with("state", colour + " is live, without a comparison"), null));
            return awaitOldColour(before, colour);
        }
        SwitchWait.End end = new SwitchWait(store, service, output).await(record, trial.number(), colour);
        output.print(end.record()
                .describe(
                        result.with("state", end.step().headline() + end.step().reason()), end.step()));
        return end.step().step() == SwitchStep.COMMITTED ? awaitOldColour(before, colour) : ExitCode.PROBLEMS;
    }

    /** With {@code --wait-for-jobs}, success means that a pipeline may stop the old colour. */
    private ExitCode awaitOldColour(@Nullable StoredSwitch before, String colour) throws IOException, RefusedException {
        deadlineNanos = environment.nanoTime() + LONGEST_RUN.toNanos();
        boolean waits = arguments.has("--wait-for-jobs");
        while (waits && before != null) {
            waits = awaitsRuns(before.live(), "it must not be stopped, although " + colour + " is live");
            if (!StoredSwitch.read(connection.store(), service).live().equals(colour)) {
                output.say("warning: " + colour + " is no longer live, so do not stop " + before.live());
                return ExitCode.PROBLEMS;
            } else if (!waits) {
                output.say(before.live() + " has no running job, so you may stop it");
            }
        }
        return ExitCode.DONE;
    }

    /** A store that does not answer is an error, because a guess could replace the live colour. */
    private Set<String> recordNames() throws IOException {
        return arguments.has(Database.OPTION) && Database.isUnused(arguments)
                ? Set.of()
                : Store.answer(connection.store().records().names(), connection.store());
    }

    /** A wrong store looks like a first deployment, and a guess could then replace the live colour. */
    private String firstColour() throws RefusedException {
        if (chosen == null) {
            throw new RefusedException("the store has no blue-green service " + service + ", so nothing was deployed;"
                    + " check --service, --cluster and the store's address, or add --to blue for its first deployment");
        }
        return chosen;
    }

    private String nextColour(StoredSwitch record) throws RefusedException {
        String colour = chosen == null || record.open().isPresent() ? SwitchCommand.idleColour(record) : chosen;
        if (colour.equals(record.live())) {
            throw new RefusedException(colour + " is live, and a deployment would stop it; leave out --to");
        }
        return colour;
    }

    /** Returns the reports of those nodes. A report can outlive its process. */
    private List<Properties> reports(Predicate<String> nodes) throws IOException {
        List<Properties> reports = new ArrayList<>();
        String prefix = RECORD + service + ":";
        for (String name : new TreeSet<>(recordNames())) {
            if (name.startsWith(prefix) && nodes.test(name.substring(prefix.length()))) {
                Optional<VersionedRecord> report =
                        Store.answer(connection.store().records().read(name), connection.store());
                Properties fields = new Properties();
                fields.load(new StringReader(report.map(one -> new String(one.content(), StandardCharsets.UTF_8))
                        .orElse("")));
                reports.add(fields);
            }
        }
        return reports;
    }

    /** Returns the reports of the running instances by colour. */
    private Map<String, List<Properties>> running() throws IOException {
        List<String> announced = Nodes.announced(connection.store()).stream()
                .map(member -> member.node().value())
                .toList();
        return reports(announced::contains).stream()
                .collect(Collectors.groupingBy(report -> report.getProperty("colour", "")));
    }

    /** Returns false if the colour finishes no run from the time when it was live. Otherwise it waits for a moment. */
    private boolean awaitsRuns(String colour, String consequence) throws IOException, RefusedException {
        for (Properties report : running().getOrDefault(colour, List.of())) {
            String jobs = report.getProperty("finishing.jobs", "");
            String node = report.getProperty("node");
            if (!jobs.isEmpty()) {
                String why = colour + " still finishes a run of " + jobs + " on " + node;
                if (environment.nanoTime() - deadlineNanos >= 0) {
                    throw new RefusedException(why + " after " + LONGEST_RUN.toMinutes() + " min, so " + consequence
                            + "; wait for the run, or " + CUT_SHORT);
                }
                show(why + "; the command waits up to " + LONGEST_RUN.toMinutes() + " min. Or " + CUT_SHORT);
                return true;
            }
        }
        return false;
    }

    /** Waits for the whole colour, and then asks until the trial has begun, also by itself, or none is needed. */
    private StoredSwitch begin(ConfigurationStore store, List<String> earlier, String colour, long known)
            throws IOException, RefusedException {
        StoredSwitch record = StoredSwitch.read(store, service);
        String lastProgress = "";
        String advice = "";
        long progressNanos = 0;
        boolean acceptsFewer = false;
        while (trial(record, colour, known) == null) {
            Map<String, List<Properties>> running = running();
            DeployedColour deployed = DeployedColour.of(running.getOrDefault(colour, List.of()), earlier);
            int live = running.getOrDefault(record.live(), List.of()).size();
            long wanted = instances > 0 ? instances : Math.max(1, live);
            String progress = colour + " has " + deployed.ready() + " of " + wanted + " instances ready (--instances "
                    + (instances > 0 ? instances : "sets the number") + ")" + deployed.obstacles();
            long now = environment.nanoTime();
            progressNanos = progress.equals(lastProgress) ? progressNanos : now;
            lastProgress = progress;
            boolean isLate = now - deadlineNanos >= 0;
            if (isLate && instances == 0 && !acceptsFewer && deployed.ready() > 0 && deployed.ready() < wanted) {
                // A pipeline may deploy fewer on purpose, or an autoscaler has enlarged the live colour.
                output.say("warning: after " + START.toMinutes() + " min, " + progress
                        + "; the trial is requested with fewer instances than " + record.live() + " has");
                acceptsFewer = true;
                deadlineNanos = now + PROGRESS_TIMEOUT.toNanos();
            } else if (isLate) {
                throw timedOut(progress + advice);
            }
            long least = acceptsFewer ? 1 : wanted;
            advice = deployed.hasEarlierProcess()
                    ? "; the script must replace every process, even an unchanged one"
                    : "";
            if (deployed.ready() >= least) {
                String request = colour + " " + SwitchRequest.INSTANCES + least + " " + String.join(" ", earlier);
                SwitchRequest answer = new SwitchRequests(store, service).ask(State.DEPLOYED, request);
                record = StoredSwitch.read(store, service);
                if ((answer.state() == State.DONE && record.live().equals(colour))
                        || trial(record, colour, known) != null) {
                    break;
                } else if (answer.state() == State.REFUSED && !answer.text().contains(SwitchRequest.DEPLOYING)) {
                    throw new IOException(colour + " was deployed, but not tried: " + answer.text());
                }
                advice += answer.waits() ? "; no instance answers" : "; " + answer.text();
            }
            show(now - progressNanos < PROGRESS_TIMEOUT.toNanos() ? progress : progress + advice);
            record = StoredSwitch.read(store, service);
        }
        return record;
    }

    private static @Nullable Step trial(StoredSwitch record, String colour, long known) {
        return record.history().stream()
                .filter(step -> step.number() > known
                        && step.step() == SwitchStep.PREPARE
                        && step.to().equals(colour))
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    private static IOException timedOut(String why) {
        return new IOException("no switch has begun within " + START.toMinutes() + " min: " + why
                + "; see the logs of the new instances");
    }

    /** Reports what the command waits for, and pauses. */
    private void show(String why) throws IOException {
        long now = environment.nanoTime();
        if (!why.equals(shown) || now - shownNanos >= REMINDER.toNanos()) {
            output.say("waiting: " + why);
            shown = why;
            shownNanos = now;
        }
        SwitchWait.pause(environment, POLL);
    }
}

package dev.handover.admin;

import dev.handover.admin.StoredSwitch.Step;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import dev.handover.takeover.internal.SwitchRequest;
import dev.handover.takeover.internal.SwitchRequest.State;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Controls or shows a blue-green switch. An instance carries a request out, with its own plan. */
final class SwitchCommand {
    /** How long {@code --wait} waits for any instance of the colour, and {@code --new} for a new version. */
    private static final Duration START = Duration.ofMinutes(1);

    private static final Duration DEPLOYMENT = Duration.ofMinutes(10);

    private final String service;
    private final boolean idle;
    private final boolean waits;
    private final State kind;
    private final String text;
    private final Operator operator;

    SwitchCommand(Arguments arguments) {
        service = arguments.required("--service");
        RecordStore.checkName(SwitchRequest.name(service));
        operator = new Operator(arguments);
        idle = arguments.has("--idle");
        waits = arguments.has("--wait");
        atMostOne(arguments, "--idle", "--wait");
        String action = atMostOne(arguments, "--to", "--approve", "--abort", "--back", "--keep", "--idle");
        String variant = atMostOne(arguments, "--dry-run", "--new");
        if (!variant.isEmpty() && !action.equals("--to")) {
            throw new IllegalArgumentException(variant + " needs --to COLOUR");
        } else if (arguments.has("--instances")) {
            throw new IllegalArgumentException("--instances needs --deploy COMMAND");
        } else if (arguments.has("--wait-for-jobs")) {
            throw new IllegalArgumentException("--wait-for-jobs needs --deploy COMMAND");
        }
        kind = switch (variant.isEmpty() ? action : variant) {
            case "--to" -> State.SWITCH;
            case "--dry-run" -> State.REHEARSE;
            case "--new" -> State.RELEASE;
            case "--approve" -> State.APPROVE;
            case "--abort" -> State.ABORT;
            case "--back" -> State.BACK;
            case "--keep" -> State.KEEP;
            default -> State.STATUS;
        };
        text = switch (action) {
            case "--to" -> arguments.required("--to");
            case "--approve" -> step(arguments.required("--approve"));
            default -> "requested by an operator";
        };
    }

    static String atMostOne(Arguments arguments, String... options) {
        List<String> given = Stream.of(options).filter(arguments::has).toList();
        if (given.size() > 1) {
            throw new IllegalArgumentException(String.join(" and ", given) + " exclude each other; give one");
        }
        return String.join("", given);
    }

    private static String step(String typed) {
        String step = typed.toUpperCase(Locale.ROOT);
        if (Stream.of(SwitchStep.values()).noneMatch(known -> known.name().equals(step))) {
            throw new IllegalArgumentException(
                    "--approve '" + typed + "' is no step; give for example switch or commit");
        }
        return step;
    }

    ExitCode run(ConfigurationStore store, Output output) throws IOException, RefusedException {
        StoredSwitch before = StoredSwitch.read(store, service);
        if (idle) {
            output.text("idle", idleColour(before));
            return ExitCode.DONE;
        }
        long first = before.lastNumber() + (before.open().isPresent() ? 0 : 1);
        String answer = waits && kind == State.STATUS ? "" : request(store, first, output);
        if (kind != State.STATUS) {
            operator.record(store, "switch", output);
        }
        StoredSwitch record = StoredSwitch.read(store, service);
        Step last = record.last().orElse(null);
        CommandResult result = new CommandResult().with("service", service);
        if (!waits) {
            Step answered = record.history().stream()
                    .filter(one -> answer.startsWith(one.headline()))
                    .reduce((earlier, later) -> later)
                    .orElse(last);
            output.print(record.describe(withAnswer(result, answer), answered));
            return kind == State.STATUS && isDown(answer) ? ExitCode.PROBLEMS : ExitCode.DONE;
        } else if (last == null) {
            throw new RefusedException("service " + service + " has had no switch; begin one with --to");
        }
        SwitchWait.End end = new SwitchWait(store, service, output)
                .await(record, Math.min(beginning(record, first), last.number()), begins() ? text : last.to());
        Step step = end.step();
        result.with("state", step.headline() + step.reason());
        output.print(end.record().describe(result, step));
        return isSuccess(step) ? ExitCode.DONE : ExitCode.PROBLEMS;
    }

    private boolean begins() {
        return kind == State.SWITCH || kind == State.RELEASE || kind == State.REHEARSE;
    }

    /** Returns the line at which the requested switch has begun. Others, such as a take-over, can have ended before. */
    private long beginning(StoredSwitch record, long first) {
        long found = first;
        Step previous = null;
        for (Step step : record.history()) {
            if (step.number() > first
                    && previous != null
                    && previous.step().isLast()
                    && (!begins() || step.to().equals(text))) {
                found = step.number();
            }
            previous = step;
        }
        return found;
    }

    private boolean isSuccess(Step end) {
        return switch (kind) {
            case ABORT -> end.live().equals(end.from());
            case BACK -> end.step() != SwitchStep.ABORTED;
            case SWITCH, RELEASE -> end.step() == SwitchStep.COMMITTED;
            default -> end.step() == SwitchStep.COMMITTED || end.step() == SwitchStep.REHEARSED;
        };
    }

    static String idleColour(StoredSwitch record) throws RefusedException {
        String colour = record.idle();
        if (record.open().isPresent()) {
            throw new RefusedException("a switch is open and needs both colours; wait for its end with --wait");
        } else if (colour == null) {
            throw new RefusedException("the service has had only one colour; choose any other for the first switch");
        }
        return colour;
    }

    /** Returns the answer of an instance. The request is repeated while a deployment starts. */
    private String request(ConfigurationStore store, long first, Output output) throws IOException, RefusedException {
        Environment environment = Environment.ofHolder(store);
        long deadline = environment.nanoTime() + (kind == State.RELEASE ? DEPLOYMENT : START).toNanos();
        String shown = "";
        while (true) {
            SwitchRequest answer = new SwitchRequests(store, service).ask(kind, text);
            if (answer.state() == State.DONE
                    || (waits && begins() && isTried(StoredSwitch.read(store, service), first))) {
                return answer.text();
            }
            String why = answer.waits()
                    ? "no instance of service " + service + " has answered, and nothing was changed; start one"
                    : answer.text();
            boolean starting = answer.waits() || why.contains(SwitchRequest.NOT_DEPLOYED);
            if (!waits || !begins() || !starting || environment.nanoTime() - deadline >= 0) {
                if (answer.state() == State.REFUSED) {
                    throw new RefusedException(why);
                }
                throw new IOException(why);
            } else if (!why.equals(shown)) {
                output.say("waiting: " + why);
                shown = why;
            }
            SwitchWait.pause(environment, Duration.ofSeconds(2));
        }
    }

    /** Returns whether the trial has begun by itself, by an earlier call, or on an instance that could not answer. */
    private boolean isTried(StoredSwitch record, long first) {
        List<SwitchStep> ofTrials = List.of(SwitchStep.PREPARE, SwitchStep.WARM, SwitchStep.GATE, SwitchStep.BAKE);
        return kind != State.REHEARSE
                && record.history().stream()
                        .anyMatch(step ->
                                step.number() >= first && step.to().equals(text) && ofTrials.contains(step.step()));
    }

    /** Only the beginning counts, because the rest has texts of the application. */
    private static boolean isDown(String answer) {
        return answer.startsWith(SwitchRequest.DOWN, answer.indexOf(' '));
    }

    private CommandResult withAnswer(CommandResult result, String answer) {
        int way = answer.lastIndexOf(SwitchRequest.WAY_BACK);
        if (way < 0) {
            return result.with("state", answer); // the trial runs, although the request was not answered
        }
        int warning = answer.lastIndexOf(SwitchRequest.WARNING, way);
        String wayBack = answer.substring(way + SwitchRequest.WAY_BACK.length());
        int end = warning < 0 ? way : warning;
        int problem = isDown(answer) ? answer.lastIndexOf(SwitchRequest.PROBLEM, end) : -1;
        result.with("state", answer.substring(0, problem < 0 ? end : problem));
        if (problem >= 0) {
            result.with("problem", answer.substring(problem + SwitchRequest.PROBLEM.length(), end));
        }
        if (warning >= 0) {
            result.with("warning", answer.substring(warning + SwitchRequest.WARNING.length(), way));
        }
        // After going back, there is no further way back. Saying so would read like a refusal.
        return (kind == State.BACK ? result.withFields("wayBack", wayBack) : result.with("wayBack", wayBack))
                .withFields("wayBackOpen", !wayBack.startsWith(SwitchRequest.CLOSED))
                .withFields("standIn", warning >= 0);
    }
}

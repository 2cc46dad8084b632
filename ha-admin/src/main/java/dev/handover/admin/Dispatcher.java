package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs one command. It connects to the configuration store when the command first needs it. */
final class Dispatcher {
    /** Commands that change a running cluster, and therefore appear in its timeline. A switch records itself. */
    private static final Set<String> RECORDED = Set.of(
            "transfer",
            "drain",
            "member remove",
            "member admit",
            "log skip",
            "map clear",
            "job run",
            "job pause",
            "job resume",
            "job forget",
            "guard open",
            "guard disable",
            "guard resume",
            "drills stop",
            "drills allow");

    private final String name;
    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;
    private @Nullable ConfigurationStore connected;

    Dispatcher(String name, Arguments arguments, Output output, BufferedReader in) {
        this.name = name;
        this.arguments = arguments;
        this.output = output;
        this.in = in;
    }

    ExitCode run() throws IOException, RecoveryRefusedException, RefusedException {
        try {
            ExitCode code = dispatch(arguments.words());
            if (code == ExitCode.DONE && RECORDED.contains(name)) {
                new Operator(arguments).record(store(), name, output);
            }
            return code;
        } finally {
            if (connected != null) {
                connected.close();
            }
        }
    }

    private ExitCode dispatch(List<String> words) throws IOException, RecoveryRefusedException, RefusedException {
        String verb = name.substring(name.indexOf(' ') + 1);
        return switch (name.replaceFirst("^(map|lock|session|drills|site|job|guard) .*", "$1 *")) {
            case "settings" -> print(arguments.describeSettings());
            case CommandCatalog.COMPLETION -> {
                output.text(name, Usage.completion());
                yield ExitCode.DONE;
            }
            case "log verify" -> new LogCommands(arguments, output).verify(directory());
            case "log lost" -> new LostCommand(arguments, output).run(directory());
            case "log dump" -> new LogCommands(arguments, output).dump(directory());
            case "recover" -> new RecoverCommand(arguments, output, in).recover();
            case "store move" -> new RecoverCommand(arguments, output, in).move();
            case "force-recover" -> new RecoveryCommands(arguments, output, in).forceRecover(directory());
            case "archive list" -> new ArchiveCommands(arguments, output, in).list();
            case "archive verify" -> new ArchiveCommands(arguments, output, in).verify();
            case "archive restore" -> new ArchiveCommands(arguments, output, in).restore();
            case "store copy" -> new StoreCommands(arguments, output).copy();
            case "store reset-copy" -> new CopyReset(arguments, output, in).run();
            case "evidence verify" -> new EvidenceCommands(arguments, output).verify(words);
            case "group forget" -> new RecoveryCommands(arguments, output, in).forget(words);

            case "evidence export" ->
                words.isEmpty()
                        ? new EvidenceCommands(arguments, output).export(store())
                        : new EvidenceCommands(arguments, output).export(words);
            case "proofs" -> ProofsCommand.run(store(), output);
            case "risks" -> RisksCommand.run(store(), output);
            case "plan" -> PlanCommand.run(arguments, store(), output);
            case "switch" ->
                arguments.has("--deploy")
                        ? new DeployCommand(arguments, this::store, output).run()
                        : new SwitchCommand(arguments).run(store(), output);
            case "job *" -> new JobCommands(verb, arguments).run(store(), output);
            case "guard *" -> new GuardCommands(verb, arguments).run(store(), output);
            case "status" ->
                arguments.has("--group")
                        ? new StatusCommand(groupAccess()).one(group(), output)
                        : StatusCommand.all(arguments, output);
            case "drain" ->
                arguments.has("--resume")
                        ? new DrainCommand(access()).resume(drained(), output)
                        : new DrainCommand(access()).drain(drained(), output);
            case "map *", "counter list", "lock *", "session *" ->
                SharedCommands.run(name, arguments, output, access());
            case "counter set" -> new TableRestoreCommand(arguments, output, in).setCounter();
            case "drills *" -> new DrillCommands(arguments, output, access()).drills(verb);
            case "drill" -> new DrillCommands(arguments, output, groupAccess()).drill(group());
            case "site *" -> SiteCommands.run(verb, arguments, output, in, access());
            case "config show" -> print(Store.describe(group(), Store.configuration(access().store(), group())));
            case "transfer" -> print(live().transfer(group(), to()));
            case "snapshot" -> print(live().snapshot(group(), node()));
            case "member remove" -> print(live().remove(group(), node()));
            case "member admit" -> print(live().admit(group(), node()));
            case "log skip" -> print(skip());
            default -> throw new IllegalStateException(name);
        };
    }

    private CommandResult skip() throws IOException, RecoveryRefusedException, RefusedException {
        LiveCommands live = live();
        arguments.required("--index");
        return new SkipCommand(store(), live, in, output)
                .run(group(), arguments.number("--index", 0), arguments.get("--yes-i-skip"));
    }

    private ExitCode print(CommandResult result) {
        output.print(result);
        return ExitCode.DONE;
    }

    private ConfigurationStore store() throws IOException {
        if (connected == null) {
            connected = Store.connect(arguments);
        }
        return connected;
    }

    private Nodes.Access access() throws IOException {
        Nodes.Security security = Nodes.Security.of(arguments);
        return new Nodes.Access(store(), Nodes.cluster(arguments), security);
    }

    private Nodes.Access groupAccess() throws IOException {
        group(); // a wrong argument is reported without waiting for the store
        return access();
    }

    private LiveCommands live() throws IOException {
        return new LiveCommands(groupAccess());
    }

    private GroupId group() {
        return GroupId.of(arguments.required("--group"));
    }

    private NodeId node() {
        return NodeId.of(arguments.required("--node"));
    }

    private NodeId drained() {
        List<String> names = arguments.words();
        if (names.size() > 1 || (names.size() == 1 && arguments.has("--node"))) {
            throw new IllegalArgumentException("name one node, not " + names);
        }
        return names.isEmpty() ? node() : NodeId.of(names.get(0));
    }

    /** The name of a node; empty for the best. */
    private String to() {
        String target = arguments.get("--to");
        return target == null ? "" : NodeId.of(target).value();
    }

    private Path directory() throws IOException {
        List<String> names = arguments.words();
        if (names.size() != 1) {
            throw new IllegalArgumentException("expected one DIRECTORY after '" + name + "'");
        }
        return arguments.directory(names.get(0));
    }
}

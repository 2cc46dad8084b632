package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreProgress;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.internal.recover.ClusterRecovery;
import dev.handover.replication.internal.recover.GroupOutcome;
import dev.handover.replication.internal.recover.Operator;
import dev.handover.replication.internal.recover.RecoveryChoices;
import dev.handover.replication.internal.recover.RecoverySettings;
import dev.handover.replication.internal.recover.RefusalException;
import dev.handover.replication.internal.recover.StoreMove;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.register.internal.GroupKind;
import dev.handover.replication.storage.internal.StoppedLogs;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.Voters;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands {@code recover} and {@code store move}, which work on the data directories of stopped nodes. */
final class RecoverCommand implements Operator {
    private static final String VOTERS = "--voters";

    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;

    RecoverCommand(Arguments arguments, Output output, BufferedReader in) {
        this.arguments = arguments;
        this.output = output;
        this.in = in;
    }

    ExitCode recover() throws IOException, RefusedException {
        String archive = Objects.requireNonNullElse(
                arguments.get(arguments.has("--archive") ? "--archive" : Archives.OPTION), "");
        if (isForDisposable(!archive.isEmpty() && !archive.equals("none"))) {
            return new TableRestoreCommand(arguments, output, in).recover(archive);
        }
        checkComplete();
        RestoreLines.refuseCopy(arguments);
        SortedMap<NodeId, Path> directories = directories();
        RecoveryChoices choices = new RecoveryChoices(
                archive,
                Objects.requireNonNullElse(arguments.get("--other-site"), ""),
                list("--lineage").stream().map(UUID::fromString).toList(),
                arguments.has("--node") ? NodeId.of(arguments.required("--node")) : null,
                arguments.has("--rolled-back"),
                arguments.has("--begin-empty"),
                arguments.has(SiteCommands.OTHER_SITE_WAS_LOST),
                arguments.has("--dry-run"));
        boolean hasVoters = arguments.has(VOTERS);
        try (ConfigurationStore service = hasVoters ? null : Store.connectForRecovery(arguments)) {
            ClusterRecovery.Result result = ClusterRecovery.run(settings(directories, service), choices, this);
            print(
                    new CommandResult()
                            .withFields(
                                    "groups",
                                    result.groups().stream()
                                            .map(RecoverCommand::describe)
                                            .toList()),
                    result.text());
            return ExitCode.DONE;
        } catch (RefusalException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether the command names no directory, and the database knows no group that has one. */
    private boolean isForDisposable(boolean hasArchive) throws IOException, RefusedException {
        if (!arguments.words().isEmpty()
                || !arguments.has(Database.OPTION)
                || !hasArchive && !arguments.has("--cluster")) {
            return false;
        }
        try (ConfigurationStore store = Store.connectForRecovery(arguments)) {
            List<GroupId> groups = Store.answer(store.groups(), store);
            for (GroupId group : groups) {
                if (!Store.answer(GroupKind.isDisposable(store, group), store)) {
                    return false;
                }
            }
            if (!groups.isEmpty() && !hasArchive) {
                throw new RefusedException(
                        "the groups " + groups + " have no data directories. " + RecoverLine.DISPOSABLE);
            }
            return hasArchive;
        }
    }

    /** Names everything that is missing in one refusal. */
    private void checkComplete() {
        List<String> problems = new ArrayList<>();
        if (arguments.words().isEmpty()) {
            problems.add("NODE=DIRECTORY is missing: the node on this host, and its data directory");
        }
        long stores = Stream.of(VOTERS, Database.OPTION, "--zookeeper")
                .filter(arguments::has)
                .count();
        if (stores != 1) {
            problems.add((problems.isEmpty() ? "give" : "Also give")
                    + " one of --voters, --database and --zookeeper, as in the settings of the nodes. They are"
                    + " stopped, so " + Locator.OPTION + " cannot find the store");
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join(". ", problems) + ". For example: ha-admin recover"
                    + " a=/var/lib/orders --voters a=host1:7101,b=host2:7101,c=host3:7101. If the directories of nodes"
                    + " are lost, add them as in --lost b,c. Disposable instances need only --database, --cluster and"
                    + " --archive");
        }
    }

    private static CommandResult describe(GroupOutcome outcome) {
        return new CommandResult()
                .with("group", outcome.group())
                .with("source", outcome.source())
                .with("index", outcome.index())
                .with("lostEntriesAtLeast", outcome.lostAtLeast());
    }

    ExitCode move() throws IOException, RecoveryRefusedException, RefusedException {
        StoreCommands stores = new StoreCommands(arguments, output);
        String to = stores.target();
        String from = stores.source(to);
        if (!arguments.has(VOTERS)) {
            return stores.copy(); // no directory has a part of either store
        }
        SortedMap<NodeId, Path> directories = directories();
        boolean toVoters = to.equals("voters");
        try (ConfigurationStore service = stores.open(toVoters ? from : to, !toVoters)) {
            print(
                    new CommandResult().withFields("to", to),
                    StoreMove.run(settings(directories, service), toVoters, this));
            return ExitCode.DONE;
        } catch (RefusalException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }

    private void print(CommandResult details, String result) {
        if (output.isJson()) {
            output.print(details.with("result", result));
        } else {
            output.text("result", Text.visible(result));
        }
    }

    private RecoverySettings settings(SortedMap<NodeId, Path> directories, @Nullable ConfigurationStore service) {
        long seconds = arguments.number("--wait", RecoverOptions.WAIT_SECONDS);
        if (seconds < 1 || seconds > 1_000_000) {
            throw new IllegalArgumentException("--wait " + seconds + " is not in 1..1000000 seconds");
        }
        return new RecoverySettings(
                directories,
                arguments.has(VOTERS) ? Voters.parse(arguments.required(VOTERS)) : null,
                service,
                Nodes.cluster(arguments),
                ids("--nodes"),
                ids("--lost"),
                list("--stopped"),
                Duration.ofSeconds(seconds));
    }

    private List<String> list(String option) {
        String given = arguments.get(option);
        return given == null
                ? List.of()
                : Stream.of(given.split(",", -1)).map(String::strip).toList();
    }

    private SortedSet<NodeId> ids(String option) {
        return list(option).stream().map(NodeId::of).collect(Collectors.toCollection(TreeSet::new));
    }

    private SortedMap<NodeId, Path> directories() throws IOException {
        SortedMap<NodeId, Path> directories = new TreeMap<>();
        for (String word : new LinkedHashSet<>(arguments.words())) {
            boolean isNamed = word.matches("(?s)[\\w.-]+=.+");
            Path directory = arguments.host().path(isNamed ? word.substring(word.indexOf('=') + 1) : word);
            NodeId node = owner(directory, isNamed ? NodeId.of(word.substring(0, word.indexOf('='))) : null);
            for (Map.Entry<NodeId, Path> other : directories.entrySet()) {
                if (other.getKey().equals(node) || Files.isSameFile(other.getValue(), directory)) {
                    throw new IllegalArgumentException(
                            other.getValue() + " and " + directory + " are of the same node; name one of them");
                }
            }
            directories.put(node, directory);
        }
        if (directories.isEmpty()) {
            throw new IllegalArgumentException("DIRECTORY is missing: the data directory of the node on this host");
        }
        return directories;
    }

    private static NodeId owner(Path directory, @Nullable NodeId named) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(
                    directory + " is no directory. Check the path; on a new disk, create it");
        } else if (Files.exists(directory.resolve("log").resolve("identity"))) {
            throw new IllegalArgumentException(directory + " is the directory of one group; name the one above it");
        }
        NodeId owner = StoppedLogs.owner(directory);
        if (owner != null && named != null && !owner.equals(named)) {
            throw new IllegalArgumentException(directory + " belongs to node " + owner + ", not to node " + named);
        } else if (owner != null) {
            return owner;
        } else if (named == null) {
            throw new IllegalArgumentException(
                    directory + " has no data of a node. If it is new, name its node, as in a=" + directory);
        }
        return named;
    }

    @Override
    public void say(String remark) {
        output.say(remark);
    }

    @Override
    public boolean confirms() throws IOException {
        if (arguments.has(RecoverOptions.YES)) {
            return true;
        }
        output.say("Type 'yes' to go on (" + RecoverOptions.YES + " in a script):");
        return "yes".equals(Objects.requireNonNullElse(in.readLine(), "").strip());
    }

    @Override
    public Transport transport(@Nullable InetSocketAddress address) throws IOException {
        return Nodes.Security.of(arguments).transport(address);
    }

    @Override
    public ArchiveStore archive(String place) throws IOException {
        return Archives.open(place, arguments);
    }

    @Override
    public ArchiveKeys keys() throws IOException {
        return Archives.keys(arguments);
    }

    @Override
    public Consumer<RestoreProgress> progress() {
        return new ArchiveProgress("restored", output, arguments.host().environment());
    }
}

package dev.handover.admin;

import dev.handover.admin.internal.settings.Setting;
import dev.handover.admin.internal.settings.SettingSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** A command line as picocli has parsed it, completed by the settings and by what a node has named. */
final class Arguments {
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private final Map<Setting, SettingSources.Value> settings = new EnumMap<>(Setting.class);
    private final Set<String> typed;
    private final Set<String> found = new HashSet<>();
    private final CommandLine command;
    private final Host host;
    private Consumer<String> warnings = warning -> {};

    /** @throws IllegalArgumentException naming what is unknown, repeated, missing or without its value */
    Arguments(List<String> line, Host host) {
        this.host = host;
        ParseResult result;
        try {
            result = Usage.parser(line).parseArgs(line.toArray(String[]::new));
        } catch (ParameterException e) {
            checkUnmatched(e.getCommandLine());
            throw new IllegalArgumentException(reason(e), e);
        }
        ParseResult level = result;
        while (true) {
            for (OptionSpec option : level.matchedOptions()) {
                String value = String.join("", option.originalStringValues());
                if (options.put(option.longestName(), value) != null) {
                    throw new IllegalArgumentException(option.longestName() + " is given twice");
                }
            }
            level.matchedPositionals().forEach(word -> words.addAll(word.originalStringValues()));
            if (!level.hasSubcommand()) {
                break;
            }
            level = level.subcommand();
        }
        command = level.commandSpec().commandLine();
        checkUnmatched(command);
        typed = Set.copyOf(options.keySet());
    }

    /** Adds the values from variables and from the file of settings, as if they were options. */
    void addSettings(Map<String, String> variables, Consumer<String> warnings) throws IOException {
        this.warnings = warnings;
        settings.putAll(SettingSources.read(options, variables, warnings));
        settings.forEach((setting, value) -> options.put(setting.option(), value.text()));
    }

    /** Shows a warning about the settings, after {@link #addSettings}. */
    void warn(String warning) {
        warnings.accept(warning);
    }

    /** Adds a setting that the cluster has named, unless it is set. */
    void found(String option, String value, String origin) {
        if (options.putIfAbsent(option, value) == null) {
            found.add(option);
            settings.put(Setting.ofOption(option).orElseThrow(), new SettingSources.Value(value, origin));
        }
    }

    /** Returns whether the option is on the command line itself. */
    boolean isTyped(String option) {
        return typed.contains(option);
    }

    /** Returns whether the cluster has named the value, and not the operator. */
    boolean isFound(String option) {
        return found.contains(option);
    }

    /** Returns a line for each setting that is not on the command line. */
    List<String> origins() {
        return settings.keySet().stream()
                .filter(setting -> !isTyped(setting.option()))
                .map(setting -> "using " + describe(setting).line())
                .toList();
    }

    CommandResult describeSettings() {
        return new CommandResult()
                .with("settings", settings.keySet().stream().map(this::describe).toList());
    }

    private CommandResult describe(Setting setting) {
        SettingSources.Value value = Objects.requireNonNull(settings.get(setting));
        String text = setting.isSecret() || Database.hasPassword(value.text()) ? "(hidden)" : value.text();
        return CommandResult.inWords(setting.key() + "=" + text + " from " + value.origin())
                .with("name", setting.key())
                .with("value", text)
                .with("from", value.origin());
    }

    private static String reason(ParameterException e) {
        if (e instanceof OverwrittenOptionException twice) {
            return name(twice.getOverwritten()) + " is given twice";
        } else if (e instanceof MissingParameterException missing) {
            return name(missing.getMissing().get(0)) + " has no value";
        }
        return String.valueOf(e.getMessage());
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    /** Looks at the command, and at the words before it. */
    private static void checkUnmatched(CommandLine command) {
        if (command.getParent() != null) {
            checkUnmatched(command.getParent());
        }
        List<String> unmatched = command.getUnmatchedArguments();
        if (unmatched.isEmpty()) {
            return;
        }
        String first = unmatched.get(0);
        String name = Usage.name(command);
        if (first.startsWith("-")) {
            throw new IllegalArgumentException(Setting.refusalOf(first.split("=", 2)[0])
                    .orElseGet(() -> "unknown option '" + first + "'" + similar(command, unmatched)));
        } else if (CommandCatalog.isCommand(name)) {
            throw new IllegalArgumentException(
                    "'" + first + "' is too much; options have names, see '" + name + " --help'");
        }
        throw new IllegalArgumentException("unknown command '" + (name + " " + first).strip() + "'");
    }

    private static String similar(CommandLine command, List<String> unmatched) {
        List<String> suggested = new UnmatchedArgumentException(command, unmatched).getSuggestions();
        List<String> similar = Setting.similarTo(unmatched.get(0).replaceFirst("^-+", ""))
                .map(Setting::option)
                .filter(suggested::contains)
                .map(List::of)
                .orElse(suggested);
        return similar.isEmpty() ? "" : "; did you mean " + String.join(" or ", similar) + "?";
    }

    /** Returns the command, or the part of its name that is there. */
    CommandLine command() {
        return command;
    }

    /** Returns the machine to which the paths and addresses in these arguments refer. */
    Host host() {
        return host;
    }

    /** Returns the directory with this name, which must exist. */
    Path directory(String name) throws IOException {
        Path directory = host.path(name);
        if (name.isEmpty() || !Files.isDirectory(directory)) { // an unset variable must not mean the working directory
            throw new IOException(directory + " is no directory");
        }
        return directory;
    }

    /** Those after the command's name. */
    List<String> words() {
        return words;
    }

    boolean has(String name) {
        return options.containsKey(name);
    }

    @Nullable
    String get(String name) {
        return options.get(name);
    }

    String required(String name) {
        String value = options.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }

    long number(String name, long usual) {
        String value = options.get(name);
        try {
            return value == null ? usual : Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " '" + value + "' is no number", e);
        }
    }
}

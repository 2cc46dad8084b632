package dev.handover.examples.admin;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** A command line as picocli has parsed it. */
final class Arguments {
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private final CommandLine command;

    /** @throws IllegalArgumentException naming what is unknown, repeated, missing or without its value */
    Arguments(List<String> line) {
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
            throw new IllegalArgumentException("unknown option '" + first + "'" + similar(command, unmatched));
        } else if (Commands.isCommand(name)) {
            throw new IllegalArgumentException(
                    "'" + first + "' is too much; options have names, see '" + name + " --help'");
        }
        throw new IllegalArgumentException("unknown command '" + (name + " " + first).strip() + "'");
    }

    private static String similar(CommandLine command, List<String> unmatched) {
        List<String> similar = new UnmatchedArgumentException(command, unmatched).getSuggestions();
        return similar.isEmpty() ? "" : "; did you mean " + String.join(" or ", similar) + "?";
    }

    /** Returns the command, or the part of its name that is there. */
    CommandLine command() {
        return command;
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

package dev.handover.admin;

import dev.handover.io.internal.IoErrors;
import dev.handover.replication.recovery.RecoveryRefusedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Parses a command line, has the {@link Dispatcher} run it, and turns a failure into its exit code. */
final class Admin {
    static final int OK = ExitCode.DONE.number();
    static final int FAILED = ExitCode.FAILED.number();
    static final int WRONG_ARGUMENTS = ExitCode.WRONG_ARGUMENTS.number();
    static final int REFUSED = ExitCode.REFUSED.number();
    static final int PROBLEMS = ExitCode.PROBLEMS.number();

    private final BufferedReader in;
    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> variables;
    private final Host host;

    Admin(BufferedReader in, PrintStream out, PrintStream err, Map<String, String> variables, Host host) {
        this.host = host;
        this.variables = variables;
        this.in = in;
        this.out = out;
        this.err = err;
    }

    /** Runs one command; gives the exit code. */
    int run(List<String> commandLine) {
        Output output = new Output(out, err, commandLine.contains(CommandCatalog.JSON));
        ExitCode code;
        String message;
        Arguments arguments = null;
        try {
            arguments = new Arguments(commandLine, host);
            return command(arguments, output).number();
        } catch (IllegalArgumentException e) {
            code = ExitCode.WRONG_ARGUMENTS;
            message = e.getMessage();
        } catch (RecoveryRefusedException | RefusedException e) {
            code = ExitCode.REFUSED;
            message = e.getMessage();
        } catch (IOException | UncheckedIOException e) {
            code = ExitCode.FAILED;
            message = IoErrors.reason(e);
        } catch (RuntimeException e) {
            code = ExitCode.FAILED;
            message = "defect: " + e;
        }
        output.fail(code, Objects.toString(message));
        if (arguments != null && code != ExitCode.REFUSED) {
            arguments.origins().forEach(output::say);
        }
        return code.number();
    }

    private ExitCode command(Arguments arguments, Output output)
            throws IOException, RecoveryRefusedException, RefusedException {
        String name = Usage.name(arguments.command());
        if (arguments.has(CommandCatalog.HELP)) {
            output.text("help", Usage.help(name));
            return ExitCode.DONE;
        }
        if (name.isEmpty()) {
            throw new IllegalArgumentException("no command");
        } else if (!CommandCatalog.isCommand(name)) {
            throw new IllegalArgumentException("'" + name + "' needs another word: one of '"
                    + String.join("', '", CommandCatalog.beginningWith(name)) + "'");
        }
        if (CommandCatalog.takesSettings(name)) {
            arguments.addSettings(variables, output::say);
        }
        return new Dispatcher(name, arguments, output, in).run();
    }
}

package dev.handover.admin;

import dev.handover.logging.internal.Passwords;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/**
 * Prints answers to stdout, as text or as one JSON document. Everything else is printed to stderr, so that a script
 * finds only the answer on stdout.
 */
final class Output {
    private final PrintStream out;
    private final PrintStream err;
    private final boolean json;

    Output(PrintStream out, PrintStream err, boolean json) {
        this.out = out;
        this.err = err;
        this.json = json;
    }

    boolean isJson() {
        return json;
    }

    /** Prints the answer. */
    void print(CommandResult answer) {
        out.println(json ? answer.json() : answer.text());
    }

    /** Prints several answers of one kind, such as groups. In JSON, they are a list with this name. */
    void print(String name, List<CommandResult> answers) {
        if (json) {
            print(new CommandResult().with(name, answers));
            return;
        }
        for (int i = 0; i < answers.size(); i++) {
            if (i > 0) {
                out.println();
            }
            print(answers.get(i));
        }
    }

    /**
     * Prints a line of an answer that is too long for the memory. The line is printed unchanged, so the caller is
     * responsible for its form.
     *
     * @throws UncheckedIOException if stdout has been closed
     */
    void part(String line) {
        out.println(line);
        if (out.checkError()) {
            throw new UncheckedIOException(new IOException("stdout was closed before everything was written"));
        }
    }

    /** Prints a text of this tool, which may have several lines. */
    void text(String name, String text) {
        out.println(json ? new CommandResult().with(name, text).json() : text);
    }

    /**
     * Prints a document that is usually written to a file.
     *
     * @throws UncheckedIOException if it was not written completely
     */
    void document(String name, String text) {
        part(json ? new CommandResult().with(name, text).json() : text);
    }

    /** Prints a remark for people. */
    void say(String remark) {
        err.println(Text.visible(Passwords.masked(remark)));
    }

    /** Prints a remark about a problem for people. The answer contains the problem as well. */
    void complain(String message) {
        say("ha-admin: " + message);
    }

    /** Reports that the command has failed. */
    void fail(ExitCode code, String message) {
        if (json) {
            print(new CommandResult()
                    .with("error", Passwords.masked(message))
                    .with("kind", code.name().toLowerCase(Locale.ROOT))
                    .with("exitCode", code.number()));
        }
        complain((code == ExitCode.REFUSED ? "refused: " : "") + message);
        if (code == ExitCode.WRONG_ARGUMENTS) {
            say("'--help' lists the commands");
        }
    }
}

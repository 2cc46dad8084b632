package dev.handover.admin;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A command that was run: its exit code, and what it printed. */
record Ran(int code, String out, String err) {
    /** The one document on stdout. */
    Map<String, Object> json() {
        return StrictJson.object(out);
    }

    /** Runs a command with {@code some} more arguments and {@code others}. */
    static Ran command(String typed, String command, String[] some, String... others) {
        List<String> all = new ArrayList<>(List.of(command.split(" ", -1)));
        all.addAll(List.of(some));
        all.addAll(List.of(others));
        return command(typed, all.toArray(String[]::new));
    }

    /** Runs it; {@code typed} is what the operator types. */
    static Ran command(String typed, String... arguments) {
        return with(Map.of(), typed, arguments);
    }

    /** Runs it with these environment variables. */
    static Ran with(Map<String, String> variables, String typed, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = new Admin(
                        new BufferedReader(new StringReader(typed)),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        variables,
                        TestNodes.host())
                .run(List.of(arguments));
        return new Ran(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}

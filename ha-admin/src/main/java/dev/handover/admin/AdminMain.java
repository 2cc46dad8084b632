package dev.handover.admin;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.List;

/** Entry point of {@code java -jar ha-admin.jar}; see {@link CommandCatalog}. */
public final class AdminMain {
    private AdminMain() {}

    /** Runs one command and ends with its exit code. */
    public static void main(String[] arguments) {
        System.setProperty("picocli.converters.excludes", ".*"); // all options are text; the others take time to load
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        System.exit(new Admin(in, System.out, System.err, System.getenv(), new SystemHost()).run(List.of(arguments)));
    }
}

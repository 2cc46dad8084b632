package dev.handover.compatibility;

import dev.handover.examples.admin.AdminMain;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The commands of {@code ha-admin} and their options, as its {@code --help} lists them. */
final class AdminHelp {
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z]+(?:-[a-z]+)*(?: [a-z]+)?)  +\\S");
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z]+(?:-[a-z]+)*");

    private AdminHelp() {}

    /** Lines such as {@code log dump --from}. */
    static SortedSet<String> options() throws IOException, InterruptedException {
        SortedSet<String> options = new TreeSet<>();
        Matcher command = COMMAND.matcher(help(List.of()));
        while (command.find()) {
            options.add(command.group(1));
            Matcher option = OPTION.matcher(help(List.of(command.group(1).split(" "))));
            while (option.find()) {
                options.add(command.group(1) + " " + option.group());
            }
        }
        return options;
    }

    private static String help(List<String> command) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                AdminMain.class.getName()));
        line.addAll(command);
        line.add("--help");
        Process process = new ProcessBuilder(line)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String help = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(line + " has failed: " + help);
        }
        return help;
    }
}

package dev.handover.compatibility;

import dev.handover.examples.admin.AdminMain;
import dev.handover.harness.Program;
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
    static SortedSet<String> options() {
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

    private static String help(List<String> command) {
        return Program.java(AdminMain.class).with(command).with("--help").succeed();
    }
}

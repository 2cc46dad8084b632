package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.admin.PlanFacts.Archive;
import dev.handover.admin.PlanFacts.Node;
import dev.handover.admin.internal.settings.Setting;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the commands of a recovery plan for bash. None of them deletes data. */
final class PlanShell {
    static final String KEYS_FILE = "archive-keys.txt";

    private static final String ADMIN = "java -jar ha-admin.jar";
    private static final String ADMIN_WITH_SDK = "java -cp 'ha-admin.jar:sdk/*' dev.handover.admin.AdminMain";
    private static final List<String> CONNECTION = List.of(
            Database.OPTION,
            Database.DRIVER,
            "--voters",
            "--zookeeper",
            "--cluster",
            "--node-cluster",
            "--tls-certificate",
            "--tls-key",
            "--tls-trust",
            "--tls-check",
            "--zookeeper-trust",
            "--zookeeper-key",
            "--zookeeper-acl");

    private final Arguments arguments;

    /** @param arguments those of the command {@code plan}, whose options for the cluster become variables */
    PlanShell(Arguments arguments) {
        this.arguments = arguments;
    }

    /** Returns one word of a command line, in ASCII and on one line. */
    static String quoted(String word) {
        if (word.matches("[A-Za-z0-9_./:,@%+-][A-Za-z0-9_./:,@%+=-]*")) {
            return word;
        } else if (word.matches("[ -~]*")) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
        StringBuilder escaped = new StringBuilder("$'");
        for (byte b : word.getBytes(StandardCharsets.UTF_8)) {
            boolean plain = b >= ' ' && b <= '~' && b != '\'' && b != '\\' && b != '!';
            escaped.append(plain ? String.valueOf((char) b) : String.format(Locale.ROOT, "\\%03o", b & 0xff));
        }
        return escaped.append('\'').toString();
    }

    /** Returns a variable in place of an unknown value. The shell refuses the command until it is set. */
    private static String unknown(String variable, String meaning) {
        return "\"${" + variable + ":?set it to " + meaning + "}\"";
    }

    /** Returns the name of the variable for the data directory of a node that has not published it. */
    static String directoryVariable(Node node) {
        return "DIRECTORY_" + node.id().value().replaceAll("[.-]", "_");
    }

    static String directory(Node node) {
        return node.directory().isEmpty()
                ? unknown(directoryVariable(node), "the data directory of node " + node.id())
                : quoted(node.directory());
    }

    /** Returns the lines that let all other commands begin with {@code ha-admin}, and find the cluster. */
    String preparation(List<Archive> archives) {
        String tool = archives.stream().anyMatch(PlanShell::needsSdk) ? ADMIN_WITH_SDK : ADMIN;
        return "ha-admin() { " + tool + " \"$@\"; }\nexport"
                + CONNECTION.stream()
                        .filter(arguments::has)
                        .map(option ->
                                " " + Setting.ofOption(option).orElseThrow().variable() + "="
                                        + quoted(arguments.required(option)))
                        .collect(Collectors.joining());
    }

    static boolean needsSdk(Archive archive) {
        return archive.place().startsWith("s3:");
    }

    /** Returns the command {@code recover} for the host of one node. */
    static String recover(Node node, @Nullable Archive archive, String options) {
        String command = "ha-admin recover " + node.id() + "=" + directory(node) + options;
        if (archive == null) {
            return command;
        }
        String place = archive.isOwn() ? unknown("ARCHIVE", "a place that ha-admin can open") : quoted(archive.place());
        return command + " --archive " + place + (archive.encrypted() ? " --archive-keys " + KEYS_FILE : "");
    }

    /**
     * Returns the command for each group. Several are one loop, so that the answer to a question of the command is not
     * taken from the next pasted line.
     */
    static String forEach(Collection<GroupId> groups, UnaryOperator<String> command) {
        if (groups.size() == 1) {
            return command.apply(groups.iterator().next().value());
        }
        return "for group in " + groups.stream().map(GroupId::value).collect(Collectors.joining(" ")) + "; do\n  "
                + command.apply("\"$group\"") + "\ndone";
    }

    /** Returns the command that the operator has given in {@code --start} or {@code --stop}, for a node. */
    String given(String option, Node node) {
        return arguments.required(option).replace("{node}", node.id().value());
    }

    String option(String option) {
        return arguments.required(option);
    }

    boolean has(String option) {
        return arguments.has(option);
    }

    /**
     * Returns a command that moves the entries of a data directory into a new directory within it, because the data
     * directory may be a mount point. The node ignores that directory.
     */
    static String setAside() {
        return "(cd " + unknown("DIRECTORY", "its data directory") + " && old=$(mktemp -d _old-XXXXXX) &&\n"
                + "  find . -mindepth 1 -maxdepth 1 ! -name '_old-*' ! -name lost+found -exec mv {} \"$old\" ';')";
    }
}

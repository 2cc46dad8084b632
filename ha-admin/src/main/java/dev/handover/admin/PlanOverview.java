package dev.handover.admin;

import static dev.handover.admin.Markdown.code;
import static dev.handover.admin.Markdown.codes;
import static dev.handover.admin.Markdown.text;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.admin.PlanFacts.Archive;
import dev.handover.admin.PlanFacts.Node;
import dev.handover.ops.OpsVerdict;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes what runs where, what each loss does, and what a recovery needs. Leaders are left out: they change. */
final class PlanOverview {
    static final String TOOL = "Java 17 or newer, bash, and `ha-admin.jar` in the working directory";

    static final String PREPARE = "Prepare";

    private static final String NOTHING = "-";

    private final Markdown out;
    private final PlanFacts facts;
    private final PlanShell shell;

    PlanOverview(Markdown out, PlanFacts facts, PlanShell shell) {
        this.out = out;
        this.facts = facts;
        this.shell = shell;
    }

    /** Writes the title, and the verdict at this time. Details are left out, because their figures change. */
    static void title(Markdown out, Instant now, OpsVerdict verdict) {
        out.heading(1, "Recovery plan");
        out.paragraph("Written at " + now.truncatedTo(ChronoUnit.SECONDS) + " by `ha-admin plan`.");
        out.paragraph("**" + text(verdict.headline()) + "** That was the verdict then. In an emergency, "
                + link(PREPARE) + " and run `ha-admin status` for the present one.");
        List<String> problems = VerdictText.urgent(verdict).stream()
                .map(problem -> (problem.state().id() + ": **" + text(problem.title()) + ".** " + text(problem.remedy())
                                + (problem.command().isEmpty()
                                        ? ""
                                        : " " + text(problem.purpose()) + " " + code(problem.command())))
                        .strip())
                .toList();
        if (!problems.isEmpty()) {
            out.list(problems);
        }
    }

    /** Writes which procedure is for which loss, and what all of them need. */
    void beforeProcedures() {
        String recover = link(PlanRecoveries.DISASTER);
        String archived = facts.archives().isEmpty()
                ? "**all: no archive is known**"
                : "what was not archived yet, usually a second or two";
        List<List<String>> rows = new ArrayList<>(List.of(
                List.of("a node, or its disk", link(PlanRecoveries.NODE), "none, if another copy is in sync"),
                List.of(
                        facts.hasVoters() ? "most voters" : "the data of " + facts.service(),
                        recover,
                        "none, if the leader's copy is left"),
                List.of("all in-sync copies, or a rollback", recover, "what the best other copy lacks"),
                List.of("all disks", recover, archived)));
        if (facts.hasOtherSite()) {
            rows.add(List.of("the other site", link(PlanRecoveries.OTHER_SITE), "usually less than a second"));
        }
        out.table(List.of("what is lost", "procedure", "data that is lost"), rows);
        if (facts.hasOtherSite()) {
            out.paragraph("**This is the plan of one of two sites**, and counts only its own copies. The other site, "
                    + code(facts.otherSite()) + ", needs a plan of its own.");
        }
        if (!gaps().isEmpty()) {
            out.heading(2, "What this plan lacks");
            out.list(gaps());
        }
        prerequisites();
    }

    /** Writes what runs where, and what each loss does. */
    void afterProcedures() {
        places();
        singleLosses();
    }

    static String link(String heading) {
        return "[" + heading + "](#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-') + ")";
    }

    /** Returns what a reader would miss, each with its remedy. */
    List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        if (!shell.has("--start") || !shell.has("--stop")) {
            gaps.add("How the application is started and stopped is not known. Write the plan again with `--start` and"
                    + " `--stop`.");
        }
        for (Node node : facts.nodes()) {
            if (!node.described()) {
                gaps.add("Node " + code(node.id()) + " has not published its data directory, because it "
                        + (node.isWitness() ? "is a witness" : "records nothing")
                        + ". Before its commands, set the variable " + code(PlanShell.directoryVariable(node))
                        + " to it.");
            }
        }
        facts.archives().stream()
                .filter(Archive::isOwn)
                .forEach(archive -> gaps.add("The archive is a store of the application " + text(archive.place())
                        + ". Put its `ArchiveStoreProvider` on the class path of `ha-admin`, and set the variable"
                        + " `ARCHIVE` to its location."));
        return gaps;
    }

    private void places() {
        out.heading(2, "What runs where");
        out.paragraph("Each *node*, a process of the application, has a copy of its *groups* of data. One copy *leads*,"
                + " and those that are *in sync* can take over. "
                + (facts.hasVoters() ? "The *voters* decide" : facts.serviceAsSubject() + " decides")
                + " which ones these are.");
        out.compactTable(
                List.of("node", "role", "host", "zone", "address", "data directory", "archive", "release"),
                facts.nodes().stream().map(PlanOverview::place).toList());
        Map<List<String>, List<GroupId>> alike = new LinkedHashMap<>();
        facts.groups().forEach((group, stored) -> alike.computeIfAbsent(copies(group, stored), any -> new ArrayList<>())
                .add(group));
        List<List<String>> rows = new ArrayList<>();
        alike.forEach((cells, groups) -> rows.add(List.of(codes(groups), cells.get(0), cells.get(1), cells.get(2))));
        out.table(List.of("groups", "in sync", "not in sync", "copies needed to write"), rows);
    }

    private static List<String> place(Node node) {
        Archive archive = node.archive();
        return List.of(
                code(node.id()),
                (node.isWitness() ? "witness: only a voter" : node.votes() ? "application, voter" : "application")
                        + (node.runs() ? "" : "; **did not run**"),
                known(node.host()),
                known(node.zone()),
                known(node.address()),
                known(node.directory()),
                archive == null ? NOTHING : code(archive.place()) + (archive.encrypted() ? ", encrypted" : ""),
                node.release().isEmpty() ? NOTHING : text(node.release()));
    }

    private static String known(String value) {
        return value.isEmpty() ? NOTHING : code(value);
    }

    private List<String> copies(GroupId group, Configuration stored) {
        List<NodeId> inSync = PlanFacts.inSync(stored);
        List<NodeId> others = facts.nodes().stream()
                .filter(node -> node.groups().contains(group) && !inSync.contains(node.id()))
                .map(Node::id)
                .toList();
        if (stored.followsOtherSite()) {
            return List.of("the other site, which leads", others.isEmpty() ? NOTHING : codes(others), NOTHING);
        }
        return List.of(codes(inSync), others.isEmpty() ? NOTHING : codes(others), String.valueOf(stored.minInSync()));
    }

    private void singleLosses() {
        Map<String, List<String>> alike = new LinkedHashMap<>();
        facts.nodes().forEach(node -> alike.computeIfAbsent(effect(List.of(node)), any -> new ArrayList<>())
                .add(code(node.id())));
        List<List<String>> rows = new ArrayList<>();
        alike.forEach((effect, nodes) -> rows.add(List.of("node " + String.join(" or ", nodes), effect)));
        together("host ", Node::host, rows);
        together("zone ", Node::zone, rows);
        out.table(List.of("if this is lost", "effect"), rows);
        if (!facts.hasVoters()) {
            out.paragraph("This holds while "
                    + (facts.hasDatabase() ? "the database answers." : "most servers of ZooKeeper are left."));
        }
    }

    private void together(String kind, Function<Node, String> place, List<List<String>> rows) {
        facts.nodes().stream()
                .filter(node -> !place.apply(node).isEmpty())
                .collect(Collectors.groupingBy(place, TreeMap::new, Collectors.toList()))
                .forEach((name, nodes) -> {
                    if (nodes.size() > 1) {
                        rows.add(List.of(kind + code(name), effect(nodes)));
                    }
                });
    }

    private String effect(List<Node> lost) {
        List<NodeId> left = facts.nodes().stream()
                .filter(node -> node.runs() && !lost.contains(node))
                .map(Node::id)
                .toList();
        long voting =
                facts.voters().stream().filter(node -> left.contains(node.id())).count();
        boolean decides = !facts.hasVoters() || 2 * voting > facts.voters().size();
        Map<String, List<GroupId>> effects = new TreeMap<>();
        facts.groups().forEach((group, stored) -> effects.computeIfAbsent(
                        stored.followsOtherSite() ? effectOnCopy(group, left, decides) : effect(stored, left, decides),
                        any -> new ArrayList<>())
                .add(group));
        return (decides ? "" : "Most voters are missing. ")
                + effects.entrySet().stream()
                        .map(each -> (effects.size() == 1 ? "Each group" : codes(each.getValue()) + ":") + " "
                                + each.getKey())
                        .collect(Collectors.joining(". "));
    }

    private String effectOnCopy(GroupId group, List<NodeId> left, boolean decides) {
        boolean isCopied = facts.nodes().stream()
                .anyMatch(node -> left.contains(node.id()) && node.groups().contains(group));
        return "goes on at the other site" + (isCopied && decides ? "" : ", but **this site cannot take it over**");
    }

    private static String effect(Configuration stored, List<NodeId> left, boolean decides) {
        long copies = PlanFacts.inSync(stored).stream().filter(left::contains).count();
        if (copies == stored.inSync().size()) {
            return "goes on";
        } else if (copies == 0) {
            return "**stops: no in-sync copy is left**";
        } else if (!decides) {
            return copies >= stored.commitQuorum() ? "**stops, unless its leader is left**" : "**stops**";
        } else if (copies < stored.minInSync()) {
            return "**refuses writes: too few copies are left**";
        } else if (copies == 1 && stored.commitsWithoutOne()) {
            return "**stops, unless its leader is left**";
        }
        return "goes on with " + (copies == 1 ? "one copy" : copies + " copies")
                + ", after a failover if its leader is lost";
    }

    static String databaseCredentials(PlanShell shell) {
        return "The user and the password of the database, in " + code(Database.USERNAME) + " and "
                + code(Database.PASSWORD) + "."
                + (shell.has(Database.DRIVER) ? " The JDBC driver " + code(shell.option(Database.DRIVER)) + "." : "");
    }

    private void prerequisites() {
        out.heading(2, PREPARE);
        out.paragraph(
                "On each host that you need, work as the user of the application, outside its data directory, with "
                        + TOOL
                        + ". No command deletes a copy: delete `_old-*` and `left-N` when all is well."
                        + " Paste this first:");
        out.block("sh", shell.preparation(facts.archives()));
        List<String> needs = new ArrayList<>();
        if (facts.archives().stream().anyMatch(archive -> archive.place().startsWith("file:"))) {
            needs.add("The volume of the archive must be mounted in the same place.");
        }
        if (facts.archives().stream().anyMatch(PlanShell::needsSdk)) {
            needs.add("A directory `sdk` with the jars of `software.amazon.awssdk:s3`, `software.amazon.awssdk:sts` and"
                    + " `software.amazon.awssdk:url-connection-client` (2.x) and their dependencies, and credentials for"
                    + " the bucket, for example in `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`.");
        }
        if (facts.archives().stream().anyMatch(Archive::encrypted)) {
            needs.add("**The keys of the archive, which are not in this plan.** Put them into the file "
                    + code(PlanShell.KEYS_FILE) + ", one line `NAME:KEY` for each, as in the settings of the nodes.");
        }
        if (shell.has("--tls-trust")) {
            needs.add("The files that the variables `HA_ADMIN_TLS_*` name."
                    + (facts.hasVoters()
                            ? " Before you start a voter, set `NODE_CERTIFICATE` and `NODE_KEY` to the PEM files of its node."
                            : ""));
        } else if (!facts.hasDatabase()) {
            needs.add("With voters or a second site, the secret of the nodes in the variable `HANDOVER_SECRET`.");
        }
        if (facts.hasDatabase()) {
            needs.add(databaseCredentials(shell));
        } else if (!facts.hasVoters()) {
            needs.add(
                    "If ZooKeeper needs credentials, set `HA_ADMIN_ZOOKEEPER_USERNAME` and `HA_ADMIN_ZOOKEEPER_PASSWORD`."
                            + " For SASL, put the options of the login into `JDK_JAVA_OPTIONS`.");
        }
        if (!needs.isEmpty()) {
            out.list(needs);
        }
    }
}

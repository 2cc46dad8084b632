package dev.handover.examples.admin;

import static dev.handover.examples.admin.Markdown.code;
import static dev.handover.examples.admin.Markdown.codes;
import static dev.handover.examples.admin.PlanShell.forEach;

import dev.handover.examples.admin.PlanFacts.Node;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes the recoveries of a plan. Each has all its steps, so that it can be followed from top to bottom. */
final class PlanRecoveries {
    static final String NODE = "A node is lost";
    static final String DISK = "The disk of a node is lost";
    static final String COPIES = "All in-sync copies of a group are lost";
    static final String CLUSTER = "The whole cluster is lost";
    static final String DISASTER = "Recover from a disaster";
    static final String OTHER_SITE = "The other site is lost";

    private static final String EVERYTHING = "! -name '_old-*' ! -name lost+found";
    private static final String PROBLEMS = " The exit code is 4 if it finds problems.";

    private final Markdown out;
    private final PlanFacts facts;
    private final PlanShell shell;

    PlanRecoveries(Markdown out, PlanFacts facts, PlanShell shell) {
        this.out = out;
        this.facts = facts;
        this.shell = shell;
    }

    /** Returns the loss of the configuration store in words. */
    static String store(PlanFacts facts) {
        return facts.hasVoters() ? "Most voters are lost" : facts.serviceAsSubject() + " is lost";
    }

    void write() {
        node();
        disk();
        disaster();
        if (facts.hasOtherSite()) {
            otherSite();
        }
    }

    private void otherSite() {
        out.heading(2, OTHER_SITE);
        out.paragraph(
                "The groups that this site leads go on. The others need a take-over, which loses the last commands."
                        + " **If the other site still serves its clients, and only the link is down, do not"
                        + " take over.**");
        out.step("Start the nodes of this site that do not run, and look at their copies." + PROBLEMS);
        out.block("sh", shell.admin("site status"));
        out.step("See the most that can be lost. This is refused until the other site has been silent for five"
                + " seconds.");
        out.block("sh", shell.admin("site take-over --dry-run"));
        out.step("Take over. If it names groups that are left, run it again when the application has started. Then send"
                + " the clients here, unless a load balancer asks for the leader.");
        out.block("sh", shell.admin("site take-over --confirm take-over"));
        out.paragraph(
                "When the other site is back, start its nodes in any order, and restart those that have kept running."
                        + " They set their logs aside in `left-N`, and follow."
                        + " When `site status` has the exit code 0 again, this gives the groups back without loss:");
        out.block("sh", shell.admin("site switch"));
    }

    private void node() {
        out.heading(2, NODE);
        out.paragraph("Its process or its machine has ended, and its data directory is intact. Nothing is lost.");
        status("See which node is missing, and whether the others serve." + PROBLEMS);
        start("Start the missing node, and no other. It catches up by itself.");
        awaitInSync();
        out.paragraph("If the node will never come back, remove it from its groups instead:");
        out.block(
                "sh",
                forEach(
                        facts.groups().keySet(),
                        group -> shell.admin(
                                "member remove --group " + group + " --node \"${NODE:?set it to its id}\"")));
        if (facts.hasVoters()) {
            out.paragraph("If it was a voter, name another node in its place in the setting `voters` of all nodes, and"
                    + " restart them one after the other.");
        }
    }

    private void disk() {
        out.heading(2, DISK);
        out.paragraph(
                "Nothing is lost while another node leads. Replace one disk at a time. All steps but the first and"
                        + " the last are for the node that has lost its disk, and for no other.");
        status(
                "Check that each group has a leader on another node. If one has none, and no in-sync node can be started,"
                        + " go to *" + DISASTER + "*."
                        + (facts.hasVoters() ? " Check that all other voters vote, too." : "") + PROBLEMS);
        stop("Stop the node.");
        out.step("Give it an empty data directory, on a sound disk.");
        on(facts.instances(), node -> PlanShell.setAside(node, EVERYTHING));
        start("Start it under the same id. It copies everything from the leaders"
                + (facts.hasVoters() ? ", and a voter gets its vote again." : "."));
        awaitInSync();
    }

    private void disaster() {
        out.heading(2, DISASTER);
        out.paragraph("For lost copies, " + (facts.hasVoters() ? "voters" : "data of " + facts.service())
                + " or hosts, and for volumes that were rolled back. **If the missing data can be brought back, do that"
                + " instead, and restart no node that still runs.** The command compares all directories"
                + (facts.archives().isEmpty() ? "" : " and the archive") + ", and says what is lost before it asks."
                + (facts.hasOtherSite() ? " **While the other site runs, use its copy** if the command says so." : ""));
        archives();
        stop("Stop the nodes that still run, and keep their supervisor from starting them again."
                + (witnesses().isEmpty() ? "" : " Stop " + witnesses() + ", too.")
                + (facts.hasVoters()
                        ? ""
                        : " Make sure that " + facts.service() + " runs, empty if its data is lost."));
        out.step("Run this on all hosts at the same time, and answer the question on the first one. On a new disk,"
                + " create the empty directory first. For hosts that are missing, add `--lost` with their ids. After a"
                + " rollback, add `--rolled-back`. If it is interrupted, run it again.");
        String options = recoverOptions();
        on(
                facts.nodes(),
                node -> shell.recover(
                        node, facts.archives().stream().findFirst().orElse(null), options));
        start("Start all nodes in any order, without waiting for one to be ready."
                + (witnesses().isEmpty() ? "" : " Start " + witnesses() + ", too."));
        status("Repeat this until it finds no problem. If it still does after two minutes, the logs of the application"
                + " have the reason. Before you let clients in, ask the application for its newest data.");
    }

    /** Returns what the command would otherwise read from the store, which may be lost. */
    private String recoverOptions() {
        String ids = facts.nodes().stream().map(node -> node.id().value()).collect(Collectors.joining(","));
        boolean needsNode = !witnesses().isEmpty()
                && !facts.archives().isEmpty()
                && !facts.replicas().isEmpty();
        return (facts.nodes().equals(facts.voters()) ? "" : " --nodes " + ids)
                + (needsNode ? " --node " + facts.replicas().get(0).id() : "")
                + (facts.hasOtherSite() ? " --other-site " + PlanShell.quoted(facts.otherSite()) : "");
    }

    private void archives() {
        if (facts.archives().isEmpty()) {
            boolean sure = facts.replicas().stream().allMatch(Node::described);
            out.paragraph("**" + (sure ? "There is no archive" : "No archive is known") + ". When all copies of a group"
                    + " are lost, its data is lost for good.** Set `handover.archive.store`, or"
                    + " `HaNode.Builder.archive`, on all nodes, and write this plan again.");
        } else if (!facts.unarchived().isEmpty()) {
            out.paragraph("**No archive is known of " + codes(facts.unarchived()) + ".**");
        }
    }

    private void awaitInSync() {
        status(
                "Repeat this until it prints `missing: []`: then the node is in sync. The exit code does not tell that.");
    }

    private String witnesses() {
        return codes(
                facts.nodes().stream().filter(Node::isWitness).map(Node::id).toList());
    }

    private void status(String text) {
        out.step(text);
        out.block("sh", shell.admin("status"));
    }

    private void stop(String text) {
        given("--stop", text);
    }

    private void start(String text) {
        given("--start", text);
    }

    private void given(String option, String text) {
        out.step(text);
        if (shell.has(option)) {
            on(facts.instances(), node -> Objects.requireNonNull(shell.given(option, node)));
        }
    }

    private void on(List<Node> nodes, Function<Node, String> command) {
        for (Node node : nodes) {
            out.paragraph(
                    "For node " + code(node.id()) + (node.host().isEmpty() ? "" : ", on " + code(node.host())) + ":");
            out.block("sh", command.apply(node));
        }
    }
}

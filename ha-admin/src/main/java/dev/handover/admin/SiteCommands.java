package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.admin.Nodes.Status;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.site.internal.Turns;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commands for two sites. Each is run against one site, for one group or for all. */
final class SiteCommands {
    /** The option with which commands that begin a new history accept a group that follows. */
    static final String OTHER_SITE_WAS_LOST = "--other-site-was-lost";

    private static final Duration ANSWER = Duration.ofSeconds(25);

    /** Makes the request for one group, and describes the result. */
    @FunctionalInterface
    private interface Request {
        CommandResult of(GroupId group) throws IOException, RefusedException;
    }

    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;
    private final Nodes nodes;
    private final Map<GroupId, Configuration> stored;
    private final List<Status> replicas;
    /** Replicas whose nodes do not answer, or know no other site. */
    private final List<Status> unknown;

    private final Set<GroupId> groups = new TreeSet<>();
    /** Stored groups that no running node has joined. An application may join some of its groups late. */
    private final SortedMap<GroupId, Configuration> absent = new TreeMap<>();

    private SiteCommands(Arguments arguments, Output output, BufferedReader in, Nodes nodes, ConfigurationStore store)
            throws IOException, RefusedException {
        this.arguments = arguments;
        this.output = output;
        this.in = in;
        this.nodes = nodes;
        if (arguments.has("--group")) {
            groups.add(GroupId.of(arguments.required("--group")));
        } else {
            nodes.members().forEach(member -> groups.addAll(member.logs().keySet()));
            absent.putAll(Store.configurations(store, Store.answer(store.groups(), store)));
            absent.keySet().removeAll(groups);
        }
        stored = Store.configurations(store, groups);
        List<Status> all = nodes.statuses(groups);
        replicas = all.stream().filter(each -> !each.field("site").isEmpty()).toList();
        unknown = all.stream().filter(each -> each.field("site").isEmpty()).toList();
        if (all.stream().allMatch(each -> each.problem() != null)) {
            throw new IOException(
                    all.isEmpty()
                            ? "no node of this site has announced " + (groups.isEmpty() ? "a group" : groups)
                                    + "; check " + Store.options(store)
                            : Objects.toString(all.get(0).problem()));
        } else if (replicas.isEmpty()) {
            throw new RefusedException("the nodes know no other site; set otherSite (handover.other-site,"
                    + " --other-site) on all nodes of both sites");
        }
    }

    /** Runs {@code status}, {@code switch}, {@code take-over} or {@code follow}. */
    static ExitCode run(String what, Arguments arguments, Output output, BufferedReader in, Nodes.Access access)
            throws IOException, RefusedException {
        try (Nodes nodes = access.connect()) {
            SiteCommands site = new SiteCommands(arguments, output, in, nodes, access.store());
            return switch (what) {
                case "status" -> site.status();
                case "switch" -> site.switchOver();
                case "take-over" -> site.takeOver();
                default -> site.follow();
            };
        }
    }

    /**
     * Refuses to begin a new history of a group that follows. It would lead in a later turn, so the other site would
     * give way, although it is healthy.
     *
     * @param highestEpoch of the copy that is used; 0 if there is none
     */
    static void checkLeads(ConfigurationStore store, GroupId group, long highestEpoch, Arguments arguments)
            throws IOException, RefusedException {
        Configuration now = Store.configurations(store, Set.of(group)).get(group);
        boolean follows = now == null ? Turns.isFollowing(highestEpoch) : now.followsOtherSite();
        if (follows && !arguments.has(OTHER_SITE_WAS_LOST)) {
            throw new RefusedException("this site only follows group " + group + " of the other site. Its nodes copy"
                    + " it again when they are started without the group's directory (keep _voter), and 'ha-admin site"
                    + " take-over' makes it lead. Only if the other site is lost for good, add " + OTHER_SITE_WAS_LOST);
        }
    }

    private ExitCode status() throws IOException, RefusedException {
        List<CommandResult> lines = new ArrayList<>();
        boolean isWell = true;
        for (Status replica : replicas) {
            NodeId node = replica.member().node();
            Map<String, String> fields = nodes.ask(node, replica.group(), AdminVerb.SITE, "status");
            String state = fields.getOrDefault("state", "");
            String age = fields.getOrDefault("ageMillis", "");
            String leader = fields.getOrDefault("otherLeader", "");
            boolean isCurrent = !age.isEmpty()
                    && (state.equals("leads") || state.equals("follows") && !leader.isEmpty())
                    && "true".equals(fields.get("current"));
            isWell &= isCurrent;
            lines.add(CommandResult.inWords(replica.group() + " on " + node + ": "
                            + (state.equals("leads") || state.equals("follows") ? "this site " : "") + state
                            + (age.isEmpty() ? "" : ", the copy is at most " + age + " ms old") + "; "
                            + fields.get("detail"))
                    .with("group", replica.group())
                    .with("node", node)
                    .with("state", state)
                    .with("current", isCurrent)
                    .with("ageMillis", age.isEmpty() ? null : Long.valueOf(age))
                    .with("otherLeader", leader.isEmpty() ? null : leader)
                    .with("detail", fields.get("detail")));
        }
        output.print(new CommandResult().with("replicas", lines));
        List<String> notJoined = notJoined(any -> true);
        notJoined.forEach(output::say);
        unknown.forEach(each -> output.say(each.group() + " on " + each.member().node() + ": "
                + Objects.requireNonNullElse(each.problem(), SiteProblems.NOT_SET)));
        if (stored.values().stream()
                        .map(Configuration::followsOtherSite)
                        .distinct()
                        .count()
                > 1) {
            output.say("This site leads only some of its groups, so a load balancer finds no site that serves all.");
        }
        return isWell && notJoined.isEmpty() && unknown.isEmpty() ? ExitCode.DONE : ExitCode.PROBLEMS;
    }

    private List<String> notJoined(Predicate<Configuration> which) {
        return absent.entrySet().stream()
                .filter(group -> which.test(group.getValue()))
                .map(group -> group.getKey() + ": no running node of this site has joined it yet (if it is obsolete,"
                        + " 'ha-admin group forget' removes it)")
                .toList();
    }

    private ExitCode switchOver() throws IOException, RefusedException {
        List<GroupId> led = groups(false, "this site leads no group; run the switch on the site that leads");
        return forEach(led, notJoined(group -> !group.followsOtherSite()), group -> {
            Status leader = replicas.stream()
                    .filter(each ->
                            each.group().equals(group) && each.field("role").equals(Role.LEADER.name()))
                    .findFirst()
                    .orElseThrow(() -> new RefusedException("group " + group + " has no leader that answers"));
            return done(group, ask(leader, "switch").get("detail"));
        });
    }

    private ExitCode takeOver() throws IOException, RefusedException {
        Map<GroupId, Map<String, String>> plans = new LinkedHashMap<>();
        for (GroupId group : groups(true, "this site leads all its groups already")) {
            plans.put(group, ask(running(group), "plan"));
        }
        List<String> notJoined = notJoined(Configuration::followsOtherSite);
        if (arguments.has("--dry-run")) {
            return forEach(
                    plans.keySet(),
                    notJoined,
                    group -> loss(group, "would keep", Objects.requireNonNull(plans.get(group))));
        }
        plans.forEach((group, plan) -> output.say(loss(group, "will keep", plan).line()));
        confirm("If the other site still runs, both sites serve until they reach each other again.", "take-over");
        return forEach(plans.keySet(), notJoined, group -> {
            String shown = Objects.requireNonNull(plans.get(group)).get("lastIndex");
            return loss(group, "leads, and has kept", ask(running(group), "take-over " + shown));
        });
    }

    private CommandResult loss(GroupId group, String verb, Map<String, String> fields) {
        Instant now = arguments.host().environment().now();
        Instant since = Instant.parse(fields.getOrDefault("since", ""));
        long lastIndex = Long.parseLong(fields.getOrDefault("lastIndex", ""));
        return CommandResult.inWords(group + ": this site " + verb + " the entries up to " + lastIndex
                        + ", the most of nodes "
                        + fields.get("copies") + ". Lost is at most what the other site has acknowledged since " + since
                        + " ("
                        + Math.max(0, Duration.between(since, now).toSeconds()) + " s ago)")
                .with("group", group)
                .with("lastIndex", lastIndex)
                .with("lostSince", since);
    }

    private ExitCode follow() throws IOException, RefusedException {
        arguments.required("--group");
        confirm(
                "This site gives up its copies of " + groups + ", and copies the other site's history. Each node keeps"
                        + " its present log in a directory left-N.",
                "follow");
        return forEach(
                groups,
                List.of(),
                group -> done(group, ask(running(group), "follow").get("detail")));
    }

    private static CommandResult done(GroupId group, @Nullable String detail) {
        return CommandResult.inWords(group + ": " + detail).with("group", group).with("detail", detail);
    }

    /** Returns the groups that this site follows, or those that it leads. So a command can be repeated. */
    private List<GroupId> groups(boolean follows, String ifNone) throws RefusedException {
        List<GroupId> found = groups.stream()
                .filter(group -> stored.get(group) != null && stored.get(group).followsOtherSite() == follows)
                .toList();
        if (found.isEmpty()) {
            List<String> notJoined = notJoined(group -> group.followsOtherSite() == follows);
            throw new RefusedException(notJoined.isEmpty() ? ifNone : String.join("; ", notJoined));
        }
        return found;
    }

    /** Returns a replica of the group, one that has not stopped itself if there is any. */
    private Status running(GroupId group) throws IOException {
        return replicas.stream()
                .filter(each -> each.group().equals(group))
                .min(Comparator.comparing(each -> !each.field("fault").isEmpty()))
                .orElseThrow(() -> new IOException("no node of group " + group + " answers"));
    }

    private Map<String, String> ask(Status replica, String request) throws IOException, RefusedException {
        return nodes.ask(replica.member().node(), replica.group(), AdminVerb.SITE, request, ANSWER);
    }

    private void confirm(String consequence, String word) throws IOException, RefusedException {
        output.say(consequence);
        String typed = arguments.get("--confirm");
        if (typed == null) {
            output.say("Type '" + word + "' to go on:");
            typed = Objects.requireNonNullElse(in.readLine(), "").strip();
        }
        if (!typed.equals(word)) {
            throw new RefusedException("'" + typed + "' is not '" + word + "'; nothing was changed");
        }
    }

    /**
     * Goes on after a failure, so that as few groups as possible stay behind.
     *
     * @param leftOut why other groups cannot be asked
     */
    private ExitCode forEach(Iterable<GroupId> which, List<String> leftOut, Request request)
            throws IOException, RefusedException {
        List<CommandResult> done = new ArrayList<>();
        List<String> problems = new ArrayList<>(leftOut);
        boolean hasChanged = false;
        for (GroupId group : which) {
            try {
                done.add(request.of(group));
            } catch (IOException | RefusedException e) {
                hasChanged |= e instanceof IOException;
                problems.add(group + ": " + e.getMessage());
            }
        }
        if (problems.isEmpty()) {
            output.print(new CommandResult().with("groups", done));
            return ExitCode.DONE;
        } else if (done.isEmpty() && !hasChanged) {
            throw new RefusedException(String.join("; ", problems));
        }
        done.forEach(each -> output.say(each.line()));
        throw new IOException(String.join("; ", problems) + ". Repeat the command for the groups that are left");
    }
}

package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.admin.internal.text.Escapes;
import dev.handover.coordination.Member;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.shared.internal.inspection.Item;
import dev.handover.shared.internal.inspection.Page;
import dev.handover.shared.internal.inspection.Question;
import dev.handover.shared.internal.inspection.Question.Subject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads the maps, counters and locks of a shared state from a running node, and removes entries. */
final class SharedCommands {
    static final int USUAL_LIMIT = 100;

    static final String CONFIRMATION = "--yes-i-lose-data";

    private static final GroupId USUAL_GROUP = GroupId.of("shared");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Arguments arguments;
    private final Output output;
    private final Nodes nodes;
    private final boolean isLocal;
    private final GroupId group;
    private final NodeId node;

    private SharedCommands(Arguments arguments, Output output, Nodes.Access access, Nodes nodes) throws IOException {
        this.arguments = arguments;
        this.output = output;
        this.nodes = nodes;
        isLocal = arguments.has("--node");
        group = arguments.has("--group") ? GroupId.of(arguments.required("--group")) : usualGroup(nodes);
        node = isLocal ? NodeId.of(arguments.required("--node")) : best(Store.configuration(access.store(), group));
    }

    static ExitCode run(String command, Arguments arguments, Output output, Nodes.Access access)
            throws IOException, RefusedException {
        List<String> words = arguments.words().stream().map(Escapes::parse).toList();
        if (command.matches("map (get|remove)") && words.size() != 2) {
            throw new IllegalArgumentException("expected MAP and KEY after '" + command + "'; 'map list' shows them");
        } else if (command.equals("session remove") && words.size() != 1) {
            throw new IllegalArgumentException("expected the name of a user after 'session remove'");
        } else if (command.equals("map clear")
                && (words.size() != 1 || !arguments.words().get(0).equals(arguments.get(CONFIRMATION)))) {
            throw new IllegalArgumentException(
                    "'map clear' cannot be undone; name the map twice, as in 'map clear MAP " + CONFIRMATION + " MAP'");
        }
        try (Nodes nodes = access.connect()) {
            SharedCommands commands = new SharedCommands(arguments, output, access, nodes);
            switch (command) {
                case "map get" -> commands.get(words.get(0), words.get(1));
                case "map list" ->
                    commands.list(words.isEmpty() ? Subject.MAPS : Subject.ENTRIES, String.join("", words));
                case "map remove" -> commands.report(commands.remove(Subject.REMOVAL, words.get(0), words.get(1)));
                case "map clear" -> commands.report(commands.remove(Subject.CLEARING, words.get(0), ""));
                case "session remove" -> commands.report(commands.removeSessions(words.get(0)));
                case "counter list" -> commands.list(Subject.COUNTERS, "");
                default -> commands.list(Subject.LOCKS, "");
            }
            return ExitCode.DONE;
        }
    }

    /** Returns the group {@code shared}, or else the only group. */
    private static GroupId usualGroup(Nodes nodes) throws IOException {
        SortedSet<GroupId> groups = new TreeSet<>();
        nodes.members().forEach(member -> groups.addAll(member.logs().keySet()));
        if (groups.isEmpty()) {
            throw new IOException("no node runs with a group; start the application");
        } else if (groups.size() > 1 && !groups.contains(USUAL_GROUP)) {
            throw new IllegalArgumentException("--group is missing: choose the shared state among " + groups);
        }
        return groups.size() == 1 ? groups.first() : USUAL_GROUP;
    }

    /** Returns the leader, or else another node of the group, which asks the leader. */
    private NodeId best(Configuration stored) throws IOException {
        return nodes.members().stream()
                .filter(member -> member.logs().containsKey(group))
                .map(Member::node)
                .min(Comparator.comparing(
                        (NodeId id) -> !id.equals(stored.leader().node())))
                .orElseThrow(() -> new IOException("no node runs with group " + group + "; start the application"));
    }

    private Page ask(Question question) throws IOException, RefusedException {
        boolean removes = question.subject() == Subject.REMOVAL || question.subject() == Subject.CLEARING;
        try {
            return Page.decode(Objects.requireNonNull(
                    nodes.ask(node, group, AdminVerb.STATUS, question.encode(), TIMEOUT)
                            .get("page"),
                    "page"));
        } catch (RefusedException e) {
            throw new RefusedException(withAdvice(e, removes));
        } catch (IOException e) {
            throw new IOException(withAdvice(e, removes), e);
        }
    }

    private String withAdvice(Exception failure, boolean removes) {
        String reason = Objects.toString(failure.getMessage());
        return isLocal || reason.contains("no shared state") || removes
                ? reason
                : reason + ". While no leader answers, --node NODE reads the copy of that node";
    }

    private void list(Subject subject, String map) throws IOException, RefusedException {
        long limit = arguments.number("--limit", USUAL_LIMIT);
        if (limit < 1 || limit > Question.MAX_ITEMS) {
            throw new IllegalArgumentException("--limit " + limit + " is not in 1.." + Question.MAX_ITEMS);
        }
        String prefix = Escapes.parse(Objects.toString(arguments.get("--prefix"), ""));
        String after = arguments.has("--after") ? Escapes.parse(arguments.required("--after")) : null;
        Page page = ask(new Question(subject, map, prefix, after, (int) limit, 0, isLocal));
        List<CommandResult> items =
                page.items().stream().map(item -> describe(item, page.millis())).toList();
        String next = page.remaining() == 0
                ? null
                : Escapes.ascii(page.items().get(items.size() - 1).name());
        String name = subject.name().toLowerCase(Locale.ROOT);
        if (output.isJson()) {
            output.print(head(page)
                    .with(name, items)
                    .with("remaining", page.remaining())
                    .with("after", next));
        } else {
            items.forEach(item -> output.part(item.line()));
        }
        if (next != null) {
            output.say(page.remaining() + " more; for the next page, add --after=" + PlanShell.quoted(next));
        } else if (items.isEmpty()) {
            output.say("No " + name + " were found in group " + group
                    + (subject == Subject.ENTRIES ? "; 'map list' shows the maps." : "."));
        }
        warnUnlessCurrent(page);
    }

    private void get(String map, String key) throws IOException, RefusedException {
        Page page = whole(map, key);
        if (page.items().isEmpty() || !(page.items().get(0) instanceof Item.Entry whole)) {
            throw new IOException("map " + Escapes.name(map) + " of group " + group + " has no key " + Escapes.name(key)
                    + "; 'map list MAP' shows its keys");
        }
        output.part(output.isJson() ? head(page).withAll(describe(whole)).json() : Escapes.value(whole.part()));
        warnUnlessCurrent(page);
    }

    /** Returns a page with the whole value; without an item if the key has none. */
    private Page whole(String map, String key) throws IOException, RefusedException {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        long version = 0;
        while (true) { // each part has at least one byte
            Page page = ask(new Question(Subject.VALUE, map, key, null, 1, value.size(), isLocal));
            if (page.items().isEmpty() || !(page.items().get(0) instanceof Item.Entry part)) {
                return page;
            } else if (version != 0 && part.version() != version) {
                throw new IOException("the value has changed while it was read; try again");
            }
            version = part.version();
            value.writeBytes(part.part());
            if (value.size() >= part.bytes()) {
                Item.Entry whole = new Item.Entry(key, version, part.dueMillis(), part.bytes(), value.toByteArray());
                return new Page(page.current(), page.millis(), 0, List.of(whole));
            }
        }
    }

    /** Returns the number of removed entries. */
    private int remove(Subject subject, String map, String key) throws IOException, RefusedException {
        Page page = ask(new Question(subject, map, key, null, 1, 0, false));
        return ((Item.MapSize) page.items().get(0)).entries();
    }

    /** The index keeps their keys until they would have expired, which its readers allow for. */
    private int removeSessions(String principal) throws IOException, RefusedException {
        int removed = 0;
        String after = null;
        Page buckets;
        do {
            buckets = ask(new Question(
                    Subject.ENTRIES, SessionKeys.PRINCIPALS, SessionKeys.of(principal), after, USUAL_LIMIT, 0, false));
            for (Item bucket : buckets.items()) {
                after = bucket.name();
                for (Item entry : whole(SessionKeys.PRINCIPALS, after).items()) {
                    byte[] members = ((Item.Entry) entry).part();
                    for (int at = 0; at < members.length; at += SessionKeys.BYTES + Long.BYTES) {
                        String key = HexFormat.of().formatHex(members, at, at + SessionKeys.BYTES);
                        removed += remove(Subject.REMOVAL, SessionKeys.SESSIONS, key);
                    }
                }
            }
        } while (buckets.remaining() > 0);
        return removed;
    }

    private void report(int removed) {
        output.print(new CommandResult().with("group", group).with("removed", removed));
    }

    private CommandResult head(Page page) {
        return new CommandResult().with("group", group).with("node", node).with("current", page.current());
    }

    private void warnUnlessCurrent(Page page) {
        if (!page.current()) {
            output.say("This is the copy of node " + node + ", which may lack the latest changes.");
        }
    }

    private static CommandResult describe(Item item, long nowMillis) {
        String name = Escapes.name(item.name());
        if (item instanceof Item.MapSize map) {
            return CommandResult.inWords(name + ": " + map.entries() + " entries, about " + map.bytes() + " bytes")
                    .with("name", map.name())
                    .with("entries", map.entries())
                    .with("bytes", map.bytes());
        } else if (item instanceof Item.Counter counter) {
            return CommandResult.inWords(name + " = " + counter.value())
                    .with("name", counter.name())
                    .with("value", counter.value());
        } else if (item instanceof Item.Lock lock) {
            return describe(lock, nowMillis);
        }
        return describe((Item.Entry) item);
    }

    private static CommandResult describe(Item.Entry entry) {
        boolean isCut = entry.part().length < entry.bytes();
        Instant expires = entry.dueMillis() == Long.MAX_VALUE ? null : Instant.ofEpochMilli(entry.dueMillis());
        String words = Escapes.name(entry.name())
                + (expires == null ? "" : " (until " + expires + ")")
                + (isCut ? " (" + entry.bytes() + " bytes) begins with " : " = ")
                + Escapes.value(entry.part());
        return withValue(CommandResult.inWords(words).with("key", entry.name()), entry.part())
                .with("bytes", entry.bytes())
                .with("cut", isCut)
                .with("version", entry.version())
                .with("expires", expires);
    }

    /** Adds {@code value} if the bytes are UTF-8, and otherwise {@code hex}. */
    static CommandResult withValue(CommandResult answer, byte[] bytes) {
        Optional<String> text = Escapes.utf8(bytes);
        return text.isPresent()
                ? answer.with("value", text.get())
                : answer.with("hex", HexFormat.of().formatHex(bytes));
    }

    private static CommandResult describe(Item.Lock lock, long nowMillis) {
        Instant since = Instant.ofEpochMilli(lock.sinceMillis());
        long heldMillis = Math.max(0, nowMillis - lock.sinceMillis());
        int unnamed = lock.waiting() - lock.next().size();
        String waiting = lock.waiting() == 0
                ? "none"
                : String.join(", ", lock.next()) + (unnamed > 0 ? " and " + unnamed + " more" : "");
        return CommandResult.inWords(Escapes.name(lock.name()) + ": held by " + lock.owner() + " since " + since + " ("
                        + Duration.ofMillis(heldMillis).toSeconds() + " s), token " + lock.token() + "; waiting: "
                        + waiting)
                .with("name", lock.name())
                .with("owner", lock.owner())
                .with("since", since)
                .with("heldMillis", heldMillis)
                .with("token", lock.token())
                .with("waiting", lock.waiting())
                .with("next", lock.next());
    }
}

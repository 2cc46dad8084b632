package dev.handover.admin;

import dev.handover.ops.internal.overview.Row;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the first screen of the operations page, in the same order. */
final class OverviewText {
    private static final int CHANGES = 10;
    private static final int SIGNALS = 6;

    private final List<Row> rows;
    private final long nowMillis;
    private final List<String> lines = new ArrayList<>();

    private OverviewText(List<Row> rows, Instant now) {
        this.rows = rows;
        nowMillis = now.toEpochMilli();
    }

    static List<String> lines(List<Row> rows, Instant now) {
        OverviewText text = new OverviewText(rows, now);
        text.table("releases").forEach(text::release);
        if (text.lines.isEmpty()) {
            text.section(
                    "Running",
                    hosts(
                            text.table("instances"),
                            row -> row.has("version") ? "version " + row.text("version") : "instances"));
        }
        text.section(
                "Jobs, with their last runs (X: failed)", text.table("jobs").map(text::job));
        text.section(
                "Guards, last minute",
                text.table("guards").filter(row -> row.number("instances") > 0).map(OverviewText::guard));
        text.section("Backup", text.table("backup").map(text::backup));
        text.section(
                "Timeline",
                text.table("changes")
                        .limit(CHANGES)
                        .map(row -> text.relative(row, "at") + ", " + row.text(row.has("user") ? "user" : "kind") + ": "
                                + row.text("text")));
        return text.lines.stream().map(Text::visible).toList();
    }

    private Stream<Row> table(String name) {
        return Row.select(rows, name).stream();
    }

    private void section(String title, Stream<String> content) {
        List<String> indented = content.map(line -> "  " + line).toList();
        if (!indented.isEmpty()) {
            lines.addAll(List.of("", title));
            lines.addAll(indented);
        }
    }

    private static Stream<String> hosts(Stream<Row> instances, Function<Row, String> label) {
        return instances
                .collect(Collectors.groupingBy(
                        label, TreeMap::new, Collectors.mapping(row -> row.text("host"), Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(each -> each.getKey() + " on " + each.getValue());
    }

    private void release(Row release) {
        Predicate<Row> isOwn = row -> row.text("service").equals(release.text("service"));
        List<String> content = new ArrayList<>(hosts(
                        table("colours").filter(isOwn),
                        row -> row.text("colour") + " " + row.text("version") + " is " + row.text("standing") + ",")
                .toList());
        content.add(
                release.has("wayBack")
                        ? "the way back to " + release.text("wayBack") + " is open: ha-admin switch --back --service "
                                + release.text("service")
                        : "no way back: " + release.text("obstacle"));
        if (release.has("step")) {
            String time = !release.has("left")
                    ? relative(release, "at")
                    : release.number("left") == 0 ? "waits for a decision" : duration(release.number("left")) + " left";
            content.add(release.text("from") + " to " + release.text("to") + ": " + release.text("step") + ", " + time
                    + "; " + release.text("reason"));
        }
        table("signals")
                .filter(isOwn)
                .limit(SIGNALS)
                .forEach(row -> content.add(
                        "  " + row.text("name") + ": " + outcomes(row, "old") + "; " + outcomes(row, "new")));
        section("Release of " + release.text("service"), content.stream());
    }

    private static String outcomes(Row signal, String side) {
        if (signal.has(side + "Fallbacks")) {
            return side + " " + signal.number(side + "Fallbacks") + " fell back of " + signal.number(side + "All");
        }
        return side + " " + signal.number(side + "Failed") + " failed and " + signal.number(side + "Refused")
                + " refused of " + signal.number(side + "All");
    }

    private String job(Row job) {
        StringBuilder marks = new StringBuilder();
        table("runs")
                .filter(run -> run.text("job").equals(job.text("id")))
                .forEach(run -> marks.append(run.text("failed").equals("true") ? 'X' : '.'));
        return String.format(Locale.ROOT, "[%10s] %s: %s", marks.reverse(), job.text("id"), job.text("state"))
                + (job.has("runningSince") ? ", run began " + relative(job, "runningSince") : "")
                + (job.has("next")
                        ? (job.number("next") < nowMillis ? ", due " : ", next ") + relative(job, "next")
                        : "")
                + (job.has("error") ? "; last error " + relative(job, "errorAt") + ": " + job.text("error") : "");
    }

    private static String guard(Row guard) {
        return guard.text("name") + ": open on " + (guard.number("open") + guard.number("probing")) + " of "
                + guard.number("instances") + " instances; " + guard.number("succeeded") + " good, "
                + guard.number("failed") + " failed, " + guard.number("refused") + " refused"
                + (guard.number("fallbacks") > 0 ? "; " + guard.number("fallbacks") + " fell back" : "")
                + (guard.number("givenUp") > 0 ? "; " + guard.number("givenUp") + " given up and still running" : "");
    }

    private String backup(Row backup) {
        String period = backup.has("since")
                ? "the state can be restored back to " + relative(backup, "since")
                : "nothing is known to be restorable";
        return (backup.has("newestOnly")
                        ? "only the newest state is kept; to go back in time, set up an archive"
                        : period)
                + (backup.has("problem") ? "; " + backup.text("problem") : "");
    }

    private String relative(Row row, String field) {
        long ahead = row.number(field) - nowMillis;
        return ahead > 0 ? "in " + duration(ahead) : duration(-ahead) + " ago";
    }

    private static String duration(long millis) {
        Duration time = Duration.ofMillis(millis);
        if (time.toHours() >= 2) {
            return time.toDays() >= 2 ? time.toDays() + " d" : time.toHours() + " h";
        }
        return time.toMinutes() >= 2 ? time.toMinutes() + " min" : time.toSeconds() + " s";
    }
}

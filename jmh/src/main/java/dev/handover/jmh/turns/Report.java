package dev.handover.jmh.turns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Markdown page of a comparison. Its first section says what went wrong, if anything did. */
public final class Report {
    private final String head;
    private final StringBuilder body = new StringBuilder();
    private final List<String> failures = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    Report(String head) {
        this.head = head;
    }

    /**
     * Begins a page with the command, the machine and the method.
     *
     * @param directory the existing directory in which the systems store their data
     */
    public static Report begin(String title, String command, List<String> arguments, Schedule schedule, Path directory)
            throws IOException {
        String typed = arguments.stream()
                .map(word -> word.isEmpty() || word.contains(" ") ? " '" + word + "'" : " " + word)
                .collect(Collectors.joining());
        return new Report("# " + title + "\n\n    " + RoundTrip.prefix() + "java -jar jmh/target/benchmarks.jar "
                + command + typed + "\n\n"
                + Machine.describe(directory) + " " + RoundTrip.describe() + "\n\n" + schedule.text()
                + " A figure is the median of the rounds, with their range in brackets. A ratio is computed from the"
                + " slices of each round. *CPU* is the processor time of all processes of a system, without the JIT"
                + " compilers. *JIT* and *waiting systems* show what else ran during the slices.\n");
    }

    /** Records something that makes the run fail. */
    public void fail(String what) {
        failures.add(what);
        System.err.println("FAILED: " + what);
    }

    /** Records something that a reader must know. */
    public void note(String what) {
        notes.add(what);
        System.err.println("note: " + what);
    }

    /** Adds a section with a list. */
    public void list(String heading, List<String> items) {
        body.append(listOf(heading, items));
    }

    /** Adds a section with a table, unless that has no rows. */
    public void table(String heading, String text, List<String> columns, List<List<String>> rows) {
        if (!rows.isEmpty()) {
            body.append("\n## " + heading + "\n\n" + (text.isEmpty() ? "" : text + "\n\n"));
            body.append(line(columns)).append("|").append("---|".repeat(columns.size()) + "\n");
            rows.forEach(row -> body.append(line(row)));
        }
    }

    /**
     * Adds the ratios of one system to the others.
     *
     * @param peers those of the others of which the best gets a column of its own, if there are several
     */
    public void ratios(Results results, Figure figure, String own, List<String> others, List<String> peers) {
        List<String> columns = new ArrayList<>(List.of("work"));
        others.forEach(other -> columns.add("÷ " + other));
        if (peers.size() > 1) {
            columns.add(peers.size() == 2 ? "÷ the better of " + String.join(" and ", peers) : "÷ the best peer");
        }
        List<List<String>> rows = new ArrayList<>();
        for (String row : results.rows()) {
            List<String> cells = new ArrayList<>(List.of(row));
            others.forEach(other -> cells.add(ratio(results, row, own, other, figure)));
            if (peers.size() > 1) {
                cells.add(results.best(row, own, peers, figure)
                        .map(best -> "**" + ratio(results, row, own, best, figure) + "** " + best)
                        .orElse(Figure.NONE));
            }
            if (Collections.frequency(cells, Figure.NONE) < cells.size() - 1) {
                rows.add(cells);
            }
        }
        String text = (figure.isBetterIfHigher() ? "Above" : "Below") + " 1, " + own + " is better.";
        table(own + ": ratios of " + figure.heading(), text, columns, rows);
    }

    /** Adds the given figures of each row and system, and what else ran during the slices. */
    public void figures(Results results, List<String> systems, Figure... own) {
        List<Figure> figures = Stream.concat(
                        Stream.of(own), Stream.of(Figure.PROCESSOR, Figure.COMPILERS, Figure.BYSTANDERS))
                .toList();
        List<String> columns = new ArrayList<>(List.of("work", "system"));
        figures.forEach(figure -> columns.add(figure.heading()));
        List<List<String>> rows = new ArrayList<>();
        for (String row : results.rows()) {
            for (String system : systems) {
                if (!results.slices(row, system).isEmpty()) {
                    List<String> cells = new ArrayList<>(List.of(row, system));
                    figures.forEach(figure -> cells.add(figure(results, row, system, figure)));
                    rows.add(cells);
                }
            }
        }
        table("Figures", "", columns, rows);
    }

    /** Adds the gaps of {@link Turns#failovers}. */
    public void failovers(Results results, List<String> systems, String text) {
        List<List<String>> rows = new ArrayList<>();
        for (String system : systems) {
            String each = results.slices(Turns.FAILOVER, system).values().stream()
                    .map(slice -> Figure.GAP.format(slice.get(Figure.GAP)))
                    .collect(Collectors.joining("; "));
            if (!each.isEmpty()) {
                rows.add(List.of(
                        system,
                        figure(results, Turns.FAILOVER, system, Figure.GAP),
                        each,
                        figure(results, Turns.FAILOVER, system, Figure.RESIDENT)));
            }
        }
        List<String> columns = List.of("system", Figure.GAP.heading(), "each kill", Figure.RESIDENT.heading());
        table("Gap after `kill -9` of the leader", text, columns, rows);
    }

    public String markdown() {
        return head + listOf("This run has failed", failures) + listOf("Notes", notes) + body;
    }

    /**
     * Prints the page to standard output.
     *
     * @throws IOException if the run has failed
     */
    public void print(Path logs) throws IOException {
        System.out.write(markdown().getBytes(StandardCharsets.UTF_8)); // whatever the locale is
        System.out.flush();
        if (!failures.isEmpty()) {
            throw new IOException("the run has failed: " + String.join("; ", failures) + ". The logs are in " + logs);
        }
    }

    private static String figure(Results results, String row, String system, Figure figure) {
        return results.spread(row, system, figure).map(figure::format).orElse(Figure.NONE);
    }

    private static String ratio(Results results, String row, String own, String other, Figure figure) {
        return results.ratio(row, own, other, figure)
                .map(spread -> spread.text(Report::ratio))
                .orElse(Figure.NONE);
    }

    private static String ratio(double ratio) {
        return Double.isInfinite(ratio) ? "∞" : String.format(Locale.ROOT, ratio < 10 ? "%.2f" : "%,.0f", ratio);
    }

    private static String listOf(String heading, List<String> items) {
        return items.isEmpty() ? "" : "\n## " + heading + "\n\n- " + String.join("\n- ", items) + "\n";
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}

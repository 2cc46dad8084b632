package dev.handover.continuity.internal.dependency;

import dev.handover.continuity.Dependency;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes dependencies as JSON and as a Mermaid diagram. Names are only text in both. */
public final class DependencyText {
    /** Mermaid's maxEdges and maxTextSize, which a diagram cannot raise. */
    private static final int MAX_EDGES = 500;

    private static final int MAX_CHARACTERS = 50_000;
    private static final int STOPS_IF_SHORTENED = 10;

    private DependencyText() {}

    public static String json(String instance, List<Dependency> all) {
        return "{\"instance\":" + quoted(instance) + ",\"dependencies\":"
                + all.stream().map(DependencyText::json).collect(Collectors.joining(",", "[", "]")) + "}";
    }

    private static String json(Dependency one) {
        return "{\"kind\":" + quoted(one.kind().toString())
                + ",\"name\":" + quoted(one.name())
                + ",\"critical\":" + one.critical()
                + ",\"state\":" + quoted(one.state().toString())
                + ",\"detail\":" + quoted(one.detail())
                + ",\"stops\":"
                + one.stops().stream().map(DependencyText::quoted).collect(Collectors.joining(",", "[", "]"))
                + "}";
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c > '~' || "<>&'".indexOf(c) >= 0) {
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }

    /**
     * Returns a diagram that Mermaid draws. If all dependencies are too many for that, it has those in the worst state,
     * logs last, and counts the others.
     */
    public static String mermaid(String instance, List<Dependency> all) {
        String diagram = diagram(instance, all);
        if (fits(diagram, all)) {
            return diagram;
        }
        List<Dependency> ranked = all.stream()
                .sorted(Comparator.comparing(Dependency::state)
                        .reversed()
                        .thenComparing(one -> one.kind() == Dependency.Kind.LOG)
                        .thenComparing(one -> !one.critical()))
                .map(DependencyText::shortened)
                .toList();
        for (int count = Math.min(ranked.size(), MAX_EDGES); ; count = count * 3 / 4) {
            List<Dependency> shown = ranked.subList(0, count);
            diagram = diagram(instance, shown) + omitted(ranked.subList(count, ranked.size()));
            if (count == 0 || fits(diagram, shown)) {
                return diagram;
            }
        }
    }

    private static boolean fits(String diagram, List<Dependency> shown) {
        int edges = shown.stream()
                .mapToInt(one -> one.stops().size() + (isNeededByInstance(one) ? 1 : 0))
                .sum();
        return edges <= MAX_EDGES && diagram.length() <= MAX_CHARACTERS;
    }

    private static boolean isNeededByInstance(Dependency one) {
        return one.critical() || one.stops().isEmpty();
    }

    private static Dependency shortened(Dependency one) {
        if (one.stops().size() <= STOPS_IF_SHORTENED) {
            return one;
        }
        List<String> stops = new ArrayList<>(one.stops().subList(0, STOPS_IF_SHORTENED - 1));
        stops.add((one.stops().size() - stops.size()) + " more that need " + one.name());
        return new Dependency(one.kind(), one.name(), one.critical(), one.state(), one.detail(), stops);
    }

    private static String omitted(List<Dependency> rest) {
        Map<Dependency.State, Long> states =
                rest.stream().collect(Collectors.groupingBy(Dependency::state, TreeMap::new, Collectors.counting()));
        return rest.isEmpty()
                ? ""
                : states.entrySet().stream()
                        .map(state -> state.getValue() + " " + state.getKey())
                        .collect(Collectors.joining(", ", "  more[\"not shown, but listed in JSON<br>", "\"]\n"));
    }

    /** An arrow leads from what stops to what it needs. The instance has a thick one to what is critical. */
    private static String diagram(String instance, List<Dependency> all) {
        StringBuilder out = new StringBuilder("flowchart LR\n");
        out.append("  instance{{\"instance ").append(label(instance)).append("\"}}\n");
        Map<String, String> functions = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            Dependency one = all.get(i);
            out.append("  d" + i + "[\"" + label(one.name()) + "<br>" + one.kind()
                    + (one.critical() ? ", critical" : "") + "<br>" + one.state() + "\"]:::" + one.state() + "\n");
            if (isNeededByInstance(one)) {
                out.append("  instance " + (one.critical() ? "==>" : "-.->") + " d" + i + "\n");
            }
            for (String function : one.stops()) {
                String id = functions.get(function);
                if (id == null) {
                    id = "f" + functions.size();
                    functions.put(function, id);
                    out.append("  " + id + "([\"" + label(function) + "\"])\n");
                }
                out.append("  " + id + " --> d" + i + "\n");
            }
        }
        return out.append("  classDef down fill:#fdd,stroke:#c00,color:#000\n")
                .append("  classDef degraded fill:#ffd,stroke:#b80,color:#000\n")
                .toString();
    }

    /**
     * Writes as an entity code whatever Mermaid might obey within quotes: HTML, Markdown, directives, icons, formulas,
     * and the statement {@code direction}, which it finds anywhere in a line.
     */
    private static String label(String text) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            int c = text.codePointAt(i);
            if (isLetterOrDigit(c) || isPlainSeparator(text, i)) {
                out.append((char) c);
            } else {
                boolean unprintable = Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE;
                out.append('#').append(unprintable ? (int) ' ' : c).append(';');
            }
        }
        return out.toString();
    }

    private static boolean isPlainSeparator(String text, int at) {
        return " .-".indexOf(text.charAt(at)) >= 0
                && at > 0
                && at < text.length() - 1
                && isLetterOrDigit(text.charAt(at - 1))
                && isLetterOrDigit(text.charAt(at + 1))
                && !text.regionMatches(true, at - "www".length(), "www", 0, "www".length())
                && !text.startsWith("direction", at - "direction".length());
    }

    private static boolean isLetterOrDigit(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }
}

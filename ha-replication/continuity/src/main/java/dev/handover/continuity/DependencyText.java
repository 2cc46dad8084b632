package dev.handover.continuity;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes dependencies as JSON and as a Mermaid diagram. Names are only text in both. */
final class DependencyText {
    private DependencyText() {}

    static String json(String instance, List<Dependency> all) {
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

    /** An arrow leads from what stops to what it needs. The instance has a thick one to what is critical. */
    static String mermaid(String instance, List<Dependency> all) {
        StringBuilder out = new StringBuilder("flowchart LR\n");
        out.append("  instance{{\"instance ").append(label(instance)).append("\"}}\n");
        Map<String, String> functions = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            Dependency one = all.get(i);
            out.append("  d" + i + "[\"" + label(one.name()) + "<br>" + one.kind()
                    + (one.critical() ? ", critical" : "") + "<br>" + one.state() + "\"]:::" + one.state() + "\n");
            if (one.critical() || one.stops().isEmpty()) {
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
